#pragma once
// Annotations that switch on behaviour which Kubernetes does not have.

#include <string_view>

namespace shoal {

// On a StatefulSet, with the value "true": a pod that is not ready is replaced as soon as the
// template has changed. Otherwise, as in Kubernetes, the update waits until the pod is ready, and
// somebody has to delete a pod whose old template can never become ready.
inline constexpr std::string_view replace_unready_annotation = "shoal.dev/replace-unready-pods";

}  // namespace shoal
