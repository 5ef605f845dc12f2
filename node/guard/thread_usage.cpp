#include "node/guard/thread_usage.hpp"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "schema/base/fd.hpp"

namespace shoal::guard {
namespace {

// The numbers of fields in /proc/PID/stat.
constexpr int name_field = 2, faults_field = 10, user_ticks_field = 14, resident_pages_field = 24;

template <size_t size>
bool read_proc_file(const char* path, char (&text)[size]) {
  const Fd fd(open(path, O_RDONLY | O_CLOEXEC));
  size_t filled = 0;
  for (ssize_t got; fd && (got = read(fd.get(), text + filled, size - 1 - filled)) > 0;)
    filled += size_t(got);
  text[filled] = 0;
  return filled > 0;
}

// The name is in parentheses, and may contain any character.
int64_t stat_field(const char* stat, int field) {
  const char* at = strrchr(stat, ')');
  for (int number = name_field; at != nullptr && number < field; ++number) at = strchr(at + 1, ' ');
  return at == nullptr ? 0 : strtoll(at, nullptr, 10);
}

}  // namespace

std::optional<Usage> read_usage(pid_t process, pid_t thread) {
  char path[64], of_thread[1024], of_process[1024];
  snprintf(path, sizeof path, "/proc/%d/task/%d/stat", process, thread);
  if (!read_proc_file(path, of_thread)) return std::nullopt;
  snprintf(path, sizeof path, "/proc/%d/stat", process);
  if (!read_proc_file(path, of_process)) return std::nullopt;
  return Usage{stat_field(of_thread, user_ticks_field) * (1'000'000'000 / sysconf(_SC_CLK_TCK)),
               stat_field(of_thread, faults_field), stat_field(of_process, faults_field),
               stat_field(of_thread, resident_pages_field) * sysconf(_SC_PAGESIZE),
               read_oom_kills()};
}

int64_t read_oom_kills() {
  char text[8192];
  constexpr char name[] = "\noom_kill ";
  const char* line = read_proc_file("/proc/vmstat", text) ? strstr(text, name) : nullptr;
  return line == nullptr ? 0 : strtoll(line + strlen(name), nullptr, 10);
}

}  // namespace shoal::guard
