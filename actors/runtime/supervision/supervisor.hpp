#pragma once
// Supervisors. A tree of actors is described as a value:
//
//   supervisor("controllers", {.strategy = Strategy::one_for_one}, {
//       worker<DeploymentActor>("deployment", deployments, store),
//       worker<JobActor>("job", jobs, store)})
//
// To add and remove children at run time, create a ref, pass it to the supervisor, and send
// StartChild and StopChild to it:
//
//   SupervisorRef pods = make_supervisor_ref();
//   supervisor("pods", {.strategy = Strategy::simple_one_for_one}, {}, pods)
//   pods.send(StartChild{worker<PodActor>("default/web-1", pod_ref, spec), reply});

#include <string>
#include <vector>

#include "actors/runtime/supervision/supervision.capnp.hpp"
#include "schema/actor/actor_spec.hpp"

namespace shoal {

using SupervisorRef = Ref<SupervisorMail>;

constexpr size_t supervisor_letters_max = 65536;

SupervisorRef make_supervisor_ref();
ActorSpec supervisor(std::string id, SupervisorFlags flags, std::vector<ActorSpec> children,
                     SupervisorRef ref = make_supervisor_ref());

}  // namespace shoal
