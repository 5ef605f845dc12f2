#pragma once
// A Deployment with the annotation shoal.dev/follow-config: "true" follows the ConfigMaps and
// Secrets that its pods use. Its ReplicaSets refer to immutable copies of them, whose names contain
// a hash of the content. A change is therefore a new template and is rolled out, while old pods
// keep the old values. The Deployment owns the copies; unused ones are deleted. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "schema/kinds/apps/apps.hpp"

namespace shoal::controllers {

struct ConfigCopies {
  // The Deployment with the template that its current ReplicaSet must have. Never stored.
  std::shared_ptr<const apps::Deployment> resolved;
  std::vector<AnyObject> missing;  // copies to create before that ReplicaSet
  std::vector<AnyObject> unused;
};

ConfigCopies observe_copies(const objects::View& view,
                            const objects::Typed<apps::Deployment>& deployment,
                            const std::vector<objects::Typed<apps::ReplicaSet>>& sets);
void plan_copies(const ConfigCopies& copies, const LastPlan& last, objects::Plan& plan);
// Enqueues the Deployments that follow a changed ConfigMap or Secret.
void enqueue_config_users(const ObjectChange& seen, const objects::View& view,
                          std::vector<ObjectName>& out);

}  // namespace shoal::controllers
