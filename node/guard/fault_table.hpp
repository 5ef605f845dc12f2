#pragma once
// FaultTable lists the injected faults that have killed or stopped a process or frozen a cgroup, in
// a file that shoald and the guard map. Both undo a fault at its deadline, so one of them is
// enough. The table survives both processes, but not a reboot. One thread of shoald at a time may
// call add(). Nothing here allocates memory. Times are CLOCK_BOOTTIME in nanoseconds.

#include <atomic>
#include <cstdint>

#include "node/guard/process_id.hpp"

namespace shoal::guard {

// Those who may create Faults can fill the table. Further faults are refused.
inline constexpr uint32_t injections_max = 64;
inline constexpr uint32_t stopped_processes_max = 3;
// The path of the file. The guard sets it for shoald, which passes it on to a new guard.
inline constexpr const char* faults_variable = "SHOAL_GUARD_FAULTS";

// The effects of one fault. shoald records them before it causes them.
struct Injection {
  uint64_t fault = 0;  // identifies the fault, together with the deadline
  int64_t began_ns = 0;
  int64_t deadline_ns = 0;
  ProcessId killed;
  ProcessId stopped[stopped_processes_max];
  char frozen[512] = {};  // a cgroup in the freezer's hierarchy; ends with a zero byte

  bool stops(const ProcessId& process) const;
  bool overlaps(const Injection& other) const;
};

struct FaultTable {
  struct Entry {
    std::atomic<bool> active;  // written after the injection
    // The guard has set a timer that continues it at the deadline, so shoald may stop it.
    std::atomic<bool> guard_prepared;
    std::atomic<bool> seen_stopped[stopped_processes_max];
    std::atomic<bool> seen_frozen;
    std::atomic<int64_t> undone_ns;
    Injection injection;

    void observe();  // compares the injection with the state of the kernel
  };
  char boot_id[40];
  Entry entries[injections_max];

  // Returns null if all entries are active. Replaces the oldest inactive entry.
  Entry* add(const Injection& injection);
  Entry* find(uint64_t fault, int64_t deadline_ns);
  // Returns whether an active entry stops or freezes something that `injection` does too.
  bool overlaps(const Injection& injection) const;
  // Thaws the cgroup and continues the processes, unless another active entry also freezes or stops
  // them. Can be repeated. Returns false if the cgroup stays frozen; the entry then stays active.
  bool undo(Entry& entry, int64_t now_ns);

  // For the guard. Observes the active entries, and undoes those with a deadline up to `due_ns`.
  void enforce(int64_t due_ns, int64_t now_ns);
  // Sets the timer if an entry is going to stop this process.
  void prepare_for_stop(const ProcessId& guard, SignalTimer& timer);
  bool stops(const ProcessId& process) const;
  bool has_killed(const ProcessId& process) const;
};

// Maps the file until the process ends, like map_leases(). Returns null after an error.
FaultTable* map_faults(const char* file);

// Freezes or thaws a cgroup of version 1 or 2. After a failure, errno is set.
bool set_frozen(const char* cgroup, bool frozen);

}  // namespace shoal::guard
