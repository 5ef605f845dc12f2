// Describes the state of a pod in one word. The phase is not specific enough, so the containers are
// checked in the order in which they start. The words are those of Kubernetes, because scripts
// search for them.

#include "schema/kinds/core/pod_cells.hpp"

#include <algorithm>

#include "schema/kinds/common/conditions.hpp"
#include "schema/kinds/core/container.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/pod_status.hpp"

namespace shoal {
namespace {

struct Restarts {
  int64_t count = 0;
  api::Time last;
  void add(const core::ContainerStatus& status) {
    count += status.restartCount;
    if (status.lastState.terminated) last = std::max(last, status.lastState.terminated->finishedAt);
  }
};

struct Summary {
  std::string word;
  size_t ready = 0, total = 0;
  Restarts restarts;
};

bool is_true(const core::Pod& pod, std::string_view type) {
  const auto* found = find_condition(pod.status, type);
  return found && found->status == "True";
}

bool is_sidecar(const core::Pod& pod, std::string_view container) {
  return std::any_of(
      pod.spec.initContainers.begin(), pod.spec.initContainers.end(),
      [&](const auto& init) { return init.name == container && init.restartPolicy == "Always"; });
}

// Returns the reason why a container ended, or else its signal or exit code.
std::string end_of(const core::ContainerStateTerminated& end) {
  if (!end.reason.empty()) return end.reason;
  if (end.signal != 0) return "Signal:" + std::to_string(end.signal);
  return "ExitCode:" + std::to_string(end.exitCode);
}

// Returns the state of an init container that delays the pod, or an empty string if the next
// container can start.
std::string init_word(const core::Pod& pod, const core::ContainerStatus& status, size_t index,
                      bool sidecar) {
  const auto& state = status.state;
  if (state.terminated && state.terminated->exitCode == 0) return {};
  if (sidecar && status.started.value_or(false)) return {};
  if (state.terminated) return "Init:" + end_of(*state.terminated);
  if (state.waiting && !state.waiting->reason.empty() && state.waiting->reason != "PodInitializing")
    return "Init:" + state.waiting->reason;
  return "Init:" + std::to_string(index) + "/" + std::to_string(pod.spec.initContainers.size());
}

// Checks the init containers. Returns true if one of them determines the word for the pod.
bool check_init_containers(const core::Pod& pod, Summary& summary, Restarts& of_sidecars) {
  size_t index = 0;
  for (const auto& status : pod.status.initContainerStatuses) {
    bool sidecar = is_sidecar(pod, status.name);
    summary.restarts.add(status);
    if (sidecar) of_sidecars.add(status);
    auto word = init_word(pod, status, index++, sidecar);
    if (!word.empty()) {
      summary.word = word;
      return true;
    }
    if (sidecar && !status.state.terminated && status.ready) ++summary.ready;
  }
  return false;
}

// The word is that of the first container with a problem, so containers are checked in reverse
// order and overwrite it.
void check_containers(const core::Pod& pod, Summary& summary) {
  bool running = false;
  std::string failure;
  const auto& statuses = pod.status.containerStatuses;
  for (auto status = statuses.rbegin(); status != statuses.rend(); ++status) {
    summary.restarts.add(*status);
    const auto& state = status->state;
    if (state.waiting && !state.waiting->reason.empty()) {
      summary.word = state.waiting->reason;
    } else if (state.terminated) {
      summary.word = end_of(*state.terminated);
      if (state.terminated->exitCode != 0) failure = summary.word;
    } else if (status->ready && state.running) {
      running = true;
      ++summary.ready;
    }
  }
  // If other containers are still running or have failed, the pod is not completed.
  if (summary.word != "Completed") return;
  if (running && is_true(pod, "Ready"))
    summary.word = "Running";
  else if (!failure.empty())
    summary.word = failure;
  else if (running)
    summary.word = "NotReady";
}

bool has_ended(const core::Pod& pod) {
  return pod.status.phase == "Succeeded" || pod.status.phase == "Failed";
}

Summary summarize(const core::Pod& pod) {
  Summary summary;
  summary.word = or_else(pod.status.reason, pod.status.phase);
  const auto* scheduled = find_condition(pod.status, "PodScheduled");
  if (scheduled && scheduled->reason == "SchedulingGated") summary.word = "SchedulingGated";
  summary.total = pod.spec.containers.size();
  for (const auto& init : pod.spec.initContainers)
    summary.total += init.restartPolicy == "Always" ? 1 : 0;
  Restarts of_sidecars;
  bool initializing = check_init_containers(pod, summary, of_sidecars);
  if (!initializing || is_true(pod, "Initialized")) {
    summary.restarts = of_sidecars;
    check_containers(pod, summary);
  }
  if (!pod.metadata.deletionTimestamp.is_zero()) {
    if (pod.status.reason == "NodeLost")
      summary.word = "Unknown";
    else if (!has_ended(pod))
      summary.word = "Terminating";
  }
  return summary;
}

std::string gates_text(const core::Pod& pod) {
  const auto& gates = pod.spec.readinessGates;
  if (gates.empty()) return std::string(cell_none);
  auto open = std::count_if(gates.begin(), gates.end(),
                            [&](const auto& gate) { return is_true(pod, gate.conditionType); });
  return std::to_string(open) + "/" + std::to_string(gates.size());
}

}  // namespace

void pod_cells(const schema::Box& row, const AgeFormatter& ages, json::Writer& out) {
  const auto& pod = row.as<core::Pod>();
  auto summary = summarize(pod);
  auto restarts = std::to_string(summary.restarts.count);
  if (summary.restarts.count != 0 && !summary.restarts.last.is_zero())
    restarts += " (" + ages(summary.restarts.last) + " ago)";
  const auto& addresses = pod.status.podIPs;
  out.text(pod.metadata.name);
  out.text(std::to_string(summary.ready) + "/" + std::to_string(summary.total));
  out.text(summary.word);
  out.text(restarts);
  out.text(ages(pod.metadata.creationTimestamp));
  out.text(or_else(addresses.empty() ? std::string_view(pod.status.podIP)
                                     : std::string_view(addresses.front().ip),
                   cell_none));
  out.text(or_else(pod.spec.nodeName, cell_none));
  out.text(or_else(pod.status.nominatedNodeName, cell_none));
  out.text(gates_text(pod));
}

RowCondition completed_condition(const schema::Box& row) {
  if (!row.is<core::Pod>()) return {};
  const auto& phase = row.as<core::Pod>().status.phase;
  if (phase == "Succeeded") return {"Succeeded", "The pod has completed successfully."};
  if (phase == "Failed") return {"Failed", "The pod failed."};
  return {};
}

}  // namespace shoal
