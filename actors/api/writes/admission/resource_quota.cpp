// The plugin ResourceQuota. It refuses objects that would exceed a quota of their namespace, and
// adds the others to the counters of the quota (quota_usage.hpp).

#include <fmt/format.h>

#include <algorithm>

#include "actors/api/writes/admission/plugins.hpp"
#include "actors/api/writes/admission/quota_usage.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/core/container.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/quota.hpp"
#include "schema/kinds/core/service.hpp"
#include "storage/objects/key.hpp"

namespace shoal::api {
namespace {

using Usage = StringMap<Quantity>;

// Other updates do not change what an object counts for, or only reduce it. The controller then
// corrects the quota.
bool may_use_more(const AdmissionRequest& request) {
  if (request.namespace_.empty() || request.kind.plural == "events") return false;
  if (request.action == Action::create) return request.subresource.empty();
  if (request.action != Action::update) return false;
  if (request.subresource == "resize") return request.object->is<core::Pod>();
  if (request.updates<core::Pod>())  // a deadline moves a pod to the scope Terminating
    return request.object->as<core::Pod>().spec.activeDeadlineSeconds.has_value() !=
           request.old->as<core::Pod>().spec.activeDeadlineSeconds.has_value();
  return request.updates<core::Service>() || request.updates<core::PersistentVolumeClaim>();
}

// "cpu=2,memory=1Gi"
std::string shown(const Usage& amounts) {
  std::vector<std::string> words;
  for (const auto& [name, amount] : amounts) words.push_back(name + "=" + amount.to_string());
  return joined(words);
}

// Every container has to state the CPU and memory that a quota limits.
std::string missing_amounts(const core::PodSpec& spec, const std::vector<std::string>& limited) {
  std::vector<std::string> missing;
  for (const auto& name : limited) {
    const bool is_limit = name.starts_with("limits.");
    const std::string resource = name.substr(name.rfind('.') + 1);
    if (resource != "cpu" && resource != "memory") continue;
    const auto states = [&](const core::ResourceRequirements& resources) {
      return (is_limit ? resources.limits : resources.requests).contains(resource);
    };
    if (spec.resources && states(*spec.resources)) continue;
    std::vector<std::string> containers;
    for (const auto* list : {&spec.containers, &spec.initContainers})
      for (const auto& container : *list)
        if (!states(container.resources)) containers.push_back(container.name);
    std::ranges::sort(containers);
    if (!containers.empty()) missing.push_back(name + " for: " + joined(containers));
  }
  return joined(missing, "; ");
}

// Returns the resources of the quota that can limit objects of the request's kind.
std::vector<std::string> limited_resources(const core::ResourceQuota& quota,
                                           const schema::Kind& kind) {
  std::vector<std::string> names;
  for (const auto& [name, amount] : quota.status.hard)
    if (is_limited_by(kind, name)) names.push_back(name);
  return names;
}

Status check_quota(const AdmissionRequest& request, const core::ResourceQuota& quota,
                   const std::vector<std::string>& limited) {
  if (request.object->is<core::Pod>()) {
    const auto missing = missing_amounts(request.object->as<core::Pod>().spec, limited);
    if (!missing.empty())
      return refuse(request, "failed quota: " + quota.metadata.name + ": must specify " + missing);
  }
  for (const auto& name : limited)
    if (!quota.status.used.contains(name))
      return refuse(request, "status unknown for quota: " + quota.metadata.name +
                                 ", resources: " + joined(limited));
  return {};
}

// The status of a quota can be behind its counter.
Quantity amount_used(const AdmissionRequest& request, const core::ResourceQuota& quota,
                     const std::string& name, const Quantity& requested) {
  const Quantity& known = *quota.status.used.get(name);
  const int64_t count = request.view.snapshot().counter(quota_counter(quota, name));
  if (counted(name, known) == count) return known;
  return from_counted(name, count, (known.is_zero() ? requested : known).notation());
}

Status charge(AdmissionRequest& request, const core::ResourceQuota& quota,
              const std::vector<std::string>& limited, const Usage& more) {
  Usage requested, used, hard;
  auto& preconditions = request.planned.transaction.preconditions;
  const size_t before = preconditions.size();
  for (const auto& name : limited) {
    const auto* amount = more.get(name);
    if (!amount || amount->sign() <= 0) continue;
    const Quantity& limit = *quota.status.hard.get(name);
    const Quantity now = amount_used(request, quota, name, *amount);
    preconditions.push_back(log::precondition::Counter{
        quota_counter(quota, name), counted(name, *amount), counted(name, limit)});
    if (now + *amount <= limit) continue;
    requested[name] = *amount;
    used[name] = now;
    hard[name] = limit;
  }
  if (!hard.empty())
    return refuse(request,
                  fmt::format("exceeded quota: {}, requested: {}, used: {}, limited: {}",
                              quota.metadata.name, shown(requested), shown(used), shown(hard)));
  if (preconditions.size() > before)
    preconditions.push_back(
        log::precondition::HasUid{objects::key_of(objects::View::kind_of<core::ResourceQuota>(),
                                                  quota.metadata.namespace_, quota.metadata.name),
                                  quota.metadata.uid});
  return {};
}

// Returns how much more of the quota the new object uses than the old one.
Result<Usage> additional_usage(const AdmissionRequest& request, const core::ResourceQuota& quota) {
  Usage usage = quota_usage(request.kind, *request.object);
  std::vector<std::string> negative;
  for (const auto& [name, amount] : usage)
    if (amount.sign() < 0) negative.push_back(name);
  if (!negative.empty())
    return refuse(request, "quota usage is negative for resource(s): " + joined(negative));
  if (request.old && is_in_scope(quota.spec, *request.old))
    for (const auto& [name, amount] : quota_usage(request.kind, *request.old))
      usage[name] -= amount;
  return usage;
}

}  // namespace

Status charge_quotas(AdmissionRequest& request) {
  if (!may_use_more(request)) return {};
  for (const auto& quota : request.view.list<core::ResourceQuota>(request.namespace_)) {
    const auto limited = limited_resources(*quota, request.kind);
    if (limited.empty() || !is_in_scope(quota->spec, *request.object)) continue;
    SHOAL_TRY(check_quota(request, *quota, limited));
    SHOAL_ASSIGN(const Usage more, additional_usage(request, *quota));
    SHOAL_TRY(charge(request, *quota, limited, more));
  }
  return {};
}

}  // namespace shoal::api
