#pragma once
// The CPU time and the priority of the calling thread.

#include <optional>

#include "schema/base/time.hpp"

namespace shoal {

// Returns a clock whose mono() advances only while the calling thread runs on a core.
const Clock& thread_cpu_clock();

// CpuMeter measures the CPU time of pieces of work on one thread. Reading `cpu` is a system call,
// so a short piece is charged its elapsed time instead. That overestimates it by at most
// short_work_max. Many short pieces in a row cost one reading per reading_age_max. Not thread safe.
class CpuMeter {
 public:
  static constexpr Duration short_work_max = 50us;
  static constexpr Duration reading_age_max = 1ms;

  CpuMeter(const Clock& elapsed, const Clock& cpu) : elapsed_(elapsed), cpu_(cpu) {}
  void begin();
  Duration end();  // returns the CPU time since begin()

 private:
  const Clock& elapsed_;
  const Clock& cpu_;
  MonoTime began_{}, read_again_at_{};  // on the clock elapsed_
  MonoTime counted_{};                  // the last reading of cpu_, plus the short pieces since
};

// A thread with this much more niceness gets a third of the CPU time of another busy thread. A
// larger step would starve it while it holds a lock, or until the guard considers it stuck.
inline constexpr int low_priority_nice = 5;

// While it exists, the calling thread has a low priority. It has no effect if the process may not
// raise the priority again, as without root.
class LowPriority {
 public:
  LowPriority();
  ~LowPriority();
  LowPriority(const LowPriority&) = delete;
  LowPriority& operator=(const LowPriority&) = delete;

 private:
  std::optional<int> nice_before_;
};

// A new thread calls this, because it inherits the priority of the thread that has started it.
void use_normal_priority();

}  // namespace shoal
