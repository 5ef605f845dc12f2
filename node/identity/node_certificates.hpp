#pragma once
// NodeCertificates issues and renews the certificates that a node presents: those of its servers,
// its client certificate, and the one in the administrator's kubeconfig. Thread safe.

#include <memory>
#include <string>
#include <vector>

#include "actors/api/access/auth/client_trust.hpp"
#include "actors/api/writes/api_settings/api_settings.hpp"
#include "node/identity/cluster_keys.hpp"
#include "node/identity/renewable_certificate.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/published.hpp"

namespace shoal::identity {

// The servers that present a node's certificates. NodeCertificates makes one call at a time.
class TlsServers {
 public:
  virtual ~TlsServers() = default;
  // Open connections keep the certificate that they began with.
  virtual Status install(const tls::KeyPair& certificate, RenewableCertificate::Source source,
                         const std::string& client_ca_pem) = 0;
  virtual uint16_t api_port() const = 0;  // known once all certificates are installed
  virtual void disconnect_clients(Duration grace) = 0;
};

// Returns the options with the cluster's API address and names added to the certificate's names.
options::Options with_api_names(options::Options options, const api::ApiSettings& settings);

// Does the same with the settings in the view, and also sets the cluster's range of Services.
options::Options with_api_names(options::Options options, const objects::View& view);

class NodeCertificates {
 public:
  // The arguments must outlive this object.
  NodeCertificates(const options::Options& options, const ClusterKeys& keys,
                   const node::State& state, const Clock& clock)
      : options_(options), keys_(keys), state_(state), clock_(clock) {}

  // Installs the first certificates. `servers` are used until close().
  Status open(TlsServers& servers);
  void close();
  // Replaces the certificates that are due.
  Status renew();
  // Saves rotated keys and replaces all certificates.
  Status install_keys(const keys::KeySet& keys);

  // These are set before a server accepts its first request.
  std::shared_ptr<const api::ClientTrust> client_trust() const { return client_trust_.get(); }
  // This node presents it to the API servers of other nodes. Empty before open().
  tls::KeyPair client_certificate() const { return *client_certificate_.get(); }

 private:
  RenewableCertificate api_certificate(TlsServers& servers, RenewableCertificate::Source source);
  options::Options named_options() const;
  Status renew_locked(bool all) REQUIRES(mutex_);

  const options::Options& options_;
  const ClusterKeys& keys_;
  const node::State& state_;
  const Clock& clock_;
  Published<api::ClientTrust> client_trust_;
  Published<tls::KeyPair> client_certificate_;
  Mutex mutex_;
  TlsServers* servers_ GUARDED_BY(mutex_) = nullptr;
  std::vector<RenewableCertificate> certificates_ GUARDED_BY(mutex_);
  tls::ServerNames certified_ GUARDED_BY(mutex_);  // in the issued certificate of the API server
  std::string oldest_authority_ GUARDED_BY(mutex_) =
      keys_.first_authority_pem();  // as of the last install_keys()
};

}  // namespace shoal::identity
