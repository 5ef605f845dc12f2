#include "actors/controllers/job/job_progress.hpp"

#include <algorithm>

namespace shoal::controllers {
namespace {

using ExitCodes = batch::PodFailurePolicyOnExitCodesRequirement;
using ConditionPatterns = std::vector<batch::PodFailurePolicyOnPodConditionsPattern>;

bool matches(const core::ContainerStatus& status, const ExitCodes& wanted) {
  const auto& ended = status.state.terminated;
  if (!ended || ended->exitCode == 0) return false;
  if (wanted.containerName && *wanted.containerName != status.name) return false;
  const bool listed = std::ranges::find(wanted.values, ended->exitCode) != wanted.values.end();
  return wanted.operator_ == "In" ? listed : !listed;
}

const core::ContainerStatus* find_container(const core::PodStatus& pod, const ExitCodes& wanted) {
  for (const auto* all : {&pod.containerStatuses, &pod.initContainerStatuses})
    for (const auto& status : *all)
      if (matches(status, wanted)) return &status;
  return nullptr;
}

const core::PodCondition* matching_condition(const core::PodStatus& pod,
                                             const ConditionPatterns& wanted) {
  for (const auto& condition : pod.conditions)
    for (const auto& pattern : wanted)
      if (condition.type == pattern.type && condition.status == pattern.status) return &condition;
  return nullptr;
}

// Returns how the pod matches the rule, as a part of a message. Empty if it does not match.
std::string match(const core::Pod& pod, const batch::PodFailurePolicyRule& rule) {
  const std::string name = pod.metadata.namespace_ + "/" + pod.metadata.name;
  if (rule.onExitCodes) {
    const auto* container = find_container(pod.status, *rule.onExitCodes);
    if (!container) return "";
    return "Container " + container->name + " for pod " + name + " failed with exit code " +
           std::to_string(container->state.terminated->exitCode);
  }
  const auto* condition = matching_condition(pod.status, rule.onPodConditions);
  return condition ? "Pod " + name + " has condition " + condition->type : "";
}

}  // namespace

FailureAction failure_action_of(const core::Pod& failed, const batch::Job& job) {
  FailureAction action;
  if (!job.spec.podFailurePolicy) return action;
  const auto& rules = job.spec.podFailurePolicy->rules;
  for (size_t i = 0; i < rules.size(); ++i) {
    const std::string how = match(failed, rules[i]);
    if (how.empty()) continue;
    action.counts = rules[i].action != "Ignore";
    action.fails_index = rules[i].action == "FailIndex";
    if (rules[i].action == "FailJob")
      action.fails_job = how + " matching FailJob rule at index " + std::to_string(i);
    break;
  }
  return action;
}

std::optional<size_t> met_success_rule(const batch::Job& job, const IndexSet& succeeded) {
  if (!job.spec.successPolicy || succeeded.empty()) return std::nullopt;
  const auto& rules = job.spec.successPolicy->rules;
  for (size_t i = 0; i < rules.size(); ++i) {
    const auto& count = rules[i].succeededCount;
    int32_t done = succeeded.size();
    bool all = false;
    if (rules[i].succeededIndexes) {
      const auto wanted =
          IndexSet::parse(*rules[i].succeededIndexes, job.spec.completions.value_or(0));
      if (wanted.empty()) continue;
      done = succeeded.size_of_intersection(wanted);
      all = done == wanted.size();
    }
    if (all || (count && done >= *count)) return i;
  }
  return std::nullopt;
}

}  // namespace shoal::controllers
