#pragma once
// ProbePod is a pod without a process: a network namespace that is connected to its node like that
// of a pod. Its packets take the same path through firewalls, routes and the tunnel. The kernel
// answers connections to its probe_port. It disappears with this object or this process. Needs
// CAP_SYS_ADMIN and CAP_NET_ADMIN. Not thread safe.

#include <memory>

#include "node/network/probe/paths.hpp"
#include "schema/base/result.hpp"

namespace shoal::network {

class ProbePod {
 public:
  static Result<std::unique_ptr<ProbePod>> create(uint32_t ip);
  virtual ~ProbePod() = default;
  // Whether its interface and its route still exist.
  virtual bool is_connected() const = 0;
  // Calls try_connections() inside the pod.
  virtual Result<std::vector<int>> connect(const std::vector<Address>& targets,
                                           Duration timeout) const = 0;
};

}  // namespace shoal::network
