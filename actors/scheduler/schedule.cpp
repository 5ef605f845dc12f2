#include "actors/scheduler/schedule.hpp"

#include <algorithm>

#include "actors/scheduler/model/affinity_term.hpp"
#include "actors/scheduler/model/match.hpp"
#include "actors/scheduler/model/work_marks.hpp"
#include "actors/scheduler/node_evaluator.hpp"
#include "actors/scheduler/plugins/plugins.hpp"
#include "actors/scheduler/preemption.hpp"
#include "schema/base/invariant.hpp"
#include "schema/base/random.hpp"

namespace shoal::scheduler {
namespace {

constexpr size_t nodes_found_min = 100;
constexpr size_t share_max_percent = 50;
constexpr size_t share_min_percent = 5;
constexpr size_t nodes_per_percent = 125;

// Number of evaluators kept during a batch. If a batch contains more different classes, they are
// computed again from the cluster.
constexpr size_t evaluators_max = 32;

// A pod that exhausts its work leaves incomplete evaluators behind, so it must end its batch.
static_assert(batch_steps_max < pod_steps_max);

std::string key_of(const PendingPod& pod) {
  return pod_key(pod.namespace_, pod.name);
}

Decision unschedulable(std::string message, std::vector<NodeReasons> nodes = {}) {
  return {{}, std::make_shared<Diagnosis>(Diagnosis{std::move(message), std::move(nodes)})};
}

Decision too_expensive() {
  return unschedulable(
      "choosing a node takes too much work; use fewer or simpler affinity terms, topology spread "
      "constraints, ports, volumes or claims, or a smaller pod group");
}

Decision wait_for_volumes(const NodeName& node, const std::string& claims) {
  auto decision =
      unschedulable("node " + node + " is chosen; waiting for " + claims + " to be bound");
  decision.nomination = {node, true};
  return decision;
}

// Returns why the pod may not preempt, or nothing if it may.
std::string_view preemption_ban(const PendingPod& pod) {
  if (pod.never_preempts) return "not eligible due to preemptionPolicy=Never.";
  return pod.replaces_early ? "not eligible while the pod that it replaces may return." : "";
}

class Round {
 public:
  Round(Cluster& cluster, const Inputs& inputs)
      : cluster_(cluster), inputs_(inputs), random_(inputs.seed), preemption_(cluster) {
    cluster.work = {};
  }

  // Gives up the room that is kept for the pod, so that it does not compete with itself.
  void release(const PendingPod& pod) {
    const auto key = key_of(pod);
    if (cluster_.nominate(key, nullptr, {}) || cluster_.remove_pod(key)) kept_.clear();
  }

  Decision decide(const PendingPod& pod) {
    const auto& nodes = cluster_.nodes();
    if (nodes.empty()) return unschedulable("no nodes available to schedule pods");
    if (cluster_.work.is_exhausted()) return too_expensive();
    if (const auto* node = fitting_named_node(*pod.cls)) return place(pod, *node);
    auto& kept = evaluator_for(pod);
    if (kept.diagnosis && kept.ban == preemption_ban(pod)) return {{}, kept.diagnosis};
    if (const auto* node = fitting_nominated_node(pod, *kept.evaluator)) return place(pod, *node);
    const size_t enough = nodes_to_find(nodes.size(), profile_of(*pod.cls).nodes_to_score_percent);
    size_t examined = 0;
    const auto& feasible = kept.evaluator->feasible(cluster_.next_start, enough, examined);
    cluster_.next_start = (cluster_.next_start + examined) % nodes.size();
    if (!feasible.empty()) return place(pod, *nodes[kept.evaluator->best(random_.next())]);
    auto decision = refuse(pod, *kept.evaluator);
    kept.diagnosis = decision.nomination.node.empty() ? decision.diagnosis : nullptr;
    kept.ban = preemption_ban(pod);
    return decision;
  }

  bool is_exhausted() const {
    return refusals_ >= inputs_.refusals_max || cluster_.work.steps() > batch_steps_max;
  }

 private:
  struct Kept {
    std::unique_ptr<NodeEvaluator> evaluator;
    std::string key;  // of a pod of this class, in the store
    // During a batch, resources only become scarcer. If no node fits a pod, no node will fit the
    // next one of its class.
    std::shared_ptr<const Diagnosis> diagnosis;
    std::string_view ban;
    uint64_t last_use = 0;
  };

