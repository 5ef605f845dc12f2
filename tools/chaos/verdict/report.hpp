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

enum class Outcome : uint8_t { held, violated, never_exercised, inconclusive };
enum class RunResult : uint8_t { running, held, violated, inconclusive };

struct Finding {
  Moment at;
  std::string summary;
  std::vector<WitnessLine> witness;
};

struct Verdict {
  std::string id;
  std::string title;  // for example "No acknowledged write is lost"
  Outcome outcome = Outcome::never_exercised;
  bool expected = true;  // this run should have exercised it
  uint64_t checks = 0;
  uint64_t unchecked = 0;  // records that could not be checked
  uint64_t violations = 0;
  std::string detail;             // what was checked, or why nothing was
  std::vector<Finding> findings;  // the first few violations
  std::vector<Duration> times;    // of all violations, as far as they are known
  bool of_application = false;    // otherwise it concerns shoal
};

struct DurationStats {
  Duration p50{0};
  Duration worst{0};
};
// The faults of one type on one type of target. Times are measured from the beginning of a fault.
struct RecoveryRow {
  std::string fault;
  std::string target;
  uint64_t count = 0;
  uint64_t without_effect = 0;
  std::optional<DurationStats> detect, restart, useful;
  uint64_t client_errors = 0;  // failed calls and probes during these faults and their recovery
};

// The recovery from one fault. Times count from its beginning.
struct FaultRecovery {
  std::optional<Duration> detect, restart, useful;
  uint64_t client_errors = 0;
};

// One of the user's probes, or a workload, which is available while it has a ready pod.
struct AvailabilityRow {
  std::string name;
  std::string baseline;  // for example "3 ready pods"
  double share = 1;      // of the attempts or of the time; only what was seen to work
  Duration longest_gap{0};
  Duration unobserved{0};
};

// The effect of one fault on the application, until it had recovered.
struct ApplicationImpact {
  std::optional<Duration> recovery;  // from the fault's beginning; 0: unaffected; empty: not seen
  Duration longest_gap{0};
  uint64_t errors = 0;  // failed attempts of the user's probes
};

struct ApplicationReport {
  std::vector<std::string> depths;        // sentences that say how much the probes prove
  std::vector<AvailabilityRow> rows;      // empty if the run has no application
  std::vector<ApplicationImpact> faults;  // in the order of Run::faults
  uint64_t attempts = 0, failed_attempts = 0;
};

// The calls that were sent in one interval of the timeline.
struct CallBucket {
  uint64_t ok = 0;
  uint64_t failed = 0;
  std::optional<DurationStats> latency;
};

struct Report {
  RunResult result = RunResult::running;
  std::string headline;              // one sentence
  std::vector<std::string> reasons;  // why the run is, or would be, inconclusive
  ApplicationReport application;
  std::vector<Verdict> verdicts;
  std::vector<RecoveryRow> recovery;
  std::vector<FaultRecovery> faults;  // in the order of Run::faults
  Duration bucket{0};                 // the length of each interval of `calls`
  std::vector<CallBucket> calls;
  uint64_t failed_calls = 0;
};

// Runs two independent tasks, in turn or at the same time, and returns when both have ended.
using Task = std::function<void()>;
using RunBoth = void (*)(const Task&, const Task&);
void run_in_turn(const Task& first, const Task& second);

// Judges a run, which may still be running. It takes about 4 microseconds for each call, so judge a
// growing run at most once a second, and less often when it is long.
Report judge(const Run& run, RunBoth run_both = run_in_turn);

// 0 held, 1 violated, 3 inconclusive or still running.
int exit_code(const Report& report);

// The document that report.html and `shoal ui` render, and that `-o json` prints. It includes the
// timeline, and has at most about 1 MB for a run of any length.
std::string report_json(const Run& run, const Report& report);
std::string report_text(const Run& run, const Report& report, bool colors = false);
std::string report_junit(const Run& run, const Report& report);

}  // namespace shoal::chaos
