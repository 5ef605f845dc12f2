#include "node/guard/process_id.hpp"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "schema/base/fd.hpp"

namespace shoal::guard {
namespace {

struct StatLine {
  uint64_t start_ticks = 0;
  ProcessState state;
};

std::optional<StatLine> read_stat_line(pid_t pid) {
  char text[1024];
  snprintf(text, sizeof text, "/proc/%d/stat", pid);
  const Fd fd(pid > 0 ? open(text, O_RDONLY | O_CLOEXEC) : -1);
  if (!fd) return std::nullopt;
  const ssize_t size = read(fd.get(), text, sizeof text - 1);
  text[size > 0 ? size : 0] = 0;
  char* at = strrchr(text, ')');  // the name of the program may contain any character
  if (at == nullptr || strlen(at) < 3 || at[2] == 'Z' || at[2] == 'X') return std::nullopt;
  const bool stopped = at[2] == 'T';
  at += 3;
  int64_t fields[25] = {};  // numbered as in proc(5)
  for (int number = 4; number < 25; ++number) fields[number] = strtoll(at, &at, 10);
  return StatLine{uint64_t(fields[22]),
                  {stopped, (fields[14] + fields[15]) * (1'000'000'000 / sysconf(_SC_CLK_TCK)),
                   fields[24] * getpagesize()}};
}

}  // namespace

ProcessId identify(pid_t pid) {
  const auto line = read_stat_line(pid);
  return line ? ProcessId{pid, line->start_ticks} : ProcessId();
}

std::optional<ProcessState> state_of(const ProcessId& process) {
  const auto line = read_stat_line(process.pid);
  if (!line || line->start_ticks != process.start_ticks) return std::nullopt;
  return line->state;
}

// The descriptor stays with one process, so it is enough to check the start time afterwards.
int open_process(const ProcessId& process) {
  Fd fd(process.pid > 0 ? int(syscall(SYS_pidfd_open, process.pid, 0)) : -1);
  return fd && state_of(process) ? fd.release() : -1;
}

bool send_signal(const ProcessId& process, int signal) {
  const Fd fd(open_process(process));
  if (!fd) return false;
  return syscall(SYS_pidfd_send_signal, fd.get(), signal, nullptr, 0) == 0;
}

bool SignalTimer::set(int signal, int64_t deadline_ns) {
  cancel();
  sigevent event{};
  event.sigev_notify = SIGEV_SIGNAL;
  event.sigev_signo = signal;
  for (const int64_t delay_ms : delays_ms) {
    const int64_t at_ns = deadline_ns + delay_ms * 1'000'000;
    const itimerspec once{{}, {at_ns / 1'000'000'000, at_ns % 1'000'000'000}};
    if (timer_create(CLOCK_BOOTTIME, &event, &timers_[count_]) != 0) return false;
    if (timer_settime(timers_[count_++], TIMER_ABSTIME, &once, nullptr) != 0) return false;
  }
  return true;
}

void SignalTimer::cancel() {
  while (count_ > 0) timer_delete(timers_[--count_]);
}

}  // namespace shoal::guard
