#pragma once
// Creates the credentials that a node presents to clients, and decides which credentials of clients
// it trusts. Both come from the cluster's authority.

#include <memory>
#include <string>
#include <vector>

#include "actors/api/access/auth/client_trust.hpp"
#include "actors/api/access/auth/tokens.hpp"
#include "actors/cluster/keys/node_keys.hpp"
#include "actors/net/tls/authority.hpp"
#include "actors/net/tls/certificate.hpp"
#include "node/options/options.hpp"
#include "schema/base/result.hpp"

namespace shoal::identity {

// A client that asks the API server for this name always gets a certificate of the cluster's CA.
inline constexpr const char* internal_server_name = "kubernetes.default.svc.cluster.local";

// Returns the node's name and addresses, loopback addresses, and the names that Kubernetes clients
// use inside a cluster.
tls::ServerNames server_names(const options::Options& options);
// Creates the node's server certificate, with those names.
Result<tls::KeyPair> server_certificate(const tls::Authority& authority,
                                        const options::Options& options, WallTime now);

// Reads a certificate and its key from the files of the user.
Result<tls::KeyPair> read_certificate(const std::string& certificate_file,
                                      const std::string& key_file);

// Returns the certificates of the authorities that may sign client certificates: `authority`, and
// those in options.client_ca_file.
Result<std::string> client_authorities(const std::string& authority_pem,
                                       const options::Options& options);

// Like client_authorities(), but adds the authorities of front proxies, and records which
// authorities sign users and which sign proxies.
struct TrustedClients {
  std::string pem;
  api::ClientTrust trust;
};
Result<TrustedClients> trusted_clients(const std::string& authority_pem,
                                       const options::Options& options);

// Creates the certificate that this node presents to the API servers of other nodes. The node only
// forwards requests that it has authorized itself, so it is in the group system:masters.
Result<tls::KeyPair> node_certificate(const tls::Authority& authority,
                                      const options::Options& options, WallTime now);

// The certificate of an administrator, who is in the group system:masters.
inline constexpr Duration admin_life_max = std::chrono::hours(24 * 365);
Result<tls::KeyPair> admin_certificate(const tls::Authority& authority, WallTime now,
                                       Duration life = admin_life_max);

// Writes DATA/admin.kubeconfig with mode 0600.
Status write_admin_kubeconfig(const std::string& trusted_pem, const tls::KeyPair& admin,
                              const options::Options& options, uint16_t api_port);

// Returns a kubeconfig with a new certificate. `server` is HOST, HOST:PORT or empty.
Result<std::string> issue_kubeconfig(const tls::Authority& authority,
                                     const std::string& trusted_pem,
                                     const options::Options& options, int64_t seconds,
                                     const std::string& server, WallTime now);

// Returns a function that finds the user of a static token. Each line of `token_file` contains
// token,user,uid,"group,group" as in the static token file of kube-apiserver. An empty path: there
// are no static tokens.
using StaticTokens = std::function<std::optional<api::Caller>(std::string_view token)>;
Result<StaticTokens> read_static_tokens(const std::string& token_file);

// Creates what this node needs to issue and check tokens. They follow the rotations of the keys
// that all nodes share, unless the options name another signing key.
Result<std::shared_ptr<const api::Tokens>> open_tokens(const options::Options& options,
                                                       std::shared_ptr<const keys::NodeKeys> keys);

// Creates the kubeconfig of an administrator. Pure.
// `server` is host:port. A non-empty `server_name` becomes tls-server-name.
std::string print_kubeconfig(const std::string& cluster_name, const std::string& server,
                             const std::string& ca_pem, const tls::KeyPair& client,
                             const std::string& server_name);

}  // namespace shoal::identity
