#include <set>

#include "schema/base/text.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/validation.hpp"

namespace shoal {
namespace {

constexpr const char* repeated_taint = "taints must be unique by key and effect pair";

// Words that are separated by slashes, such as MyFeature/myPart.
bool is_feature_name(std::string_view name) {
  constexpr size_t name_max_bytes = 253;
  const auto is_word = [](std::string_view word) {
    return !word.empty() && word.front() > '9' && is_alphanumeric(word);
  };
  return name.size() <= name_max_bytes && std::ranges::all_of(split_at(name, '/'), is_word) &&
         name.front() <= 'Z';
}

void validate_taint(const core::Taint& taint, const std::string& path, FieldErrors& errors) {
  add_invalid(errors, path + ".key", taint.key, schema::check_label_key(taint.key));
  add_label_value(errors, path + ".value", taint.value);
  if (taint.effect.empty())
    errors.push_back(schema::required(path + ".effect"));
  else if (taint.effect != "NoSchedule" && taint.effect != "PreferNoSchedule" &&
           taint.effect != "NoExecute")
    errors.push_back(schema::not_supported(path + ".effect", schema::quoted(taint.effect),
                                           {"NoSchedule", "PreferNoSchedule", "NoExecute"}));
}

}  // namespace

// podCIDR is the older name of the first element of podCIDRs. If both are set, podCIDR counts.
void default_node_spec(core::NodeSpec& spec) {
  if (spec.podCIDR.empty()) {
    if (!spec.podCIDRs.empty()) spec.podCIDR = spec.podCIDRs.front();
  } else if (spec.podCIDRs.empty() || spec.podCIDRs.front() != spec.podCIDR) {
    spec.podCIDRs = {spec.podCIDR};
  }
}

void default_node_status(core::NodeStatus& status) {
  if (status.allocatable.empty()) status.allocatable = status.capacity;
}

// Kubernetes reports errors in taints with a path below metadata, where taints were in earlier
// versions.
void validate_node_spec(const core::NodeSpec& spec, const std::string& path, FieldErrors& errors) {
  std::set<std::pair<std::string_view, std::string_view>> seen;
  for (size_t i = 0; i < spec.taints.size(); ++i) {
    const std::string place = item_path("metadata", "taints", i);
    validate_taint(spec.taints[i], place, errors);
    if (seen.emplace(spec.taints[i].effect, spec.taints[i].key).second) continue;
    Cause cause = schema::duplicate(place, as_json(spec.taints[i]));
    (cause.message += ": ") += repeated_taint;
    errors.push_back(std::move(cause));
  }
  for (size_t i = 0; i < spec.podCIDRs.size(); ++i)
    add_invalid(errors, item_path(path, "podCIDRs", i), spec.podCIDRs[i],
                schema::check_cidr(spec.podCIDRs[i]));
  const auto malformed = std::ranges::find_if(spec.podCIDRs, [](const std::string& cidr) {
    const auto wrong = schema::check_cidr(cidr);
    return !wrong.empty() && wrong.front().starts_with("must be a valid");
  });
  const bool unparsed = spec.podCIDRs.size() > 1 && malformed != spec.podCIDRs.end();
  if (unparsed)
    errors.push_back({"InternalError",
                      "Internal error: invalid PodCIDRs. failed to check with dual stack with "
                      "error:invalid CIDR[" +
                          std::to_string(malformed - spec.podCIDRs.begin()) +
                          "]: <nil> (invalid CIDR address: " + *malformed + ")",
                      path + ".podCIDRs"});
  const auto v6 = std::ranges::count_if(
      spec.podCIDRs, [](const auto& cidr) { return cidr.find(':') != cidr.npos; });
  if (unparsed || v6 > 1 || std::ssize(spec.podCIDRs) - v6 > 1)
    errors.push_back(schema::invalid(path + ".podCIDRs", as_json(spec.podCIDRs),
                                     "may specify no more than one CIDR for each IP family"));
}

void validate_node_status(const core::NodeStatus& status, const std::string& path,
                          FieldErrors& errors) {
  validate_amounts(status.capacity, path + ".capacity", errors);
  validate_amounts(status.allocatable, path + ".allocatable", errors);
  const auto& features = status.declaredFeatures;
  for (size_t i = 0; i < features.size(); ++i) {
    const std::string place = item_path(path, "declaredFeatures", i);
    if (i > 0 && features[i] == features[i - 1])
      errors.push_back(schema::duplicate(place, schema::quoted(features[i])));
    if (i > 0 && features[i] < features[i - 1])
      add_invalid(errors, place, features[i], {"list must be sorted alphabetically"});
    constexpr size_t name_max_bytes = 253;
    const std::string start = "invalid feature name " + schema::quoted(features[i]) + ": ";
    if (features[i].size() > name_max_bytes)
      add_invalid(errors, place, features[i], {start + "must be no more than 253 characters"});
    else if (!is_feature_name(features[i]))
      add_invalid(
          errors, place, features[i],
          {start + "must start with an UpperCamelCase segment, with subsequent segments separated "
                   "by '/' (e.g., MyFeature or MyFeature/mySubFeature), and contain only "
                   "alphanumeric characters and slashes"});
  }
}

}  // namespace shoal
