#pragma once
// Creates the kubeconfig of an administrator. Pure.

#include <string>

#include "actors/net/tls/certificate.hpp"

namespace shoal::node {

// `server` is host:port. A non-empty `server_name` becomes tls-server-name.
std::string print_kubeconfig(const std::string& cluster_name, const std::string& server,
                             const std::string& ca_pem, const tls::KeyPair& client,
                             const std::string& server_name);

}  // namespace shoal::node
