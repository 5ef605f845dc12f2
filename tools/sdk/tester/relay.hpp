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
    std::function<void(const Call&)> decided;
    std::function<void()> actor_acted;
    std::function<void()> actor_stepped;
    // The session has failed at this request. Nothing more is relayed.
    std::function<void(const external::Reconcile&, const Status&)> failed;
  };
  // Each reconcile waits for `delay` of simulated time.
  Relay(Harness& harness, controllers::testing::World& world, ScriptedActors& actors,
        RealActors& real_actors, Duration delay, Listener listener);
  ~Relay();

  controllers::ControllerReport report() const { return link_->report(); }

 private:
  bool step();
  void take(external::ToProgram message);
  void pass_on(Result<Session::Answer> answer);
  void abandon();

  Harness& harness_;
  controllers::testing::World& world_;
  ScriptedActors& actors_;
  RealActors& real_actors_;
  Duration delay_;
  Listener listener_;
  std::deque<external::ToProgram> sent_;
  std::deque<std::pair<MonoTime, external::Reconcile>> waiting_;  // with the time when it is due
  std::optional<Call> open_;                                      // it waits for objects
  uint64_t open_id_ = 0;
  std::shared_ptr<controllers::ProgramLink> link_;
};

}  // namespace shoal::tester
