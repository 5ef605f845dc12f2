#include "actors/controllers/service_cidr/service_cidr.hpp"

#include <algorithm>

#include "actors/apiserver/registry/service_ranges.hpp"
#include "actors/objects/operation.hpp"

namespace shoal::controllers {
namespace {

// As in Kubernetes, the reason is empty if the object is ready.
std::pair<std::string, std::string> reason_and_message(const networking::ServiceCIDR& object) {
  if (!object.metadata.deletionTimestamp.is_zero())
    return {"Terminating", "The ServiceCIDR is being deleted"};
  if (std::ranges::none_of(object.spec.cidrs,
                           [](auto& each) { return bool(parse_ipv4_range(each)); }))
    return {"Unsupported", "Services get addresses only from IPv4 ranges"};
  if (object.metadata.name == api::default_service_cidr)
    return {"", "Kubernetes default Service CIDR is ready"};
  return {"", "Kubernetes Service CIDR is ready"};
}

}  // namespace

objects::Plan ServiceCidrController::reconcile(const Observed& observed, const Inputs& inputs) {
  objects::Plan plan;
  if (!observed) return plan;
  auto next = *observed;
  auto& conditions = next.status.conditions;
  const auto known = std::ranges::find(conditions, "Ready", &meta::Condition::type);
  auto& condition = known == conditions.end() ? conditions.emplace_back() : *known;
  condition.type = "Ready";
  std::tie(condition.reason, condition.message) = reason_and_message(next);
  const std::string status = condition.reason.empty() ? "True" : "False";
  if (std::exchange(condition.status, status) != status)
    condition.lastTransitionTime = api::Time::from_unix_ns(to_unix_ns(inputs.now));
  if (next.status == observed->status) return plan;
  plan.units.push_back(
      objects::unit_of(objects::update_status_of(std::move(next)), "report whether it is ready"));
  return plan;
}

}  // namespace shoal::controllers
