#pragma once
// Supervisors. A tree of actors is described as a value:
//
//   supervisor("controllers", {.strategy = Strategy::one_for_one}, {
//       worker<DeploymentActor>("deployment", deployments, store),
//       worker<JobActor>("job", jobs, store)})
//
// To add and remove children at run time, create a ref, pass it to the supervisor, and call
// start_child() or send StopChild:
//
//   SupervisorRef pods = make_supervisor_ref();
//   supervisor("pods", {.strategy = Strategy::simple_one_for_one}, {}, pods)
//   pods.start_child(worker<PodActor>("default/web-1", pod_ref, spec), reply);

#include <memory>
#include <string>
#include <vector>

#include "actors/runtime/supervision/supervision.capnp.hpp"
#include "schema/actor/actor_spec.hpp"

namespace shoal {

class RegisteredSpecs;

// An ActorSpec contains code, so it cannot be a part of a message. It is registered for the
// supervisor until the request is answered or lost, and StartChild names it. Thread safe.
class SupervisorRef : public Ref<SupervisorMail> {
 public:
  SupervisorRef() = default;  // refuses everything
  explicit SupervisorRef(std::shared_ptr<Mailbox> mailbox);

  // These send StartChild, like send() and send_unbounded().
  Delivery start_child(ActorSpec spec, Reply<Done> reply = {}) const;
  void start_child_unbounded(ActorSpec spec, Reply<Done> reply = {}) const;

  // For the supervisor.
  const std::shared_ptr<RegisteredSpecs>& specs() const { return specs_; }

 private:
  StartChild register_spec(ActorSpec spec, Reply<Done> reply) const;

  std::shared_ptr<RegisteredSpecs> specs_;
};

constexpr size_t supervisor_letters_max = 65536;

SupervisorRef make_supervisor_ref();
ActorSpec supervisor(std::string id, SupervisorFlags flags, std::vector<ActorSpec> children,
                     SupervisorRef ref = make_supervisor_ref());

}  // namespace shoal
