// shoal-guard --dir FOLDER [--watchdog-ms 2000] [--stop-ms 15000] -- PROGRAM ARGUMENTS...
//
// Starts PROGRAM (shoald) and restarts it when it dies. Forwards SIGTERM and SIGINT to it, and
// kills it if it does not end in time after that. SIGPWR means that the machine shuts down; it is
// forwarded too, and repeated to each later PROGRAM. PROGRAM then gets the additional time that it
// has asked for in the shared page. Ends together with PROGRAM if that exits with 0 or
// do_not_restart. Enforces the leases of fence.hpp and the watchdog of page.hpp, even while PROGRAM
// is stopped or hangs in a loop. To keep failures of the guard itself unlikely, it allocates no
// memory after its start and has no threads. It charges a failure to the object that has caused it
// (blame.hpp). It ends injected faults at their deadline, and all of them when it is told to stop
// (fault_table.hpp).

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>

#include "node/guard/crash_record.hpp"
#include "node/guard/decide.hpp"
#include "node/guard/fault_table.hpp"
#include "node/guard/fence.hpp"
#include "node/guard/memory_folder.hpp"
#include "node/guard/page.hpp"
#include "node/guard/thread_usage.hpp"
#include "schema/base/fd.hpp"

namespace shoal::guard {
namespace {

constexpr int64_t tick_ns = 50'000'000;
// The machine waits for the guard, so a shoald that keeps failing must not delay its shutdown.
constexpr int shutdown_restarts_max = 2;

struct Guard {
  Page* page = nullptr;
  LeaseTable* leases = nullptr;
  FaultTable* faults = nullptr;
  SignalTimer continue_timer;
  ProcessId own_id, child_id;
  pid_t fence_child = 0;
  char** program = nullptr;
  char memory_folder[4000];
  char page_file[4096];
  char crashes[4096];
  int64_t watchdog_ns = 2'000'000'000;
  int64_t stop_timeout_ns = 15'000'000'000;  // longer than the time that shoald needs to stop
  int alive_read = -1;  // for shoald; the guard keeps the other end open for its whole life
  sigset_t signals;
  pid_t child = 0;
  int64_t started_ns = 0;
  int64_t stopping_ns = 0;  // when stopping began; 0: not stopping
  int64_t shutdown_ns = 0;  // when the machine began to shut down; 0: it has not
  int shutdown_restarts = 0;
  bool spun = false;
  bool on_tmpfs = false;
  Deaths deaths;
  HeartbeatWatch watch;
  Observations observations;

