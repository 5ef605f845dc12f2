#include "actors/controllers/device_taint/device_taint.hpp"

#include <algorithm>

#include "actors/controllers/framework/pod_facts.hpp"
#include "actors/controllers/framework/pod_removal.hpp"
#include "actors/controllers/node_lifecycle/node_condition.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

using Allocated = resource::DeviceRequestAllocationResult;

bool evicts(const resource::DeviceTaint& taint) {
  return taint.effect == "NoExecute";
}

// The NoExecute taints of all slices and rules.
struct EvictingTaints {
  static constexpr std::string_view sources[] = {"resource.k8s.io/resourceslices/",
                                                 "resource.k8s.io/devicetaintrules/"};

  static EvictingTaints derive(const objects::View& view) {
    EvictingTaints all;
    for (const auto& rule : view.list<resource::DeviceTaintRule>(""))
      if (rule->spec.deviceSelector && evicts(rule->spec.taint)) all.rules.push_back(rule->spec);
    for (const auto& slice : view.list<resource::ResourceSlice>("")) {
      const auto& spec = slice->spec;
      auto& pool = all.pools[{spec.driver, spec.pool.name}];
      if (spec.pool.generation < pool.generation) continue;
      if (spec.pool.generation > pool.generation) pool = {spec.pool.generation};
      for (const auto& device : spec.devices)
        for (const auto& taint : device.taints)
          if (evicts(taint)) pool.by_device[device.name].push_back(taint);
    }
    std::erase_if(all.pools, [](const auto& each) { return each.second.by_device.empty(); });
    return all;
  }

  std::vector<resource::DeviceTaint> of(const Allocated& device) const {
    std::vector<resource::DeviceTaint> taints;
    const auto pool = pools.find({device.driver, device.pool});
    if (pool != pools.end() && pool->second.by_device.contains(device.device))
      taints = pool->second.by_device.at(device.device);
    const auto is = [](const auto& field, const auto& value) { return !field || field == value; };
    for (const auto& rule : rules)
      if (const auto& wanted = *rule.deviceSelector; is(wanted.driver, device.driver) &&
                                                     is(wanted.pool, device.pool) &&
                                                     is(wanted.device, device.device))
        taints.push_back(rule.taint);
    return taints;
  }

  struct Pool {
    int64_t generation = 0;  // slices of earlier generations do not count
    std::map<std::string, std::vector<resource::DeviceTaint>> by_device;
  };
  std::map<std::pair<std::string, std::string>, Pool> pools;  // by driver and name
  std::vector<resource::DeviceTaintRuleSpec> rules;
};

bool has_evicting_taint(const objects::BoxPtr& object) {
  if (!object) return false;
  if (object->is<resource::DeviceTaintRule>())
    return evicts(object->as<resource::DeviceTaintRule>().spec.taint);
  return std::ranges::any_of(
      object->as<resource::ResourceSlice>().spec.devices,
      [](const auto& device) { return std::ranges::any_of(device.taints, evicts); });
}

void enqueue_reserved_claims(const ObjectChange& seen, const objects::View& view,
                             std::vector<ObjectName>& out) {
  if (!has_evicting_taint(seen.before) && !has_evicting_taint(seen.after)) return;
  for (const auto& claim : view.list<resource::ResourceClaim>(""))
    if (!claim->status.reservedFor.empty())
      out.push_back({&objects::View::kind_of<resource::ResourceClaim>(), claim->metadata.namespace_,
                     claim->metadata.name});
}

// The rules are the same as for the taints of nodes.
std::optional<WallTime> tolerated_until(const Allocated& device, const resource::DeviceTaint& taint,
                                        WallTime since) {
  std::vector<core::Toleration> tolerations;
  for (const auto& each : device.tolerations) {
    auto& toleration = tolerations.emplace_back();
    toleration.key = each.key;
    toleration.operator_ = each.operator_;
    toleration.value = each.value;
    toleration.effect = each.effect;
    toleration.tolerationSeconds = each.tolerationSeconds;
  }
  TimedTaint timed{{}, since};
  timed.taint.key = taint.key;
  timed.taint.value = taint.value;
  timed.taint.effect = taint.effect;
  return must_leave_at(tolerations, {timed});
}

}  // namespace

DeviceTaintController::Observed DeviceTaintController::observe(const objects::View& view,
                                                               const ObjectName& object) {
  Observed observed;
  const auto claim = view.get<Primary>(object.namespace_, object.name);
  if (!claim || !claim->status.allocation) return observed;
  for (const auto& device : claim->status.allocation->devices.results)
    for (const auto& taint : view.derived<EvictingTaints>()->of(device))
      observed.taints.emplace_back(device, taint);
  if (observed.taints.empty()) return observed;
  for (const auto& consumer : claim->status.reservedFor)
    if (auto pod = view.get<core::Pod>(object.namespace_, consumer.name);
        pod && pod->metadata.uid == consumer.uid && is_active(*pod))
      observed.pods.push_back(std::move(pod));
  return observed;
}

objects::Plan DeviceTaintController::reconcile(const Observed& observed, const Inputs& inputs) {
  objects::Plan plan;
  if (observed.taints.empty())
    for (const auto& fact : inputs.times->starting_with("")) inputs.times->forget(fact);
  std::string cause;
  for (const auto& [device, taint] : observed.taints) {
    const std::string fact =
        "the device " + device.pool + "/" + device.device + " has the taint " + taint.key;
    const auto until = tolerated_until(device, taint, inputs.times->seen(fact + "=" + taint.value));
    if (until && *until <= inputs.now)
      cause = fact;
    else if (until)
      plan.requeue_after =
          std::min<Duration>(plan.requeue_after.value_or(Duration::max()), *until - inputs.now);
  }
  if (cause.empty()) return plan;
  for (const auto& pod : observed.pods) {
    auto& unit = plan.units.emplace_back(objects::unit_of(
        remove_disrupted(*pod, {"DeletionByDeviceTaintManager", cause}, inputs.now), cause));
    unit.reports.push_back(
        {false, "DeviceTaintManagerEviction", "Deleted pod " + pod->metadata.name + ": " + cause});
    unit.reports.push_back(eviction_report(*pod, "DeviceTaintManagerEviction", cause));
  }
  return plan;
}

std::vector<Watch> DeviceTaintController::watches() {
  return {watch<resource::ResourceSlice>(enqueue_reserved_claims),
          watch<resource::DeviceTaintRule>(enqueue_reserved_claims)};
}

}  // namespace shoal::controllers
