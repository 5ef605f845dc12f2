#include "actors/controllers/attach_detach/csi_volume.hpp"

#include <algorithm>

#include "actors/controllers/persistent_volume/local_path.hpp"
#include "schema/base/sha256.hpp"
#include "schema/kinds/replicated/replicated_names.hpp"

namespace shoal::controllers {
namespace {

struct AttachmentIndex {
  static constexpr std::string_view sources[] = {"storage.k8s.io/volumeattachments/"};
  static AttachmentIndex derive(const objects::View& view) {
    AttachmentIndex index;
    for (const auto& each : view.list<storage::VolumeAttachment>(""))
      if (const auto* volume = each->metadata.annotations.get(attached_volume_key))
        index.by_volume[*volume].push_back(each);
    return index;
  }
  std::map<std::string, std::vector<objects::Typed<storage::VolumeAttachment>>> by_volume;
};

}  // namespace

bool has_csi_driver(const core::PersistentVolume& volume) {
  return volume.spec.csi && !local_folder_of(volume) &&
         volume.spec.csi->driver != replicated::driver_name;
}

bool needs_attachment(const objects::View& view, const core::PersistentVolume& volume) {
  if (!has_csi_driver(volume)) return false;
  const auto driver = view.get<storage::CSIDriver>("", volume.spec.csi->driver);
  return !driver || driver->spec.attachRequired.value_or(true);
}

bool allows_many_nodes(const core::PersistentVolume& volume) {
  return std::ranges::any_of(volume.spec.accessModes,
                             [](const std::string& mode) { return mode.ends_with("Many"); });
}

std::string unique_volume_name(const std::string& driver, const std::string& handle) {
  return "kubernetes.io/csi/" + driver + "^" + handle;
}

std::string attachment_name(const core::CSIPersistentVolumeSource& source,
                            const std::string& node) {
  return "csi-" + sha256_hex(source.volumeHandle + source.driver + node);
}

std::vector<objects::Typed<storage::VolumeAttachment>> attachments_of(
    const objects::View& view, const std::string& unique_name) {
  const auto index = view.derived<AttachmentIndex>();
  const auto found = index->by_volume.find(unique_name);
  if (found == index->by_volume.end()) return {};
  return found->second;
}

}  // namespace shoal::controllers
