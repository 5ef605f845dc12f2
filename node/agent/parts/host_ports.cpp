#include "node/agent/parts/host_ports.hpp"

#include "actors/net/http/client/forwarder.hpp"
#include "actors/runtime/services/io_loop.hpp"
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

HostPorts::HostPorts(std::string address)
    : address_(std::move(address)), loop_(std::make_shared<IoLoop>()) {
  loop_->run_in_thread("shoal-ports");
}

HostPorts::~HostPorts() {
  open_.clear();
  loop_->stop();
}

Status HostPorts::open(const Uid& uid, const std::vector<HostPort>& ports,
                       const std::string& pod_ip) {
  if (ports.empty()) return {};
  Lock lock(mutex_);
  auto& open = open_[uid];
  for (const auto& port : ports) {
    if (open.contains(port.port)) continue;
    auto opened = http::Forwarder::start({.address = port.address.empty() ? address_ : port.address,
                                          .port = port.port,
                                          .backends = {{pod_ip, port.target}},
                                          .loop = loop_});
    if (!opened.ok())
      return {opened.status().code(), "cannot listen on host port " + std::to_string(port.port) +
                                          ": " + opened.status().message()};
    open[port.port] = std::move(*opened);
  }
  return {};
}

void HostPorts::close(const Uid& uid) {
  Proxies closed;  // destroyed without the lock, because that waits for the loop
  Lock lock(mutex_);
  if (auto at = open_.find(uid); at != open_.end()) {
    closed.swap(at->second);
    open_.erase(at);
  }
}

void HostPorts::close_connections() {
  Lock lock(mutex_);
  for (const auto& [uid, proxies] : open_)
    for (const auto& [port, proxy] : proxies) proxy->close_connections();
}

}  // namespace shoal::agent
