#include "cluster-tests/sim/checkers/failover.hpp"

#include <algorithm>

namespace shoal::sim {

void FailoverChecker::sample(const ClusterSample& sample) {
  note_health(sample);
  // An impaired node may first have to give up the controllers that update the endpoints.
  const bool impaired = std::any_of(sample.nodes.begin(), sample.nodes.end(), [](const auto& node) {
    return node.health == Health::impaired;
  });
  for (const auto& node : sample.nodes) {
    const Duration stable = now_ - stable_since_;
    if (node.health == Health::dead && stable >= (impaired ? progress_max : dead_noticed_max))
      check_dead(node);
    if (node.health == Health::healthy && stable >= return_noticed_max) check_living(node);
  }
  check_progress(sample);
}

void FailoverChecker::note_health(const ClusterSample& sample) {
  now_ = sample.now;
  for (const auto& node : sample.nodes) {
    auto [known, added] = nodes_.try_emplace(node.name);
    if (!added && sample.calm && known->second.health == node.health) continue;
    known->second = {node.health, now_};
    stable_since_ = now_;
  }
}

void FailoverChecker::check_dead(const NodeSample& node) {
  if (!std::exchange(nodes_[node.name].checked, true)) ++deaths_checked_;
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
    if (now_ - std::max(since, stable_since_) >= progress_max)
      report("controllers_progress", work + " since " + seconds_text(since));
  }
}

// The limits start again, so that the next sample does not report the same violation.
void FailoverChecker::report(const char* checker, const std::string& what) {
  violations_.add(checker, what + " at " + seconds_text(now_) + "; no fault began or ended since " +
                               seconds_text(stable_since_));
  stable_since_ = now_;
}

}  // namespace shoal::sim
