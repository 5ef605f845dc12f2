#pragma once
// Run is everything that was recorded during a chaos run. The runner and the workload append to
// it, and pure functions judge it (tools/chaos/verdict/report.hpp), also while it grows.
//
// All times are on the runner's monotonic clock, and count from the start of the run. Lists are in
// the order in which their records became complete. Pure. Not thread safe.

#include <array>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/chaos/checkers/api_watch.hpp"
#include "schema/base/json/value.hpp"
#include "schema/base/time.hpp"
#include "tools/chaos/run/packed_list.hpp"

namespace shoal::chaos {

using Moment = std::optional<Duration>;  // empty if it has not happened, or was not observed

struct RunNode {
  std::string name;
  bool voter = true;  // false for a learner or a worker
};

// One injected fault. The runner adds it before it sends the request, and updates it in place.
struct FaultRecord {
  std::string name;  // the name of the Fault object; unique in the run
  std::string type;  // the type as a game day names it, such as KillActor or PowerOff
  std::string node;  // the node on which it was injected
  // An actor's path, a process (shoald, guard, containerd) or a pod as NAMESPACE/NAME. It is empty
  // for a fault of a whole node, of its links or of its disk.
  std::string target;
  std::string container;           // the affected container of that pod; empty means all
  std::string actor_type;          // groups actors in the recovery table, for example "raft"
  std::vector<std::string> peers;  // the other ends of the affected links; empty means all nodes
  bool partial = false;            // a CutLink in one direction, or with less than 100% loss
  std::string description;         // for example "cut n1 off from n2, n3 for 5s"

  Duration requested{0};  // before the request was sent; the fault cannot have begun earlier
  Duration duration{0};   // how long it was to last
  std::string refusal;    // why the node did not accept the fault, which then never began
  Moment began;           // when it was triggered
  Moment ended;           // when it was undone; for PowerOff, when the node was started again
  // By how much it ended after its deadline, on its node's clock. 0 if it ended in time.
  Duration overrun{0};
  Moment seen_active;    // when the last request was sent that still found it active
  std::string ended_by;  // status.endedBy of the Fault object

  bool had_effect = false;                  // there is evidence that the fault has hit its target
  std::string evidence;                     // a sentence that says what the fault did
  std::map<std::string, int64_t> counters;  // the same in numbers, such as killedProcesses

