#pragma once
// Carries out the moves of a ReplicaSet's pods (actors/objects/pod_move.hpp). Pure.

#include "actors/controllers/replicaset/replicaset.hpp"

namespace shoal::controllers {

// Takes the moving pods out of `active`, so that they get replacements. Plans the end of those that
// are no longer needed, and returns the others, which stand in for unavailable pods.
ReplicaSetController::Pods plan_moves(const apps::ReplicaSet& set,
                                      ReplicaSetController::Pods& active, const Inputs& inputs,
                                      objects::Plan& plan);

// A pod and its replacement count as one replica. Otherwise a rolling update would take the second
// one for spare capacity.
void count_stand_ins(const apps::ReplicaSet& set, const ReplicaSetController::Pods& stand_ins,
                     const Inputs& inputs, apps::ReplicaSetStatus& status);

}  // namespace shoal::controllers
