#include "node/agent/lifecycle/status_cause.hpp"

#include <csignal>

#include "node/base/conditions.hpp"

namespace shoal::agent {
namespace {

struct Changes {
  const FindFault& find_fault;
  std::string text;
  bool failure = false;
  void add(const std::string& words) { text.append(text.empty() ? "" : ", ").append(words); }
};

// The end of the newest attempt that has ended; null if there is none.
const core::ContainerStateTerminated* last_end(const core::ContainerStatus& status) {
  if (status.state.terminated) return &*status.state.terminated;
  return status.lastState.terminated ? &*status.lastState.terminated : nullptr;
}

// A container that the runtime has lost has the exit code of SIGKILL too, but no time.
std::string killing_fault(const std::string& container, const core::ContainerStateTerminated& ended,
                          const FindFault& find_fault) {
  if (!find_fault || ended.exitCode != 128 + SIGKILL || ended.finishedAt.is_zero()) return "";
  return find_fault(container, bounded_wall(ended.finishedAt.unix_s()));
}

void compare(const core::ContainerStatus& before, const core::ContainerStatus& after,
             Changes& changes) {
  const auto *ended = last_end(after), *ended_before = last_end(before);
  if (ended && (!ended_before || ended_before->containerID != ended->containerID)) {
    changes.add("container " + after.name + " exited with " + std::to_string(ended->exitCode));
    const std::string fault = killing_fault(after.name, *ended, changes.find_fault);
    if (!fault.empty()) changes.text += " (killed by the Fault " + fault + ")";
    changes.failure |= ended->exitCode != 0 || before.ready;
  }
  if (after.state.running && (!before.state.running || before.restartCount != after.restartCount))
    changes.add("container " + after.name + " started");
  if (after.state.waiting &&
      (!before.state.waiting || before.state.waiting->reason != after.state.waiting->reason))
    changes.add("container " + after.name + " waits: " + after.state.waiting->reason);
}

void compare(const std::vector<core::ContainerStatus>& before,
             const std::vector<core::ContainerStatus>& after, Changes& changes) {
  static const core::ContainerStatus none;
  for (size_t i = 0; i < after.size(); ++i)
    compare(i < before.size() && before[i].name == after[i].name ? before[i] : none, after[i],
            changes);
}

}  // namespace

journal::Cause status_cause(const core::Pod& pod, const core::PodStatus& next,
                            const FindFault& find_fault) {
  const core::PodStatus& before = pod.status;
  Changes changes{find_fault};
  compare(before.initContainerStatuses, next.initContainerStatuses, changes);
  compare(before.containerStatuses, next.containerStatuses, changes);
  if (const bool ready = node::has_true_condition(next, "Ready");
      ready != node::has_true_condition(before, "Ready")) {
    changes.add(ready ? "ready" : "not ready");
    changes.failure |= !ready;
  }
  if (next.phase != before.phase && next.phase != "Running") changes.add(next.phase);
  if (changes.text.empty()) changes.add("status");
  using journal::Trigger;
  const bool deleting = !pod.metadata.deletionTimestamp.is_zero();
  const Trigger trigger = next.observedGeneration != before.observedGeneration ? Trigger::version
                          : changes.failure && !deleting ? Trigger::observation
                                                         : Trigger::progress;
  return {{trigger}, std::move(changes.text)};
}

}  // namespace shoal::agent