  // The recovery of an actor, a process or a pod. For faults of whole nodes, links and disks, the
  // report derives missing times from the samples and the calls.
  Moment detected;   // its supervisor noticed the failure
  Moment restarted;  // its next incarnation started
  Moment useful;     // that incarnation handled a message, or the pod was ready
  Moment seen_down;  // when the last request was sent that found it not yet restarted
};

// A RollingRestart has this counter if its rollout has stopped making progress.
inline constexpr const char* stuck_rollout_counter = "stuckRollouts";

// The key in the data of a ConfigMap that holds the ID of the call that wrote it.
inline constexpr const char* writer_field = "by";

// One request for the workload's ConfigMaps. The history must show which call made a change:
//  - each create, update and patch that can change the object sets data[writer_field] to its ID;
//  - each delete has a precondition, `expected` or `expected_uid`;
//  - there is no deletecollection, and a call is never sent twice.
// Record every call that may have been sent, also those that are open when the run ends.
struct Call {
  uint64_t id = 0;       // unique, and not 0
  uint64_t client = 0;   // the number of the client that sent it
  std::string node;      // the node that received it
  Duration asked{0};     // before it was sent
  Duration answered{0};  // after the answer arrived, or when the client gave up
  ApiRequest request;    // its namespace is not kept: it is that of the History
  ApiAnswer answer;      // without an answer, the status is 0 and `reason` may say why
};

// One event of the watch that records the true history of the workload's ConfigMaps.
struct Change {
  bool deleted = false;  // otherwise the object was created or modified
  ApiObject object;      // its revision is that of the change, also for a deletion
};

// A range of revisions of which all changes were recorded. It begins with a list. If the recorder
// cannot resume its watch, it lists again and begins a new span. Calls in a gap are not checked.
// The first list is made before the first call.
struct HistorySpan {
  Revision from;                 // the revision of the list
  std::vector<ApiObject> state;  // its objects
  Revision through;              // the last event or bookmark; at least `from`
};

// The true history of the workload's ConfigMaps, against which calls and watches are checked.
struct History {
  std::string namespace_;          // exists and is not being deleted while calls are made
  std::vector<HistorySpan> spans;  // in the order in which they began
  PackedList<Change> changes;      // of all spans, by ascending revision
  // When a linearizable list was sent whose revision the last span has reached. Set it after the
  // clients have stopped; otherwise the last calls are not checked.
  Moment complete_at;
};

enum class WatchStepKind : uint8_t {
  listed,      // the client listed, and watches from event.object.revision
  with_state,  // it asked for initial events, not older than event.object.revision
  event,       // it received `event`
  expired,     // the server answered 410
};

struct WatchStep {
  WatchStepKind kind = WatchStepKind::event;
  Duration at{0};    // when the client recorded the step
  std::string node;  // the node to which it was connected
  ApiEvent event;    // its meaning depends on `kind`
};

// One client's watch, which resumes on any node after its last event or bookmark.
struct WatchRecord {
  std::string name;
  std::string color;  // its label selector; empty selects all
  PackedList<WatchStep> steps;
};

// The state of one node in a Sample.
struct NodeState {
  std::string name;
  bool responds = true;  // its own API answered a request that needs no quorum, within a second
  // The remaining fields are the cluster's view, and are valid only if Sample::current is set.
  std::string health;   // of its Peer: Healthy, Stalled or Dead; empty if unknown
  bool ready = true;    // its Node is Ready
  bool serves = false;  // one of its pods is a ready endpoint of the workload's Service
  uint64_t shards = 0;  // the number of controller shards that it hosts
};

// The state of the cluster. Take about four samples a second, also when the reads fail.
struct Sample {
  Duration asked{0};     // before the first request
  Duration answered{0};  // after the last answer
  bool current = false;  // all linearizable reads succeeded, so nothing is older than `asked`
  std::string leader;    // empty if there is none or it is unknown
  uint64_t term = 0;     // Raft's election term
  std::vector<NodeState> nodes;
  // Work that waits for a controller or the scheduler, for example "Deployment tick-3 is still
  // observed at generation 7". The text stays the same while it waits, and changes with progress.
  std::vector<std::string> waiting;
  uint64_t work_done = 0;  // how many pieces of such work were finished since the run began
};

// From a watch of Nodes: a Node has got or lost the taint node.kubernetes.io/unreachable. A wrong
// verdict is revoked too quickly for samples to show it.
struct NodeVerdict {
  Duration seen{0};   // when the event arrived
  Revision revision;  // the revision of the event
  std::string node;
  bool dead = false;  // true if the Node has got the taint
};

// A period in which an instance of a lease-bound pod has provably run, at `first` and at `last`.
// Instances with the same name and different uids must not overlap.
struct PodLifetime {
  std::string pod;  // the name, which all instances share
  Uid uid;          // identifies the instance
  std::string node;
  Duration first{0};  // the first moment at which it is known to have run
  Duration last{0};   // the last such moment
};

// One attempt of a probe.
struct ProbeResult {
  Duration asked{0};     // when the attempt began
  Duration answered{0};  // when it succeeded or failed
  bool ok = false;
  std::string node;   // the node from or through which it was made, if any
  std::string error;  // short; empty if ok
};

// A probe, with its limits and its attempts. A probe without any limit must always succeed.
struct ProbeRecord {
  std::string name;  // as the user wrote it, for example "http://web/ gap<2s"
  // The workload's own probe for "Services answer". It needs no limits: it must succeed when the
  // cluster has had time to react to the last fault.
  bool built_in = false;
  std::optional<Duration> gap_max;      // the longest time for which it may keep failing
  std::optional<Duration> latency_max;  // the longest time that a success may take
  double latency_share = 1;           // the share of successful attempts that must keep latency_max
  std::optional<double> success_min;  // the share of attempts that must succeed, from 0 to 1
  std::vector<ProbeResult> results;   // at most probe_results_max
  Duration every = 250ms;             // the pause between the attempts of one origin
  std::string depth;  // how much a success proves, for example "only a TCP connection"
};

// A wait for the cluster and the workload to be healthy again, while no fault is active: after a
// step of the plan, or at the end. Do not record a wait that was interrupted.
struct Convergence {
  Duration began{0};
  Duration ended{0};                   // when everything had converged, or the runner gave up
  uint64_t checks = 0;                 // the number of conditions that it waited for
  std::vector<std::string> remaining;  // a sentence for each condition that was not met
  // When a restarted container was first seen to run, by the name of its pod in the workload.
  std::map<std::string, Duration> restarts = {};

