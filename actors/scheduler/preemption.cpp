#include "actors/scheduler/preemption.hpp"

#include <algorithm>
#include <tuple>

#include "actors/scheduler/model/work_marks.hpp"
#include "schema/base/invariant.hpp"

namespace shoal::scheduler {
namespace {

// The budgets of a namespace count until they have taken this many steps in one batch. A tenant
// can therefore not escape preemption by making it too expensive.
constexpr int64_t budget_steps_max = 2'000'000;

}  // namespace

struct Preemption::Victim {
  std::string_view key;
  const PlacedPod* pod;
  bool leaving;
  bool violates_budget = false;

  // Pods are spared in this order.
  auto rank() const {
    return std::tuple(leaving, !violates_budget, -int64_t{pod->cls->priority}, pod->started_unix_s,
                      key);
  }
};

struct Preemption::Candidate {
  const NodeState* node;
  std::vector<Victim> victims;

  auto violations() const { return std::ranges::count_if(victims, &Victim::violates_budget); }

  // The best node has the fewest violations, then the least important victims, then the fewest
  // victims, and then those that started last.
  auto cost() const {
    std::pair<int64_t, int64_t> highest{INT64_MIN, 0};  // priority, negated start time
    int64_t priorities = 0;
    for (const auto& victim : victims) {
      const int64_t priority = victim.pod->cls->priority;
      highest = std::max(highest, {priority, -victim.pod->started_unix_s});
      priorities += priority - INT32_MIN;  // so that a negative priority does not lower the sum
    }
    return std::tuple(violations(), highest.first, priorities, victims.size(), highest.second);
  }
};

const Preemption::Budgets& Preemption::budgets_of(const PodClass& pod) const {
  static const Budgets none;
  int64_t& spent = budget_steps_[pod.namespace_];
  if (spent > budget_steps_max) return none;
  const auto [found, added] = budgets_.try_emplace(pod.id);
  const std::string prefix = pod.namespace_ + "/";
  int64_t steps = 0;
  for (auto at = cluster_.budgets.lower_bound(prefix);
       added && at != cluster_.budgets.end() && at->first.starts_with(prefix); ++at) {
    const WorkMark mark(scheduler_component, "policy/poddisruptionbudgets/" + at->first);
    steps += steps_to_match(at->second.pods);
    if (at->second.pods.matches(pod.labels)) found->second.push_back(&*at);
  }
  steps += lookup_steps * std::ssize(found->second);
  spent += steps;
  cluster_.work.add(steps);
  return found->second;
}

// Adds the victims to `disruptions`, and marks those for which a budget does not suffice. A budget
// that is not in `disruptions` yet begins with the disruptions of earlier pods.
void Preemption::mark_violations(std::vector<Victim>& victims, Disruptions& disruptions) const {
  for (auto& victim : victims) {
    victim.violates_budget = false;
    if (victim.leaving) continue;
    for (const auto* budget : budgets_of(*victim.pod->cls)) {
      const auto before = disruptions_.find(budget->first);
      const int32_t known = before == disruptions_.end() ? 0 : before->second;
      int32_t& count = disruptions.try_emplace(budget->first, known).first->second;
      victim.violates_budget |= ++count > budget->second.disruptions_allowed;
    }
  }
}

std::vector<Preemption::Victim> Preemption::possible_victims(const NodeState& node,
                                                             int32_t priority) const {
  std::vector<Victim> victims;
  if (!cluster_.has_pods_below(priority)) return victims;
  cluster_.work.add(2 * lookup_steps * std::ssize(cluster_.pods_on(node)));
  for (const auto& [key, pod] : cluster_.pods_on(node))
    if (pod->cls->priority < priority && !pod->assumed)
      victims.push_back({key, pod, pod->leaving || preempted_.contains(key)});
  // The least important pods get the disruptions that a budget allows.
  std::ranges::sort(victims, std::greater(), &Victim::rank);
  Disruptions disruptions;
  mark_violations(victims, disruptions);
  std::ranges::sort(victims, {}, &Victim::rank);
  return victims;
}

// Removes all possible victims from a copy of the node, and puts back each one that can stay.
std::optional<Preemption::Candidate> Preemption::try_node(NodeEvaluator& evaluator,
                                                          const NodeState& node,
                                                          Histogram& reasons) const {
  const auto possible = possible_victims(node, evaluator.pod().priority);
  if (possible.empty()) {
    ++reasons["No preemption victims found for incoming pod"];
    return {};
  }
  NodeState trial = copy_of(node, cluster_.work);
  const auto count = [&](const Victim& victim, int32_t sign) {
    if (cluster_.work.is_exhausted()) return;
    const auto& pod = *victim.pod;
    trial.count(*pod.cls, sign);
    evaluator.count(*pod.cls, node.position, sign > 0 ? pod.count() : -pod.count());
  };
  for (const auto& victim : possible) count(victim, -1);
  if (const auto verdict = evaluator.check(trial)) {
    for (const auto& reason : verdict->reasons) ++reasons[reason];
    for (const auto& victim : possible) count(victim, 1);
    return {};
  }
  Candidate candidate{&node, {}};
  for (const auto& victim : possible) {
    count(victim, 1);
    if (!evaluator.check(trial)) continue;
    count(victim, -1);
    candidate.victims.push_back(victim);
  }
  for (const auto& victim : candidate.victims) count(victim, 1);
  if (cluster_.work.is_exhausted()) return {};
  std::erase_if(candidate.victims, [](const Victim& victim) { return victim.leaving; });
  Disruptions disruptions;
  mark_violations(candidate.victims, disruptions);
  return candidate;
}

Preemption::Outcome Preemption::accept(Candidate candidate) {
  mark_violations(candidate.victims, disruptions_);
  Outcome outcome;
  outcome.node = candidate.node->name;
  for (const auto& victim : candidate.victims)
    preempted_.insert(outcome.victims.emplace_back(victim.key));
  outcome.message = "found a potential placement for pod on node " + outcome.node +
                    ", preempting " + std::to_string(outcome.victims.size()) + " victims";
  return outcome;
}

Preemption::Outcome Preemption::run(NodeEvaluator& evaluator,
                                    const std::vector<RefusedNode>& refused,
                                    const NodeName& nominated, uint64_t seed) {
  if (const auto* node = cluster_.find(nominated)) {
    Histogram ignored;
    if (const auto same = try_node(evaluator, *node, ignored); same && same->victims.empty())
      return {"not eligible due to a terminating pod on the nominated node.", nominated, {}};
  }
  const auto& nodes = cluster_.nodes();
  Histogram reasons;
  std::optional<Candidate> best;
  for (size_t i = 0, found = 0; i < nodes.size() && !cluster_.work.is_exhausted(); ++i) {
    const size_t at = (seed % nodes.size() + i) % nodes.size();
    if (!refused[at].resolvable) {
      ++reasons[preemption_not_helpful];
    } else if (auto candidate = try_node(evaluator, *nodes[at], reasons)) {
      if (!best || candidate->cost() < best->cost()) best = std::move(candidate);
      if (++found >= preemption_candidates_max && best->violations() == 0) break;
    }
  }
  if (!best && cluster_.work.is_exhausted()) return {"the search takes too much work.", {}, {}};
  if (!best) return {fit_error(nodes.size(), reasons), {}, {}};
  for (const auto& victim : best->victims) {
    SHOAL_INVARIANT(victim.pod->cls->priority < evaluator.pod().priority,
                    "a victim has a lower priority");
    SHOAL_INVARIANT(victim.pod->node == best->node->name && !victim.pod->assumed,
                    "a victim is bound to the chosen node");
    SHOAL_INVARIANT(!victim.pod->leaving && !preempted_.contains(victim.key),
                    "a pod is preempted only once");
  }
  return accept(std::move(*best));
}

}  // namespace shoal::scheduler
