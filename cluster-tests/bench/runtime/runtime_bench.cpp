// Compares our run queue and our timers with those of CAF, for decision 4. The variants take turns.
// It prints CPU time and context switches, which other programs disturb less than latency.

#include <sys/resource.h>

#include <algorithm>
#include <caf/all.hpp>
#include <cstdio>
#include <thread>
#include <vector>

#include "actors/runtime/supervision/run_queue.hpp"
#include "actors/runtime/supervision/timer_queue.hpp"
#include "schema/actor/caller_runs.hpp"
#include "schema/actor/poll_delay.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::bench {
namespace {

enum class Part { queue, timers };
enum class Variant { ours, caf };

struct Workload {
  const char* name;
  Part part;    // what the variants differ in; only `timers` sets timeouts
  int clients;  // 0: no requests, but actors that poll
  Duration handler_time;
};

// With handlers of 20 us, a request costs about half as much as a create in shoald.
constexpr Workload workloads[] = {
    {"run queue, 1 client", Part::queue, 1, 20us},
    {"run queue, 64 clients", Part::queue, 64, 20us},
    {"run queue, 1 client, empty handlers", Part::queue, 1, 0us},
    {"run queue, 64 clients, empty handlers", Part::queue, 64, 0us},
    {"timeouts, 1 client", Part::timers, 1, 20us},
    {"timeouts, 64 clients", Part::timers, 64, 20us},
    {"timeouts, 1 client, empty handlers", Part::timers, 1, 0us},
    {"timeouts, 64 clients, empty handlers", Part::timers, 64, 0us},
    {"timers of an idle node", Part::timers, 0, 0us},
};
constexpr int requests_per_round = 500;
constexpr int polling_actors = 10;
constexpr int polls_per_round = 100;

struct Cost {
  double cpu_us = 0;
  double switches = 0;
};

Cost cost_so_far() {
  rusage usage{};
  getrusage(RUSAGE_SELF, &usage);
  const auto micros = [](timeval time) { return time.tv_sec * 1e6 + time.tv_usec; };
  return {micros(usage.ru_utime) + micros(usage.ru_stime),
          static_cast<double>(usage.ru_nvcsw + usage.ru_nivcsw)};
}

// Handlers compute a fixed number of steps, so that a preempted one does not do less.
void compute(int64_t steps) {
  volatile uint64_t state = 1;
  for (int64_t i = 0; i < steps; ++i) state = state * 6364136223846793005u + 1;
}

int64_t steps_for(Duration time) {
  static const double steps_per_us = [] {
    constexpr int64_t steps = 50'000'000;
    const double before = cost_so_far().cpu_us;
    compute(steps);
    return steps / (cost_so_far().cpu_us - before);
  }();
  return static_cast<int64_t>(steps_per_us * (time / 1us));
}

// Counts the answers for the client's thread, which stands for an I/O loop.
class Answers {
 public:
  void add() {
    Lock lock(mutex_);
    ++count_;
    lock.unlock();
    added_.notify_one();
  }
  int take() {
    Lock lock(mutex_);
    added_.wait(lock, [this]() REQUIRES(mutex_) { return count_ > 0; });
    return std::exchange(count_, 0);
  }

 private:
  Mutex mutex_;
  ConditionVariable added_;
  int count_ GUARDED_BY(mutex_) = 0;
};

struct SchedulerConfig : caf::actor_system_config {
  SchedulerConfig(Part part, Variant variant) {
    set("scheduler.policy", caf::atom("sharing"));
    set("scheduler.max-threads", size_t{2});
    set("scheduler.max-throughput", size_t{50});
    set("logger.verbosity", caf::atom("quiet"));
    if (part == Part::queue && variant == Variant::ours) use_run_queue(*this);
  }
};

// One measurement of one variant.
class Round {
 public:
  Round(const Workload& workload, Variant variant)
      : workload_(workload), variant_(variant), config_(workload.part, variant), system_(config_) {}
  ~Round() {
    timers_.clear();
    system_.clock().cancel_all();
    for (const caf::actor& actor : actors_) caf::anon_send_exit(actor, caf::exit_reason::kill);
    CAF_SET_LOGGER_SYS(nullptr);
  }

  // Returns the cost of one request, or of one poll.
  Cost run() {
    const Cost before = cost_so_far();
    const int count = workload_.clients > 0 ? send_requests() : poll();
    const Cost after = cost_so_far();
    return {(after.cpu_us - before.cpu_us) / count, (after.switches - before.switches) / count};
  }

 private:
  using Handle = std::function<void(caf::event_based_actor*, int request)>;

