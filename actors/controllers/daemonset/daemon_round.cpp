#include "actors/controllers/daemonset/daemon_round.hpp"

#include <algorithm>
#include <map>
#include <tuple>

#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "actors/controllers/framework/stable_pods.hpp"

namespace shoal::controllers {
namespace {

auto age_order(const core::Pod* pod) {
  const auto& metadata = pod->metadata;
  return std::tuple(pod->spec.nodeName.empty(), metadata.creationTimestamp.unix_s(),
                    std::string_view(metadata.name));
}

}  // namespace

bool DaemonRound::is_updated(const core::Pod& pod) const {
  const auto* has = pod.metadata.labels.get("controller-revision-hash");
  if (has && *has == hash) return true;
  // Pods that were created before revisions existed have only this label.
  const auto* number = set.metadata.annotations.get("deprecated.daemonset.template.generation");
  const auto* of = pod.metadata.labels.get("pod-template-generation");
  return number && of && *of == *number;
}

bool DaemonRound::is_available(const core::Pod& pod) {
  const WallTime at = available_at(pod, set.spec.minReadySeconds, *inputs.times);
  if (at != not_ready && at > inputs.now) wait(at - inputs.now);
  return at <= inputs.now;
}

void DaemonRound::wait(Duration time) {
  time = std::max<Duration>(time, std::chrono::milliseconds(1));
  plan.requeue_after = std::min(plan.requeue_after.value_or(time), time);
}

void add_nodes(const DaemonSetController::Observed& observed, const NodeRules& rules,
               DaemonRound& round) {
  std::map<std::string, std::vector<const core::Pod*>> pods;
  for (const auto& pod : observed.owned) {
    if (is_finished(*pod) && is_terminating(pod->metadata)) continue;
    auto node = target_node(pod->spec);
    if (!node.empty()) pods[std::move(node)].push_back(&*pod);
  }
  for (const auto& node : observed.nodes) {
    NodePods at{.name = node->metadata.name, .node = &*node, .eligible = rules.of(*node)};
    const auto found = pods.find(at.name);
    if (found != pods.end()) {
      at.pods = std::move(found->second);
      pods.erase(found);
    }
    round.nodes.push_back(std::move(at));
  }
  for (auto& [name, rest] : pods) round.nodes.push_back({.name = name, .pods = std::move(rest)});
  for (auto& at : round.nodes) std::ranges::sort(at.pods, {}, age_order);
  std::ranges::sort(round.nodes, {}, &NodePods::name);
}

void find_stable(DaemonRound& round) {
  const auto has_old_pod = [&](const NodePods& at) {
    return std::ranges::any_of(at.pods, [&](const auto* pod) { return !round.is_updated(*pod); });
  };
  if (round.set.spec.updateStrategy.type != "RollingUpdate" ||
      std::ranges::none_of(round.nodes, has_old_pod))
    return StablePods::stop(round.inputs);
  StablePods stable(round.inputs, round.plan);
  for (const auto& at : round.nodes)
    for (const auto* pod : at.pods)
      if (stable.contain(*pod)) round.stable.insert(pod);
}

apps::DaemonSetStatus status_of(DaemonRound& round) {
  apps::DaemonSetStatus status = round.set.status;
  status.observedGeneration = round.set.metadata.generation;
  status.desiredNumberScheduled = status.currentNumberScheduled = status.numberMisscheduled = 0;
  status.numberReady = status.numberAvailable = status.updatedNumberScheduled = 0;
  for (const auto& at : round.nodes) {
    if (!at.node) continue;
    status.desiredNumberScheduled += at.eligible.should_run;
    if (at.pods.empty()) continue;
    if (!at.eligible.should_run) {
      ++status.numberMisscheduled;
      continue;
    }
    const auto& pod = *at.pods.front();
    ++status.currentNumberScheduled;
    status.numberReady += is_ready(pod);
    status.numberAvailable += round.is_available(pod);
    status.updatedNumberScheduled += round.is_updated(pod);
  }
  status.numberUnavailable = status.desiredNumberScheduled - status.numberAvailable;
  return status;
}

}  // namespace shoal::controllers
