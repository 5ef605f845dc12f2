// Resource quotas and limit ranges.

#include <algorithm>
#include <cstdio>
#include <set>
#include <utility>

#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/resource_names.hpp"
#include "schema/kinds/common/rules.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/quota.hpp"

namespace shoal {
namespace {

constexpr std::string_view compute[] = {"cpu",           "memory",       "limits.cpu",
                                        "limits.memory", "requests.cpu", "requests.memory"};
constexpr const char* conflicting = "conflicting scopes";

bool is_scope(std::string_view scope) {
  constexpr std::string_view known[] = {"Terminating",          "NotTerminating",
                                        "BestEffort",           "NotBestEffort",
                                        "PriorityClass",        "CrossNamespacePodAffinity",
                                        "VolumeAttributesClass"};
  return std::ranges::find(known, scope) != std::end(known);
}

// Whether a scope can select the objects that use the resource.
bool applies(std::string_view scope, std::string_view resource) {
  if (!is_scope(scope)) return true;
  if (scope == "VolumeAttributesClass")
    return resource == "persistentvolumeclaims" || resource == "requests.storage";
  if (resource == "pods") return true;
  return scope != "BestEffort" && std::ranges::find(compute, resource) != std::end(compute);
}

bool conflict(const std::set<std::string_view>& scopes) {
  return (scopes.contains("BestEffort") && scopes.contains("NotBestEffort")) ||
         (scopes.contains("Terminating") && scopes.contains("NotTerminating"));
}

void validate_scopes(const core::ResourceQuotaSpec& spec, const std::string& path,
                     FieldErrors& errors) {
  const std::string shown = as_json(spec.scopes);
  std::set<std::string_view> reported;
  const auto refuse = [&](const char* why) {
    if (reported.insert(why).second)
      errors.push_back(schema::invalid(path + ".scopes", shown, why));
  };
  for (const std::string& scope : spec.scopes) {
    if (!is_scope(scope)) refuse("unsupported scope");
    for (const auto& [resource, amount] : spec.hard)
      if (is_quota_resource(resource) && !applies(scope, resource))
        refuse("unsupported scope applied to resource");
  }
  if (conflict({spec.scopes.begin(), spec.scopes.end()})) refuse(conflicting);
}

void validate_scope_operator(const core::ScopedResourceSelectorRequirement& wanted,
                             const std::string& path, FieldErrors& errors) {
  const std::string& how = wanted.operator_;
  const bool by_value =
      wanted.scopeName == "PriorityClass" || wanted.scopeName == "VolumeAttributesClass";
  if (is_scope(wanted.scopeName) && !by_value && how != "Exists")
    errors.push_back(schema::invalid(
        path + ".operator", schema::quoted(how),
        "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, "
        "ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, "
        "ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity"));
  if (how == "In" || how == "NotIn") {
    if (wanted.values.empty())
      errors.push_back(schema::required(
          path + ".values",
          "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector"));
  } else if (how == "Exists" || how == "DoesNotExist") {
    if (!wanted.values.empty())
      errors.push_back(schema::invalid(
          path + ".values", as_json(wanted.values),
          "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector"));
  } else {
    errors.push_back(
        schema::invalid(path + ".operator", schema::quoted(how), "not a valid selector operator"));
  }
}

void validate_scope_selector(const core::ResourceQuotaSpec& spec, const std::string& path,
                             FieldErrors& errors) {
  const std::string list = path + ".scopeSelector.matchExpressions";
  std::set<std::string_view> scopes;
  bool reported = false;
  for (const auto& wanted : spec.scopeSelector->matchExpressions) {
    if (!is_scope(wanted.scopeName))
      errors.push_back(schema::invalid(list + ".scopeName", schema::quoted(wanted.scopeName),
                                       "unsupported scope"));
    for (const auto& [resource, amount] : spec.hard) {
      if (reported || !is_quota_resource(resource) || applies(wanted.scopeName, resource)) continue;
      reported = true;
      errors.push_back(schema::invalid(list, as_json(*spec.scopeSelector),
                                       "unsupported scope applied to resource"));
    }
    validate_scope_operator(wanted, list, errors);
    scopes.insert(wanted.scopeName);
  }
  if (conflict(scopes))
    errors.push_back(
        schema::invalid(list, spec.scopes.empty() ? "null" : as_json(spec.scopes), conflicting));
}

void validate_quota_amounts(const Amounts& amounts, const std::string& path, FieldErrors& errors) {
  for (const auto& [name, amount] : amounts) {
    validate_resource_name(name, ResourceUse::quota, key_path(path, name), errors);
    validate_resource_amount(name, amount, key_path(path, name), errors);
  }
}

void validate_quota_spec(const core::ResourceQuotaSpec& spec, const std::string& path,
                         FieldErrors& errors) {
  validate_quota_amounts(spec.hard, path + ".hard", errors);
  validate_scopes(spec, path, errors);
  if (spec.scopeSelector) validate_scope_selector(spec, path, errors);
}

void validate_quota_status(const core::ResourceQuotaStatus& status, const std::string& path,
                           FieldErrors& errors) {
  validate_quota_amounts(status.hard, path + ".hard", errors);
  validate_quota_amounts(status.used, path + ".used", errors);
}

// The amounts of one resource in a limit range.
struct Limits {
  const api::Quantity *min, *max, *standard, *request, *ratio;
};

void validate_ratio(const std::string& name, const Limits& limits, const std::string& path,
                    FieldErrors& errors) {
  const std::string ratio = limits.ratio->to_string();
  const auto refuse = [&](const std::string& why) {
    errors.push_back(schema::invalid(key_path(path + ".maxLimitRequestRatio", name),
                                     schema::quoted(ratio), "ratio " + ratio + why));
  };
  if (limits.ratio->milli_value() < 1000) refuse(" is less than 1");
  if (!limits.min || !limits.max || limits.min->is_zero()) return;
  const double highest = static_cast<double>(limits.max->milli_value()) /
                         static_cast<double>(limits.min->milli_value());
  if (static_cast<double>(limits.ratio->milli_value()) / 1000 <= highest) return;
  char shown[64];
  std::snprintf(shown, sizeof shown, "%f", highest);
  refuse(std::string(" is greater than max/min = ") + shown);
}

void compare_limits(const std::string& name, const Limits& limits, const std::string& path,
                    FieldErrors& errors) {
  const auto ordered = [&](const api::Quantity* low, const char* low_name,
                           const api::Quantity* high, const char* high_name, const char* field,
                           const api::Quantity* shown) {
    if (!low || !high || *low <= *high) return;
    errors.push_back(
        schema::invalid(key_path(join_path(path, field), name), schema::quoted(shown->to_string()),
                        std::string(low_name) + " value " + low->to_string() + " is greater than " +
                            high_name + " value " + high->to_string()));
  };
  const auto& [min, max, standard, request, ratio] = limits;
  ordered(min, "min", max, "max", "min", min);
  ordered(min, "min", request, "default request", "defaultRequest", request);
  ordered(request, "default request", max, "max", "defaultRequest", request);
  ordered(request, "default request", standard, "default limit", "defaultRequest", request);
  ordered(min, "min", standard, "default", "default", min);
  ordered(standard, "default", max, "max", "default", max);
  if (ratio) validate_ratio(name, limits, path, errors);
  if (standard && request && !may_be_overcommitted(name) && *standard != *request)
    errors.push_back(schema::invalid(
        key_path(path + ".defaultRequest", name), schema::quoted(request->to_string()),
        "default value " + standard->to_string() + " must equal to defaultRequest value " +
            request->to_string() + " in " + name));
}

void validate_limit_type(const std::string& type, const std::string& path, FieldErrors& errors) {
  constexpr std::string_view known[] = {"Pod", "Container", "PersistentVolumeClaim"};

  const schema::FieldErrors wrong = schema::check_qualified_name(type);
  add_invalid(errors, path, type, wrong);
  if (wrong.empty() && type.find('/') == std::string::npos &&
      std::ranges::find(known, std::string_view(type)) == std::end(known))
    errors.push_back(schema::invalid(path, schema::quoted(type),
                                     "must be a standard limit type or fully qualified"));
}

void validate_limit(const core::LimitRangeItem& item, const std::string& path,
                    FieldErrors& errors) {
  const bool of_pods = item.type == "Pod" || item.type == "Container";
  std::set<std::string> names;
  const auto check = [&](const Amounts& amounts, const char* field) {
    for (const auto& [name, amount] : amounts) {
      validate_resource_name(name, of_pods ? ResourceUse::container : ResourceUse::any,
                             key_path(join_path(path, field), name), errors);
      names.insert(name);
    }
  };
  validate_limit_type(item.type, path + ".type", errors);
  check(item.max, "max");
  check(item.min, "min");
  for (const auto& [amounts, field] :
       {std::pair(&item.default_, "default"), {&item.defaultRequest, "defaultRequest"}}) {
    if (item.type != "Pod")
      check(*amounts, field);
    else if (!amounts->empty())
      errors.push_back(
          schema::forbidden(join_path(path, field), "may not be specified when `type` is 'Pod'"));
  }
  if (item.type == "PersistentVolumeClaim" && !item.min.contains("storage") &&
      !item.max.contains("storage"))
    errors.push_back(schema::required(
        path + ".limits",
        "either minimum or maximum storage value is required, but neither was provided"));
  check(item.maxLimitRequestRatio, "maxLimitRequestRatio");
  const bool has_defaults = item.type != "Pod";
  for (const std::string& name : names)
    compare_limits(
        name,
        {item.min.get(name), item.max.get(name), has_defaults ? item.default_.get(name) : nullptr,
         has_defaults ? item.defaultRequest.get(name) : nullptr,
         item.maxLimitRequestRatio.get(name)},
        path, errors);
}

void validate_limit_range(const core::LimitRangeSpec& spec, const std::string& path,
                          FieldErrors& errors) {
  std::set<std::string_view> types;
  for (size_t i = 0; i < spec.limits.size(); ++i) {
    const std::string place = item_path(path, "limits", i);
    validate_limit(spec.limits[i], place, errors);
    if (!types.insert(spec.limits[i].type).second)
      errors.push_back(schema::duplicate(place + ".type", schema::quoted(spec.limits[i].type)));
  }
}

}  // namespace

std::span<const schema::Rules> quota_rules() {
  static const schema::Rules list[] = {
      rules_of<core::ResourceQuotaSpec, nullptr, validate_quota_spec>(),
      rules_of<core::ResourceQuotaStatus, nullptr, validate_quota_status>(),
      rules_of<core::LimitRangeSpec, nullptr, validate_limit_range>()};
  return list;
}

}  // namespace shoal
