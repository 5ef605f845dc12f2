#pragma once
// The VolumeSnapshots of replicated volumes. The data of a snapshot is a ReplicatedVolume that
// begins as a copy and is never attached. Once the pool works, this controller installs the
// definitions and a class, unless they exist. It ignores the objects of other drivers, and uses the
// same names and values as Kubernetes' snapshot controller, so that both can run. Pure.

#include "actors/controllers/replicated_volume/replicated_volume.hpp"

namespace shoal::controllers {

struct VolumeSnapshotController {
  static constexpr std::string_view name = "volume-snapshot";
  using Observed = ReplicatedVolumeController::Observed;
  static std::vector<const schema::Kind*> primaries();
  static Observed observe(const objects::View& view, const ObjectName& object) {
    return {view, object};
  }
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
