#include "tools/chaos/verdict/fault_impact.hpp"

#include <algorithm>

namespace shoal::chaos {
namespace {

// The runner may learn this late that a fault was deleted.
constexpr Duration end_noticed_max = 250ms;
// Without a current sample for this long, the cluster may have had no leader.
constexpr Duration sample_gap_max = 2500ms;

// A sample of nodes that all answer takes some milliseconds.
constexpr Duration slow_sample = 1s;
// The runner begins samples at a fixed rate, whether the cluster answers or not.
constexpr Duration runner_silence_max = 10s;

// A violation is dated at the beginning or the end of its time limit.
constexpr Duration overload_margin = 5s;
// Fewer failed samples between the faults raise no doubt, even if they are the majority.
constexpr int64_t failed_samples_min = 12;

// A fault belongs to the first family whose `type_part` occurs in its type.
struct FaultFamilyRow {
  std::string_view type_part;
  std::string_view family;
};
constexpr FaultFamilyRow fault_family_rows[] = {
    {"Actor", "actors"}, {"Messages", "actors"}, {"CrashProcess", "actors"},
    {"Link", "network"}, {"Disk", "disk"},       {"Clock", "clock"},
    {"Pod", "pods"},     {"Stress", "pods"},     {"DNS", "pods"},
    {"Volume", "pods"},  {"Drain", "pods"},      {"RollingRestart", "pods"}};

using ActiveFaults = std::vector<const FaultRecord*>;

// Returns whether the fault cuts its node off from all others, completely.
bool isolates(const FaultRecord& fault, const Run& run) {
  if (fault.type != "CutLink" || fault.partial) return false;
  if (fault.peers.empty()) return true;
  return std::ranges::all_of(run.nodes, [&](const RunNode& node) {
    return node.name == fault.node || std::ranges::count(fault.peers, node.name) > 0;
  });
}

// Returns whether no other fault may have been active at the same time.
bool was_alone(const FaultRecord& fault, const Run& run) {
  return std::ranges::none_of(run.faults, [&](const FaultRecord& other) {
    return &other != &fault &&
           may_be_active(other, fault.requested, fault.ended.value_or(run.elapsed));
  });
}

bool is_certainly_active(const FaultRecord& fault, const Sample& sample) {
  // The evidence of an active fault may be incomplete.
  return fault.had_effect && fault.began && *fault.began <= sample.asked &&
         sample.answered <= certainly_active_until(fault);
}

// The health of a node during a sample, according to its faults.
struct TrueHealth {
  Health health = Health::healthy;
  bool certain = true;  // otherwise the node may be in a worse state than `health`
};

TrueHealth true_health(const NodeState& state, const Sample& sample, const Run& run,
                       const ActiveFaults& active) {
  TrueHealth truth;
  for (const FaultRecord* fault : active) {
    if (fault->node != state.name) continue;

    const Impact impact = impact_of(*fault, run);
    // The guard replaces a shoald that is stopped for long.
    const bool replaced = fault->type == "StopProcess" && state.responds;
    if (!is_certainly_active(*fault, sample) || replaced)
      truth.certain = false;
    else if (impact == Impact::dead)
      truth.health = Health::dead;
    else if (impact == Impact::hung_disk)
      truth.health = std::max(truth.health, Health::impaired);
  }

  // A node that is silent without a fault is overloaded, or the runner has lost it.
  if (!state.responds && truth.health == Health::healthy) truth.certain = false;
  return truth;
}

bool is_voter_of_run(const std::string& node, const Run& run) {
  const auto member = std::ranges::find(run.nodes, node, &RunNode::name);
  return member != run.nodes.end() && member->voter;
}

ClusterSample annotate_sample(const Sample& sample, const Run& run, const ActiveFaults& active) {
  ClusterSample cluster{.now = sample.asked, .waiting = sample.waiting};
  cluster.calm = std::ranges::all_of(active, [&](const FaultRecord* fault) {
    const Impact impact = impact_of(*fault, run);
    return impact == Impact::dead || impact == Impact::hung_disk;
  });

  size_t healthy_voters = 0;
  for (const NodeState& state : sample.nodes) {
    const TrueHealth truth = true_health(state, sample, run, active);
    cluster.nodes.push_back({.name = state.name,
                             .health = truth.health,
                             .ready = state.ready,
                             .declared_dead = state.health == "Dead",
                             .serves = state.serves});
    if (!truth.certain) cluster.calm = false;
    if (truth.health == Health::impaired && state.shards > 0)
      cluster.waiting.push_back(state.name + " hosts controller shards although its disk hangs");
    if (truth.health == Health::healthy && is_voter_of_run(state.name, run)) ++healthy_voters;
  }

  const bool has_quorum = 2 * healthy_voters > count_voters(run);
  if (!has_quorum) cluster.calm = false;
  return cluster;
}

// Returns a sign of overload in two consecutive samples, or an empty string.
std::string unrest_between(const Sample& before, const Sample& after) {
  if (before.current != after.current) return "reads succeeded only at times";
  if (before.term != after.term) return "the nodes held an election";

  const bool same_nodes_respond =
      std::ranges::equal(before.nodes, after.nodes, {}, &NodeState::responds, &NodeState::responds);
  if (!same_nodes_respond) return "a node answered only at times";
  if (std::ranges::none_of(after.nodes, &NodeState::responds)) return "no node answered in time";

  const bool all_respond = std::ranges::all_of(after.nodes, &NodeState::responds);
  const bool slow = after.answered - after.asked > slow_sample;
  if (all_respond && after.current && slow) return "a few reads took more than a second";
  return "";
}

}  // namespace

size_t count_voters(const Run& run) {
  return std::ranges::count_if(run.nodes, &RunNode::voter);
}

size_t count_effective_faults(const Run& run) {
  return std::ranges::count_if(run.faults, &FaultRecord::had_effect);
}

bool is_own_pod(std::string_view pod, const Run& run) {
  return pod.starts_with(run.history.namespace_ + "/");
}

std::string_view lane_family(const FaultRecord& fault) {
  for (const auto& [type_part, family] : fault_family_rows)
    if (fault.type.find(type_part) != std::string::npos) return family;
  return "processes";
}

bool stops_pods(const FaultRecord& fault) {
  return fault.type == "PauseNode" || fault.type == "PowerOff";
}

Impact impact_of(const FaultRecord& fault, const Run& run) {
  const bool stops_shoald =
      fault.type == "StopProcess" && (fault.target.empty() || fault.target == "shoald");
  if (stops_pods(fault) || stops_shoald || isolates(fault, run)) return Impact::dead;
  if (fault.type == "HangDisk") return Impact::hung_disk;

  const bool slows_neighbours = fault.type.starts_with("Stress");
  if (lane_family(fault) == "pods" && !slows_neighbours) return Impact::pod;
  return Impact::unknown;
}

bool may_be_active(const FaultRecord& fault, Duration from, Duration to) {
  return fault.refusal.empty() && fault.requested <= to && (!fault.ended || from <= *fault.ended);
}

Duration certainly_active_until(const FaultRecord& fault) {
  const Duration deadline = fault.requested + fault.duration;
  if (!fault.ended) return deadline;

  Duration until = *fault.ended - end_noticed_max;
  // A restarted process answers shortly before it completes the fault that killed it.
  if (fault.seen_active && !fault.restarted) until = std::max(until, *fault.seen_active);
  return std::min(deadline, until);
}

bool forces_failover(const FaultRecord& fault, const Run& run, Duration length) {
  if (count_voters(run) < 3 || !fault.began || !fault.had_effect) return false;

  // The guard replaces a shoald that is stopped for long.
  const bool stays_dead = impact_of(fault, run) == Impact::dead && fault.type != "StopProcess";
  return stays_dead && certainly_active_until(fault) - *fault.began >= length &&
         was_alone(fault, run);
}

bool node_had_fault(const Run& run, const std::string& node, Duration from, Duration to,
                    const FaultRecord* except) {
  return std::ranges::any_of(run.faults, [&](const FaultRecord& fault) {
    return may_be_active(fault, from, to) && &fault != except && fault.node == node &&
           impact_of(fault, run) != Impact::pod;
  });
}

// The first half of the wait does not count, because the state changes often early in any recovery.
std::string sign_of_overload(const Run& run, const Convergence& wait) {
  const Duration middle = wait.began + (wait.ended - wait.began) / 2;
  if (was_overloaded(run, {middle, wait.ended})) return "the runner was short of CPU time";

  const auto first = std::ranges::lower_bound(run.samples, middle, {}, &Sample::asked);
  Duration last_sampled = middle;
  for (auto sample = first; sample != run.samples.end(); ++sample) {
    if (sample->asked > wait.ended || sample->asked - last_sampled > runner_silence_max) break;

    const Sample& before = sample == first ? *sample : *std::prev(sample);
    const std::string sign = unrest_between(before, *sample);
    if (!sign.empty()) return sign;
    last_sampled = sample->asked;
  }
  return wait.ended - last_sampled > runner_silence_max ? "the runner itself stood still" : "";
}

bool was_overloaded(const Run& run, Period period) {
  return std::ranges::any_of(run.overloads, [&](Period overload) {
    return periods_overlap({overload.from - overload_margin, overload.to + overload_margin},
                           period);
  });
}

std::string doubt_about_samples(const Run& run) {
  std::vector<Period> disturbed;
  for (const FaultRecord& fault : run.faults) disturbed.push_back(until_recovery(fault, run));

  int64_t undisturbed = 0;
  int64_t failed = 0;  // of the undisturbed samples
  for (const Sample& sample : run.samples) {
    const auto disturbs = [&](Period period) {
      return periods_overlap(period, {sample.asked, sample.answered});
    };
    if (sample.asked < run.baseline.from || std::ranges::any_of(disturbed, disturbs)) continue;
    ++undisturbed;
    if (!sample.current) ++failed;
  }

  const bool most_failed = failed >= failed_samples_min && 2 * failed > undisturbed;
  if (!most_failed) return "";
  return std::to_string(100 * failed / undisturbed) + "% of the reads between the faults failed";
}

const Convergence* wait_after(const FaultRecord& fault, const Run& run) {
  if (!fault.ended) return nullptr;
  const auto wait =
      std::ranges::lower_bound(run.convergences, *fault.ended, {}, &Convergence::ended);
  return wait == run.convergences.end() ? nullptr : &*wait;
}

Period until_recovery(const FaultRecord& fault, const Run& run) {
  if (!fault.refusal.empty()) return {fault.requested, fault.requested};
  const Convergence* wait = wait_after(fault, run);
  return {fault.requested, wait ? wait->ended : run.elapsed};
}

std::vector<ClusterSample> annotate_samples(const Run& run) {
  std::vector<ClusterSample> annotated;
  for (const Sample& sample : run.samples) {
    if (!sample.current) continue;

    // A short fault between two samples counts for the second one.
    const Duration previous = annotated.empty() ? sample.asked : annotated.back().now;
    ActiveFaults active;
    for (const FaultRecord& fault : run.faults)
      if (may_be_active(fault, previous, sample.answered)) active.push_back(&fault);

    ClusterSample cluster = annotate_sample(sample, run, active);
    if (sample.asked - previous > sample_gap_max) cluster.calm = false;
    annotated.push_back(std::move(cluster));
  }
  return annotated;
}

}  // namespace shoal::chaos
