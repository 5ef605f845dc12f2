// Judges how the cluster reacted to dead and stalled nodes, with the checker of the simulator.

#include <algorithm>

#include "tools/chaos/verdict/properties.hpp"
#include "tools/chaos/verdict/wording.hpp"

namespace shoal::chaos {
namespace {

// The limits are longer than in the simulator, because real machines can be busy.
constexpr FailoverLimits real_limits{.dead_noticed = 4s, .return_noticed = 15s, .progress = 6s};
// A fault excuses a verdict for this long after its end, because links need time to reconnect.
constexpr Duration verdict_excused_for = 5s;

// The only voter keeps its quorum while it is cut off, so it is the others that look dead.
bool cuts_off_only_voter(const FaultRecord& fault, const Run& run) {
  return fault.type == "CutLink" && std::ranges::all_of(run.nodes, [&](const RunNode& node) {
           return node.voter == (node.name == fault.node);
         });
}

// Returns whether the leader may have had a reason not to hear the node in this period.
bool may_have_been_silent(const Run& run, const std::string& node, Duration from, Duration to) {
  std::vector<std::string_view> absent;
  for (const FaultRecord& fault : run.faults) {
    if (!may_be_active(fault, from, to)) continue;
    const Impact impact = impact_of(fault, run);
    // A hung disk does not make its node look dead.
    if (impact == Impact::unknown || (impact == Impact::dead && fault.node == node)) return true;
    if (cuts_off_only_voter(fault, run)) return true;
    if (impact != Impact::pod) absent.push_back(fault.node);
  }
  for (const Sample& sample : run.samples) {
    if (sample.answered < from || sample.asked > to) continue;
    for (const NodeState& state : sample.nodes)
      if (!state.responds && (state.name == node || !std::ranges::count(absent, state.name)))
        return true;
  }
  return false;
}

std::vector<WitnessLine> faults_between(const Run& run, Duration from, Duration to) {
  std::vector<WitnessLine> lines;
  for (const FaultRecord& fault : run.faults)
    if (may_be_active(fault, from, to))
      lines.push_back({fault.began.value_or(fault.requested), "fault: " + fault_label(fault)});
  return lines;
}

// The event of a verdict may arrive late, so its revision tells when it was made at the earliest.
void check_verdicts(const Run& run, const CallIndex& calls, Verdict& verdict) {
  for (const NodeVerdict& made : run.verdicts) {
    if (!made.dead || !std::ranges::count(run.nodes, made.node, &RunNode::name)) continue;
    const Duration from = calls.time_before(made.revision) - verdict_excused_for;
    ++verdict.checks;
    if (may_have_been_silent(run, made.node, from, made.seen)) continue;
    auto witness = faults_between(run, from, made.seen);
    witness.push_back({from, made.node + " has no fault from now on, and answers all requests"});
    witness.push_back({made.seen, "revision " + std::to_string(made.revision.value) + ": " +
                                      made.node + " is tainted as unreachable"});
    std::ranges::stable_sort(witness, {}, &WitnessLine::at);
    add_finding(verdict,
                {made.seen, made.node + " was declared dead although it was running", witness});
  }
}

// Begins each witness with the faults that were active at the time of the violation.
void add_faults(const Run& run, Verdict& verdict) {
  for (Finding& finding : verdict.findings) {
    for (auto& line : faults_between(run, *finding.at, *finding.at))
      finding.witness.push_back(std::move(line));
    std::ranges::stable_sort(finding.witness, {}, &WitnessLine::at);
  }
}

// Returns whether a cluster with a quorum has had the time to notice a dead node.
bool had_long_death(const Run& run) {
  if (std::ranges::count(run.nodes, true, &RunNode::voter) < 3) return false;
  return std::ranges::any_of(run.faults, [&](const FaultRecord& fault) {
    return impact_of(fault, run) == Impact::dead && fault.type != "StopProcess" && fault.began &&
           fault.had_effect && certainly_active_until(fault) - *fault.began >= 6s &&
           was_alone(fault, run);
  });
}

}  // namespace

FailoverVerdicts judge_failover(const Run& run, const CallIndex& calls,
                                const std::vector<AnnotatedSample>& samples) {
  Violations violations;
  FailoverChecker checker(violations, real_limits);
  for (const AnnotatedSample& annotated : samples) checker.sample(annotated.cluster);

  Verdict dead{property::dead_nodes_leave, "Dead nodes leave the endpoints"};
  add_results(dead, violations, "dead_node_is_noticed");
  add_faults(run, dead);
  dead.expected = had_long_death(run);

  Verdict living{property::living_nodes_stay, "No living node is declared dead"};
  check_verdicts(run, calls, living);
  add_results(living, violations, "living_node_is_alive");

  Verdict progress{property::controllers_progress, "Controllers make progress"};
  add_results(progress, violations, "controllers_progress");
  add_faults(run, progress);
  Moment worked;
  for (const Sample& sample : run.samples)
    if (sample.work_done > progress.checks) {
      progress.checks = sample.work_done;
      worked = sample.asked;
    }

  dead = concluded(dead, count_of(dead.checks, "dead node"),
                   dead.expected ? "no dead node could be observed"
                                 : "no node was dead for long enough while a quorum remained");
  living = concluded(living, count_of(living.checks, "observation"),
                     "the nodes could not be observed without a fault");
  progress = concluded(progress, count_of(progress.checks, "piece of work", "pieces of work"),
                       "no work of a controller was observed");
  const std::string doubt = doubt_about_samples(run);
  return {dead, if_sampled_after_faults(with_doubt(living, doubt), run),
          if_seen_after_faults(with_doubt(progress, doubt), run, worked, "no work was finished",
                               sparse_evidence_slack)};
}

}  // namespace shoal::chaos