  bool start();
  int wait_for_signal(long timeout_ns);
  void tick();
  void fence(int64_t now);
  void follow_faults(int64_t now);
  void observe_work();
  void charge_culprit(int status, int64_t now);
  void record(int status, int64_t now);
  // Returns true if the guard should exit, and sets the exit code.
  bool child_ended(int status, int& code);
  int run();
  void remove_files() const;
};

bool Guard::start() {
  page->incarnation.fetch_add(1);
  page->heartbeat.store(0);
  for (Slot& slot : page->slots) slot.end();
  page->work.clear_work();
  watch = HeartbeatWatch();
  spun = false;
  started_ns = boot_now_ns();
  child = fork();
  if (child > 0) child_id = identify(child);
  if (child != 0) return child > 0;
  fcntl(alive_read, F_SETFD, 0);
  // SIGPWR stays pending until the program waits for it.
  sigset_t blocked;
  sigemptyset(&blocked);
  sigaddset(&blocked, SIGPWR);
  sigprocmask(SIG_SETMASK, &blocked, nullptr);
  if (shutdown_ns != 0) kill(getpid(), SIGPWR);
  execvp(program[0], program);
  perror("shoal-guard: cannot run the program");
  _exit(do_not_restart);
}

int Guard::wait_for_signal(long timeout_ns) {
  const timespec timeout{0, timeout_ns};
  const int got = sigtimedwait(&signals, nullptr, &timeout);
  if (got != SIGPWR) return got;
  if (shutdown_ns == 0) shutdown_ns = boot_now_ns();
  if (child > 0) kill(child, SIGPWR);
  return got;
}

void Guard::fence(int64_t now) {
  if (leases == nullptr) return;
  const bool needed = enforce_leases(*leases, false) > 0 || leases->count_valid(now) > 0;
  if (needed && fence_child == 0) leases->fence_pid = fence_child = start_fence(*leases);
}

void Guard::follow_faults(int64_t now) {
  if (faults == nullptr) return;
  // The watchdog treats an injected stop like a pause of the machine.
  if (faults->stops(child_id)) watch = HeartbeatWatch();
  faults->enforce(stopping_ns != 0 || shutdown_ns != 0 ? INT64_MAX : now, now);
  faults->prepare_for_stop(own_id, continue_timer);
}

void Guard::tick() {
  int64_t now = boot_now_ns();
  fence(now);  // a pod whose lease has expired must be killed before it is thawed
  follow_faults(now);
  const int64_t allowed_ns = page->shutdown_s.load() * int64_t{1'000'000'000};
  if (shutdown_ns != 0 && stopping_ns == 0 && allowed_ns != 0 && now - shutdown_ns >= allowed_ns)
    stopping_ns = now;
  if (child > 0 && stopping_ns != 0 && now - stopping_ns >= stop_timeout_ns) kill(child, SIGKILL);
  if (child == 0 || spun) return;
  int64_t oldest = 0;
  for (const Slot& slot : page->slots)
    if (int64_t since = slot.since_ns.load(); since != 0 && (oldest == 0 || since < oldest))
      oldest = since;
  observe_work();
  // Threads of the blocking pool have no slot, because they may wait for any time.
  const bool work_spins = observations.user_ns_max() >= single_message_bound_factor * watchdog_ns;
  if (!spins(watch, page->heartbeat.load(), oldest, now, watchdog_ns) && !work_spins) return;
  spun = true;
  kill(child, SIGKILL);
}

// Reads /proc only for work that takes longer than a tick.
void Guard::observe_work() {
  for (uint32_t at = 0; at < work_slots_max; ++at) {
    const WorkSlot& slot = page->work.slots[at];
    if (!observations.follow(at, slot) || child == 0) continue;
    if (const auto usage = read_usage(child, slot.thread.load())) observations.sample(at, *usage);
  }
}

void Guard::charge_culprit(int status, int64_t now) {
  observe_work();
  WorkTable& table = page->work;
  const bool killed = WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL &&
                      !(faults != nullptr && faults->has_killed(child_id));
  const auto culprit =
      find_culprit(table, observations, {spun, killed, read_oom_kills(), watchdog_ns});
  observations = {};
  if (!culprit || table.add_strike(*culprit->work, culprit->failure, now)) return;
  table.strikes[page->incarnation.load() % strikes_max].id = StrikeEntry::unused;
  table.add_strike(*culprit->work, culprit->failure, now);
}

void Guard::record(int status, int64_t now) {
  char text[16384];
  bool signaled = WIFSIGNALED(status);
  int size = snprintf(text, sizeof text, "death incarnation=%u kind=%s value=%d lived_ms=%lld\n",
                      page->incarnation.load(),
                      spun       ? "spin"
                      : signaled ? "signal"
                                 : "exit",
                      signaled ? WTERMSIG(status) : WEXITSTATUS(status),
                      static_cast<long long>((now - started_ns) / 1'000'000));
  for (const Slot& slot : page->slots) {
    int64_t since = slot.since_ns.load();
    if (since == 0 || size > int(sizeof text) - 256) continue;
    char actor[actor_bytes_max];
    memcpy(actor, slot.actor, sizeof actor);
    actor[sizeof actor - 1] = 0;
    for (char* c = actor; *c != 0; ++c)
      if (*c <= ' ') *c = '_';
    size += snprintf(text + size, sizeof text - size, "slot actor=%s message=%llu busy_ms=%lld\n",
                     actor, static_cast<unsigned long long>(slot.message_id),
                     static_cast<long long>((now - since) / 1'000'000));
  }
  const Fd fd(open(crashes, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  if (!fd) return;
  if (lseek(fd.get(), 0, SEEK_END) < off_t(crashes_bytes_max)) {
    [[maybe_unused]] ssize_t reported = write(fd.get(), text, size_t(size));
    fdatasync(fd.get());
  }
}

bool Guard::child_ended(int status, int& code) {
  child = 0;
  int64_t now = boot_now_ns();
  code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  bool asked = WIFEXITED(status) && (code == 0 || code == do_not_restart);
  if (asked || stopping_ns != 0) return true;
  // Written before the restart, because the next shoald reads the file when it starts.
  charge_culprit(status, now);
  record(status, now);
  if (shutdown_ns != 0 && ++shutdown_restarts > shutdown_restarts_max) return true;
  const int64_t until = now + restart_delay(deaths, now - started_ns);
  while (boot_now_ns() < until) {
    int got = wait_for_signal(long(std::min(tick_ns, until - boot_now_ns() + 1)));
    tick();
    if (got == SIGTERM || got == SIGINT) return true;
  }
  if (start()) return false;
  code = 1;
  return true;
}

int Guard::run() {
  if (!start()) return 1;
  for (;;) {
    int got = wait_for_signal(tick_ns);
    if (got == SIGTERM || got == SIGINT) {
      if (stopping_ns == 0) stopping_ns = boot_now_ns();
      if (child > 0) kill(child, got);
    }
    int status = 0, code = 0;
    // Also reaps shims whose shoald has ended, because the guard adopts them.
    for (pid_t ended; (ended = waitpid(-1, &status, WNOHANG)) > 0;) {
      if (ended == fence_child) leases->fence_pid = fence_child = 0;
      if (ended == child && child_ended(status, code)) return code;
    }
    tick();
  }
}

// The next guard needs the table only if pods still hold leases.
void Guard::remove_files() const {
  unlink(page_file);
  if (leases != nullptr && leases->count_valid(boot_now_ns()) == 0) unlink(getenv(leases_variable));
  if (faults != nullptr) unlink(getenv(faults_variable));
  if (on_tmpfs) rmdir(memory_folder);
}

// A guard that replaces a lost one continues with its tables. Without them, the node runs no
// lease-bound pods, and refuses some faults. The number in `name` is the version of the layout.
template <class Table>
Table* open_table(const char* dir, const char* name, const char* variable,
                  Table* (*map)(const char*)) {
  char file[4096];
  snprintf(file, sizeof file, "%s/%.32s", dir, name);
  setenv(variable, file, 0);
  Table* table = map(getenv(variable));
  if (table == nullptr) unsetenv(variable);
  return table;
}

bool prepare(Guard& guard, const char* dir) {
  closefrom(3);  // a shoald that has lost its guard executes this program with its ports still open
  guard.on_tmpfs = make_memory_folder(dir, guard.memory_folder, sizeof guard.memory_folder);
  if (!guard.on_tmpfs)
    fprintf(stderr, "shoal-guard: no tmpfs at /run or /dev/shm; shoald stops if %s hangs\n", dir);
  guard.leases = open_table(guard.memory_folder, "leases-1", leases_variable, map_leases);
  guard.faults = open_table(guard.memory_folder, "injections-1", faults_variable, map_faults);
  guard.own_id = identify(getpid());
  snprintf(guard.page_file, sizeof guard.page_file, "%s/guard.page", guard.memory_folder);
  snprintf(guard.crashes, sizeof guard.crashes, "%s/%s", dir, crashes_file);
  // Always creates a new file. If the previous guard died, its shoald may still write to the old
  // one.
  unlink(guard.page_file);
  guard.page = map_page(guard.page_file, true);
  int ends[2];
  if (guard.page == nullptr || pipe2(ends, O_CLOEXEC) != 0) return false;
  guard.alive_read = ends[0];
  char number[16];
  snprintf(number, sizeof number, "%d", ends[0]);
  setenv(page_variable, guard.page_file, 1);
  setenv(alive_variable, number, 1);
  sigemptyset(&guard.signals);
  for (int each : {SIGCHLD, SIGTERM, SIGINT, SIGPWR}) sigaddset(&guard.signals, each);
  sigprocmask(SIG_SETMASK, &guard.signals, nullptr);
  signal(SIGHUP, SIG_IGN);
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  mlockall(MCL_CURRENT | MCL_FUTURE);  // an optimization that may need missing privileges
  return true;
}

}  // namespace
}  // namespace shoal::guard

int main(int argc, char** argv) {
  static shoal::guard::Guard guard;
  const char* dir = nullptr;
  int i = 1;
  for (; i + 1 < argc && strcmp(argv[i], "--") != 0; i += 2) {
    if (strcmp(argv[i], "--dir") == 0) dir = argv[i + 1];
    if (strcmp(argv[i], "--watchdog-ms") == 0)
      guard.watchdog_ns = std::max(100L, atol(argv[i + 1])) * 1'000'000;
    if (strcmp(argv[i], "--stop-ms") == 0)
      guard.stop_timeout_ns = std::max(100L, atol(argv[i + 1])) * 1'000'000;
  }
  if (dir == nullptr || i + 1 >= argc || strcmp(argv[i], "--") != 0) {
    fputs(
        "usage: shoal-guard --dir FOLDER [--watchdog-ms N] [--stop-ms N] -- PROGRAM ARGUMENTS...\n",
        stderr);
    return 2;
  }
  guard.program = argv + i + 1;
  if (!shoal::guard::prepare(guard, dir)) {
    perror("shoal-guard: cannot make its page");
    return 1;
  }
  const int code = guard.run();
  if (guard.faults != nullptr) guard.faults->enforce(INT64_MAX, shoal::guard::boot_now_ns());
  guard.remove_files();
  return code;
}
