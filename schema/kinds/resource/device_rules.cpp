// The devices that drivers publish, their classes and their taints.

#include "schema/base/text.hpp"
#include "schema/kinds/common/declared_formats.hpp"
#include "schema/kinds/common/rules.hpp"
#include "schema/kinds/core/validation.hpp"
#include "schema/kinds/resource/device_checks.hpp"
#include "schema/kinds/resource/resource.hpp"

namespace shoal {
namespace {

constexpr size_t devices_max = 128;  // half as many if one has taints or uses counters
constexpr size_t attributes_max = 32;
constexpr size_t counters_max = 32;
constexpr size_t valid_values_max = 10;

// Collects the fields that say which nodes can use devices. Exactly one must be set.
struct NodeChoice {
  const std::string& path;
  FieldErrors& errors;
  std::vector<std::string> set = {};

  void flag(const std::optional<bool>& value, const std::string& name) {
    if (value == true) set.push_back(name);
    if (value == false)
      errors.push_back(
          schema::invalid(join_path(path, name), "false", "must be either unset or set to true"));
  }

  template <class Owner>
  void nodes_of(const Owner& owner, const char* if_empty) {
    if (owner.nodeName == "") {
      add_invalid(errors, path + ".nodeName", "", {if_empty});
    } else if (owner.nodeName) {
      set.push_back("nodeName");
      add_unless_name(errors, path + ".nodeName", *owner.nodeName);
    }
    if (owner.nodeSelector) set.push_back("nodeSelector");
    flag(owner.allNodes, "allNodes");
  }

