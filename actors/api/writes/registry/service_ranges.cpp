#include "actors/api/writes/registry/service_ranges.hpp"

#include <algorithm>

#include "schema/kinds/networking/networking.hpp"

namespace shoal::api {
namespace {

// Like Kubernetes, accepts a ServiceCIDR without conditions, because the controller that sets them
// may not run.
bool is_ready(const networking::ServiceCIDR& object) {
  const auto& conditions = object.status.conditions;
  return object.metadata.deletionTimestamp.is_zero() &&
         std::none_of(conditions.begin(), conditions.end(), [](const auto& condition) {
           return condition.type == "Ready" && condition.status != "True";
         });
}

}  // namespace

ServiceRanges ServiceRanges::derive(const objects::View& view) {
  ServiceRanges ranges;
  const auto objects = view.list<networking::ServiceCIDR>("");
  // A new cluster creates its own ServiceCIDR when it starts.
  if (objects.empty()) ranges.ready.push_back(default_service_range);
  for (const auto& object : objects) {
    if (!is_ready(*object)) continue;
    for (const auto& cidr : object->spec.cidrs)
      if (const auto range = parse_ipv4_range(cidr)) ranges.ready.push_back(*range);
  }
  return ranges;
}

Ipv4Range cluster_service_range(const objects::View& view, const Ipv4Range& otherwise) {
  const auto object = view.get<networking::ServiceCIDR>("", default_service_cidr);
  if (!object || object->spec.cidrs.empty()) return otherwise;
  return parse_ipv4_range(object->spec.cidrs.front()).value_or(otherwise);
}

}  // namespace shoal::api
