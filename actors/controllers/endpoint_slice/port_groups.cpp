#include "actors/controllers/endpoint_slice/port_groups.hpp"

#include "schema/kinds/core/container.hpp"

namespace shoal::controllers {

PortGroups::PortGroups(const core::Service& service) : service_(service) {
  for (const auto& port : service.spec.ports)
    if (port.targetPort.is_text())
      targets_.try_emplace({port.targetPort.text(), port.protocol}, targets_.size());
}

std::optional<size_t> PortGroups::add(const core::Pod& pod) {
  Numbers numbers;
  const auto add_ports = [&](const core::Container& container) {
    for (const auto& port : container.ports) {
      const auto protocol = port.protocol.empty() ? "TCP" : std::string_view(port.protocol);
      if (const auto target = targets_.find({port.name, protocol}); target != targets_.end())
        numbers.try_emplace(target->second, port.containerPort);
    }
  };
  for (const auto& container : pod.spec.containers) add_ports(container);
  for (const auto& container : pod.spec.initContainers)
    if (container.restartPolicy == "Always") add_ports(container);  // a sidecar keeps running
  if (const auto known = positions_.find(numbers); known != positions_.end()) return known->second;
  if ((groups_.size() + 1) * service_.spec.ports.size() > ports_of_all_groups_max) return {};
  groups_.push_back(&positions_.emplace(std::move(numbers), groups_.size()).first->first);
  return groups_.size() - 1;
}

std::optional<int32_t> PortGroups::target_port(const core::ServicePort& port,
                                               const Numbers& numbers) const {
  const auto& target = port.targetPort;
  if (!target.is_text()) return target.number() != 0 ? target.number() : port.port;
  const auto found = numbers.find(targets_.at({target.text(), port.protocol}));
  return found == numbers.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace shoal::controllers
