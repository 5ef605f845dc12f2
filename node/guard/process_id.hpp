#pragma once
// Identifies a process by its PID and its start time, so that a later process with the same PID
// never gets its signals. Nothing here allocates memory.

#include <sys/types.h>
#include <time.h>

#include <cstdint>
#include <optional>

namespace shoal::guard {

struct ProcessId {
  pid_t pid = 0;             // 0: no process
  uint64_t start_ticks = 0;  // field 22 of /proc/PID/stat
  bool operator==(const ProcessId&) const = default;
};

struct ProcessState {
  bool stopped = false;
  int64_t cpu_ns = 0;  // of all threads
  int64_t resident_bytes = 0;
};

// These functions treat a zombie as a process that does not exist.
ProcessId identify(pid_t pid);
std::optional<ProcessState> state_of(const ProcessId& process);
// Returns a pidfd that the caller must close, or -1.
int open_process(const ProcessId& process);
bool send_signal(const ProcessId& process, int signal);

// Makes the kernel send a signal to this process, also while the process is stopped. The signal is
// repeated a few times within seconds, because a SIGCONT that precedes its SIGSTOP has no effect.
// A periodic timer would not do: Linux suspends it after a signal that the process ignores.
class SignalTimer {
 public:
  SignalTimer() = default;
  SignalTimer(const SignalTimer&) = delete;
  ~SignalTimer() { cancel(); }
  // Replaces the previous setting. The time is CLOCK_BOOTTIME. After a failure, errno is set.
  bool set(int signal, int64_t deadline_ns);

 private:
  static constexpr int64_t delays_ms[] = {0, 250, 1000, 4000};
  void cancel();
  timer_t timers_[sizeof delays_ms / sizeof *delays_ms] = {};
  int count_ = 0;
};

}  // namespace shoal::guard
