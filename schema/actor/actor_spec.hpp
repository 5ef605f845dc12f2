#pragma once
// ActorSpec describes a child of a supervisor. It contains OTP's child specification, the mailbox
// (which other actors may already refer to) and a function that creates an incarnation. A whole
// supervision tree is one value. See actors/runtime/supervision/supervisor.hpp for supervisors.

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "schema/actor/actor.hpp"
#include "schema/base/child_spec.hpp"

namespace shoal {

struct ActorSpec {
  ChildRules rules;       // rules.id is the last part of the actor's path
  std::string_view kind;  // the class name, with static storage; shown by `shoal tree`
  std::shared_ptr<Mailbox> mailbox;
  // Creates an incarnation. Runs in the actor's own context. If it throws, the start has failed.
  std::function<std::unique_ptr<ActorBase>(Context&)> make;

  ActorSpec& restart(Restart r) {
    rules.restart = r;
    return *this;
  }
  ActorSpec& shutdown(Shutdown s) {
    rules.shutdown = s;
    return *this;
  }
  ActorSpec& on(Scheduler s) {
    rules.scheduler = s;
    return *this;
  }
};

// Describes a child that is not a supervisor. Its incarnations are created with ActorClass(context,
// arguments...). The arguments are copied each time.
template <class ActorClass, class... Args>
ActorSpec worker(std::string id, Ref<typename ActorClass::Mail> ref, Args... args) {
  ActorSpec spec;
  spec.rules.id = std::move(id);
  spec.kind = type_name<ActorClass>();
  spec.mailbox = ref.mailbox();
  spec.make = [args...](Context& context) {
    return std::unique_ptr<ActorBase>(new ActorClass(context, args...));
  };
  return spec;
}

}  // namespace shoal
