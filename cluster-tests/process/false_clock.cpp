// A library for LD_PRELOAD that shifts the wall clock of a process by SHOAL_CLOCK_OFF_BY seconds.
// Alternatively, SHOAL_CLOCK_FILE names a file with the offset as a sign and eight digits; this
// file may change while the process runs. Monotonic time is not affected. The library never
// allocates memory, because the allocator asks for the time before it is initialized.
#include <fcntl.h>
#include <pthread.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#include <cstdlib>

namespace {

constexpr size_t file_bytes = 9;

// Maps the file into memory, so that later changes are seen without a system call.
const volatile char* map_file() {
  const char* path = getenv("SHOAL_CLOCK_FILE");
  const int file = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
  if (file < 0) return nullptr;
  void* page = mmap(nullptr, file_bytes, PROT_READ, MAP_SHARED, file, 0);
  close(file);
  return page == MAP_FAILED ? nullptr : static_cast<const volatile char*>(page);
}

time_t off_by() {
  static const volatile char* const file = map_file();
  if (!file) {
    const char* text = getenv("SHOAL_CLOCK_OFF_BY");
    return text ? atol(text) : 0;
  }
  time_t seconds = 0;
  for (size_t i = 1; i < file_bytes; ++i) seconds = seconds * 10 + (file[i] - '0');
  return file[0] == '-' ? -seconds : seconds;
}

bool of_day(clockid_t clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
}

constexpr time_t no_monotonic_time = 1'000'000'000;  // seconds: no machine runs for 30 years

}  // namespace

extern "C" int clock_gettime(clockid_t clock, timespec* out) noexcept {
  const auto failed = syscall(SYS_clock_gettime, clock, out);
  if (!failed && of_day(clock)) out->tv_sec += off_by();
  return static_cast<int>(failed);
}

extern "C" time_t time(time_t* out) noexcept {
  timespec now{};
  clock_gettime(CLOCK_REALTIME, &now);
  if (out) *out = now.tv_sec;
  return now.tv_sec;
}

extern "C" int gettimeofday(timeval* out, void*) noexcept {
  timespec now{};
  clock_gettime(CLOCK_REALTIME, &now);
  out->tv_sec = now.tv_sec;
  out->tv_usec = now.tv_nsec / 1000;
  return 0;
}

// Converts the deadline, because the kernel waits by the real clock.
extern "C" int pthread_cond_timedwait(pthread_cond_t* cond, pthread_mutex_t* mutex,
                                      const timespec* until) {
  timespec due = *until;
  if (due.tv_sec < no_monotonic_time)
    return pthread_cond_clockwait(cond, mutex, CLOCK_MONOTONIC, &due);
  due.tv_sec -= off_by();
  return pthread_cond_clockwait(cond, mutex, CLOCK_REALTIME, &due);
}
