#pragma once
// Waits until the URL of an application answers. It connects to the cluster's own addresses, so it
// works before the DNS record exists, and another server behind that name cannot be mistaken for
// it.

#include "tools/operations/deploy/preflight.hpp"

namespace shoal::deploy {

struct Reached {
  std::string address;
  int status = 0;
  std::string certificate;  // "secret", "cluster" (of the cluster's own authority), or "none"
};

// Returns the addresses for the DNS record of a site, which has answered at the address `reached`.
// An address that outlives the nodes, or that leads to them from outside, is preferred to the
// nodes' own addresses.
std::vector<std::string> addresses_for_dns(const ClusterApi& api, std::vector<std::string> nodes,
                                           const std::string& reached);

// `api_host` is that of the kubeconfig. If ACME delivers no certificate, it warns and succeeds,
// because the site then works with one of the cluster's own authority.
Result<Reached> await_url(const ClusterApi& api, const Application& application,
                          const std::string& api_host, MonoTime deadline);

}  // namespace shoal::deploy
