#pragma once
// HostPorts: ports of the node that lead to pods. Each is a TCP proxy of this process, so that it
// works without root and without the kernel's packet filters; connections end with the process, and
// the pod sees the node as its client. Thread safe: it outlives the pods' actors.

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "schema/base/ids.hpp"
#include "schema/base/result.hpp"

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

// Leads a port of the node to an address until the answer is dropped.
using OpenPort = std::function<Result<std::shared_ptr<void>>(const HostPort&, const std::string&)>;
// `address` is used where a pod names none.
OpenPort make_port_opener(std::string address);

class HostPorts {
 public:
  // Opens what is not open yet; an error names the first port that could not be opened.
  Status open(const OpenPort& opener, const Uid& uid, const std::vector<HostPort>& ports,
              const std::string& pod_ip);
  void close(const Uid& uid);

 private:
  std::mutex mutex_;
  std::map<Uid, std::map<uint16_t, std::shared_ptr<void>>> open_;
};

}  // namespace shoal::agent
