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
  std::string reason;
};
using NotifyParent = std::function<void(ChildEvent)>;

class Spawner {
 public:
  virtual ~Spawner() = default;
  // Starts one incarnation, on the scheduler of `spec` or else on `inherited`. `child_event` is
  // completed and sent with `notify`: `started` once, then `ended` once.
  virtual std::shared_ptr<IncarnationHandle> spawn(const ActorSpec& spec, const std::string& path,
                                                   ChildEvent child_event, NotifyParent notify,
                                                   Seed seed, Scheduler inherited) = 0;
  // Call this when the supervisor has tried to start all its children.
  virtual void supervisor_started(const std::string& path) = 0;
  virtual void death_noticed(const std::string& path) = 0;
  virtual void mark_degraded(const std::string& path, bool degraded) = 0;
  virtual void forget(const std::string& path) = 0;
};

}  // namespace shoal
