#pragma once
// Spawner is the part of System that supervisors use in addition to their Context. Only for
// supervisors.

#include <functional>
#include <memory>
#include <string>

#include "actors/runtime/supervision/actor_record.hpp"
#include "actors/runtime/supervision/rules/rules.hpp"
#include "schema/actor/actor_spec.hpp"
#include "schema/base/random.hpp"

namespace shoal {

// Tells a supervisor that a child has started or ended. With end_yourself, it is an order to a
// supervisor from its parent.
struct ChildEvent {
  enum class What : uint8_t { started, ended, end_yourself };
  What what = What::started;
  std::string id;
  uint64_t parent_generation = 0;  // a later incarnation of the supervisor ignores the event
  uint64_t run = 0;                // number of this start of the child, assigned by the supervisor
  Exit exit = Exit::normal;
};

// Each function is called at most once, on the child's thread, and must only post a message.
struct ChildMonitor {
  std::function<void()> started;    // a supervisor has started when it has tried all its children
  std::function<void(Exit)> ended;  // called by CAF, however the incarnation ends
};

class Spawner {
 public:
  virtual ~Spawner() = default;
  // Starts one incarnation, on the scheduler of `spec` or else on `inherited`.
  virtual std::shared_ptr<IncarnationHandle> spawn(const ActorSpec& spec, const std::string& path,
                                                   ChildMonitor monitor, Seed seed,
                                                   Scheduler inherited) = 0;
  virtual void death_noticed(const std::string& path) = 0;
  virtual void mark_degraded(const std::string& path, bool degraded) = 0;
  virtual void forget(const std::string& path) = 0;
};

}  // namespace shoal
