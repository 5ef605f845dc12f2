#include "node/agent/lifecycle/status.hpp"

#include <algorithm>

#include "node/agent/lifecycle/container_status.hpp"
#include "node/agent/lifecycle/resize.hpp"

namespace shoal::agent {
namespace {

std::string join(const std::vector<std::string>& names) {
  std::string text = "[";
  for (const auto& name : names) text += (text.size() > 1 ? " " : "") + name;
  return text + "]";
}

struct Verdict {
  bool holds = true;
  std::string reason;
  std::string message;
};

class Conditions {
 public:
  Conditions(const PodInput& input, core::PodStatus& status) : input_(input), status_(status) {}

  void set(const std::string& type, const Verdict& verdict) {
    auto& all = status_.conditions;
    auto at = std::find_if(all.begin(), all.end(),
                           [&](const core::PodCondition& c) { return c.type == type; });
    if (at == all.end()) {
      at = all.emplace(all.end());
      at->type = type;
    }
    std::string value = verdict.holds ? "True" : "False";
    if (at->status != value) {
      at->status = value;
      at->lastTransitionTime = api::Time::from_unix_ns(to_unix_ns(input_.now));
    }
    at->observedGeneration = input_.pod->metadata.generation;
    at->reason = verdict.reason;
    at->message = verdict.message;
  }
  // For conditions that are absent instead of false.
  void set_or_remove(const std::string& type, const Verdict& verdict) {
    if (verdict.holds) return set(type, verdict);
    std::erase_if(status_.conditions, [&](const auto& each) { return each.type == type; });
  }
  bool holds(const std::string& type) const {
    for (const auto& each : status_.conditions)
      if (each.type == type) return each.status == "True";
    return false;
  }

 private:
  const PodInput& input_;
  core::PodStatus& status_;
};

Verdict judge_initialized(const PodInput& input, const std::vector<ContainerFacts>& all,
                          const std::string& phase) {
  if (phase == "Succeeded") return {true, "PodCompleted", ""};
  if (initialized(input, all)) return {};
  std::vector<std::string> names;
  for (const auto& c : all)
    if (c.init && !(c.sidecar ? c.started() : c.ready())) names.push_back(c.spec->name);
  if (names.empty() && !input.runtime_status && phase != "Pending") return {};
  return {names.empty(), names.empty() ? "" : "ContainersNotInitialized",
          names.empty() ? "" : "containers with incomplete status: " + join(names)};
}

Verdict judge_containers(const std::vector<ContainerFacts>& all, const std::string& phase) {
  if (phase == "Succeeded") return {false, "PodCompleted", ""};
  if (phase == "Failed") return {false, "PodFailed", ""};
  std::vector<std::string> names;
  for (const auto& c : all)
    if ((!c.init || c.sidecar) && !c.ephemeral && !c.ready()) names.push_back(c.spec->name);
  if (names.empty()) return {};
  return {false, "ContainersNotReady", "containers with unready status: " + join(names)};
}

Verdict judge_ready(const PodInput& input, const Conditions& conditions,
                    const Verdict& containers) {
  if (!containers.holds) return containers;
  // The pod is not being deleted, so nothing else removes it from its Services in time.
  if (const auto& eviction = input.tracked->eviction; eviction && eviction->for_shutdown())
    return {false, "NodeShutdown", "the node is shutting down"};
  std::string missing;
  for (const auto& gate : input.pod->spec.readinessGates)
    if (!conditions.holds(gate.conditionType))
      missing += (missing.empty() ? "" : ", ") +
                 std::string("corresponding condition of pod readiness gate \"") +
                 gate.conditionType + "\" does not exist or is not True.";
  if (missing.empty()) return {};
  return {false, "ReadinessGatesNotReady", missing};
}

Verdict judge_resizing(const PodInput& input, const std::vector<ContainerFacts>& all) {
  for (const auto& c : all)
    if (const auto& error = c.tracked->resize_error; resize_of(input, c) != Resize::none)
      return {true, error.empty() ? "" : "Error", error};
  return {false};
}

void set_conditions(const PodInput& input, const std::vector<ContainerFacts>& all,
                    core::PodStatus& status) {
  Conditions conditions(input, status);
  Verdict containers = judge_containers(all, status.phase);
  conditions.set("PodReadyToStartContainers",
                 {input.runtime_status && input.runtime_status->ready, "", ""});
  conditions.set("Initialized", judge_initialized(input, all, status.phase));
  conditions.set("Ready", judge_ready(input, conditions, containers));
  conditions.set("ContainersReady", containers);
  conditions.set("PodScheduled", {});
  if (const auto& eviction = input.tracked->eviction;
      eviction && eviction->cause != Eviction::Cause::own_limit)
    conditions.set("DisruptionTarget", {true, "TerminationByKubelet", eviction->message});
  const auto& pending = input.allocation.pending;
  conditions.set_or_remove(
      "PodResizePending",
      pending ? Verdict{true, pending->reason, pending->message} : Verdict{false});
  conditions.set_or_remove("PodResizeInProgress", judge_resizing(input, all));
}

void set_addresses(const PodInput& input, core::PodStatus& status) {
  status.hostIP = input.node_ip;
  status.hostIPs = input.node_ip.empty() ? std::vector<core::HostIP>{}
                                         : std::vector{core::HostIP{input.node_ip}};
  std::string ip = input.pod->spec.hostNetwork ? input.node_ip
                   : input.runtime_status      ? input.runtime_status->ip
                                               : "";
  if (ip.empty()) return;  // keep the last known address, for example for a completed pod
  status.podIP = ip;
  status.podIPs = {core::PodIP{ip}};
}

}  // namespace

core::PodStatus status_of(const PodInput& input) {
  const core::Pod& pod = *input.pod;
  core::PodStatus status = pod.status;
  auto all = facts_of(input);
  PodPhase phase = phase_of(input, all);
  status.phase = phase.phase;
  status.reason = phase.reason;
  status.message = phase.message;
  // Clients assume that a resize is finished if its generation is observed and there is no resize
  // condition.
  const int64_t checked = input.allocation.generation;  // 0: the runtime does not resize
  status.observedGeneration =
      checked ? std::min(checked, pod.metadata.generation) : pod.metadata.generation;
  // A pod that the node has rejected has no start time and no container statuses.
  if (phase.phase == "Failed" && !input.runtime_status && status.startTime.is_zero()) return status;
  if (status.startTime.is_zero()) status.startTime = api::Time::from_unix_ns(to_unix_ns(input.now));
  set_addresses(input, status);
  status.initContainerStatuses.clear();
  status.containerStatuses.clear();
  status.ephemeralContainerStatuses.clear();
  bool ready_to_start = initialized(input, all);
  for (const auto& c : all) {
    auto& list = c.ephemeral ? status.ephemeralContainerStatuses
                 : c.init    ? status.initContainerStatuses
                             : status.containerStatuses;
    list.push_back(container_status(input, c, phase.phase, ready_to_start));
    report_resources(input, c, list.back());
  }
  set_conditions(input, all, status);
  return status;
}

}  // namespace shoal::agent
