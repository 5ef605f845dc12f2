#pragma once
// The names and facts of a CSI volume on which the controller and the nodes must agree. Pure.

#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/storage/storage.hpp"
#include "storage/objects/view.hpp"

namespace shoal::controllers {

// False for local-path and replicated volumes, which have a `csi` source but no driver.
bool has_csi_driver(const core::PersistentVolume& volume);
// True for a volume of a driver, unless its CSIDriver says attachRequired: false.
bool needs_attachment(const objects::View& view, const core::PersistentVolume& volume);
bool allows_many_nodes(const core::PersistentVolume& volume);

// The name in volumesInUse and volumesAttached. Several PersistentVolumes can have the same one.
std::string unique_volume_name(const std::string& driver, const std::string& handle);
std::string attachment_name(const core::CSIPersistentVolumeSource& source, const std::string& node);

// This annotation holds the unique name on VolumeAttachments that the controller has created.
inline constexpr std::string_view attached_volume_key = "shoal.dev/volume";
std::vector<objects::Typed<storage::VolumeAttachment>> attachments_of(
    const objects::View& view, const std::string& unique_name);

}  // namespace shoal::controllers