  caf::actor spawn(Handle handle) {
    const int64_t steps = steps_for(workload_.handler_time);
    actors_.push_back(system_.spawn([=](caf::event_based_actor* self) -> caf::behavior {
      return {[=](int request) {
        compute(steps);
        handle(self, request);
      }};
    }));
    return actors_.back();
  }

  // Each request passes through three actors. The first sets its timeout, and the last cancels it.
  int send_requests() {
    timers_.schedule(system_clock().mono() + 5s, [] {});  // a node always has an earlier timer
    const caf::actor last = spawn([this](auto*, int request) {
      if (workload_.part == Part::timers) cancel_timeout(request);
      answers_.add();
    });
    const caf::actor middle = spawn([last](auto*, int request) { caf::anon_send(last, request); });
    first_ = spawn([this, middle](auto*, int request) {
      if (workload_.part == Part::timers) set_timeout(request);
      caf::anon_send(middle, request);
    });
    int sent = 0;
    for (int answered = 0; answered < requests_per_round; answered += answers_.take()) {
      const int end = std::min(answered + workload_.clients, requests_per_round);
      CallerRuns woken;
      while (sent < end) caf::anon_send(first_, sent++);
      woken.run();
    }
    return sent;
  }

  void set_timeout(int request) {
    caf::actor_clock& clock = system_.clock();
    if (variant_ == Variant::caf)
      return clock.set_request_timeout(clock.now() + 10s, first(), id_of(request));
    timeouts_[request] =
        timers_.schedule(system_clock().mono() + 10s, [to = first_] { caf::anon_send(to, 0); });
  }

  void cancel_timeout(int request) {
    if (variant_ == Variant::caf)
      return system_.clock().cancel_request_timeout(first(), id_of(request));
    timers_.cancel(timeouts_[request]);
  }

  caf::abstract_actor* first() const { return caf::actor_cast<caf::abstract_actor*>(first_); }
  static caf::message_id id_of(int request) {
    return caf::make_message_id(static_cast<uint64_t>(request) + 1).response_id();
  }

  int poll() {
    const auto set_timer = [this](caf::event_based_actor* self, int left) {
      if (left == 0) return answers_.add();
      const MonoTime now = system_clock().mono();
      const Duration delay = poll_delay(now, 10ms);
      if (variant_ == Variant::caf) return self->delayed_send(self, delay, left - 1);
      timers_.schedule(now + delay,
                       [to = caf::actor(self), left] { caf::anon_send(to, left - 1); });
    };
    for (int i = 0; i < polling_actors; ++i)
      caf::anon_send(spawn(set_timer), polls_per_round / polling_actors);
    for (int done = 0; done < polling_actors;) done += answers_.take();
    return polls_per_round;
  }

  const Workload& workload_;
  const Variant variant_;
  Answers answers_;
  std::vector<TimerId> timeouts_{requests_per_round};
  TimerThread timers_{system_clock()};
  SchedulerConfig config_;
  caf::actor_system system_;
  std::vector<caf::actor> actors_;
  caf::actor first_;
};

double quantile(std::vector<double> values, double share) {
  std::ranges::sort(values);
  return values[static_cast<size_t>(share * static_cast<double>(values.size() - 1) + 0.5)];
}

void compare(const Workload& workload, int rounds) {
  std::vector<double> cpu[2], switches[2], loss;
  for (int round = 0; round < rounds; ++round) {
    for (const int index : {round % 2, 1 - round % 2}) {
      const Cost cost = Round(workload, static_cast<Variant>(index)).run();
      cpu[index].push_back(cost.cpu_us);
      switches[index].push_back(cost.switches);
    }
    loss.push_back(100 * (cpu[1].back() / cpu[0].back() - 1));
  }
  std::printf("%-38s %7.1f %7.1f %7.2f %7.2f %+5.0f%% (%+.0f%% to %+.0f%%)\n", workload.name,
              quantile(cpu[0], 0.5), quantile(cpu[1], 0.5), quantile(switches[0], 0.5),
              quantile(switches[1], 0.5), quantile(loss, 0.5), quantile(loss, 0.25),
              quantile(loss, 0.75));
  std::fflush(stdout);
}

}  // namespace
}  // namespace shoal::bench

int main(int argc, char** argv) {
  const int rounds = argc > 1 ? std::max(std::atoi(argv[1]), 1) : 61;
  shoal::bench::steps_for({});  // calibrates outside of the measurements
  std::printf("%-38s %15s %15s %s\n", "medians, for each request or timer", "CPU in us", "switches",
              "more CPU with CAF");
  std::printf("%-38s %7s %7s %7s %7s %s\n", "", "ours", "CAF", "ours", "CAF", "(quartiles)");
  for (const auto& workload : shoal::bench::workloads) shoal::bench::compare(workload, rounds);
}
