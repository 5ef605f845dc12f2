// Decides for each node whether it needs a pod, and which of its pods must go.

#include "actors/controllers/daemonset/daemon_round.hpp"
#include "actors/controllers/framework/churn_backoff.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "actors/controllers/framework/stable_pods.hpp"

namespace shoal::controllers {
namespace {

using Running = std::vector<const core::Pod*>;

objects::Report ended_report(const NodePods& at, const core::Pod& pod) {
  const bool failed = pod.status.phase == "Failed";
  const std::string which = std::string(failed ? "failed" : "succeeded") + " daemon pod " +
                            pod.metadata.namespace_ + "/" + pod.metadata.name + " on node " +
                            at.name + ", will try to " + (failed ? "kill" : "delete") + " it";
  return {failed, failed ? "FailedDaemonPod" : "SucceededDaemonPod", "Found " + which};
}

// Removes ended pods. Returns false if one has to stay for a while.
bool remove_ended(DaemonRound& round, const NodePods& at, Running& running) {
  const core::Pod* failed = at.pods.empty() ? nullptr : at.pods.front();
  for (const auto* pod : at.pods)
    if (pod->status.phase == "Failed" && !is_terminating(pod->metadata)) failed = pod;
  const Duration delay = replacement_delay(failed, at.name, round.inputs);
  for (const auto* pod : at.pods) {
    if (is_terminating(pod->metadata)) continue;
    if (!is_finished(*pod)) {
      running.push_back(pod);
    } else if (delay == Duration::zero()) {
      round.remove.push_back({pod, {ended_report(at, *pod)}});
    }
  }
  if (delay > Duration::zero()) round.wait(delay);
  return delay == Duration::zero();
}

// During an update with maxSurge, a node may have one old and one new pod, until the new one is
// available or the old one is no longer ready.
void remove_surplus_of_surge(DaemonRound& round, const Running& running) {
  const core::Pod* updated = nullptr;
  const core::Pod* old = nullptr;
  for (const auto* pod : running) {
    auto& first = round.is_updated(*pod) ? updated : old;
    if (first)
      round.remove.push_back({pod, {}});
    else
      first = pod;
  }
  if (!updated || !old) return;
  if ((!is_ready(*old) && !awaits_its_node(*old)) || round.is_proven(*updated))
    round.remove.push_back({old, {}});
}

void correct_node(DaemonRound& round, const NodePods& at) {
  if (!at.node || !at.eligible.may_stay) {
    // The pod garbage collector removes pods that were bound to a node which no longer exists.
    for (const auto* pod : at.pods)
      if (!is_terminating(pod->metadata) && (at.node || pod->spec.nodeName.empty()))
        round.remove.push_back({pod, {}});
    return;
  }
  Running running;
  const bool may_create = remove_ended(round, at, running) && at.eligible.should_run;
  const bool surge = allows_surge(round.set);
  if (may_create && (surge ? running.empty() : at.pods.empty())) round.create_on.push_back(at.name);
  if (surge) return remove_surplus_of_surge(round, running);
  for (size_t i = 1; i < running.size(); ++i) round.remove.push_back({running[i], {}});
}

}  // namespace

void correct_nodes(DaemonRound& round) {
  for (const auto& at : round.nodes) correct_node(round, at);
}

}  // namespace shoal::controllers