  std::vector<std::string> application = {};  // like `remaining`, for the user's probes and pods
  // A slow machine cannot explain the application's failure, because a container has ended or one
  // endpoint returns errors.
  bool crashing = false;

  // The runner waits longer if its machine is overloaded. `overload` then describes the sign of the
  // overload, and the two flags say what had not converged at the original deadline.
  std::string overload = {};
  bool cluster_was_late = false;
  bool application_was_late = false;

  bool unasked = false;  // nothing failed, but the callers did not ask every endpoint in time
};

struct Period {
  Duration from{0};
  Duration to{0};
};

enum class DeathKind : uint8_t { process, actor, container };
enum class DeathCause : uint8_t {
  other,  // for example an exception, a broken invariant, or a signal that is not listed here
  killed,
  exited,  // with any exit code
  hung,    // the guard killed shoald
  out_of_memory,
  aborted,  // SIGABRT in a container
  crashed,  // SIGSEGV, SIGBUS, SIGILL or SIGFPE in a container
};

// A process, an actor or a container has crashed or was killed, by a fault or not.
struct DeathRecord {
  DeathKind kind = DeathKind::process;
  std::string name;  // of the program or the container, or the path of the actor
  std::string node;
  std::string reason;        // for example SIGSEGV; it is shown, but verdicts use `cause`
  Period within;             // from the last look that did not show it to the first that did
  std::string pod;           // the pod of a container, as NAMESPACE/NAME
  bool lease_bound = false;  // the node stops that pod when it loses its lease
  DeathCause cause = DeathCause::other;
  std::string failed_probe;  // liveness or startup, if the node stopped the container for that
};

struct Deaths {
  std::vector<DeathRecord> all;  // at most death_records_max
  uint64_t missed = 0;           // the number of deaths that were too many to record
  uint64_t simulated_pods = 0;   // ready pods of the application whose deaths are not recorded
  uint64_t nodes = 0;            // the number of nodes that report their crashes
};

// The number of ready pods of a workload, from `at` until the next count.
struct ReadyCount {
  Duration at{0};
  uint64_t ready = 0;
  uint64_t wanted = 0;  // as many as were ready before the faults, unless it was scaled
};

// The user's pods that have one owner, or one pod without an owner.
struct WorkloadRecord {
  std::string name;                // for example "Deployment shop/web"
  std::vector<ReadyCount> counts;  // the baseline, and each change
};

// Since the last look, the replica of a node has applied writes of deposed controllers.
struct LateWrites {
  Period within;  // from the previous look to the one that showed the writes
  std::string node;
  uint64_t refused = 0;    // writes that it refused because their epoch was over
  uint64_t committed = 0;  // writes that took effect although their epoch was over
};

// A violation that was shown while the run went on.
struct Alert {
  Duration at{0};        // when it was first shown
  std::string property;  // the ID of the violated property (report.hpp)
  std::string summary;   // the sentence that was shown
};

// Each key of the user's database has one writer. It writes the values 10 * key + 1, 10 * key + 2
// and so on, and leaves the key for good after a write that has failed.
inline constexpr uint64_t values_per_key = 10;

// A final read checks an acknowledged write after the last fault.
enum class DatabaseVerb : uint8_t { write, read, final_read };
enum class CommandEnd : uint8_t {
  ok,
  failed,      // a write may still take effect, at any time
  unanswered,  // likewise: the command hung or was killed
  broken,      // it crashed, could not be started, or printed nonsense
};

// One write or read of the user's database.
struct DatabaseCall {
  DatabaseVerb verb = DatabaseVerb::write;
  uint64_t client = 0;   // the number of the client, from 0
  uint64_t key = 0;      // from 1; the command gets it after DatabaseHistory::key_prefix
  uint64_t value = 0;    // the value that was written or read; 0 if a read found none
  Duration asked{0};     // before the command was started
  Duration answered{0};  // after it ended, or when the client gave up
  CommandEnd end = CommandEnd::ok;
  std::string output;  // an excerpt of what it printed; empty for a successful read
};

struct DatabaseHistory {
  std::string key_prefix;  // begins each key of this run; empty if the run has no database
  std::string problem;     // why the history is incomplete; empty if it is complete
  std::vector<DatabaseCall> calls;
};

enum class RunEnd : uint8_t {
  running,
  completed,
  interrupted,  // by the user
  aborted,      // by the runner, for example because it lost the cluster
};

struct Run {
  std::string name;     // the name of the preset or the game day
  std::string cluster;  // the name of the local cluster or the context, or else HOST:PORT
  std::string version;  // the version of shoal that the cluster runs
  uint64_t seed = 0;    // repeats the plan and its choices
  WallTime started;     // the moment from which all other times count
  Duration planned{0};  // for how long faults were to be injected
  Duration elapsed{0};  // the time that the record covers; it is updated while the run grows
  RunEnd end = RunEnd::running;
  std::string end_reason;  // a sentence; empty unless the run was interrupted or aborted
  json::Value plan;        // the plan as --dry-run prints it, and what a replay needs
  std::vector<RunNode> nodes;

