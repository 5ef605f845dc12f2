#pragma once
// ReplicaSetController keeps the requested number of pods running. It adopts and releases pods
// according to its selector, creates missing pods, deletes surplus ones, and updates the status.
// Pure.
//
// Each pod is a unit of its own. Larger units would save little, because the leader writes
// thousands of transactions with one log entry anyway, and one refused pod must not block the
// others. After refusals, the controller starts slowly (slow_start.hpp).

#include <vector>

#include "actors/controllers/framework/controller.hpp"
#include "schema/base/time.hpp"
#include "schema/kinds/apps/apps.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/replication.hpp"
#include "storage/objects/operation.hpp"
#include "storage/objects/view.hpp"

namespace shoal::controllers {

struct ReplicaSetController {
  static constexpr std::string_view name = "replicaset";
  using Primary = apps::ReplicaSet;
  using Pods = std::vector<objects::Typed<core::Pod>>;

  struct Observed {
    objects::Typed<apps::ReplicaSet> set;
    Pods owned;  // its pods; those that need no update are outlines (objects/outline.hpp)
    // Its pods that are missing from `owned`, because they are available and need nothing
    // (settled_pods.hpp). Empty if pods may have to be chosen for deletion.
    std::vector<store::ObjectPtr> settled;
    Pods unowned;  // pods in its namespace without a controller
    // For each node, the number of active pods of all ReplicaSets with the same owner. Pods on
    // nodes with many are deleted first.
    api::StringMap<int32_t> related_on_node;
    bool most_nodes_are_unhealthy = false;  // set only if one of its pods is on a dead node
    // The kind of the object that `set` describes, and how its status is written. They differ for
    // ReplicationControllers, see replication.cpp.
    const schema::Kind* kind = &objects::View::kind_of<apps::ReplicaSet>();
    objects::Operation (*write_status)(apps::ReplicaSet next) =
        objects::update_status_of<apps::ReplicaSet>;
    bool counts_terminating = true;  // whether the status has terminatingReplicas
  };
  static Observed observe(const objects::View& view, const ObjectName& object,
                          KeptOutlines* kept = nullptr);
  static Observed observe_pods(const objects::View& view, objects::Typed<apps::ReplicaSet> set,
                               KeptOutlines* kept);
  static objects::Plan reconcile(Observed observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

// replication.cpp: ReplicationController reconciles the kind with this name, the predecessor of
// ReplicaSet. It converts each object to a ReplicaSet, and uses the code of ReplicaSetController.
struct ReplicationController {
  static constexpr std::string_view name = "replication";
  using Primary = core::ReplicationController;
  using Observed = ReplicaSetController::Observed;
  static Observed observe(const objects::View& view, const ObjectName& object,
                          KeptOutlines* kept = nullptr);
  static objects::Plan reconcile(Observed observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

// How long to wait before new pods replace those that failed at once: a node that has no room for a
// pod fails it, and its replacement would be failed just as quickly.

inline constexpr Duration creation_back_off_first = std::chrono::seconds(1);
inline constexpr Duration creation_back_off_max = std::chrono::minutes(5);

// The delay doubles with each pod that failed before any of its containers ran, since the last pod
// that did run. Zero means that pods may be created now. Wrong clocks of other nodes cannot extend
// the delay.
Duration creation_back_off(const std::vector<objects::Typed<core::Pod>>& owned, WallTime now);

}  // namespace shoal::controllers
