// The plugin LimitRanger. The LimitRanges of a namespace set default requests and limits of
// containers, and limit the resources of containers, pods and claims.

#include <fmt/format.h>

#include <algorithm>

#include "actors/api/writes/admission/plugins.hpp"
#include "actors/api/writes/admission/pod_resources.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/common/size_limits.hpp"
#include "schema/kinds/core/container.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/quota.hpp"

namespace shoal::api {
namespace {

using Amounts = StringMap<Quantity>;

constexpr std::string_view annotation = "kubernetes.io/limit-ranger";

// Sets the missing amounts, and adds a note like "cpu, memory limit for container c".
void fill(Amounts& amounts, const Amounts& defaults, const std::string& what,
          std::vector<std::string>& notes) {
  std::vector<std::string> names;
  for (const auto& [name, amount] : defaults) {
    if (amounts.contains(name)) continue;
    amounts[name] = amount;
    names.push_back(name);
  }
  if (!names.empty()) notes.push_back(joined(names, ", ") + " " + what);
}

void apply_limit_range(const core::LimitRange& range, core::Pod& pod) {
  core::ResourceRequirements defaults;
  for (const auto& limit : range.spec.limits) {
    if (limit.type != "Container") continue;
    for (const auto& [name, amount] : limit.defaultRequest) defaults.requests[name] = amount;
    for (const auto& [name, amount] : limit.default_) defaults.limits[name] = amount;
  }
  std::vector<std::string> notes;
  const auto fill_all = [&](std::vector<core::Container>& containers, const std::string& what) {
    for (auto& container : containers) {
      auto& [limits, requests, claims] = container.resources;
      const std::string whose = " for " + what + " " + container.name;
      fill(requests, defaults.requests, "request" + whose, notes);
      fill(limits, defaults.limits, "limit" + whose, notes);
    }
  };
  fill_all(pod.spec.containers, "container");
  fill_all(pod.spec.initContainers, "init container");
  if (!notes.empty())
    pod.metadata.annotations[annotation] = "LimitRanger plugin set: " + joined(notes, "; ");
}

// Compares the amounts of one object with the limits for its type.
class Check {
 public:
  explicit Check(std::vector<std::string>& errors) : errors_(errors) {}

  void container_or_pod(const core::LimitRangeItem& item, const Amounts& requests,
                        const Amounts& limits) {
    for (const auto& [name, least] : item.min)
      at_least(item, name, least, requests.get(name), limits.get(name));
    for (const auto& [name, most] : item.max)
      at_most(item, name, most, requests.get(name), limits.get(name));
    for (const auto& [name, ratio] : item.maxLimitRequestRatio)
      within_ratio(item, name, ratio, requests.get(name), limits.get(name));
  }

  // Claims have no limits.
  void claim(const core::LimitRangeItem& item, const Amounts& requests) {
    for (const auto& [name, least] : item.min)
      at_least(item, name, least, requests.get(name), nullptr);
    for (const auto& [name, most] : item.max) {
      const std::string rule = about("maximum", name, item, most);
      const Quantity* request = requests.get(name);
      if (!request)
        add(rule + ".  No request is specified");
      else if (*request > most)
        add(rule + ", but request is " + request->to_string());
    }
  }

 private:
  static std::string about(std::string_view bound, const std::string& name,
                           const core::LimitRangeItem& item, const Quantity& amount) {
    return fmt::format("{} {} usage per {} is {}", bound, name, item.type, amount.to_string());
  }

  void at_least(const core::LimitRangeItem& item, const std::string& name, const Quantity& least,
                const Quantity* request, const Quantity* limit) {
    const std::string rule = about("minimum", name, item, least);
    if (!request)
      add(rule + ".  No request is specified");
    else if (*request < least)
      add(rule + ", but request is " + request->to_string());
    else if (limit && *limit < least)
      add(rule + ", but limit is " + limit->to_string());
  }

  void at_most(const core::LimitRangeItem& item, const std::string& name, const Quantity& most,
               const Quantity* request, const Quantity* limit) {
    const std::string rule = about("maximum", name, item, most);
    if (!limit)
      add(rule + ".  No limit is specified");
    else if (*limit > most)
      add(rule + ", but limit is " + limit->to_string());
    else if (request && *request > most)
      add(rule + ", but request is " + request->to_string());
  }

  void within_ratio(const core::LimitRangeItem& item, const std::string& name,
                    const Quantity& ratio, const Quantity* request, const Quantity* limit) {
    const std::string rule = fmt::format("{} max limit to request ratio per {} is {}", name,
                                         item.type, ratio.to_string());
    if (!request || request->is_zero())
      return add(rule + ", but no request is specified or request is 0");
    if (!limit || limit->is_zero()) return add(rule + ", but no limit is specified or limit is 0");
    constexpr double milli = 1000;
    const double actual =
        static_cast<double>(limit->milli_value()) / static_cast<double>(request->milli_value());
    if (actual * milli > static_cast<double>(ratio.milli_value()))
      add(fmt::format("{}, but provided ratio is {:f}", rule, actual));
  }

  void add(std::string error) {
    constexpr size_t errors_max = 100;
    if (errors_.size() < errors_max && std::ranges::find(errors_, error) == errors_.end())
      errors_.push_back(std::move(error));
  }

  std::vector<std::string>& errors_;
};

void check_pod_limits(const core::LimitRangeItem& item, const core::PodSpec& spec, Check& check) {
  if (item.type == "Pod")
    check.container_or_pod(item, total_of_pod(spec, &core::ResourceRequirements::requests),
                           total_of_pod(spec, &core::ResourceRequirements::limits));
  if (item.type != "Container") return;
  for (const auto* containers : {&spec.containers, &spec.initContainers})
    for (const auto& container : *containers)
      check.container_or_pod(item, container.resources.requests, container.resources.limits);
}

// The containers of a pod can only change through the subresource resize.
bool has_limits(const AdmissionRequest& request) {
  if (request.creates<core::Pod>() || request.creates<core::PersistentVolumeClaim>()) return true;
  if (request.action != Action::update) return false;
  const auto is_deleted = [&](const auto& object) {
    return !object.metadata.deletionTimestamp.is_zero();
  };
  if (request.updates<core::PersistentVolumeClaim>())
    return !is_deleted(request.old->as<core::PersistentVolumeClaim>());
  return request.subresource == "resize" && request.object->is<core::Pod>() &&
         !is_deleted(request.old->as<core::Pod>());
}

}  // namespace

Status set_default_limits(AdmissionRequest& request) {
  if (!has_limits(request) || !request.object->is<core::Pod>()) return {};
  for (const auto& range : request.view.list<core::LimitRange>(request.namespace_)) {
    apply_limit_range(*range, request.object->as<core::Pod>());
    // Each default is copied into each container.
    SHOAL_TRY(check_size(request.object->type(), request.object->get()));
  }
  return {};
}

Status check_limits(AdmissionRequest& request) {
  if (!has_limits(request)) return {};
  for (const auto& range : request.view.list<core::LimitRange>(request.namespace_)) {
    std::vector<std::string> errors;
    Check check(errors);
    for (const auto& item : range->spec.limits) {
      if (request.object->is<core::Pod>())
        check_pod_limits(item, request.object->as<core::Pod>().spec, check);
      else if (item.type == "PersistentVolumeClaim")
        check.claim(item,
                    request.object->as<core::PersistentVolumeClaim>().spec.resources.requests);
    }
    if (!errors.empty()) return refuse(request, listed(errors));
  }
  return {};
}

}  // namespace shoal::api
