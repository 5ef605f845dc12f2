#pragma once
// The controller of the class `replicated` (docs/internals/replicated-volumes.md). It only writes
// objects; the nodes talk to Ceph. It reconciles four kinds:
//
//   StoragePool            creates the class, and reserves space for one volume at a time
//   PersistentVolumeClaim  provisions, clones and expands its volume
//   PersistentVolume       deletes the data if the reclaim policy says so; prepares a restore
//   ReplicatedVolume       chooses the writer
//
// Pure.

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/core/persistent_volume.hpp"

namespace shoal::controllers {

struct ReplicatedVolumeController {
  static constexpr std::string_view name = "replicated-volume";
  // The four decisions have few inputs in common, so each reads its own.
  struct Observed {
    objects::View view;
    ObjectName object;
  };
  static std::vector<const schema::Kind*> primaries();
  static Observed observe(const objects::View& view, const ObjectName& object) {
    return {view, object};
  }
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

// Returns a volume for this claim, without a reclaim policy. `name` is also its handle.
core::PersistentVolume replicated_volume_for(const core::PersistentVolumeClaim& claim,
                                             const std::string& name);

}  // namespace shoal::controllers
