// The plugin DefaultTolerationSeconds. Pods stay on a node that is not ready or not reachable for a
// limited time, unless they say something else.

#include "actors/api/writes/admission/plugins.hpp"
#include "schema/kinds/core/lease_bound.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/tolerations.hpp"

namespace shoal::api {
namespace {

// Like Kubernetes, this adds nothing if the pod has any toleration for the taint.
void add_toleration(core::Pod& pod, std::string_view taint, shoal::Duration tolerated) {
  for (const auto& toleration : pod.spec.tolerations)
    if (covers(toleration, taint, "NoExecute")) return;
  auto& added = pod.spec.tolerations.emplace_back();
  added.key = taint;
  added.operator_ = "Exists";
  added.effect = "NoExecute";
  added.tolerationSeconds = std::chrono::duration_cast<std::chrono::seconds>(tolerated).count();
}

}  // namespace

// A client that replaces the tolerations of a pod does not know those that were added when the pod
// was created. A toleration cannot be removed, so updates add them again.
Status add_default_tolerations(AdmissionRequest& request) {
  if (!request.creates<core::Pod>() && !request.updates<core::Pod>()) return {};
  auto& pod = request.object->as<core::Pod>();
  add_toleration(pod, "node.kubernetes.io/not-ready", request.context.not_ready_toleration);
  auto unreachable = request.context.unreachable_toleration;
  // A node that is cut off kills such a pod when its lease ends, so waiting would save nothing.
  if (core::is_lease_bound(pod))
    unreachable = std::min<shoal::Duration>(unreachable, core::pod_lease_duration);
  add_toleration(pod, "node.kubernetes.io/unreachable", unreachable);
  return {};
}

}  // namespace shoal::api
