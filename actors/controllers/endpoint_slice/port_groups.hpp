#pragma once
// PortGroups sorts the pods of a Service into groups that have the same ports. Pods differ only if
// the Service names its target ports. The work for a pod does not depend on the size of the
// Service. Pure.

#include <map>
#include <optional>
#include <vector>

#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/service.hpp"

namespace shoal::controllers {

// Each group repeats the ports of the Service. Pods that would exceed this total get no endpoints.
inline constexpr size_t ports_of_all_groups_max = 100'000;

class PortGroups {
 public:
  explicit PortGroups(const core::Service& service);  // the Service must outlive this object

  // Returns the position of the pod's group; a new group gets the next one. Returns nothing if
  // there are too many groups.
  std::optional<size_t> add(const core::Pod& pod);

  // Returns the ports of a group, as EndpointPorts of either API. A port is missing if the pods do
  // not have the name of its target.
  template <class Port>
  std::vector<Port> ports(size_t group) const {
    std::vector<Port> found;
    for (const auto& port : service_.spec.ports) {
      const auto number = target_port(port, *groups_[group]);
      if (!number) continue;
      auto& added = found.emplace_back();
      added.name = port.name;
      added.port = *number;
      added.protocol = port.protocol;
      added.appProtocol = port.appProtocol;
    }
    return found;
  }

 private:
  using Numbers = std::map<size_t, int32_t>;  // by the values of targets_
  std::optional<int32_t> target_port(const core::ServicePort& port, const Numbers& numbers) const;

  const core::Service& service_;
  // The index of each named target port, by name and protocol.
  std::map<std::pair<std::string_view, std::string_view>, size_t> targets_;
  std::map<Numbers, size_t> positions_;
  std::vector<const Numbers*> groups_;  // the keys of positions_
};

}  // namespace shoal::controllers
