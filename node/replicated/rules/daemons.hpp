#pragma once
// Decides the steps for the monitor and for the disk of a replica, and what the node reports about
// them. Pure.
//
// The steps come in rounds. A round may inspect, erase and create a daemon, and ends with the step
// that runs it, or with a failure. The next round begins when the StoragePool wants something else,
// when the daemon has ended, or after a backoff.

#include <map>
#include <set>

#include "node/replicated/messages/steps.hpp"
#include "schema/base/ids.hpp"
#include "schema/kinds/replicated/replicated.hpp"

namespace shoal::replicated {

struct DaemonInput {
  const StoragePool& pool;
  NodeName node;
  std::string address;  // the IP address of the node
  StepStatus step;
  bool runs = false;  // the daemon's process exists
  MonoTime now;
};

// The content of a daemon's record.json: nothing if the file does not exist, and an error if it
// cannot be read. No data is destroyed or replaced after such an error.
template <class Record>
using Stored = Result<std::optional<Record>>;

struct DaemonRound {
  // The inputs from which the last step was chosen, as a text that is only compared.
  std::string goal;
  // How the last round has ended. Not set while it is unknown for the current goal. A failure stays
  // during a retry, so that the node's report does not flap.
  std::optional<Status> outcome;
  bool started = false;  // the last round has left the daemon running, so its end is a crash
  int32_t release = 0;   // the major version of this machine's Ceph; 0 until a round has succeeded
  Duration backoff{};    // zero unless the last round has failed
  MonoTime retry_at;     // counts only while `outcome` is a failure
};

// The part of a decision that both daemons have.
struct RoundDecision {
  std::optional<PlannedStep> step;
  bool has_crashed = false;  // the step is the first after an unexpected end of the daemon
  std::optional<MonoTime> wake_at;
};

struct MonitorInput {
  DaemonInput daemon;
  Stored<MonitorRecord> record;
  StepStatus watch;         // of WatchMonitor, which runs beside the rounds
  std::string volumes_dir;  // for messages
};

struct MonitorMemory {
  DaemonRound round;
  std::string disk_state;  // the last MonitorDisk::state; empty if the node wants no monitor
};

struct MonitorDecision : RoundDecision {
  MonitorMemory memory;
  std::optional<PlannedStep> watch;
  std::optional<std::string> problem;  // PoolNode::monitorProblem; not set: it stays as it is
};

MonitorDecision decide_monitor(const MonitorInput& input, MonitorMemory memory);

// Whether the store of this monitor may be deleted. `facts` is null unless they have just arrived.
bool may_erase_monitor(const DaemonInput& input, const std::string& name,
                       const MonitorFacts* facts);

struct DiskInput {
  DaemonInput daemon;
  Stored<DiskRecord> record;
  StepStatus test;             // of TestDisk, which runs beside the rounds
  int64_t free_bytes_min = 0;  // must stay free in the folder of volumes
  std::set<NodeName> silent;   // the nodes that are neither connected to this one nor dead
  Duration round_trip{};       // to the farthest node with a disk; zero on a local network
};

// A disk that was taken out must pass a test on its own node, because no other node reaches it.
struct Probation {
  int64_t taken_out_at = 0;  // the PoolDisk::takenOutAt that is being tested; 0: the disk is in use
  bool passed = false;       // the test for taken_out_at has succeeded
  Duration length{};         // how long the disk must work
  MonoTime relapse_until;    // a new fault before this time doubles the length
};

struct DiskMemory {
  DaemonRound round;
  Probation probation;
  std::map<NodeName, MonoTime> silent_since;  // has only the silent nodes that have disks
};

struct DiskDecision : RoundDecision {
  DiskMemory memory;
  std::optional<PlannedStep> test;  // replaces a test that still runs
  std::optional<PoolNode> report;   // the node's entry in the status; not set: it stays as it is
};

// While the pool has no id, the only step checks the machine.
DiskDecision decide_disk(const DiskInput& input, DiskMemory memory);

// Whether the data of this disk may be deleted. `facts` is null unless they have just arrived.
bool may_erase_disk(const DaemonInput& input, const DiskRecord& record, const DiskFacts* facts);
// Whether this disk may be formatted.
bool may_create_disk(const DaemonInput& input, const DiskRecord& record);

}  // namespace shoal::replicated