  // Why this cluster cannot run a part of the workload, by the ID of the affected property
  // (report.hpp). For example, simulated pods cannot answer requests.
  std::map<std::string, std::string> unavailable;
  // Why a check could not be set up, by the ID of the property. Such a property cannot hold.
  std::map<std::string, std::string> doubts;

  std::vector<FaultRecord> faults;  // in the order in which they were requested
  std::vector<Convergence> convergences;
  Period baseline;  // when the application was measured, before the first fault
  std::vector<WorkloadRecord> workloads;
  // A pod or a claim that can write to a folder of the host, by node. The key "" means any node.
  std::map<std::string, std::string> host_paths;
  Deaths deaths;
  std::vector<LateWrites> late_writes;
  std::vector<Period> overloads;  // when the runner's machine was short of CPU time
  std::vector<Alert> alerts;      // at most one for each property
  std::vector<NodeVerdict> verdicts;
  std::vector<PodLifetime> lifetimes;
  std::vector<Sample> samples;  // by ascending `asked`
  std::vector<ProbeRecord> probes;
  PackedList<Call> calls;
  History history;
  std::vector<WatchRecord> watches;
  DatabaseHistory database;
};

// The names of the values of each enum in run.json, in the order of the values.
constexpr std::array<std::string_view, 7> enum_names(ApiVerb) {
  return {"get", "list", "create", "update", "patch", "delete", "deletecollection"};
}
constexpr std::array<std::string_view, 4> enum_names(WatchStepKind) {
  return {"listed", "withState", "event", "expired"};
}
constexpr std::array<std::string_view, 3> enum_names(DeathKind) {
  return {"process", "actor", "container"};
}
constexpr std::array<std::string_view, 7> enum_names(DeathCause) {
  return {"other", "killed", "exited", "hung", "outOfMemory", "aborted", "crashed"};
}
constexpr std::array<std::string_view, 4> enum_names(RunEnd) {
  return {"running", "completed", "interrupted", "aborted"};
}
constexpr std::array<std::string_view, 3> enum_names(DatabaseVerb) {
  return {"write", "read", "finalRead"};
}
constexpr std::array<std::string_view, 4> enum_names(CommandEnd) {
  return {"ok", "failed", "unanswered", "broken"};
}

// Later attempts of a probe are not recorded, which leaves the run inconclusive.
inline constexpr size_t probe_results_max = 500'000;
inline constexpr size_t death_records_max = 20'000;

}  // namespace shoal::chaos
