#pragma once
// Finds what a pod needs from drivers. Pure.

#include "actors/controllers/attach_detach/csi_volume.hpp"
#include "node/agent/plugins/rules/prepared.hpp"
#include "node/agent/plugins/rules/use.hpp"

namespace shoal::plugins {

struct Need {
  Use use;
  // The entries of spec.volumes or spec.resourceClaims that refer to it, and which are read-only.
  std::map<std::string, bool> entries;
  // The following fields are for volumes. An inline volume is described like a persistent one, but
  // has no claim.
  core::PersistentVolumeSpec spec;
  storage::CSIDriverSpec driver;
  objects::Typed<core::PersistentVolumeClaim> claim;
};

// A claim that is not bound yet does not count.
bool needs_drivers(const objects::View& view, const core::Pod& pod);
// Paths are below `kubelet_dir`. The error says why the pod cannot start yet.
Result<std::vector<Need>> needs_of(const objects::View& view, const core::Pod& pod,
                                   const std::string& kubelet_dir);

// Whether the resizer of the driver has enlarged the volume, and waits for the node.
bool awaits_expansion(const Need& need);
// Returns the write that reports the new size in the status of the claim.
objects::Operation finish_expansion(const Need& need);

}  // namespace shoal::plugins
