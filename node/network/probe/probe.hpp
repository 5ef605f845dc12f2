#pragma once
// Tests the network with real packets. The functions block for at most about two seconds.

#include <memory>

#include "node/network/rules/path_rules.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::network {

// Finds the largest packets that reach each key of `expected`, with ICMP echo requests. It does not
// rely on ICMP errors, which switches and many tunnels do not send. The values of `expected` are
// the last results, or 0. The result omits machines that do not answer. Needs CAP_NET_RAW.
PathMtus measure_mtus(const PathMtus& expected, uint32_t own_ip, uint32_t interface_mtu);

// Tries to open TCP connections, all at once, and closes them. Returns 0 or an errno for each one:
// ECONNREFUSED means that the machine has answered.
std::vector<int> try_connections(const std::vector<Address>& targets, Duration timeout);
// Like try_connections(), but also waits until each server has sent data or closed its side. The
// kernel accepts connections for a program that hangs, but only the program closes them. A reset is
// an error, because a firewall or the death of the program causes one too.
std::vector<int> try_servers(const std::vector<Address>& targets, Duration timeout);

// ProbePod is a pod without a process: a network namespace that is connected to its node like that
// of a pod. Its packets take the same path through firewalls, routes and the tunnel. The kernel
// answers connections to its probe_port. It disappears with this object or this process. Needs
// CAP_SYS_ADMIN and CAP_NET_ADMIN. Not thread safe.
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
