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
// A run must have checked the reaction to a dead node if one was dead for this long.
constexpr Duration death_observable_after = 6s;

// The only voter keeps its quorum while it is cut off, so it is the others that look dead.
bool cuts_off_only_voter(const FaultRecord& fault, const Run& run) {
  return fault.type == "CutLink" && std::ranges::all_of(run.nodes, [&](const RunNode& node) {
           return node.voter == (node.name == fault.node);
         });
}

// Returns whether the leader may have had a reason not to hear the node in this period.
bool may_have_been_silent(const Run& run, const std::string& node, Duration from, Duration to) {
  std::vector<std::string_view> faulty;  // nodes whose silence has a known cause
  for (const FaultRecord& fault : run.faults) {
    if (!may_be_active(fault, from, to)) continue;
    const Impact impact = impact_of(fault, run);
    // A hung disk does not make its node look dead.
    if (impact == Impact::unknown || (impact == Impact::dead && fault.node == node)) return true;
    if (cuts_off_only_voter(fault, run)) return true;
    if (impact != Impact::pod) faulty.push_back(fault.node);
  }

  // Any node that is silent without a fault shows that the machines were overloaded.
  const auto excuses = [&](const NodeState& state) {
    return !state.responds && (state.name == node || std::ranges::count(faulty, state.name) == 0);
  };
  return std::ranges::any_of(run.samples, [&](const Sample& sample) {
    return periods_overlap({sample.asked, sample.answered}, {from, to}) &&
           std::ranges::any_of(sample.nodes, excuses);
  });
}

// Checks that each node had a reason to be tainted as unreachable. The event of a taint may arrive
// long after the leader's decision, so the search begins before its revision was written.
void check_verdicts(const Run& run, const CallIndex& calls, Verdict& verdict) {
  for (const NodeVerdict& taint : run.verdicts) {
    const bool is_member = std::ranges::count(run.nodes, taint.node, &RunNode::name) > 0;
    if (!taint.dead || !is_member) continue;

    ++verdict.checks;
    const Duration from = calls.time_before(taint.revision) - verdict_excused_for;
    if (may_have_been_silent(run, taint.node, from, taint.seen)) continue;

    auto witness = active_fault_lines(run, from, taint.seen);
    witness.push_back({from, taint.node + " has no fault from now on, and answers all requests"});
    witness.push_back({taint.seen, "revision " + std::to_string(taint.revision.value) + ": " +
                                       taint.node + " is tainted as unreachable"});
    std::ranges::stable_sort(witness, {}, &WitnessLine::at);
    add_finding(verdict,
                {taint.seen, taint.node + " was declared dead although it was running", witness});
  }
}

// Begins each witness with the faults that were active at the time of the violation.
void add_faults(const Run& run, Verdict& verdict) {
  for (Finding& finding : verdict.findings) {
    for (auto& line : active_fault_lines(run, *finding.at, *finding.at))
      finding.witness.push_back(std::move(line));
    std::ranges::stable_sort(finding.witness, {}, &WitnessLine::at);
  }
}

Verdict judge_dead_nodes(const Run& run, const Violations& violations) {
  Verdict verdict{property::dead_nodes_leave, "Dead nodes leave the endpoints"};
  add_results(verdict, violations, "dead_node_is_noticed");
  add_faults(run, verdict);
  verdict.expected = std::ranges::any_of(run.faults, [&](const FaultRecord& fault) {
    return forces_failover(fault, run, death_observable_after);
  });
  return concluded(verdict, count_of(verdict.checks, "dead node"),
                   verdict.expected ? "no dead node could be observed"
                                    : "no node was dead for long enough while a quorum remained");
}

Verdict judge_living_nodes(const Run& run, const CallIndex& calls, const Violations& violations) {
  Verdict verdict{property::living_nodes_stay, "No living node is declared dead"};
  check_verdicts(run, calls, verdict);
  add_results(verdict, violations, "living_node_is_alive");

  verdict = concluded(verdict, count_of(verdict.checks, "observation"),
                      "the nodes could not be observed without a fault");
  verdict = with_doubt(verdict, doubt_about_samples(run));
  return if_sampled_after_faults(verdict, run);
}

Verdict judge_progress(const Run& run, const Violations& violations) {
  Verdict verdict{property::controllers_progress, "Controllers make progress"};
  add_results(verdict, violations, "controllers_progress");
  add_faults(run, verdict);

  Moment last_work;
  for (const Sample& sample : run.samples) {
    if (sample.work_done <= verdict.checks) continue;
    verdict.checks = sample.work_done;
    last_work = sample.asked;
  }

  verdict = concluded(verdict, count_of(verdict.checks, "piece of work", "pieces of work"),
                      "no work of a controller was observed");
  verdict = with_doubt(verdict, doubt_about_samples(run));
  return if_seen_after_faults(verdict, run, last_work, "no work was finished",
                              sparse_evidence_slack);
}

}  // namespace

FailoverVerdicts judge_failover(const Run& run, const CallIndex& calls,
                                const std::vector<ClusterSample>& samples) {
  Violations violations;
  FailoverChecker checker(violations, real_limits);
  for (const ClusterSample& sample : samples) checker.sample(sample);
  return {judge_dead_nodes(run, violations), judge_living_nodes(run, calls, violations),
          judge_progress(run, violations)};
}

}  // namespace shoal::chaos
