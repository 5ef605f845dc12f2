// Jobs and CronJobs.

#include <algorithm>
#include <set>

#include "schema/base/text.hpp"
#include "schema/kinds/batch/batch.hpp"
#include "schema/kinds/batch/cron_schedule.hpp"
#include "schema/kinds/batch/job_status.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/rules.hpp"
#include "schema/kinds/core/validation.hpp"
#include "schema/model/api/time_zones.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal {
namespace {

constexpr int32_t indexes_max = 100'000;
constexpr size_t policy_rules_max = 20;
constexpr size_t exit_codes_max = 255;
constexpr size_t manager_length_max = 63;
// A Job's name is that of its CronJob and a suffix of 11 characters.
constexpr size_t cron_job_name_max = 52;

void require_indexed(const std::optional<int32_t>& value, const std::string& path,
                     FieldErrors& errors) {
  if (value)
    errors.push_back(
        schema::invalid(path, std::to_string(*value), "requires indexed completion mode"));
}

void validate_indexes(const batch::JobSpec& spec, const std::string& path, FieldErrors& errors) {
  if (spec.maxFailedIndexes && !spec.backoffLimitPerIndex)
    errors.push_back(
        schema::required(path + ".backoffLimitPerIndex", "when maxFailedIndexes is specified"));
  if (spec.completionMode.value_or("NonIndexed") == "NonIndexed") {
    require_indexed(spec.backoffLimitPerIndex, path + ".backoffLimitPerIndex", errors);
    require_indexed(spec.maxFailedIndexes, path + ".maxFailedIndexes", errors);
  }
  if (spec.completionMode != "Indexed") {
    if (spec.successPolicy)
      errors.push_back(schema::invalid(path + ".successPolicy", as_json(*spec.successPolicy),
                                       "requires indexed completion mode"));
    return;
  }
  const auto bound = [&](const std::optional<int32_t>& value, const char* field, int32_t most,
                         const std::string& words) {
    if (value && *value > most)
      errors.push_back(schema::invalid(path + field, std::to_string(*value), words));
  };
  const std::string limit = "must be less than or equal to " + std::to_string(indexes_max);
  if (!spec.completions)
    errors.push_back(schema::required(path + ".completions", "when completion mode is Indexed"));
  else
    bound(spec.maxFailedIndexes, ".maxFailedIndexes", *spec.completions,
          "must be less than or equal to completions");
  bound(spec.parallelism, ".parallelism", indexes_max, limit + " when completion mode is Indexed");
  bound(spec.maxFailedIndexes, ".maxFailedIndexes", indexes_max, limit);
  if (spec.completions.value_or(0) <= indexes_max || !spec.backoffLimitPerIndex) return;
  // Otherwise, the lists of indexes in the status could become too long.
  if (!spec.maxFailedIndexes)
    errors.push_back(schema::required(path + ".maxFailedIndexes",
                                      "must be specified when completions is above 100000"));
  const std::string few =
      "must be less than or equal to 10000 when completions are above 100000 and used with "
      "backoff limit per index";
  bound(spec.parallelism, ".parallelism", indexes_max / 10, few);
  bound(spec.maxFailedIndexes, ".maxFailedIndexes", indexes_max / 10, few);
}

void validate_exit_codes(const batch::PodFailurePolicyOnExitCodesRequirement& wanted,
                         const core::PodSpec& pod, const std::string& path, FieldErrors& errors) {
  const auto named = [&](const auto& container) { return container.name == *wanted.containerName; };
  if (wanted.containerName && !std::ranges::any_of(pod.containers, named) &&
      !std::ranges::any_of(pod.initContainers, named))
    errors.push_back(
        schema::invalid(path + ".containerName", schema::quoted(*wanted.containerName),
                        "must be one of the container or initContainer names in the pod template"));
  if (wanted.operator_.empty())
    errors.push_back(schema::required(path + ".operator", R"(valid values: ["In" "NotIn"])"));
  const std::string values = path + ".values";
  if (wanted.values.empty())
    errors.push_back(schema::invalid(values, schema::was_sent(wanted.values) ? "[]" : "null",
                                     "at least one value is required"));
  else if (wanted.values.size() > exit_codes_max)
    errors.push_back(schema::too_many(values, wanted.values.size(), exit_codes_max));
  std::set<int32_t> seen;
  std::string all;
  for (size_t i = 0; i < wanted.values.size(); ++i) {
    const std::string code = std::to_string(wanted.values[i]);
    const std::string place = values + "[" + std::to_string(i) + "]";
    if (wanted.operator_ == "In" && wanted.values[i] == 0)
      errors.push_back(schema::invalid(place, code, "must not be 0 for the In operator"));
    if (!seen.insert(wanted.values[i]).second) errors.push_back(schema::duplicate(place, code));
    all += (i == 0 ? "" : ",") + code;
  }
  if (!std::ranges::is_sorted(wanted.values))
    errors.push_back(schema::invalid(values, "[" + all + "]", "must be ordered"));
}

void validate_failure_policy(const batch::JobSpec& spec, const std::string& path,
                             FieldErrors& errors) {
  const auto& rules = spec.podFailurePolicy->rules;
  if (rules.size() > policy_rules_max)
    errors.push_back(schema::too_many(path + ".rules", rules.size(), policy_rules_max));
  for (size_t i = 0; i < rules.size(); ++i) {
    const auto& rule = rules[i];
    const std::string place = item_path(path, "rules", i);
    if (rule.action.empty())
      errors.push_back(schema::required(
          place + ".action", R"(valid values: ["Count" "FailIndex" "FailJob" "Ignore"])"));
    if (rule.action == "FailIndex" && !spec.backoffLimitPerIndex)
      errors.push_back(schema::invalid(place + ".action", schema::quoted(rule.action),
                                       "requires the backoffLimitPerIndex to be set"));
    if (rule.onExitCodes)
      validate_exit_codes(*rule.onExitCodes, spec.template_.spec, place + ".onExitCodes", errors);
    if (rule.onPodConditions.size() > policy_rules_max)
      errors.push_back(schema::too_many(place + ".onPodConditions", rule.onPodConditions.size(),
                                        policy_rules_max));
    for (size_t k = 0; k < rule.onPodConditions.size(); ++k) {
      const auto& pattern = rule.onPodConditions[k];
      const std::string item = item_path(place, "onPodConditions", k);
      add_invalid(errors, item + ".type", pattern.type, schema::check_qualified_name(pattern.type));
      if (!pattern.status.empty())
        add_unless_one_of(errors, item + ".status", pattern.status, {"False", "True", "Unknown"});
    }
  }
}

void validate_failure_rule(const batch::PodFailurePolicyRule& rule, const std::string& path,
                           FieldErrors& errors) {
  const bool by_condition = !rule.onPodConditions.empty();
  if (rule.onExitCodes.has_value() == by_condition)
    errors.push_back(schema::invalid(
        path, "",
        by_condition ? "specifying both OnExitCodes and OnPodConditions is not supported"
                     : "specifying one of OnExitCodes and OnPodConditions is required"));
}

void validate_success_rule(const batch::SuccessPolicyRule& rule, int32_t completions,
                           const std::string& path, FieldErrors& errors) {
  constexpr size_t indexes_max_bytes = 64 * 1024;
  const auto& [indexes, count] = rule;
  if (!count && !indexes)
    errors.push_back(schema::required(
        path, "at least one of succeededCount or succeededIndexes must be specified"));
  int64_t listed = 0;
  if (indexes) {
    if (indexes->size() > indexes_max_bytes)
      errors.push_back(schema::too_long(path + ".succeededIndexes", indexes_max_bytes));
    if (const auto spans = parse_index_spans(*indexes, completions); spans.ok())
      for (const auto& [first, last] : *spans) listed += last - first + 1;
    else
      add_invalid(errors, path + ".succeededIndexes", *indexes,
                  {"error parsing succeededIndexes: " + spans.status().message()});
  }
  if (!count) return;
  add_if_negative(errors, path + ".succeededCount", *count);
  const auto bound = [&](int64_t most, const char* what) {
    if (*count > most)
      errors.push_back(schema::invalid(path + ".succeededCount", std::to_string(*count),
                                       "must be less than or equal to " + std::to_string(most) +
                                           " (the number of " + what + ")"));
  };
  bound(completions, "specified completions");
  if (indexes) bound(listed, "indexes in the specified succeededIndexes field");
}

void validate_success_policy(const batch::SuccessPolicy& policy, int32_t completions,
                             const std::string& path, FieldErrors& errors) {
  if (policy.rules.empty())
    errors.push_back(schema::required(
        path + ".rules",
        "at least one rules must be specified when the successPolicy is specified"));
  if (policy.rules.size() > policy_rules_max)
    errors.push_back(schema::too_many(path + ".rules", policy.rules.size(), policy_rules_max));
  for (size_t i = 0; i < policy.rules.size(); ++i)
    validate_success_rule(policy.rules[i], completions, item_path(path, "rules", i), errors);
}

void validate_restart_policy(const batch::JobSpec& spec, const std::string& path,
                             FieldErrors& errors) {
  const std::string& policy = spec.template_.spec.restartPolicy;
  const std::string place = path + ".template.spec.restartPolicy";
  add_unless_one_of(errors, place, policy, {"Always", "OnFailure", "Never"});
  if (policy == "Always")
    errors.push_back(schema::required(place, "valid values: \"OnFailure\", \"Never\""));
  else if (policy != "OnFailure" && policy != "Never")
    add_unless_one_of(errors, place, policy, {"OnFailure", "Never"});
  else if (spec.podFailurePolicy && policy != "Never")
    errors.push_back(
        schema::invalid(place, schema::quoted(policy),
                        "only \"Never\" is supported when podFailurePolicy is specified"));
}

void validate_job_spec(const batch::JobSpec& spec, const std::string& path, FieldErrors& errors) {
  validate_indexes(spec, path, errors);
  if (spec.managedBy) {
    validate_domain_path(*spec.managedBy, path + ".managedBy", errors);
    if (spec.managedBy->size() > manager_length_max)
      errors.push_back(schema::too_long(path + ".managedBy", manager_length_max));
  }
  if (spec.completionMode && *spec.completionMode != "NonIndexed" &&
      *spec.completionMode != "Indexed")
    errors.push_back(schema::not_supported(
        path + ".completionMode", schema::quoted(*spec.completionMode), {"NonIndexed", "Indexed"}));
  if (spec.podFailurePolicy) validate_failure_policy(spec, path + ".podFailurePolicy", errors);
  if (spec.successPolicy && spec.completionMode == "Indexed")
    validate_success_policy(*spec.successPolicy, spec.completions.value_or(INT32_MAX),
                            path + ".successPolicy", errors);
  if (spec.podFailurePolicy && spec.podReplacementPolicy)
    add_unless_one_of(errors, path + ".podReplacementPolicy", *spec.podReplacementPolicy,
                      {"Failed"});
  validate_restart_policy(spec, path, errors);
  validate_used_volumes(spec.template_.spec, {}, path + ".template.spec", errors);
}

void validate_time_zone(const std::string& zone, const std::string& path, FieldErrors& errors) {
  const auto refuse = [&](const std::string& why) {
    errors.push_back(schema::invalid(path, schema::quoted(zone), why));
  };
  if (zone.empty()) return refuse("timeZone must be nil or non-empty string");
  if (to_lower(zone) == "local")
    refuse("timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones");
  if (zone != "Local" && !api::is_time_zone(zone)) refuse("unknown time zone " + zone);
}

void validate_cron_job(const batch::CronJob& job, const std::string&, FieldErrors& errors) {
  const auto& spec = job.spec;
  const std::string schedule = "spec.schedule";
  if (job.metadata.name.size() > cron_job_name_max)
    errors.push_back(schema::invalid("metadata.name", schema::quoted(job.metadata.name),
                                     "must be no more than 52 characters"));
  if (!spec.schedule.empty())
    if (const auto error = schedule_error(spec.schedule); !error.empty())
      errors.push_back(schema::invalid(schedule, schema::quoted(spec.schedule), error));
  if (spec.schedule.find("TZ") != std::string::npos)
    errors.push_back(
        schema::invalid(schedule, schema::quoted(spec.schedule),
                        "cannot use TZ or CRON_TZ in schedule, use timeZone field instead"));
  if (spec.timeZone) validate_time_zone(*spec.timeZone, "spec.timeZone", errors);
  const auto& made = spec.jobTemplate.spec;
  const std::string path = "spec.jobTemplate.spec";
  if (made.selector)
    errors.push_back(schema::invalid(path + ".selector", as_json(*made.selector),
                                     "`selector` will be auto-generated"));
  if (made.manualSelector.value_or(false))
    errors.push_back(schema::not_supported(path + ".manualSelector", "true", {"nil", "false"}));
}

}  // namespace

std::span<const schema::Rules> batch_rules() {
  static const schema::Rules list[] = {
      rules_of<batch::JobSpec, nullptr, validate_job_spec>(),
      rules_of<batch::PodFailurePolicyRule, nullptr, validate_failure_rule>(),
      rules_of<batch::CronJob, nullptr, validate_cron_job>()};
  return list;
}

}  // namespace shoal
