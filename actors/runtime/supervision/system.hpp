#pragma once
// System runs the actors of one node. It owns the schedulers, the timers and the root
// supervisor, whose path is the node's name. In normal operation it uses worker threads and a timer
// thread. In deterministic mode it has no threads: the test or simulator runs one job at a time, in
// an order derived from the seed, and advances the clock itself. All functions are thread safe,
// except in deterministic mode.

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/runtime/services/thread_counts.hpp"
#include "actors/runtime/supervision/tree.hpp"
#include "schema/actor/actor_spec.hpp"
#include "schema/base/ids.hpp"
#include "schema/base/random.hpp"

namespace shoal {

class Injection;  // injection.hpp
struct InjectionSpec;
class MessageTap;   // message_tap.hpp
class RunningPage;  // running_page.hpp

struct SystemOptions {
  NodeName node = "n1";
  const Clock* clock = nullptr;  // defaults to &system_clock(); must outlive the system
  Seed seed = 1;
  bool deterministic = false;
  ThreadCounts threads;  // ignored in deterministic mode, which has one scheduler
  // Must outlive the system. If it is null, the system creates its own; in deterministic mode, that
  // one has no threads.
  BlockingPool* blocking_pool = nullptr;
  std::function<void(const CrashReport&)> on_crash;  // called on any thread; must return quickly
  RunningPage* running_page = nullptr;
};

class System {
 public:
  static std::unique_ptr<System> create(SystemOptions options);
  virtual ~System() = default;  // stops all actors

  // Starts the root supervisor with these children. Call it once.
  virtual void run(SupervisorFlags flags, std::vector<ActorSpec> children) = 0;
  // Stops all children in reverse order. With threads: waits for at most `grace`, then kills them.
  virtual void stop(Duration grace = 10s) = 0;

  // Sorted by path. Unless `under` is empty, it has only that actor and the paths below it.
  virtual std::vector<ActorView> tree(const std::string& under = "") const = 0;
  virtual std::optional<ActorView> find(const std::string& path) const = 0;

  // For fault injection and operators. These return not_found for an unknown path. The root actor
  // refuses all of them.
  virtual Status kill(const std::string& path) = 0;  // overtakes all waiting messages
  virtual Status suspend(const std::string& path) = 0;
  virtual Status resume(const std::string& path) = 0;

  // Begins a fault. Its target need not exist yet.
  virtual std::shared_ptr<Injection> inject(InjectionSpec spec) = 0;
  virtual MessageTap& tap() = 0;

  virtual Timers& timers() = 0;
  virtual BlockingPool& blocking_pool() = 0;
  virtual const Clock& clock() const = 0;
  // The clock that no clock fault changes: system_clock(), or clock() in deterministic mode.
  virtual const Clock& true_clock() const = 0;

  // The following functions are for deterministic mode only.
  virtual bool run_one() = 0;  // runs one job; false if none is ready
  virtual size_t run_ready(size_t jobs_max = 1'000'000) = 0;  // until nothing is ready
  virtual std::optional<MonoTime> next_timer() const = 0;
  virtual size_t fire_timers() = 0;  // fires the timers that are due at clock().mono()
};

// A clock that moves only when advance() is called, for tests of actors and for the simulator.
class ManualClock final : public Clock {
 public:
  MonoTime mono() const override { return MonoTime(since_start_); }
  WallTime wall() const override { return WallTime(1'800'000'000s + since_start_); }
  void advance(Duration d) { since_start_ += d; }

 private:
  Duration since_start_ = 1s;
};

// Advances the clock from timer to timer until `d` has passed, and runs everything that becomes
// ready.
void run_for(System& system, ManualClock& clock, Duration d);

}  // namespace shoal
