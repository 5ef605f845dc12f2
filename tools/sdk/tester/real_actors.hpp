#pragma once
// RealActors runs the program's own actors for one run, against the fake outside system. They have
// a process of their own, which faults may kill. One actor works at a time, while the simulated
// time stands still. Without the section `outside` in the scenario, it does nothing.

#include <set>

#include "actors/controllers/testing/world.hpp"
#include "tools/sdk/tester/harness.hpp"

namespace shoal::tester {

// What the real actors of one run have done outside.
struct OutsideRecord {
  // The number of calls to the fake.
  size_t calls = 0;
  // The numbers of the calls that are worth interrupting, counted from 1. A call that a timer only
  // repeats is left out.
  std::vector<size_t> distinct_calls;
  // The ids of all resources that the fake has listed.
  std::set<std::string> ids;
  // Whether the CallFault of the run has interrupted a call.
  bool fault_happened = false;
};

// All times are simulated.
class RealActors {
 public:
  // Ends the run with a finding.
  using Fail = std::function<void(Mistake, std::string)>;
  // `epoch_offset` is added to the epoch of each actor, so that runs can differ in it.
  RealActors(Harness& harness, controllers::testing::World& world, Story& story, CallFault fault,
             uint64_t epoch_offset, Fail fail);

  // Accepts any message for the program, and acts on those that concern its actors.
  void handle(const external::ToProgram& message);
  // Lets one actor work. Returns false if none is due.
  bool step();
  // Removes and returns a message of an actor that is due.
  std::optional<external::FromProgram> take_message();
  void stop_all();

  const OutsideRecord& record() const { return record_; }
  bool any_running() const { return !running_.empty(); }
  // Whether an actor has failed, and has not recovered since.
  bool any_failing() const { return !failures_.empty(); }
  // MonoTime::max() if no actor has a timer.
  MonoTime next_timer() const;
  // Whether an actor may be about to poll or to retry, so that the cluster is not at rest.
  bool is_busy() const;
  // Asks the fake for its resources. If that fails, the run fails, and the result is empty.
  Resources resources();

 private:
  // A new config resets all fields but the path.
  struct Running {
    std::string path;
    // When the actor works next. MonoTime::max() if it has neither an input nor a timer.
    MonoTime due = MonoTime::max();
    // Whether a config or a message awaits the next step. Otherwise a timer causes that step.
    bool has_input = true;
    // The number of steps that timers have caused.
    size_t timers = 0;
    // The last report, as JSON. A repetition of it is not passed on.
    std::string report = {};
    // The number of timers that the actor has set since its report last changed.
    size_t steps_without_news = 0;
    // The calls that timers have caused, as lines of the story.
    std::set<std::string> timer_calls = {};
  };
  struct Output {
    MonoTime due;
    external::FromProgram message;
  };

  MonoTime now() const { return world_.clock().mono(); }
  void start(external::StartActor start);
  Status start_process();
  // Sends an input, which the actor handles in its next step.
  void pass_on(uint64_t id, const external::ToProgram& message);
  void hand_over();
  // Sends the message, and waits until the actor is idle or has ended.
  void run(uint64_t id, const external::ToProgram& message);
  void accept(uint64_t id, const external::FromProgram& message);
  void note_failure(const std::string& path, const std::string& failure);
  void schedule(Running& actor, uint64_t timer_ms);
  // Records the calls of the last step. Returns whether the fault has interrupted one.
  bool note_calls(Running& actor);
  void lose_process();
  void fail_with_process(const Status& error);

  Harness& harness_;
  controllers::testing::World& world_;
  Story& story_;
  const CallFault fault_;  // its call counts from the beginning of the run
  const uint64_t epoch_offset_;
  Fail fail_;
  OutsideRecord record_;

  // The actors by id. Empty while Harness::actor_session is null.
  std::map<uint64_t, Running> running_;
  // The messages of the actors that the controller has not got yet, the oldest first.
  std::deque<Output> output_;
  // By the path of an actor, how often it has failed in a row. Recovered actors have no entry.
  std::map<std::string, size_t> failures_;
  // Until this time, the cluster is not at rest, because an actor may be recovering.
  MonoTime busy_until_{};
  // Set from the loss of the process until the next change of leadership. No actor starts then.
  bool awaits_lead_ = false;
};

}  // namespace shoal::tester
