#include <algorithm>

#include "schema/base/contains.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/validation.hpp"

namespace shoal {
namespace {

constexpr const char* not_empty = "can not be empty";
constexpr int32_t weight_max = 100;

// Checks the keys of labels whose values the scheduler takes from the pod.
void validate_label_keys(const std::vector<std::string>& keys,
                         const schema::Boxed<meta::LabelSelector>& selector,
                         const std::string& path, FieldErrors& errors) {
  if (keys.empty()) return;
  if (!selector)
    return errors.push_back(
        schema::forbidden(path, "must not be specified when labelSelector is not set"));
  for (size_t i = 0; i < keys.size(); ++i)
    add_invalid(errors, path + "[" + std::to_string(i) + "]", keys[i],
                schema::check_label_key(keys[i]));
}

// A new pod gets one requirement for each of its matchLabelKeys, so only a second one is an error.
bool selects_twice_by(const schema::Boxed<meta::LabelSelector>& selector, const std::string& key) {
  if (!selector) return false;
  const auto count =
      std::ranges::count(selector->matchExpressions, key, &meta::LabelSelectorRequirement::key);
  return count + (selector->matchLabels.contains(key) ? 1 : 0) > 1;
}

// Like Kubernetes, this puts the index of the key behind the path of the term.
void refuse_selected_keys(const std::vector<std::string>& keys,
                          const schema::Boxed<meta::LabelSelector>& selector,
                          const std::string& path, FieldErrors& errors) {
  for (size_t i = 0; i < keys.size(); ++i)
    if (selects_twice_by(selector, keys[i]))
      errors.push_back(schema::invalid(item_path("", path, i), schema::quoted(keys[i]),
                                       "exists in both matchLabelKeys and labelSelector"));
}

// A node can be selected by one field only, its name.
void validate_node_field(const core::NodeSelectorRequirement& wanted, const std::string& path,
                         FieldErrors& errors) {
  if (wanted.operator_ != "In" && wanted.operator_ != "NotIn")
    errors.push_back(schema::invalid(path + ".operator", schema::quoted(wanted.operator_),
                                     "not a valid selector operator"));
  else if (wanted.values.size() != 1)
    errors.push_back(schema::required(
        path + ".values",
        "must be only one value when `operator` is 'In' or 'NotIn' for node field selector"));
  if (wanted.key != "metadata.name")
    return errors.push_back(schema::invalid(path + ".key", schema::quoted(wanted.key),
                                            "not a valid field selector key"));
  for (size_t i = 0; i < wanted.values.size(); ++i)
    add_invalid(errors, item_path(path, "values", i), wanted.values[i],
                schema::check_dns1123_subdomain(wanted.values[i]));
}

void validate_weight(int32_t weight, const std::string& path, FieldErrors& errors) {
  if (weight < 1 || weight > weight_max)
    errors.push_back(
        schema::invalid(path + ".weight", std::to_string(weight), "must be in the range 1-100"));
}

void validate_positive(int32_t number, const std::string& path, FieldErrors& errors) {
  if (number <= 0)
    errors.push_back(schema::invalid(path, std::to_string(number), "must be greater than zero"));
}

}  // namespace

void validate_toleration(const core::Toleration& toleration, const std::string& path,
                         FieldErrors& errors) {
  const std::string place = path + ".operator";
  if (!toleration.key.empty())
    add_invalid(errors, path + ".key", toleration.key, schema::check_label_key(toleration.key));
  if (toleration.key.empty() && toleration.operator_ != "Exists")
    errors.push_back(schema::invalid(
        place, schema::quoted(toleration.operator_),
        "operator must be Exists when `key` is empty, which means \"match all values and all "
        "keys\""));
  if (toleration.tolerationSeconds && toleration.effect != "NoExecute")
    errors.push_back(schema::invalid(path + ".effect", schema::quoted(toleration.effect),
                                     "effect must be 'NoExecute' when `tolerationSeconds` is set"));
  if (toleration.operator_.empty() || toleration.operator_ == "Equal") {
    add_label_value(errors, place, toleration.value);
  } else if (toleration.operator_ == "Exists" && !toleration.value.empty()) {
    errors.push_back(schema::invalid(place, schema::quoted(toleration.value),
                                     "value must be empty when `operator` is 'Exists'"));
  } else if (toleration.operator_ == "Gt" || toleration.operator_ == "Lt") {
    // Their feature gate is off, but the message of Kubernetes lists them.
    errors.push_back(schema::not_supported(place, schema::quoted(toleration.operator_),
                                           {"Equal", "Exists", "Lt", "Gt"}));
  }
}

void validate_spread(const core::TopologySpreadConstraint& constraint, const std::string& path,
                     FieldErrors& errors) {
  validate_positive(constraint.maxSkew, path + ".maxSkew", errors);
  if (constraint.topologyKey.empty())
    errors.push_back(schema::required(path + ".topologyKey", not_empty));
  add_unless_one_of(errors, path + ".whenUnsatisfiable", constraint.whenUnsatisfiable,
                    {"DoNotSchedule", "ScheduleAnyway"});
  const auto& keys = constraint.matchLabelKeys;
  validate_label_keys(keys, constraint.labelSelector, path + ".matchLabelKeys", errors);
  refuse_selected_keys(keys, constraint.labelSelector, path, errors);
  if (!constraint.minDomains) return;
  validate_positive(*constraint.minDomains, path + ".minDomains", errors);
  if (constraint.whenUnsatisfiable != "DoNotSchedule")
    errors.push_back(schema::invalid(path + ".minDomains", std::to_string(*constraint.minDomains),
                                     "can only use minDomains if whenUnsatisfiable=DoNotSchedule, "
                                     "not " +
                                         constraint.whenUnsatisfiable));
}

void validate_node_selector(const core::NodeSelector& selector, const std::string& path,
                            FieldErrors& errors) {
  if (selector.nodeSelectorTerms.empty())
    errors.push_back(
        schema::required(path + ".nodeSelectorTerms", "must have at least one node selector term"));
}

void validate_node_requirement(const core::NodeSelectorRequirement& wanted, const std::string& path,
                               FieldErrors& errors) {
  if (path.find(".matchFields[") != std::string::npos)
    return validate_node_field(wanted, path, errors);
  const std::string& how = wanted.operator_;
  const std::string values = path + ".values";
  const bool listing = how == "In" || how == "NotIn";
  const bool plain = how == "Exists" || how == "DoesNotExist";
  const bool comparing = how == "Gt" || how == "Lt";
  if (listing && wanted.values.empty())
    errors.push_back(
        schema::required(values, "must be specified when `operator` is 'In' or 'NotIn'"));
  if (plain && !wanted.values.empty())
    errors.push_back(schema::forbidden(
        values, "may not be specified when `operator` is 'Exists' or 'DoesNotExist'"));
  if (comparing && wanted.values.size() != 1)
    errors.push_back(
        schema::required(values, "must be specified single value when `operator` is 'Lt' or 'Gt'"));
  if (!listing && !plain && !comparing)
    errors.push_back(
        schema::invalid(path + ".operator", schema::quoted(how), "not a valid selector operator"));
  add_invalid(errors, path + ".key", wanted.key, schema::check_label_key(wanted.key));
  if (path.find(".preference.") != std::string::npos) return;  // these may have other values
  for (size_t i = 0; i < wanted.values.size(); ++i)
    add_invalid(errors, item_path(path, "values", i), wanted.values[i],
                schema::check_label_value(wanted.values[i]));
}

void validate_pod_affinity_term(const core::PodAffinityTerm& term, const std::string& path,
                                FieldErrors& errors) {
  for (const std::string& name : term.namespaces)
    add_invalid(errors, path + ".namespace", name, schema::check_dns1123_label(name));
  validate_label_keys(term.matchLabelKeys, term.labelSelector, path + ".matchLabelKeys", errors);
  validate_label_keys(term.mismatchLabelKeys, term.labelSelector, path + ".mismatchLabelKeys",
                      errors);
  refuse_selected_keys(term.matchLabelKeys, term.labelSelector, path, errors);
  for (size_t i = 0; i < term.matchLabelKeys.size(); ++i)
    if (contains(term.mismatchLabelKeys, term.matchLabelKeys[i]))
      errors.push_back(schema::invalid(item_path(path, "matchLabelKeys", i),
                                       schema::quoted(term.matchLabelKeys[i]),
                                       "exists in both matchLabelKeys and mismatchLabelKeys"));
  if (term.topologyKey.empty())
    errors.push_back(schema::required(path + ".topologyKey", not_empty));
  add_invalid(errors, path + ".topologyKey", term.topologyKey,
              schema::check_label_key(term.topologyKey));
}

void validate_preferred_term(const core::PreferredSchedulingTerm& term, const std::string& path,
                             FieldErrors& errors) {
  validate_weight(term.weight, path, errors);
}

void validate_weighted_term(const core::WeightedPodAffinityTerm& term, const std::string& path,
                            FieldErrors& errors) {
  validate_weight(term.weight, path, errors);
}

}  // namespace shoal
