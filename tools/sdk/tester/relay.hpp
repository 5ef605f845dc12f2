#pragma once
// Relay takes the place of a session of shoald: it runs the actors of an external controller in a
// World, and passes their messages to the program. The program answers while the simulated time
// stands still, so that a run depends only on its seed.

#include <deque>

#include "actors/controllers/runner/program_link.hpp"
#include "actors/controllers/testing/world.hpp"
#include "tools/sdk/tester/real_actors.hpp"
#include "tools/sdk/tester/scripted_actors.hpp"

namespace shoal::tester {

class Relay {
 public:
  struct Listener {
    // The program has finished a reconcile.
    std::function<void(const Call&)> decided;
    // An actor has got a message from the controller, or has sent one.
    std::function<void()> actor_acted;
    // A real actor has worked.
    std::function<void()> actor_stepped;
    // The session has failed at this request. Nothing more is relayed.
    std::function<void(const external::Reconcile&, const Status&)> failed;
  };

  // Starts the controller in the World. Each reconcile waits for `delay` of simulated time.
  Relay(Harness& harness, controllers::testing::World& world, ScriptedActors& actors,
        RealActors& real_actors, Duration delay, Listener listener);
  ~Relay();

  // What shoald would show in the status of the Controller, such as the failing objects.
  controllers::ControllerReport report() const { return link_->report(); }

 private:
  struct Waiting {
    MonoTime due;
    external::Reconcile request;
  };

  // Does one piece of work. Returns false if there is none.
  bool step();
  void take(external::ToProgram message);
  void begin_reconcile();
  void pass_on(Result<Session::Answer> answer);
  Call close_call();
  void abandon();

  Harness& harness_;
  controllers::testing::World& world_;
  ScriptedActors& actors_;
  RealActors& real_actors_;
  Duration delay_;
  Listener listener_;

  // The messages of the controller that step() has not looked at yet.
  std::deque<external::ToProgram> sent_;
  // The reconciles that the program has not got yet, the oldest first.
  std::deque<Waiting> waiting_;
  // The reconcile that waits for the objects of its last read. While it is set, no other reconcile
  // begins, and no real actor works.
  std::optional<Call> open_;
  // The id under which the controller knows `open_`.
  uint64_t open_id_ = 0;
  std::shared_ptr<controllers::ProgramLink> link_;
};

}  // namespace shoal::tester
