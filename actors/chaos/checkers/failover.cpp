#include "actors/chaos/checkers/failover.hpp"

#include <algorithm>
#include <utility>

namespace shoal::chaos {

void FailoverChecker::sample(const ClusterSample& sample) {
  note_health(sample);
  // An impaired node may first have to give up the controllers that update the endpoints.
  const bool impaired = std::any_of(sample.nodes.begin(), sample.nodes.end(), [](const auto& node) {
    return node.health == Health::impaired;
  });
  for (const auto& node : sample.nodes) {
    const Duration stable = now_ - stable_since_;
    if (node.health == Health::dead && !node.ready && !node.serves) count_death(node);
    if (node.health == Health::healthy && sample.calm) violations_.checked("living_node_is_alive");
    if (node.health == Health::dead &&
        stable >= (impaired ? limits_.progress : limits_.dead_noticed))
      check_dead(node);
    const Duration delay = verdicts_[node.name] >= 3 ? flapping_delay_max : Duration();
    if (node.health == Health::healthy && stable >= limits_.return_noticed + delay)
      check_living(node);
  }
  check_progress(sample);
}

void FailoverChecker::note_health(const ClusterSample& sample) {
  now_ = sample.now;
  for (const auto& node : sample.nodes) {
    auto [known, added] = nodes_.try_emplace(node.name);
    if (!added && sample.calm && known->second.health == node.health) continue;
    known->second = {node.health, now_, false,
                     known->second.counted && node.health == Health::dead};
    stable_since_ = now_;
  }
}

void FailoverChecker::count_death(const NodeSample& node) {
  if (!nodes_[node.name].counted) {
    nodes_[node.name].counted = true;
    violations_.checked("dead_node_is_noticed");
  }
}

void FailoverChecker::check_dead(const NodeSample& node) {
  count_death(node);
  if (!nodes_[node.name].checked) {
    nodes_[node.name].checked = true;
    ++deaths_checked_;
  }
  if (node.ready || node.serves)
    report("dead_node_is_noticed",
           node.name + " is dead, but " + (node.ready ? "Ready" : "in an endpoint"));
}

void FailoverChecker::check_living(const NodeSample& node) {
  if (node.declared_dead || !node.ready)
    report("living_node_is_alive",
           node.name + " is healthy, but " + (node.declared_dead ? "declared dead" : "not Ready"));
}

void FailoverChecker::declared_dead(const std::string& node, Duration now) {
  ++verdicts_[node];
  const auto known = nodes_.find(node);
  if (known == nodes_.end() || known->second.health != Health::healthy) return;
  const Duration healthy_for = now - known->second.since;
  if (healthy_for > late_verdict_max)
    violations_.add("living_node_is_alive", node + " was declared dead at " + seconds_text(now) +
                                                ", when it had been healthy for " +
                                                seconds_text(healthy_for));
}

void FailoverChecker::check_progress(const ClusterSample& sample) {
  const auto before = std::exchange(waiting_since_, {});
  for (const auto& work : sample.waiting) {
    const auto known = before.find(work);
    const Duration since = known == before.end() ? now_ : known->second;
    waiting_since_.emplace(work, since);
    if (now_ - std::max(since, stable_since_) >= limits_.progress)
      report("controllers_progress", work, {{since, work}});
  }
}

// The limits start again, so that the next sample does not report the same violation.
void FailoverChecker::report(const char* checker, const std::string& what,
                             std::vector<WitnessLine> witness) {
  witness.push_back(
      {stable_since_, "from now on a majority is healthy, and no fault begins or ends"});
  witness.push_back({now_, what});
  std::ranges::stable_sort(witness, {}, &WitnessLine::at);
  violations_.add({checker,
                   what + " at " + seconds_text(now_) + "; no fault began or ended since " +
                       seconds_text(stable_since_),
                   now_, std::move(witness)});
  stable_since_ = now_;
}

}  // namespace shoal::chaos
