#pragma once
// ReplicationController reconciles the kind with this name, the predecessor of ReplicaSet. It
// converts each object to a ReplicaSet, and uses the code of ReplicaSetController. Pure.

#include "actors/controllers/replicaset/replicaset.hpp"
#include "schema/kinds/core/replication.hpp"

namespace shoal::controllers {

struct ReplicationController {
  static constexpr std::string_view name = "replication";
  using Primary = core::ReplicationController;
  using Observed = ReplicaSetController::Observed;
  static Observed observe(const objects::View& view, const ObjectName& object,
                          KeptOutlines* kept = nullptr);
  static objects::Plan reconcile(Observed observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
