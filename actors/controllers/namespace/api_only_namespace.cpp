#include "actors/controllers/namespace/api_only_namespace.hpp"

#include "schema/kinds/core/pod.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

bool waits_for_node(const core::Pod& pod) {
  return pod.metadata.deletionTimestamp.is_zero() ||
         pod.metadata.deletionGracePeriodSeconds.value_or(0) > 0;
}

}  // namespace

ApiOnlyNamespaceController::Observed ApiOnlyNamespaceController::observe(const objects::View& view,
                                                                         const ObjectName& object) {
  Observed observed{NamespaceController::observe(view, object), {}};
  // Only the content of a deleted namespace is of interest.
  if (observed.namespace_.content.kinds.empty()) return observed;
  view.each(objects::View::kind_of<core::Pod>(), object.name, [&](const objects::BoxPtr& box) {
    if (waits_for_node(box->as<core::Pod>())) observed.pods.push_back(box);
    return observed.pods.size() < content_at_once_max;
  });
  return observed;
}

objects::Plan ApiOnlyNamespaceController::reconcile(const Observed& observed,
                                                    const Inputs& inputs) {
  const auto& namespace_ = observed.namespace_.namespace_;
  if (!namespace_ || namespace_->metadata.deletionTimestamp.is_zero()) return {};
  objects::Plan plan;
  const auto deleted =
      inputs.times->began("deleted", wall_of(namespace_->metadata.deletionTimestamp));
  if (const Duration left = deleted + shown_terminating - inputs.now; left > Duration(0)) {
    plan.requeue_after = left;
    return plan;
  }
  if (observed.pods.empty())
    return NamespaceController::remove_content(observed.namespace_, inputs);
  for (const auto& pod : observed.pods) {
    auto removal = objects::remove_of(pod->as<core::Pod>());
    removal.grace_s = 0;
    plan.units.push_back(
        objects::unit_of(std::move(removal), "empty namespace " + namespace_->metadata.name));
  }
  plan.requeue_after = Duration(0);
  return plan;
}

}  // namespace shoal::controllers
