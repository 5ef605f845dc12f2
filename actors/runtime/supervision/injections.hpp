#pragma once
// The active faults of a System, and their hook in the message loop. For this folder only.

#include <vector>

#include "actors/runtime/supervision/injection.hpp"
#include "schema/actor/write_gate.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/random.hpp"

namespace shoal {

// Thread safe.
class Injections {
 public:
  using List = std::vector<std::shared_ptr<Injection>>;  // sorted by effect
  struct Setup {
    ActorRegistry* registry = nullptr;
    Timers* timers = nullptr;
    const Clock* timer_clock = nullptr;
    const Clock* true_clock = nullptr;
    bool deterministic = false;
  };
  explicit Injections(Setup parts) : setup(parts) {}

  bool any() const { return any_.load(std::memory_order_acquire); }
  std::shared_ptr<const List> list() const;
  std::shared_ptr<Injection> add(InjectionSpec spec, Seed seed);
  void remove(const Injection& injection);
  void end_all();
  // Notes a step of a recovery in the record, and in the faults that may have caused it.
  void reach(ActorRecord& record, Milestone milestone, uint64_t generation = 0);

  const Setup setup;

 private:
  void replace(List list) REQUIRES(mutex_);

  std::atomic<bool> any_{false};
  mutable Mutex mutex_;
  std::shared_ptr<const List> list_ GUARDED_BY(mutex_) = std::make_shared<const List>();
};

// Applies the faults to one message. It is the thread's write gate while it exists.
class FaultInterceptor final : public WriteGate {
 public:
  // The message has already passed the faults whose effects are less than `stage`.
  FaultInterceptor(const Injections::List& all, const std::shared_ptr<ActorRecord>& record,
                   uint8_t stage);
  ~FaultInterceptor() { current_write_gate = nullptr; }
  FaultInterceptor(const FaultInterceptor&) = delete;
  FaultInterceptor& operator=(const FaultInterceptor&) = delete;

  // Call these in this order. before_handler() and after_handler() may take the letter.
  void before_handler(std::unique_ptr<Letter>& letter);
  void in_handler();
  void after_handler(std::unique_ptr<Letter>& letter);
  // Returns the reason for which the actor must die, or an empty string.
  const std::string& death() const { return death_; }

  bool allows_write() override;

 private:
  void strike(Injection& fault, const std::string& moment);

  const std::shared_ptr<ActorRecord>& record_;
  const uint8_t stage_;
  std::vector<Injection*> faults_;  // those that target the actor
  std::string_view message_;
  std::string death_;
};

}  // namespace shoal
