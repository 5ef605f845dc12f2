#pragma once
// Each incarnation of one of our actors runs inside a CAF actor. CAF schedules it, ends it on an
// exit message, and reports its end. Other messages stay in our own mailbox, from which the
// incarnation takes a few at a time. A kill therefore overtakes waiting messages, and they are not
// lost when the incarnation ends. Used only by system.cpp and incarnation.cpp.

#include <atomic>
#include <caf/actor.hpp>
#include <caf/actor_system.hpp>
#include <memory>
#include <string>

#include "actors/runtime/supervision/injections.hpp"
#include "actors/runtime/supervision/message_tap.hpp"
#include "actors/runtime/supervision/running_page.hpp"
#include "actors/runtime/supervision/spawner.hpp"
#include "schema/base/random.hpp"

namespace shoal {

// After this many messages, or after this time, the other actors of the scheduler get their turn.
constexpr size_t batch_messages_max = 50;
constexpr Duration batch_time_max = 2ms;

struct IncarnationSetup {
  ActorSpec spec;
  std::string path;
  ChildMonitor monitor;
  Seed seed = 0;
  std::shared_ptr<ActorRecord> record;
  const Clock* clock = nullptr;
  Timers* timers = nullptr;
  Spawner* spawner = nullptr;
  BlockingPool* blocking_pool = nullptr;
  Scheduler scheduler = Scheduler::control;
  RunningPage* running_page = nullptr;
  Injections* injections = nullptr;
  MessageTap* tap = nullptr;
  const std::function<void(const CrashReport&)>* on_crash = nullptr;
  std::atomic<size_t>* alive = nullptr;  // number of incarnations that have not ended yet
};

// Starts the incarnation. Its handle is stored in the record before it runs.
std::shared_ptr<IncarnationHandle> spawn_incarnation(caf::actor_system& system,
                                                     IncarnationSetup setup);

}  // namespace shoal