  const Profile& profile_of(const PodClass& pod) const {
    const auto* profile = inputs_.profiles ? inputs_.profiles->find(pod.scheduler) : nullptr;
    return profile ? *profile : default_profile();
  }

  Decision place(const PendingPod& pod, const NodeState& node) {
    SHOAL_INVARIANT(node.present, "a pod is placed on a node that exists");
    cluster_.assume(key_of(pod), pod.cls, node.name);
    for (auto& [id, other] : kept_) {
      const bool is_foreign = other.evaluator->pod().namespace_ != pod.namespace_;
      const WorkMark mark =
          is_foreign ? WorkMark(scheduler_component, other.key) : WorkMark(nullptr);
      other.evaluator->count(*pod.cls, node.position, one_pod);
      if (other.evaluator->pod().depends_on_other_pods()) other.diagnosis.reset();
    }
    auto claims = take_devices(pod, node);
    auto volumes = plan_volumes(cluster_, *pod.cls, node);
    if (volumes.unbound.empty()) return {.node = node.name, .claims = std::move(claims)};
    for (const auto& choice : volumes.choices)
      cluster_.storage.assume(pod.namespace_, choice, node.name);
    std::erase_if(kept_,
                  [](const auto& kept) { return !kept.second.evaluator->pod().claims.empty(); });
    auto decision =
        wait_for_volumes(node.name, "persistentvolumeclaim \"" + volumes.unbound.front() + "\"");
    decision.volumes = std::move(volumes.choices);
    return decision;
  }

  std::vector<ClaimPtr> take_devices(const PendingPod& pod, const NodeState& node) {
    if (pod.cls->resource_claims.empty()) return {};
    std::erase_if(kept_, [](const auto& kept) {
      return !kept.second.evaluator->pod().resource_claims.empty();
    });
    return assume_devices(cluster_.devices, pod, node);
  }

  bool needs_only_local_filters(const PodClass& pod) const {
    if (pod.depends_on_other_pods() || !pod.claims.empty() || !pod.disks.empty() ||
        !pod.resource_claims.empty())
      return false;
    for (const auto* placed : cluster_.placed().refusing(pod)) {
      const WorkMark mark = mark_if_foreign(cluster_, pod, *placed);
      for (const auto& term : placed->cls->apart)
        if (selects(term, pod, cluster_) || cluster_.work.is_exhausted()) return false;
    }
    return true;
  }

  // Each pod of a DaemonSet names its own node, and so is a class of its own. Checking all nodes
  // for each of them would take quadratic time.
  const NodeState* fitting_named_node(const PodClass& pod) const {
    const auto* name = pod.required_nodes ? named_node(*pod.required_nodes) : nullptr;
    const auto* node = name ? cluster_.find(*name) : nullptr;
    if (!node || !node->nominees.empty() || !needs_only_local_filters(pod)) return nullptr;
    cluster_.work.add(steps_to_match_node(pod) + steps_to_count(pod));
    for (const auto& filter : profile_of(pod).filters)
      if (filter.check(pod, *node)) return nullptr;
    return node;
  }

  const NodeState* fitting_nominated_node(const PendingPod& pod, NodeEvaluator& evaluator) const {
    const auto* node = cluster_.find(pod.nomination.node);
    if (!node || evaluator.check(*node)) return nullptr;
    // A provisioner that fails on a node removes it from the claim, and asks for a new choice.
    const bool given_up =
        pod.nomination.for_volumes && !plan_volumes(cluster_, *pod.cls, *node).choices.empty();
    return given_up ? nullptr : node;
  }

  Kept& evaluator_for(const PendingPod& pod) {
    if (kept_.size() >= evaluators_max && !kept_.contains(pod.cls->id))
      kept_.erase(std::ranges::min_element(kept_, {},
                                           [](const auto& kept) { return kept.second.last_use; }));
    auto& kept = kept_[pod.cls->id];
    if (!kept.evaluator) {
      kept.evaluator = std::make_unique<NodeEvaluator>(cluster_, pod.cls, profile_of(*pod.cls));
      kept.key = "/pods/" + key_of(pod);
    }
    kept.last_use = ++uses_;
    return kept;
  }

