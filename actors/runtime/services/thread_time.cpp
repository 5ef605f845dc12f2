#include "actors/runtime/services/thread.hpp"

#include <pthread.h>

#include <ctime>

#include "schema/base/mutex.hpp"

namespace shoal {
namespace {

Duration read_clock(clockid_t clock) {
  timespec used{};
  clock_gettime(clock, &used);
  return std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec);
}

struct Charge {
  std::string path;
  Duration since{};  // by the thread's clock
};

struct Accounts {
  Mutex mutex;
  std::map<clockid_t, Charge> running GUARDED_BY(mutex);
  std::map<std::string, Duration> settled GUARDED_BY(mutex);
};

// It is never destroyed, because detached threads may end after main().
Accounts& accounts() {
  static auto* const all = new Accounts();
  return *all;
}

class ThreadAccount {
 public:
  ThreadAccount() { pthread_getcpuclockid(pthread_self(), &clock_); }
  ~ThreadAccount() { move_to(""); }

  void move_to(const std::string& path) const {
    Accounts& all = accounts();
    const Lock lock(all.mutex);
    const Duration now = read_clock(clock_);
    if (const auto before = all.running.extract(clock_))
      all.settled[before.mapped().path] += now - before.mapped().since;
    if (!path.empty()) all.running[clock_] = {path, now};
  }

 private:
  clockid_t clock_ = CLOCK_THREAD_CPUTIME_ID;
};

}  // namespace

void charge_thread_to(const std::string& path) {
  thread_local const ThreadAccount account;
  account.move_to(path);
}

std::map<std::string, Duration> thread_time_by_actor() {
  Accounts& all = accounts();
  const Lock lock(all.mutex);
  auto times = all.settled;
  for (const auto& [clock, charge] : all.running)
    times[charge.path] += read_clock(clock) - charge.since;
  return times;
}

void forget_thread_time(const std::string& path) {
  Accounts& all = accounts();
  const Lock lock(all.mutex);
  all.settled.erase(path);
}

}  // namespace shoal
