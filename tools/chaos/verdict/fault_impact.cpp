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
constexpr int64_t failed_samples_min = 12;

struct FaultFamilyRow {
  std::string_view type_part;
  std::string_view family;
};
constexpr FaultFamilyRow fault_family_rows[] = {
    {"Actor", "actors"}, {"Messages", "actors"}, {"CrashProcess", "actors"},
    {"Link", "network"}, {"Disk", "disk"},       {"Clock", "clock"},
    {"Pod", "pods"},     {"Stress", "pods"},     {"DNS", "pods"},
    {"Volume", "pods"},  {"Drain", "pods"},      {"RollingRestart", "pods"}};

bool isolates(const FaultRecord& fault, const Run& run) {
  if (fault.type != "CutLink" || fault.partial) return false;
  return fault.peers.empty() || std::ranges::all_of(run.nodes, [&](const RunNode& node) {
           return node.name == fault.node || std::ranges::count(fault.peers, node.name) > 0;
         });
}

bool is_certain(const FaultRecord& fault, const Sample& sample) {
  // The evidence of an active fault may be incomplete.
  return fault.had_effect && fault.began && *fault.began <= sample.asked &&
         sample.answered <= certainly_active_until(fault);
}

// Sets the node's health from its faults. Returns false if that health is not certain.
bool find_health(const NodeState& state, const Sample& sample, const Run& run,
                 const std::vector<const FaultRecord*>& active, Health& health) {
  bool certain = true;
  for (const FaultRecord* fault : active) {
    if (fault->node != state.name) continue;
    const Impact impact = impact_of(*fault, run);
    // The guard replaces a shoald that is stopped for long.
    const bool replaced = fault->type == "StopProcess" && state.responds;
    if (!is_certain(*fault, sample) || replaced)
      certain = false;
    else if (impact == Impact::dead)
      health = Health::dead;
    else if (impact == Impact::hung_disk)
      health = std::max(health, Health::impaired);
  }
  // A node that is silent without a fault is overloaded, or the runner has lost it.
  return certain && (state.responds || health != Health::healthy);
}

AnnotatedSample annotate_sample(const Sample& sample, const Run& run,
                                const std::vector<const FaultRecord*>& active) {
  AnnotatedSample annotated{&sample, {sample.asked, true, {}, sample.waiting}};
  ClusterSample& cluster = annotated.cluster;
  cluster.calm = std::ranges::all_of(active, [&](const FaultRecord* fault) {
    const Impact impact = impact_of(*fault, run);
    return impact == Impact::dead || impact == Impact::hung_disk;
  });
  size_t healthy_voters = 0;
  for (const NodeState& state : sample.nodes) {
    NodeSample node{state.name, Health::healthy, state.ready, state.health == "Dead", state.serves};
    cluster.calm &= find_health(state, sample, run, active, node.health);
    if (node.health == Health::impaired && state.shards > 0)
      cluster.waiting.push_back(state.name + " hosts controller shards although its disk hangs");
    const auto member = std::ranges::find(run.nodes, state.name, &RunNode::name);
    healthy_voters += node.health == Health::healthy && member != run.nodes.end() && member->voter;
    cluster.nodes.push_back(std::move(node));
  }
  const size_t voters = std::ranges::count(run.nodes, true, &RunNode::voter);
  cluster.calm &= 2 * healthy_voters > voters;
  return annotated;
}

std::string unrest_between(const Sample& before, const Sample& after) {
  if (before.current != after.current) return "reads succeeded only at times";
  if (before.term != after.term) return "the nodes held an election";
  if (!std::ranges::equal(before.nodes, after.nodes, {}, &NodeState::responds,
                          &NodeState::responds))
    return "a node answered only at times";
  const auto responding = std::ranges::count(after.nodes, true, &NodeState::responds);
  if (responding == 0) return "no node answered in time";
  if (responding == std::ssize(after.nodes) && after.current &&
      after.answered - after.asked > slow_sample)
    return "a few reads took more than a second";
  return "";
}

}  // namespace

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
  // Stress also slows down the pod's neighbours.
  return lane_family(fault) == "pods" && !fault.type.starts_with("Stress") ? Impact::pod
                                                                           : Impact::unknown;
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

bool was_alone(const FaultRecord& fault, const Run& run) {
  return std::ranges::none_of(run.faults, [&](const FaultRecord& other) {
    return &other != &fault &&
           may_be_active(other, fault.requested, fault.ended.value_or(run.elapsed));
  });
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
  Duration seen = wait.began + (wait.ended - wait.began) / 2;
  if (was_overloaded(run, {seen, wait.ended})) return "the runner was short of CPU time";
  const Sample* before = nullptr;
  for (auto sample = std::ranges::lower_bound(run.samples, seen, {}, &Sample::asked);
       sample != run.samples.end() && sample->asked <= wait.ended &&
       sample->asked - seen <= runner_silence_max;
       ++sample) {
    if (auto sign = unrest_between(before ? *before : *sample, *sample); !sign.empty()) return sign;
    before = &*sample;
    seen = sample->asked;
  }
  return wait.ended - seen > runner_silence_max ? "the runner itself stood still" : "";
}

bool was_overloaded(const Run& run, Period period) {
  return std::ranges::any_of(run.overloads, [&](Period overload) {
    return overload.from - overload_margin <= period.to &&
           period.from <= overload.to + overload_margin;
  });
}

std::string doubt_about_samples(const Run& run) {
  std::vector<Period> disturbed;
  for (const FaultRecord& fault : run.faults) disturbed.push_back(until_recovery(fault, run));
  int64_t calm = 0, failed = 0;
  for (const Sample& sample : run.samples) {
    const auto covers = [&](Period p) { return p.from <= sample.answered && sample.asked <= p.to; };
    if (sample.asked < run.baseline.from || std::ranges::any_of(disturbed, covers)) continue;
    ++calm;
    failed += !sample.current;
  }
  if (failed < failed_samples_min || 2 * failed <= calm) return "";
  return std::to_string(100 * failed / calm) + "% of the reads between the faults failed";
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

std::vector<AnnotatedSample> annotate_samples(const Run& run) {
  std::vector<AnnotatedSample> samples;
  std::vector<const FaultRecord*> active;
  for (const Sample& sample : run.samples) {
    if (!sample.current) continue;
    const Duration previous = samples.empty() ? sample.asked : samples.back().cluster.now;
    // A short fault between two samples counts for the second one.
    active.clear();
    for (const FaultRecord& fault : run.faults)
      if (may_be_active(fault, previous, sample.answered)) active.push_back(&fault);
    samples.push_back(annotate_sample(sample, run, active));
    samples.back().cluster.calm &= sample.asked - previous <= sample_gap_max;
  }
  return samples;
}

}  // namespace shoal::chaos
