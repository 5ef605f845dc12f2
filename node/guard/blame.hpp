#pragma once
// Decides which object is charged when shoald has stalled or run out of memory. Only what the
// object's own thread has consumed counts, never elapsed time: a thread that waits for a disk, a
// lock or a processor is not at fault. Pure.

#include <optional>

#include "node/guard/work_table.hpp"

namespace shoal::guard {

// An object is charged for lack of memory only if the process grew by this much while a thread
// worked on it.
inline constexpr int64_t blamed_growth_bytes_min = int64_t{128} << 20;

// The counters of a thread, its process and its machine.
struct Usage {
  int64_t user_ns = 0;  // CPU time of the thread outside the kernel
  int64_t thread_faults = 0;
  int64_t process_faults = 0;
  int64_t resident_bytes = 0;
  int64_t oom_kills = 0;
};

// The guard's measurements for one WorkMark, which says that a thread works on an object.
struct MarkUsage {
  uint64_t serial = 0;  // of the mark; 0: there is none
  bool sampled = false;
  Usage first, last;

  void sample(const Usage& usage);
  int64_t user_ns() const { return last.user_ns - first.user_ns; }
};

struct Observations {
  MarkUsage frames[work_slots_max][work_depth_max];

  // Forgets the marks of a slot that have ended, and notes new ones. Returns true if its outermost
  // mark is the same as at the previous call.
  bool follow(uint32_t slot, const WorkSlot& now);
  void sample(uint32_t slot, const Usage& usage);
  // Returns the highest CPU time among the current marks.
  int64_t user_ns_max() const;
};

struct Culprit {
  const Work* work;  // points into the table
  Failure failure;
};

struct ProcessEnd {
  bool by_guard = false;    // the guard killed the process because it stalled
  bool by_sigkill = false;  // from any sender
  int64_t oom_kills = 0;    // of the machine, after the end
  int64_t bound_ns = 0;     // the timeout of the watchdog
};

// Call Observations::follow() for all slots after the process has ended, and then this function.
std::optional<Culprit> find_culprit(const WorkTable& table, const Observations& observations,
                                    const ProcessEnd& process_end);

}  // namespace shoal::guard