  Decision refuse(const PendingPod& pod, NodeEvaluator& evaluator) {
    auto refused = evaluator.refusals();
    if (cluster_.work.is_exhausted()) return too_expensive();
    refusals_ += refused.size();
    auto message = evaluator.obstacle() ? obstacle_error(refused.size(), *evaluator.obstacle())
                                        : fit_error(refused);
    Preemption::Outcome preempted;
    // The victims of one member of a group would be deleted needlessly if another member did not
    // fit.
    if (profile_of(*pod.cls).preempts && pod.cls->group.empty()) {
      preempted.message = preemption_ban(pod);
      if (preempted.message.empty())
        preempted = preemption_.run(evaluator, refused, pod.nomination.node,
                                    inputs_.seed + uses_ * preemption_candidates_max);
      message += " preemption: " + preempted.message;
    }
    std::vector<NodeReasons> explained;
    refused.resize(std::min(refused.size(), inputs_.explained_nodes_max));
    for (auto& node : refused) explained.push_back(std::move(node.reasons));
    auto decision = unschedulable(std::move(message), std::move(explained));
    cluster_.nominate(key_of(pod), pod.cls, preempted.node);
    decision.nomination.node = std::move(preempted.node);
    decision.victims = std::move(preempted.victims);
    return decision;
  }

  Cluster& cluster_;
  const Inputs& inputs_;
  Random random_;
  Preemption preemption_;
  std::map<uint64_t, Kept> kept_;  // by PodClass::id
  uint64_t uses_ = 0;
  size_t refusals_ = 0;
};

// Returns why no member of the group needs to be tried.
std::optional<std::string> group_obstacle(const Cluster& cluster,
                                          const std::vector<PendingPod>& members) {
  const auto& first = *members.front().cls;
  const auto differs = [&](const PendingPod& pod) { return pod.cls->group_min != first.group_min; };
  if (first.group_min == 0 || std::ranges::any_of(members, differs))
    return "all pods of pod group " + first.group + " need the annotation " +
           std::string(group_min_annotation) + " with the same number from 1 to " +
           std::to_string(group_pods_max);
  // The message has no count of the pods that exist, or each new one would change all others.
  if (members.size() + size_t(cluster.members_of(first.group)) < first.group_min)
    return "waiting until pod group " + first.group + " has " + std::to_string(first.group_min) +
           " pods";
  return {};
}

std::vector<Decision> schedule_group(Round& round, Cluster& cluster,
                                     const std::vector<PendingPod>& members) {
  for (const auto& pod : members) round.release(pod);
  if (auto obstacle = group_obstacle(cluster, members))
    return std::vector(members.size(), unschedulable(std::move(*obstacle)));
  cluster.work.allow(group_steps_max);
  std::vector<Decision> decisions;
  std::shared_ptr<const Diagnosis> failure;
  bool waits = false;
  for (const auto& pod : members) {
    const WorkMark mark = mark_pod(pod);
    const auto& decision = decisions.emplace_back(round.decide(pod));
    waits |= decision.nomination.for_volumes;
    if (!failure && !decision.nomination.for_volumes) failure = decision.diagnosis;
  }
  const auto& first = *members.front().cls;
  if (const auto fit = size_t(cluster.members_of(first.group)); fit < first.group_min) {
    SHOAL_INVARIANT(failure, "a group lacks room only if a member does not fit");
    cluster.forget_assumed();
    auto message = "pod group " + first.group + " needs " + std::to_string(first.group_min) +
                   " pods, but there is room for only " + std::to_string(fit) + ": " +
                   failure->message;
    return std::vector(members.size(), unschedulable(std::move(message), failure->nodes));
  }
  for (auto& decision : decisions)
    if (waits && !decision.diagnosis)
      decision = wait_for_volumes(decision.node, "the claims of pod group " + first.group);
  return decisions;
}

}  // namespace

size_t nodes_to_find(size_t nodes, size_t percent) {
  if (nodes <= nodes_found_min) return nodes;
  if (percent == 0)
    percent = share_max_percent -
              std::min(nodes / nodes_per_percent, share_max_percent - share_min_percent);
  return std::max(nodes_found_min, nodes * percent / 100);
}

std::vector<Decision> schedule(Cluster& cluster, const std::vector<PendingPod>& batch,
                               const Inputs& inputs) {
  Round round(cluster, inputs);
  if (!batch.empty() && !batch.front().cls->group.empty())
    return schedule_group(round, cluster, batch);
  std::vector<Decision> decisions;
  decisions.reserve(batch.size());
  for (const auto& pod : batch) {
    const WorkMark mark = mark_pod(pod);
    round.release(pod);
    cluster.work.allow(pod_steps_max);
    decisions.push_back(round.decide(pod));
    if (round.is_exhausted()) break;
  }
  return decisions;
}

}  // namespace shoal::scheduler
