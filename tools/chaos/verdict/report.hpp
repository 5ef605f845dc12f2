#pragma once
// Report is the judgement of a Run. The terminal's summary, JUnit XML, report.html and `shoal ui`
// all show it. docs/reference/chaos-verdicts.md explains the properties and the JSON document;
// testdata/sample_report.json is an example. Pure.

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/chaos/run/run.hpp"

namespace shoal::chaos {

// The IDs of the properties. A user's probe has the ID "probe-N", counted from 1.
namespace property {
inline constexpr const char* writes_kept = "writes-kept";
inline constexpr const char* linearizable = "linearizable";
inline constexpr const char* watches = "watches";
inline constexpr const char* lease_bound_pods = "lease-bound-pods";
inline constexpr const char* deposed_controllers = "deposed-controllers";
inline constexpr const char* actors_return = "actors-return";
inline constexpr const char* dead_nodes_leave = "dead-nodes-leave";
inline constexpr const char* living_nodes_stay = "living-nodes-stay";
inline constexpr const char* controllers_progress = "controllers-progress";
inline constexpr const char* services_answer = "services-answer";
inline constexpr const char* converges = "converges";
inline constexpr const char* faults_end = "faults-end";
inline constexpr const char* no_crashes = "no-crashes";
inline constexpr const char* containers_stay = "containers-stay";
inline constexpr const char* application_recovers = "application-recovers";
inline constexpr const char* database_writes_kept = "database-writes-kept";
inline constexpr const char* database_linearizable = "database-linearizable";
}  // namespace property

// What a run shows about one property.
enum class Outcome : uint8_t {
  held,             // it was checked at least once, and no check failed
  violated,         // at least one check failed
  never_exercised,  // there was nothing to check
  inconclusive,     // evidence is missing, or overload may explain the checks that failed
};

// What a run shows as a whole. A violation decides the result even while the run goes on.
enum class RunResult : uint8_t { running, held, violated, inconclusive };

// One violation of a property.
struct Finding {
  Moment at;                         // empty if only its revision is known
  std::string summary;               // a clause, without a final period
  std::vector<WitnessLine> witness;  // the few records that show the violation
};

// The judgement of one property.
struct Verdict {
  std::string id;     // one of `property`, or "probe-N"
  std::string title;  // for example "No acknowledged write is lost"
  Outcome outcome = Outcome::never_exercised;
  // Whether this run should have exercised the property. If so, never_exercised makes the run
  // inconclusive. In a Report, it is true for every other outcome.
  bool expected = true;

  // How many records were checked, whatever the result. What a record is depends on the property:
  // an answer, an event, a kill or a wait.
  uint64_t checks = 0;
  // How many records could not be checked. If there are more of these than checks, the run is
  // inconclusive.
  uint64_t unchecked = 0;
  // How many violations were found. It stays above 0 if overload makes the outcome inconclusive.
  uint64_t violations = 0;

  // What was checked. For never_exercised and inconclusive, it is the reason for that outcome.
  std::string detail;
  // The first few violations. There are never more than `violations`.
  std::vector<Finding> findings;
  // The times of all violations, as far as they are known. Overload must cover all of them
  // to excuse the property.
  std::vector<Duration> times;
  // Whether the property concerns the user's application. Otherwise it concerns shoal.
  bool of_application = false;
};

// The median and the maximum of at least one duration.
struct DurationStats {
  Duration p50{0};
  Duration worst{0};
};

// The recovery of the cluster from one fault. The times count from the beginning of the fault, are
// never negative, and are empty if that step was not observed.
struct FaultRecovery {
  std::optional<Duration> detect;   // a supervisor or the cluster noticed the failure
  std::optional<Duration> restart;  // the next incarnation of the target started
  std::optional<Duration> useful;   // the target or the cluster did useful work again
  uint64_t client_errors = 0;       // failed calls and probes during the fault and the recovery
};

// Summarizes the FaultRecovery of all faults of one type on one type of target.
struct RecoveryRow {
  std::string fault;            // the type, for example "KillActor"
  std::string target;           // a type of actor, a process, "pod" or "node"
  uint64_t count = 0;           // of the faults that were not refused
  uint64_t without_effect = 0;  // those of them that have ended without evidence of an effect
  // Only faults that had an effect contribute times.
  std::optional<DurationStats> detect, restart, useful;
  uint64_t client_errors = 0;  // an error counts once for each fault that it overlaps
};

// The availability of one of the user's probes, or of a workload. A workload is available while it
// has a ready pod.
struct AvailabilityRow {
  std::string name;
  std::string baseline;  // its state before the first fault, for example "3 ready pods"
  // The available share of the attempts or of the time, from 0 to 1. Unobserved time counts as
  // unavailable.
  double share = 1;
  Duration longest_gap{0};  // the longest outage that was observed
  Duration unobserved{0};   // the total time for which the run has no evidence
};

// The effect of one fault on the application, from its beginning until the recovery.
struct ApplicationImpact {
  // Counts from the beginning of the fault. It is 0 if the application was unaffected, and empty if
  // the application was not seen to recover.
  std::optional<Duration> recovery;
  Duration longest_gap{0};  // the longest outage that overlaps this period, in its full length
  uint64_t errors = 0;      // failed attempts of the user's probes
};

struct ApplicationReport {
  std::vector<std::string> depths;  // sentences that say how much the probes prove
  // The probes, and then the least available workloads. Empty if the run has no application.
  std::vector<AvailabilityRow> rows;
  std::vector<ApplicationImpact> faults;  // one for each of Run::faults, in the same order
  uint64_t attempts = 0;                  // of all the user's probes, as far as they count
  uint64_t failed_attempts = 0;           // at most `attempts`
};

// The calls that were sent in one interval of the timeline.
struct CallBucket {
  uint64_t ok = 0;                       // including 404, 409 and 410
  uint64_t failed = 0;                   // see has_failed()
  std::optional<DurationStats> latency;  // of the `ok` calls; empty if there are none
};

struct Report {
  RunResult result = RunResult::running;
  std::string headline;  // one sentence
  // Why the run is inconclusive, or would be without its violations. Empty if it has held.
  std::vector<std::string> reasons;
  ApplicationReport application;
  std::vector<Verdict> verdicts;      // those of the application come first
  std::vector<RecoveryRow> recovery;  // sorted by fault and target
  std::vector<FaultRecovery> faults;  // one for each of Run::faults, in the same order

  Duration bucket{0};             // the length of each interval of `calls`; above 0
  std::vector<CallBucket> calls;  // consecutive intervals from the start of the run; at least one
  uint64_t failed_calls = 0;      // the sum of all intervals
};

// Runs two independent tasks, in turn or at the same time, and returns when both have ended.
using Task = std::function<void()>;
using RunBoth = void (*)(const Task&, const Task&);
void run_in_turn(const Task& first, const Task& second);

// Judges a run, which may still be running. It takes about 4 microseconds for each call, so judge a
// growing run at most once a second, and less often when it is long.
Report judge(const Run& run, RunBoth run_both = run_in_turn);

// Returns 0 if the run has held, 1 if it has a violation, and otherwise 3.
int exit_code(const Report& report);

// The presentations of a report. `report` must be the result of judge(run).
//
// The document that report.html and `shoal ui` render, and that `-o json` prints. It includes the
// timeline, and has at most about 1 MB for a run of any length.
std::string report_json(const Run& run, const Report& report);
// The summary for a terminal.
std::string report_text(const Run& run, const Report& report, bool colors = false);
// JUnit XML, with a test case for each property.
std::string report_junit(const Run& run, const Report& report);

}  // namespace shoal::chaos
