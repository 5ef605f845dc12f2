#pragma once
// HostPorts forwards ports of the node to pods. Each port has a TCP proxy in this process, which
// needs neither root nor the kernel's packet filters. Connections end with the process, and the pod
// sees the node as its client. It outlives the pods' actors, and has a lock because the thread of
// the loop calls close_connections().

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "schema/base/ids.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/result.hpp"

namespace shoal {
class IoLoop;
}
namespace shoal::http {
class Forwarder;
}
namespace shoal::core {
struct PodSpec;
}

namespace shoal::agent {

struct HostPort {
  std::string address;  // of the node; empty: all
  uint16_t port = 0;
  uint16_t target = 0;  // in the pod
};
// Returns the TCP host ports of a pod that has its own address.
std::vector<HostPort> host_ports_of(const core::PodSpec& spec);

class HostPorts {
 public:
  // `address` is the default for ports without a hostIP.
  explicit HostPorts(std::string address);
  ~HostPorts();

  // Opens the ports that are not open yet; an error names the first port that could not be opened.
  Status open(const Uid& uid, const std::vector<HostPort>& ports, const std::string& pod_ip);
  void close(const Uid& uid);

  // All proxies share this loop. When its actor dies, their connections are closed.
  const std::shared_ptr<IoLoop>& loop() const { return loop_; }
  void close_connections();

 private:
  using Proxies = std::map<uint16_t, std::unique_ptr<http::Forwarder>>;
  const std::string address_;
  const std::shared_ptr<IoLoop> loop_;
  Mutex mutex_;
  std::map<Uid, Proxies> open_ GUARDED_BY(mutex_);
};

}  // namespace shoal::agent
