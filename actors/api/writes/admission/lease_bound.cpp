// The plugin LeaseBoundPods, which Kubernetes does not have. A node decides whether to fence a pod
// when it starts the pod, so the annotation must not change later. plan_binding() checks bindings.

#include "schema/kinds/core/lease_bound.hpp"
#include "actors/api/writes/admission/plugins.hpp"

namespace shoal::api {

Status check_lease_bound(AdmissionRequest& request) {
  if (!request.object || !request.object->is<core::Pod>()) return {};
  const auto& pod = request.object->as<core::Pod>();
  if (request.old) {
    if (core::is_lease_bound(pod) == core::is_lease_bound(request.old->as<core::Pod>())) return {};
    return refuse(request,
                  "the annotation shoal.dev/lease-bound cannot be changed; create the pod again");
  }
  const auto* value = pod.metadata.annotations.get(core::lease_bound_annotation);
  if (!value || *value == "true" || *value == "false") return {};
  return refuse(request, R"(the annotation shoal.dev/lease-bound must be "true" or "false")");
}

}  // namespace shoal::api
