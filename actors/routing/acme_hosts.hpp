#pragma once
// The hosts that ask for certificates from the ACME server. The issuer orders them, and the proxy
// answers challenges only for them. Pure.

#include "actors/routing/hosts.hpp"

namespace shoal::routing {

// One certificate for all hosts that name the same Secret.
struct AcmeHosts {
  const Tls* tls = nullptr;        // of the last host; points into the Hosts
  std::vector<std::string> names;  // sorted
  std::string problem;             // why the certificate cannot be ordered
};
// The keys identify the certificates. All hosts of an object whose certificate cannot be ordered
// share one entry.
std::map<std::string, AcmeHosts> acme_hosts(const Hosts& hosts);

}  // namespace shoal::routing
