#include "actors/controllers/replicaset/replicaset.hpp"

#include "actors/controllers/framework/pod_owners.hpp"

namespace shoal::controllers {
namespace {

template <class From, class To>
void copy_status(const From& from, To& to) {
  to.replicas = from.replicas;
  to.fullyLabeledReplicas = from.fullyLabeledReplicas;
  to.readyReplicas = from.readyReplicas;
  to.availableReplicas = from.availableReplicas;
  to.observedGeneration = from.observedGeneration;
  to.conditions.clear();
  for (const auto& condition : from.conditions) {
    auto& copy = to.conditions.emplace_back();
    copy.type = condition.type;
    copy.status = condition.status;
    copy.lastTransitionTime = condition.lastTransitionTime;
    copy.reason = condition.reason;
    copy.message = condition.message;
  }
}

apps::ReplicaSet as_replica_set(const core::ReplicationController& controller) {
  apps::ReplicaSet set;
  set.metadata = controller.metadata;
  set.spec.replicas = controller.spec.replicas;
  set.spec.minReadySeconds = controller.spec.minReadySeconds;
  set.spec.selector.emplace().matchLabels = controller.spec.selector;
  if (controller.spec.template_) set.spec.template_ = *controller.spec.template_;
  copy_status(controller.status, set.status);
  return set;
}

objects::Operation write_status(apps::ReplicaSet next) {
  core::ReplicationController controller;
  controller.metadata = std::move(next.metadata);
  controller.spec.replicas = next.spec.replicas;
  controller.spec.minReadySeconds = next.spec.minReadySeconds;
  controller.spec.selector = std::move(next.spec.selector->matchLabels);
  controller.spec.template_ = std::move(next.spec.template_);
  copy_status(next.status, controller.status);
  return objects::update_status_of(std::move(controller));
}

}  // namespace

ReplicationController::Observed ReplicationController::observe(const objects::View& view,
                                                               const ObjectName& object,
                                                               KeptOutlines* kept) {
  const auto controller = view.get<core::ReplicationController>(object.namespace_, object.name);
  if (!controller) return {};
  auto observed = ReplicaSetController::observe_pods(
      view,
      {std::make_shared<const apps::ReplicaSet>(as_replica_set(*controller)), controller.revision},
      kept);
  observed.kind = &objects::View::kind_of<core::ReplicationController>();
  observed.write_status = write_status;
  observed.counts_terminating = false;
  return observed;
}

objects::Plan ReplicationController::reconcile(Observed observed, const Inputs& inputs) {
  return ReplicaSetController::reconcile(std::move(observed), inputs);
}

std::vector<Watch> ReplicationController::watches() {
  return {watch<core::Pod>(enqueue_pod_owners<core::ReplicationController>)};
}

}  // namespace shoal::controllers
