#pragma once
// Creates a VolumeAttachment for each node whose pods need a CSI volume, and deletes it when the
// node has unmounted the volume. The driver's attacher does the work. Pure.
//
// A node mounts a volume only while its status lists it in both volumesInUse and volumesAttached.
// One transaction deletes the attachment and the entry in volumesAttached, so it is refused if the
// node has added the volume to volumesInUse meanwhile.

#include "actors/controllers/attach_detach/csi_volume.hpp"
#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/core/node.hpp"

namespace shoal::controllers {

// How long a volume stays attached to a node that is not Ready and may still have it mounted.
inline constexpr Duration unmount_wait_max = std::chrono::minutes(6);

struct AttachDetachController {
  static constexpr std::string_view name = "attachdetach";
  struct OnNode {
    objects::Typed<core::Node> node;
    objects::Typed<storage::VolumeAttachment> attachment;
    objects::Typed<core::PersistentVolume> wanted;  // set if a pod of the node needs it
  };
  // Of all objects with the same unique name, only one is reconciled: the first PersistentVolume,
  // or else the first attachment. Two plans can therefore never attach a volume at the same time.
  struct Observed {
    std::string unique_name;
    std::map<NodeName, OnNode> nodes;
  };
  static std::vector<const schema::Kind*> primaries();
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
