#include "node/identity/kubeconfig.hpp"

#include <fmt/format.h>

#include "actors/net/tls/token.hpp"
#include "schema/base/base64.hpp"

namespace shoal::node {

std::string print_kubeconfig(const std::string& cluster_name, const std::string& server,
                             const std::string& ca_pem, const tls::KeyPair& client,
                             const std::string& server_name) {
  return fmt::format(
      R"(apiVersion: v1
kind: Config
clusters:
- name: {0}
  cluster:
    server: https://{1}{5}
    certificate-authority-data: {2}
users:
- name: {0}-admin
  user:
    client-certificate-data: {3}
    client-key-data: {4}
contexts:
- name: {0}
  context:
    cluster: {0}
    user: {0}-admin
current-context: {0}
)",
      cluster_name, server, encode_base64(ca_pem), encode_base64(client.certificate_pem),
      encode_base64(client.key_pem),
      server_name.empty() ? "" : "\n    tls-server-name: " + server_name);
}

}  // namespace shoal::node
