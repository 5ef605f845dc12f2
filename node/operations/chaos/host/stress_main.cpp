// shoal-stress FAULT DEADLINE-NS WORKERS BYTES MAIN-PID MAIN-START-TICKS CGROUP-PROCS-FILE...
//
// shoald runs this program for the faults StressCPU and StressMemory. It starts a process in the
// cgroups of a container and exits, with 0 or an error number. That process keeps WORKERS threads
// busy and occupies BYTES of memory. The kernel kills it at the deadline (CLOCK_BOOTTIME). It also
// ends with the main process of the container, whose cgroup could not be removed otherwise. FAULT
// only lets shoald find the process.

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "node/guard/process_id.hpp"

namespace {

constexpr int first_file = 7;

void* burn(void*) {
  for (;;) asm volatile("" ::: "memory");
}

bool write_number(const char* file, long number) {
  const int fd = open(file, O_WRONLY | O_CLOEXEC);
  return fd >= 0 && dprintf(fd, "%ld", number) > 0 && close(fd) == 0;
}

[[noreturn]] void stress(char** argv, int container, int start) {
  shoal::guard::SignalTimer timer;
  char byte = 0;
  if (!timer.set(SIGKILL, atoll(argv[2])) || read(start, &byte, 1) != 1) _exit(1);
  for (long left = atol(argv[3]); left > 0; --left)
    if (pthread_t thread; pthread_create(&thread, nullptr, burn, nullptr) != 0) break;
  const size_t bytes = strtoull(argv[4], nullptr, 10), step = 4 << 20;
  pollfd ended{container, POLLIN, 0};
  for (size_t taken = 0; taken < bytes && poll(&ended, 1, 0) == 0; taken += step) {
    const size_t size = bytes - taken < step ? bytes - taken : step;
    void* memory = mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) break;
    memset(memory, 1, size);
  }
  while (poll(&ended, 1, -1) < 0 && errno == EINTR) {
  }
  _exit(0);
}

}  // namespace

int main(int argc, char** argv) {
  if (argc <= first_file) {
    fputs("shoald runs shoal-stress for the faults StressCPU and StressMemory\n", stderr);
    return EINVAL;
  }
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  const int container = shoal::guard::open_process({atoi(argv[5]), strtoull(argv[6], nullptr, 10)});
  if (container < 0) return ESRCH;
  // The process must not inherit the protection that shoald has from the OOM killer.
  write_number("/proc/self/oom_score_adj", 0);
  int start[2];
  if (pipe2(start, O_CLOEXEC) != 0) return errno;
  const pid_t child = fork();
  if (child < 0) return errno;
  if (child == 0) {
    for (const int fd : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO, start[1]}) close(fd);
    stress(argv, container, start[0]);
  }
  for (int at = first_file; at < argc; ++at)
    if (!write_number(argv[at], child)) return errno;
  return write(start[1], "", 1) == 1 ? 0 : errno;
}
