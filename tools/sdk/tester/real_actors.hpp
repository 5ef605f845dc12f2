#pragma once
// RealActors runs the program's own actors for one run, against the fake outside system. They have
// a process of their own, which faults may kill. One actor works at a time, while the simulated
// time stands still. Without the section `outside` in the scenario, it does nothing.

#include <set>

#include "actors/controllers/testing/world.hpp"
#include "tools/sdk/tester/harness.hpp"

namespace shoal::tester {

// The record of the actors of a run.
struct OutsideRecord {
  size_t calls = 0;
  std::vector<size_t> distinct_calls;  // their numbers; timers that repeat a call are left out
  std::set<std::string> ids;           // of resources
  bool fault_happened = false;
};

class RealActors {
 public:
  using Fail = std::function<void(Mistake, std::string)>;
  // The offset is added to each epoch.
  RealActors(Harness& harness, controllers::testing::World& world, Story& story, CallFault fault,
             uint64_t epoch_offset, Fail fail);
  // Stops all actors.
  OutsideRecord finish();

  // Accepts any message for the program, and acts on those that concern its actors.
  void handle(const external::ToProgram& message);
  // Lets an actor work. Returns false if none is due.
  bool step();
  // Returns a message of an actor that is due.
  std::optional<external::FromProgram> next();

  bool any_running() const { return !running_.empty(); }
  bool any_failing() const { return !failures_.empty(); }
  MonoTime next_timer() const;  // MonoTime::max() if no actor has one
  size_t calls() const { return record_.calls; }
  // Whether an actor may be about to poll or to retry, so that the cluster is not at rest.
  bool is_busy() const;
  Resources resources();

 private:
  struct Running {
    std::string path;
    MonoTime due = MonoTime::max();
    bool has_input = true;
    size_t timers = 0;  // that have fired since the last config
    std::string report = {};
    size_t steps_without_news = 0;
    std::set<std::string> timer_calls = {};
  };
  MonoTime now() const { return world_.clock().mono(); }
  void start(external::StartActor start);
  void pass_on(uint64_t id, const external::ToProgram& message);
  void hand_over();
  // Sends the message, and waits until the actor is idle or has ended.
  void run(uint64_t id, const external::ToProgram& message);
  void accept(uint64_t id, const external::FromProgram& message);
  void schedule(Running& actor, uint64_t timer_ms);
  // Returns whether the fault has interrupted a call.
  bool note_calls(Running& actor);
  void lose_process(const Status& error);

  Harness& harness_;
  controllers::testing::World& world_;
  Story& story_;
  const CallFault fault_;
  const uint64_t epoch_offset_;
  Fail fail_;
  OutsideRecord record_;
  std::map<uint64_t, Running> running_;
  std::deque<std::pair<MonoTime, external::FromProgram>> output_;  // with the time when it is due
  std::map<std::string, size_t> failures_;                         // in a row, by path
  MonoTime busy_until_{};
  bool awaits_lead_ = false;  // after the loss of the process
};

}  // namespace shoal::tester
