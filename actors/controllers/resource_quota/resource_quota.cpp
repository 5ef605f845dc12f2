#include "actors/controllers/resource_quota/resource_quota.hpp"

#include <algorithm>

#include "actors/api/writes/admission/quota_usage.hpp"
#include "schema/kinds/core/pod.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

using Amounts = ResourceQuotaController::Amounts;

// Returns the limited resources that objects of this kind use.
std::vector<std::string> resources_used_by(const schema::Kind& kind, const Amounts& hard) {
  std::vector<std::string> names;
  for (const auto& [name, amount] : hard)
    if (api::is_limited_by(kind, name)) names.push_back(name);
  return names;
}

bool is_countable(const schema::Kind& kind, const KindTable& kinds) {
  return kind.namespaced && kind.verbs != "create" && kind.plural != "events" &&
         kinds.find_stored(kind.group, kind.plural).get() == &kind;
}

Amounts only(const std::vector<std::string>& names, const Amounts& amounts) {
  Amounts out;
  for (const auto& name : names)
    if (const auto* amount = amounts.get(name)) out[name] = *amount;
  return out;
}

void add(const Amounts& amounts, Amounts& total) {
  for (const auto& [name, amount] : amounts) total[name] += amount;
}

ResourceQuotaController::Leaving leaving_pod(const core::Pod& pod, Amounts usage) {
  const Duration grace = std::chrono::seconds(pod.metadata.deletionGracePeriodSeconds.value_or(0));
  return {pod.metadata.uid, wall_of(pod.metadata.deletionTimestamp) - grace, grace,
          std::move(usage)};
}

void count_objects(const objects::View& view, const schema::Kind& kind,
                   const std::vector<std::string>& names,
                   ResourceQuotaController::Observed& observed) {
  for (const auto& name : names) observed.used[name];  // unused resources are listed, too
  const auto& quota = *observed.quota;
  view.each(kind, quota.metadata.namespace_, [&](const objects::BoxPtr& box) {
    if (!api::is_in_scope(quota.spec, *box)) return true;
    auto usage = only(names, api::quota_usage(kind, *box));
    const auto* pod = box->is<core::Pod>() ? &box->as<core::Pod>() : nullptr;
    if (pod && !pod->metadata.deletionTimestamp.is_zero())
      observed.leaving.push_back(leaving_pod(*pod, std::move(usage)));
    else
      add(usage, observed.used);
    return true;
  });
}

bool is_leaving(const schema::Box& object) {
  return object.is<core::Pod>() && !object.as<core::Pod>().metadata.deletionTimestamp.is_zero();
}

// Most changes, such as a pod that becomes ready, cannot change a sum.
bool changes_usage(const ObjectChange& seen, const core::ResourceQuotaSpec& quota) {
  if (!seen.before || !seen.after || is_leaving(*seen.after)) return true;
  if (seen.whole) return changes_usage(seen.whole(), quota);
  return api::is_in_scope(quota, *seen.before) != api::is_in_scope(quota, *seen.after) ||
         api::quota_usage(*seen.kind, *seen.before) != api::quota_usage(*seen.kind, *seen.after);
}

// Enqueues the quotas of the namespace that limit the changed object.
void enqueue_quotas(const ObjectChange& seen, const objects::View& view,
                    std::vector<ObjectName>& out) {
  if (!seen.kind->namespaced) return;
  const auto& quotas = objects::View::kind_of<core::ResourceQuota>();
  view.each(quotas, seen.metadata().namespace_, [&](const objects::BoxPtr& box) {
    const auto& quota = box->as<core::ResourceQuota>();
    if (!resources_used_by(*seen.kind, quota.spec.hard).empty() && changes_usage(seen, quota.spec))
      out.push_back({&quotas, quota.metadata.namespace_, quota.metadata.name});
    return true;
  });
}

}  // namespace

std::vector<Watch> ResourceQuotaController::watches() {
  return {{nullptr, enqueue_quotas}};
}

ResourceQuotaController::Observed ResourceQuotaController::observe(const objects::View& view,
                                                                   const ObjectName& object) {
  Observed observed;
  observed.quota = view.get<core::ResourceQuota>(object.namespace_, object.name);
  if (!observed.quota) return observed;
  const auto kinds = view.kinds();
  for (const schema::Kind& kind : *kinds) {
    const auto names = resources_used_by(kind, observed.quota->spec.hard);
    if (!names.empty() && is_countable(kind, *kinds)) count_objects(view, kind, names, observed);
  }
  for (const auto& [name, amount] : observed.used)
    observed.counters[name] = view.snapshot().counter(api::quota_counter(*observed.quota, name));
  return observed;
}

objects::Plan ResourceQuotaController::reconcile(const Observed& observed, const Inputs& inputs) {
  objects::Plan plan;
  if (!observed.quota) return plan;
  Amounts used = observed.used;
  for (const auto& pod : observed.leaving) {
    const WallTime since = inputs.times->began("deletion of " + pod.uid, pod.since);
    const Duration left = since + 2 * pod.grace - inputs.now;
    if (left > Duration(0)) {
      plan.requeue_after = std::min(plan.requeue_after.value_or(left), left);
      add(pod.usage, used);
    } else if (const auto* count = pod.usage.get("count/pods")) {
      used["count/pods"] += *count;
    }
  }
  const bool is_counted = std::ranges::all_of(used, [&](const auto& entry) {
    return api::counted(entry.first, entry.second) == *observed.counters.get(entry.first);
  });
  core::ResourceQuota next = *observed.quota;
  next.status.hard = next.spec.hard;
  next.status.used = std::move(used);
  if (is_counted && next.status == observed.quota->status) return plan;
  plan.units.push_back(
      objects::unit_of(objects::update_status_of(std::move(next)), "the usage has changed"));
  return plan;
}

}  // namespace shoal::controllers
