#pragma once
// Carries out the moves of a ReplicaSet's pods (storage/objects/pod_move.hpp). Pure.

#include "actors/controllers/replicaset/replicaset.hpp"

namespace shoal::controllers {

// Takes the pods of dead nodes out of `active`, so that they get replacements. Deletes those that
// are no longer needed, and cancels the moves of those whose node has returned. Call it first.
struct LostPods {
  int32_t kept = 0;      // they still wait for their replacements
  int32_t returned = 0;  // they will be active again in the next reconcile
};
LostPods plan_lost_pods(const ReplicaSetController::Observed& observed,
                        ReplicaSetController::Pods& active, const Inputs& inputs,
                        objects::Plan& plan);

// Takes the moving pods out of `active`, so that they get replacements. Deletes those that are no
// longer needed, and returns the others, which serve until their replacements are available.
ReplicaSetController::Pods plan_moves(const ReplicaSetController::Observed& observed,
                                      ReplicaSetController::Pods& active, const Inputs& inputs,
                                      objects::Plan& plan);

// A pod and its replacement count as one replica. Otherwise a rolling update would take the second
// one for spare capacity.
void count_stand_ins(const apps::ReplicaSet& set, const ReplicaSetController::Pods& stand_ins,
                     const Inputs& inputs, apps::ReplicaSetStatus& status);

}  // namespace shoal::controllers
