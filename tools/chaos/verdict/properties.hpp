#pragma once
// The functions that judge single properties of a run. judge() combines them. Pure.

#include <string>
#include <string_view>
#include <vector>

#include "tools/chaos/verdict/evidence.hpp"
#include "tools/chaos/verdict/fault_impact.hpp"
#include "tools/chaos/verdict/history_windows.hpp"
#include "tools/chaos/verdict/report.hpp"

namespace shoal::chaos {

inline constexpr size_t findings_max = 5;  // for one property

// Counts a record as a check, or else as unchecked.
void count_record(Verdict& verdict, bool checked);
// Counts a violation, and keeps it if it is among the first ones.
void add_finding(Verdict& verdict, Finding finding);
// Takes the checks and the violations of the checkers whose names begin with `prefix`.
void add_results(Verdict& verdict, const Violations& violations, std::string_view prefix);
// Sets the outcome from the counts. The detail becomes `checked`, which describes the checks, or
// `otherwise`, which says why there were none.
Verdict concluded(Verdict verdict, std::string checked, std::string otherwise);
// For a property that is a time limit: it is inconclusive if it was violated only under overload.
Verdict unless_overloaded(Verdict verdict, const Run& run);

// Returns a line of a witness that names the fault, dated at its request.
WitnessLine fault_request_line(const FaultRecord& fault);
// The same, dated at the beginning of the fault if that is known.
WitnessLine fault_beginning_line(const FaultRecord& fault);
// Returns fault_beginning_line() of each fault that may have been active in this period.
std::vector<WitnessLine> active_fault_lines(const Run& run, Duration from, Duration to);

// docs/reference/chaos-verdicts.md defines the properties that the following functions judge.

struct ApiVerdicts {
  Verdict writes_kept, linearizable, watches;
};
ApiVerdicts judge_api(const Run& run, const CallIndex& calls, WindowSize size = {},
                      RunBoth run_both = run_in_turn);

struct FailoverVerdicts {
  Verdict dead_nodes_leave, living_nodes_stay, controllers_progress;
};
// `samples` is the result of annotate_samples(), here and below.
FailoverVerdicts judge_failover(const Run& run, const CallIndex& calls,
                                const std::vector<ClusterSample>& samples);

Verdict judge_lease_bound_pods(const Run& run);
Verdict judge_deposed_controllers(const Run& run);
Verdict judge_actors_return(const Run& run);
Verdict judge_convergence(const Run& run);
Verdict judge_fault_ends(const Run& run);

// Returns no verdicts if the run has no database.
std::vector<Verdict> judge_database(const Run& run);

Verdict judge_services(const Run& run, const std::vector<ClusterSample>& samples);
// `number` is the position of the probe among those of the user, counted from 1.
Verdict judge_probe(const Run& run, const ProbeRecord& probe, size_t number);

// Returns the outages of a probe from each origin. Attempts from a dead node do not count.
std::vector<Period> probe_gaps(const ProbeEvidence& evidence);

// Returns the fault that explains a death, or null.
const FaultRecord* cause_of_death(const DeathRecord& death, const Run& run);
// Returns a clause such as "shoald on n2 ended (SIGKILL)".
std::string death_text(const DeathRecord& death);
// Judges the deaths of shoal and of the run's own pods.
Verdict judge_crashes(const Run& run);
// Judges the deaths of the user's containers.
Verdict judge_containers(const Run& run);

// Returns whether the run has observed a workload or a probe of the user.
bool has_application(const Run& run);
Verdict judge_application_recovery(const Run& run);
ApplicationReport measure_application(const Run& run);

// Fills in the recovery table, the recovery of each fault, and the buckets of calls.
void measure_recovery(const Run& run, const CallIndex& calls, Report& report);

}  // namespace shoal::chaos
