#pragma once
// Finds out which objects the pods on a node use. Pure.

#include <string>

#include "actors/access/authorization/attributes.hpp"
#include "storage/objects/view.hpp"

namespace shoal::core {
struct Pod;
}

namespace shoal::api {

// Whether a pod on the node uses the object that `object` names: a Secret, ConfigMap,
// PersistentVolumeClaim, PersistentVolume, ServiceAccount or ResourceClaim. Also true for a pod on
// the node itself, and for a VolumeAttachment of the node.
bool node_uses(const objects::View& view, const std::string& node, const Attributes& object);

// Whether a pod uses any object of a resource: secrets, configmaps or persistentvolumeclaims.
bool uses_any(const core::Pod& pod, std::string_view resource);

}  // namespace shoal::api