  void require_one(const std::string& rule, const char* if_several) {
    if (set.empty()) errors.push_back(schema::required(path, rule));
    std::string all;
    for (const std::string& name : set) all += (all.empty() ? "{`" : ", `") + name + "`";
    if (set.size() > 1) add_invalid(errors, path, all + "}", {rule + if_several});
  }
};

void validate_device_nodes(const resource::Device& device, bool per_device, const std::string& path,
                           FieldErrors& errors) {
  const std::string condition = "`perDeviceNodeSelection` is set to true in the ResourceSlice spec";
  if (per_device) {
    NodeChoice choice{path, errors};
    choice.nodes_of(device, "must not be empty");
    if (device.nodeSelector)
      for (Cause& cause : schema::validate(core::NodeSelector::descriptor(), &*device.nodeSelector,
                                           nullptr, rules())) {
        cause.field.insert(0, path + ".nodeSelector.");
        errors.push_back(std::move(cause));
      }
    choice.require_one(
        "exactly one of `nodeName`, `nodeSelector`, or `allNodes` is required when " + condition,
        "");
  } else if (device.nodeName || device.nodeSelector || device.allNodes) {
    errors.push_back(schema::invalid(
        path, "null", "`nodeName`, `nodeSelector` and `allNodes` can only be set if " + condition));
  }
}

void validate_slice(const resource::ResourceSliceSpec& spec, const std::string& path,
                    FieldErrors& errors) {
  validate_driver_name(spec.driver, path + ".driver", errors);
  NodeChoice choice{path, errors};
  choice.nodes_of(spec, "must be either unset or set to a non-empty string");
  choice.flag(spec.perDeviceNodeSelection, "perDeviceNodeSelection");
  choice.require_one(
      "exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required",
      ", but multiple fields are set");
  if (spec.nodeSelector && spec.nodeSelector->nodeSelectorTerms.size() != 1) {
    validate_node_selector(*spec.nodeSelector, path + ".nodeSelector", errors);
    errors.push_back(schema::invalid(path + ".nodeSelector.nodeSelectorTerms",
                                     spec.nodeSelector->nodeSelectorTerms.empty() ? "null" : "",
                                     "must have exactly one node selector term"));
  }
  if (!spec.sharedCounters.empty() && !spec.devices.empty())
    add_invalid(errors, path, "", {"only one of `sharedCounters` or `devices` is allowed"});
  refuse_repeated(spec.sharedCounters, &resource::CounterSet::name, path + ".sharedCounters",
                  errors);
  const bool large = std::ranges::any_of(spec.devices, [](const resource::Device& device) {
    return !device.taints.empty() || !device.consumesCounters.empty();
  });
  if (const size_t most = large ? devices_max / 2 : devices_max; spec.devices.size() > most)
    return errors.push_back(schema::too_many(path + ".devices", spec.devices.size(), most));
  for (size_t i = 0; i < spec.devices.size(); ++i)
    validate_device_nodes(spec.devices[i], spec.perDeviceNodeSelection == true,
                          item_path(path, "devices", i), errors);
  refuse_repeated(
      spec.devices, &resource::Device::name,
      [](const auto& device) { return schema::quoted(device.name); }, path + ".devices", errors);
}

void validate_pool(const resource::ResourcePool& pool, const std::string& path,
                   FieldErrors& errors) {
  validate_pool_name(pool.name, path + ".name", errors);
  if (pool.resourceSliceCount <= 0)
    errors.push_back(schema::invalid(path + ".resourceSliceCount",
                                     std::to_string(pool.resourceSliceCount),
                                     "must be greater than zero"));
  if (pool.generation < 0)
    errors.push_back(schema::invalid(path + ".generation", std::to_string(pool.generation),
                                     "must be greater than or equal to zero"));
}

void validate_valid_values(const resource::CapacityRequestPolicy& policy,
                           const api::Quantity& capacity, const std::string& path,
                           FieldErrors& errors) {
  const auto& values = policy.validValues;
  if (values.size() > valid_values_max)
    return errors.push_back(schema::too_many(path, values.size(), valid_values_max));
  for (size_t i = 0; i < values.size(); ++i) {
    const std::string place = item_path("", path, i), shown = values[i].to_string();
    if (i > 0 && values[i] < values[i - 1])
      add_invalid(errors, place, shown, {"values must be sorted in ascending order"});
    if (values[i] > capacity)
      add_invalid(errors, place, shown,
                  {"option is larger than capacity value: " + capacity.to_string()});
  }
  const auto whole = [](const api::Quantity& value) { return std::to_string(value.value()); };
  refuse_repeated(
      values, whole, [&](const auto& value) { return schema::quoted(whole(value)); }, path, errors);
  if (std::ranges::count(values, *policy.default_) == 0)
    add_invalid(errors, path, policy.default_->to_string(),
                {"default value is not valid according to the requestPolicy"});
}

void validate_valid_range(const resource::CapacityRequestPolicy& policy,
                          const api::Quantity& capacity, const std::string& path,
                          FieldErrors& errors) {
  const auto& range = *policy.validRange;
  if (!range.min)
    return errors.push_back(schema::required(path + ".min", "required when validRange is defined"));
  const api::Quantity &standard = *policy.default_, &least = *range.min;
  const auto refuse_if = [&](bool wrong, const char* field, const api::Quantity& shown,
                             const std::string& why, const api::Quantity& bound) {
    if (wrong)
      add_invalid(errors, path + field, shown.to_string(), {why + ": " + bound.to_string()});
  };
  refuse_if(least > capacity, ".min", least, "min is larger than capacity value", capacity);
  refuse_if(standard < least, ".default", standard, "default is less than min", least);
  if (const auto& most = range.max) {
    refuse_if(least > *most, ".max", least, "min is larger than max", *most);
    refuse_if(*most > capacity, ".max", *most, "max is larger than capacity value", capacity);
    refuse_if(standard > *most, ".default", standard, "default is more than max", *most);
  }
  if (!range.step) return;
  const api::Quantity& step = *range.step;
  if (step.sign() <= 0)
    return add_invalid(errors, path + ".step", step.to_string(), {"must be greater than zero"});
  refuse_if(least + step > capacity, ".step", step,
            "one step " + (least + step).to_string() + " is larger than capacity value", capacity);
  for (const api::Quantity& value : {standard, range.max.value_or(standard)})
    if ((value - least).value() % step.value() != 0)
      add_invalid(errors, path + ".step", value.to_string(),
                  {"value is not a multiple of a given step (" + step.to_string() + ") from (" +
                   least.to_string() + ")"});
}

// Only a device that several claims share can say how much each may request.
void validate_request_policy(const resource::DeviceCapacity& capacity, bool shared,
                             const std::string& path, FieldErrors& errors) {
  const auto& policy = *capacity.requestPolicy;
  const bool listed = !policy.validValues.empty();
  if (!shared)
    errors.push_back(schema::forbidden(path, "allowMultipleAllocations must be true"));
  else if (listed && policy.validRange)
    errors.push_back(
        schema::forbidden(path,
                          "exactly one policy can be specified, cannot specify \"validValues\" and "
                          "\"validRange\" at the same time"));
  else if ((listed || policy.validRange) && !policy.default_)
    errors.push_back(
        schema::required(path + ".default", listed ? "required when validValues is defined"
                                                   : "required when validRange is defined"));
  else if (listed)
    validate_valid_values(policy, capacity.value, path + ".validValues", errors);
  else if (policy.validRange)
    validate_valid_range(policy, capacity.value, path + ".validRange", errors);
}

void validate_offered_device(const resource::Device& device, const std::string& path,
                             FieldErrors& errors) {
  add_invalid(errors, path + ".name", device.name, schema::check_dns1123_label(device.name));
  if (const size_t count = device.attributes.size() + device.capacity.size();
      count > attributes_max)
    errors.push_back(
        schema::invalid(path, std::to_string(count),
                        "the total number of attributes and capacities must not exceed 32"));
  for (const auto& [name, attribute] : device.attributes)
    validate_attribute_name(name, path + ".attributes", errors);
  for (const auto& [name, capacity] : device.capacity) {
    validate_attribute_name(name, path + ".capacity", errors);
    if (capacity.requestPolicy)
      validate_request_policy(capacity, device.allowMultipleAllocations == true,
                              key_path(path + ".capacity", name) + ".requestPolicy", errors);
  }
  refuse_repeated(device.consumesCounters, &resource::DeviceCounterConsumption::counterSet,
                  path + ".consumesCounters", errors);
  validate_binding_conditions(device.bindingConditions, device.bindingFailureConditions, path,
                              errors);
}

// MAJOR.MINOR.PATCH, which -PRERELEASE and +BUILD may follow. Numbers have no leading zeros.
bool is_semantic_version(std::string_view text) {
  const auto is_word = [](std::string_view part) {
    return !part.empty() && is_alphanumeric(part, "-");
  };
  const auto has_only_digits = [](std::string_view part) {
    return part.find_first_not_of("0123456789") == part.npos;
  };
  const auto is_plain = [&](std::string_view part) {
    return is_word(part) && !(has_only_digits(part) && part.size() > 1 && part.front() == '0');
  };
  const size_t plus = text.find('+');
  if (plus != text.npos && !std::ranges::all_of(split_at(text.substr(plus + 1), '.'), is_word))
    return false;
  text = text.substr(0, plus);
  const size_t dash = text.find('-');
  if (dash != text.npos && !std::ranges::all_of(split_at(text.substr(dash + 1), '.'), is_plain))
    return false;
  const auto numbers = split_at(text.substr(0, dash), '.');
  return numbers.size() == 3 && std::ranges::all_of(numbers, is_plain) &&
         std::ranges::all_of(numbers, has_only_digits);
}

void validate_attribute(const resource::DeviceAttribute& attribute, const std::string& path,
                        FieldErrors& errors) {
  if (attribute.version && !is_semantic_version(*attribute.version))
    add_invalid(errors, path + ".version", *attribute.version,
                {"must be a string compatible with semver.org spec 2.0.0"});
  const int values = attribute.int_.has_value() + attribute.bool_.has_value() +
                     attribute.string.has_value() + attribute.version.has_value();
  const std::string choice =
      "one of: `int`, `bool`, `string`, `version`, `ints`, `bools`, `strings`, `versions`";
  if (values == 0) add_invalid(errors, path, "", {"must specify " + choice});
  if (values > 1)
    errors.push_back(schema::invalid(path, as_json(attribute), "must specify exactly " + choice));
}

template <class Owner>
void validate_counters(const Owner& owner, const std::string& path, FieldErrors& errors) {
  if constexpr (requires { owner.counterSet; })
    add_unless_valid(errors, path + ".counterSet", owner.counterSet, check_short_name);
  else
    add_unless_valid(errors, path + ".name", owner.name, check_short_name);
  if (owner.counters.size() > counters_max)
    return errors.push_back(
        schema::too_many(path + ".counters", owner.counters.size(), counters_max));
  for (const auto& [name, counter] : owner.counters)
    add_invalid(errors, path + ".counters", name, check_short_name(name));
}

void validate_device_taint(const resource::DeviceTaint& taint, const std::string& path,
                           FieldErrors& errors) {
  add_invalid(errors, path + ".key", taint.key, schema::check_label_key(taint.key));
}

void validate_taint_selector(const resource::DeviceTaintSelector& selector, const std::string& path,
                             FieldErrors& errors) {
  if (selector.driver) validate_driver_name(*selector.driver, path + ".driver", errors);
  if (selector.pool) validate_pool_name(*selector.pool, path + ".pool", errors);
  if (selector.device)
    add_invalid(errors, path + ".device", *selector.device,
                schema::check_dns1123_label(*selector.device));
}

void validate_taint_status(const resource::DeviceTaintRuleStatus& status, const std::string& path,
                           FieldErrors& errors) {
  validate_conditions(status.conditions, path + ".conditions", errors);
}

void validate_device_class(const resource::DeviceClassSpec& spec, const std::string& path,
                           FieldErrors& errors) {
  if (!spec.extendedResourceName) return;
  const std::string& name = *spec.extendedResourceName;
  schema::FieldErrors found;
  if (name.find('/') == name.npos)
    found.push_back("a name must be a domain-prefixed path, such as 'example.com/my-prop'");
  if (name.find("kubernetes.io/") != name.npos)
    found.push_back("must not have \"kubernetes.io/\" domain");
  if (name.starts_with("requests.")) found.push_back("must not have \"requests.\" prefix");
  std::ranges::move(schema::check_label_key("requests." + name), std::back_inserter(found));
  add_invalid(errors, path + ".extendedResourceName", name, found);
}

}  // namespace

void validate_pool_name(const std::string& name, const std::string& path, FieldErrors& errors) {
  constexpr size_t name_max_bytes = 253;
  if (name.empty()) return errors.push_back(schema::required(path));
  if (name.size() > name_max_bytes) errors.push_back(schema::too_long(path, name_max_bytes));
  for (const std::string_view part : split_at(name, '/'))
    add_invalid(errors, path, part, schema::check_dns1123_subdomain(part));
}

void validate_attribute_name(const std::string& name, const std::string& path,
                             FieldErrors& errors) {
  constexpr size_t identifier_max_bytes = 32;
  const auto parts = split_at(name, '/');
  const std::string_view identifier = parts.back();
  if (parts.size() > 2) return;  // Kubernetes accepts such names, too
  if (parts.size() == 2 && parts.front().empty())
    add_invalid(errors, path, "", {"the domain must not be empty"});
  else if (parts.size() == 2)
    validate_driver_name(std::string(parts.front()), path, errors);
  if (identifier.size() > identifier_max_bytes)
    errors.push_back(schema::too_long(path, identifier_max_bytes));
  if (identifier.empty() || identifier.front() <= '9' || !is_alphanumeric(identifier, "_"))
    add_invalid(errors, path, identifier,
                {"a valid C identifier must start with alphabetic character or '_', followed by a "
                 "string of alphanumeric characters or '_' (e.g. 'my_name',  or 'MY_NAME',  or "
                 "'MyName', regex used for validation is '[A-Za-z_][A-Za-z0-9_]*')"});
}

void validate_binding_conditions(const std::vector<std::string>& needed,
                                 const std::vector<std::string>& failed, const std::string& path,
                                 FieldErrors& errors) {
  const std::string of_needed = "bindingConditions", of_failed = "bindingFailureConditions";
  const auto check = [&](const auto& types, const std::string& list, const auto& others,
                         const std::string& other_list) {
    for (size_t i = 0; i < types.size(); ++i)
      add_invalid(errors, item_path(path, list, i), types[i], schema::check_label_key(types[i]));
    refuse_repeated(types, join_path(path, list), errors);
    if (types.empty() && !others.empty())
      errors.push_back(schema::invalid(join_path(path, list), "null",
                                       list + " are required to use " + other_list));
  };
  check(needed, of_needed, failed, of_failed);
  check(failed, of_failed, needed, of_needed);
  const std::set<std::string_view> known(needed.begin(), needed.end());
  for (size_t i = 0; i < failed.size(); ++i)
    if (known.contains(failed[i]))
      add_invalid(errors, item_path(path, of_failed, i), failed[i],
                  {of_failed + " must not overlap with " + of_needed});
}

std::span<const schema::Rules> device_rules() {
  static const schema::Rules list[] = {
      rules_of<resource::ResourceSliceSpec, nullptr, validate_slice>(),
      rules_of<resource::ResourcePool, nullptr, validate_pool>(),
      rules_of<resource::Device, nullptr, validate_offered_device>(),
      rules_of<resource::DeviceAttribute, nullptr, validate_attribute>(),
      rules_of<resource::CounterSet, nullptr, validate_counters>(),
      rules_of<resource::DeviceCounterConsumption, nullptr, validate_counters>(),
      rules_of<resource::DeviceTaint, nullptr, validate_device_taint>(),
      rules_of<resource::DeviceTaintSelector, nullptr, validate_taint_selector>(),
      rules_of<resource::DeviceTaintRuleStatus, nullptr, validate_taint_status>(),
      rules_of<resource::DeviceClassSpec, nullptr, validate_device_class>()};
  return list;
}

}  // namespace shoal
