#pragma once
// Finds the PersistentVolume that a pod may use through a claim. Pure.

#include "actors/controllers/persistent_volume/volume_claims.hpp"
#include "schema/base/result.hpp"
#include "storage/objects/view.hpp"

namespace shoal::agent {

// `volume` is a persistentVolumeClaim or an ephemeral volume of the pod. The error says what the
// pod is waiting for, or that its node cannot reach the volume.
Result<objects::Typed<core::PersistentVolume>> bound_volume(const objects::View& view,
                                                            const core::Pod& pod,
                                                            const core::Volume& volume);

}  // namespace shoal::agent
