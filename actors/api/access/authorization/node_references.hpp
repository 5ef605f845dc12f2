#pragma once
// Finds out which objects the pods on a node use. Pure.

#include <string>
#include <vector>

#include "actors/api/access/authorization/attributes.hpp"
#include "storage/objects/view.hpp"

namespace shoal::core {
struct PersistentVolume;
struct Pod;
}  // namespace shoal::core

namespace shoal::api {

struct UsedObject {
  std::string_view resource;  // such as secrets
  std::string namespace_, name;
  bool operator==(const UsedObject&) const = default;
};

// The node itself creates its mirror pods, so they must not give it access to anything.
bool is_mirror(const core::Pod& pod);
// Returns the Secrets, ConfigMaps, claims and the ServiceAccount that a pod names; nothing for a
// mirror pod.
std::vector<UsedObject> objects_used_by(const core::Pod& pod);
// Returns the Secrets that a node needs to mount the volume.
std::vector<UsedObject> secrets_used_by(const core::PersistentVolume& volume);

// Whether a pod on the node uses the object that `object` names: a Secret, ConfigMap,
// PersistentVolumeClaim, PersistentVolume, ServiceAccount or ResourceClaim. Also true for a pod on
// the node itself, and for a VolumeAttachment of the node.
bool node_uses(const objects::View& view, const std::string& node, const Attributes& object);

// Whether a pod uses any object of a resource: secrets, configmaps or persistentvolumeclaims.
bool uses_any(const core::Pod& pod, std::string_view resource);

}  // namespace shoal::api
