#pragma once
// DeploymentController runs a Deployment as a set of ReplicaSets. The current ReplicaSet has the
// Deployment's pod template. It replaces the older ones within the limits of maxSurge and
// maxUnavailable, or all at once with the strategy Recreate. Older ReplicaSets are kept with 0
// replicas for rollbacks. If the template is changed back to that of an older ReplicaSet, this one
// becomes the current one again and gets a new revision. Each reconcile makes one step, as in
// Kubernetes; the resulting status changes of the ReplicaSets trigger the next one. Pure.

#include <map>

#include "actors/controllers/deployment/config_copies.hpp"
#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/apps/apps.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::controllers {

struct DeploymentController {
  static constexpr std::string_view name = "deployment";
  using Primary = apps::Deployment;
  using Sets = std::vector<objects::Typed<apps::ReplicaSet>>;

  struct Observed {
    objects::Typed<apps::Deployment> deployment;
    Sets owned;    // ReplicaSets controlled by the Deployment
    Sets unowned;  // ReplicaSets in its namespace without a controller
    // Uids of owned ReplicaSets that still have unfinished pods, including pods being deleted.
    std::vector<Uid> with_pods;
    // During a rolling update: the outlines of the pods, by the uid of their ReplicaSet.
    std::map<Uid, std::vector<objects::Typed<core::Pod>>> pods;
    // Another ReplicaSet has the name of the one to be created.
    bool name_taken = false;
    // A replicated claim that makes a rolling update act like Recreate, or empty.
    std::string exclusive_claim;
    ConfigCopies copies;
    std::optional<std::string> rollback_cause;  // set if an automatic rollback is due
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
