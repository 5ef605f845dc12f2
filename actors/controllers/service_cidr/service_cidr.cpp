#include "actors/controllers/service_cidr/service_cidr.hpp"

#include <algorithm>

#include "actors/api/writes/registry/service_ranges.hpp"
#include "schema/kinds/core/service.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

constexpr std::string_view cidr_finalizer = "networking.k8s.io/service-cidr-finalizer";
// A node that has not seen the deletion yet can still assign addresses.
constexpr Duration deletion_delay = 10s;

// As in Kubernetes, the reason is empty if the object is ready.
std::pair<std::string, std::string> reason_and_message(const networking::ServiceCIDR& object,
                                                       const std::string& needed_by) {
  if (!needed_by.empty())
    return {"Terminating", "The Service " + needed_by + " still has an address of this range"};
  if (!object.metadata.deletionTimestamp.is_zero())
    return {"Terminating", "The ServiceCIDR is being deleted"};
  if (std::ranges::none_of(object.spec.cidrs,
                           [](auto& each) { return bool(parse_ipv4_range(each)); }))
    return {"Unsupported", "Services get addresses only from IPv4 ranges"};
  if (object.metadata.name == api::default_service_cidr)
    return {"", "Kubernetes default Service CIDR is ready"};
  return {"", "Kubernetes Service CIDR is ready"};
}

void enqueue_deleted_cidrs(const ObjectChange&, const objects::View& view,
                           std::vector<ObjectName>& out) {
  for (const auto& cidr : view.list<networking::ServiceCIDR>(""))
    if (!cidr->metadata.deletionTimestamp.is_zero())
      out.push_back({&objects::View::kind_of<networking::ServiceCIDR>(), "", cidr->metadata.name});
}

void plan_finalizer(const ServiceCidrController::Observed& observed, const Inputs& inputs,
                    objects::Plan& plan) {
  auto next = *observed.cidr;
  auto& metadata = next.metadata;
  const bool is_protected = std::erase(metadata.finalizers, cidr_finalizer) > 0;
  if (metadata.deletionTimestamp.is_zero()) {
    // The cluster creates its own range again. With a finalizer, it would be terminating forever.
    if (is_protected || metadata.name == api::default_service_cidr) return;
    metadata.finalizers.emplace_back(cidr_finalizer);
  } else {
    const WallTime due = inputs.times->seen("deletion of " + metadata.uid) + deletion_delay;
    if (!is_protected || !observed.needed_by.empty()) return;
    if (inputs.now < due) return void(plan.requeue_after = due - inputs.now);
  }
  plan.units.push_back(objects::unit_of(objects::update_of(std::move(next)),
                                        is_protected ? "allow the deletion" : "protect the range"));
}

}  // namespace

ServiceCidrController::Observed ServiceCidrController::observe(const objects::View& view,
                                                               const ObjectName& object) {
  const auto cidr = view.get<Primary>("", object.name);
  if (!cidr || cidr->metadata.deletionTimestamp.is_zero()) return {cidr};
  std::vector<Ipv4Range> own;
  for (const auto& text : cidr->spec.cidrs)
    if (const auto range = parse_ipv4_range(text)) own.push_back(*range);
  const auto others = view.derived<api::ServiceRanges>();
  for (const auto& service : view.list<core::Service>("")) {
    const auto ip = parse_ipv4(service->spec.clusterIP);
    const auto has_ip = [&](const Ipv4Range& range) { return ip && range.has_host(*ip); };
    if (std::ranges::any_of(own, has_ip) && std::ranges::none_of(others->ready, has_ip))
      return {cidr, service->metadata.namespace_ + "/" + service->metadata.name};
  }
  return {cidr};
}

std::vector<Watch> ServiceCidrController::watches() {
  return {watch<core::Service>(enqueue_deleted_cidrs), watch<Primary>(enqueue_deleted_cidrs)};
}

objects::Plan ServiceCidrController::reconcile(const Observed& observed, const Inputs& inputs) {
  objects::Plan plan;
  if (!observed.cidr) return plan;
  plan_finalizer(observed, inputs, plan);
  if (!plan.units.empty()) return plan;
  auto next = *observed.cidr;
  auto& conditions = next.status.conditions;
  const auto known = std::ranges::find(conditions, "Ready", &meta::Condition::type);
  auto& condition = known == conditions.end() ? conditions.emplace_back() : *known;
  condition.type = "Ready";
  std::tie(condition.reason, condition.message) = reason_and_message(next, observed.needed_by);
  const std::string status = condition.reason.empty() ? "True" : "False";
  if (condition.status != status) {
    condition.status = status;
    condition.lastTransitionTime = api::Time::from_unix_ns(to_unix_ns(inputs.now));
  }
  if (next.status == observed.cidr->status) return plan;
  plan.units.push_back(
      objects::unit_of(objects::update_status_of(std::move(next)), "report whether it is ready"));
  return plan;
}

}  // namespace shoal::controllers
