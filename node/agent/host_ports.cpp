#include "node/agent/host_ports.hpp"

#include "actors/net/client/forwarder.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::agent {

std::vector<HostPort> host_ports_of(const core::PodSpec& spec) {
  std::vector<HostPort> ports;
  if (spec.hostNetwork) return ports;
  for (const auto* list : {&spec.initContainers, &spec.containers})
    for (const auto& container : *list)
      for (const auto& port : container.ports)
        if (port.hostPort != 0 && (port.protocol.empty() || port.protocol == "TCP"))
          ports.push_back({port.hostIP, static_cast<uint16_t>(port.hostPort),
                           static_cast<uint16_t>(port.containerPort)});
  return ports;
}

OpenPort make_port_opener(std::string address) {
  return [address = std::move(address)](
             const HostPort& port, const std::string& pod_ip) -> Result<std::shared_ptr<void>> {
    http::ForwarderOptions options;
    options.address = port.address.empty() ? address : port.address;
    options.port = port.port;
    options.backends = {{pod_ip, port.target}};
    SHOAL_ASSIGN(auto forwarder, http::Forwarder::start(std::move(options)));
    return std::shared_ptr<void>(std::shared_ptr<http::Forwarder>(std::move(forwarder)));
  };
}

Status HostPorts::open(const OpenPort& opener, const Uid& uid, const std::vector<HostPort>& ports,
                       const std::string& pod_ip) {
  if (!opener || ports.empty()) return {};
  std::lock_guard lock(mutex_);
  auto& open = open_[uid];
  for (const auto& port : ports) {
    if (open.contains(port.port)) continue;
    auto opened = opener(port, pod_ip);
    if (!opened.ok())
      return {opened.status().code(), "cannot listen on host port " + std::to_string(port.port) +
                                          ": " + opened.status().message()};
    open[port.port] = std::move(*opened);
  }
  return {};
}

void HostPorts::close(const Uid& uid) {
  std::map<uint16_t, std::shared_ptr<void>> closed;
  std::lock_guard lock(mutex_);
  if (auto at = open_.find(uid); at != open_.end()) {
    closed.swap(at->second);
    open_.erase(at);
  }
}

}  // namespace shoal::agent
