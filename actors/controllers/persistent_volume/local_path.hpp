#pragma once
// The built-in provisioner: each volume is a folder on the node that the scheduler has chosen for
// its first pod. This controller only writes objects. The node creates the folder and records
// that in an annotation. When the volume is being deleted, the node deletes the folder and removes
// a finalizer. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/storage/storage.hpp"

namespace shoal::controllers {

struct LocalPathProvisioner {
  static constexpr std::string_view name = "local-path";
  struct Observed {
    objects::Typed<core::PersistentVolumeClaim> claim;  // that waits for this provisioner
    objects::Typed<storage::StorageClass> storage_class;
    objects::Typed<core::PersistentVolume> volume;  // of this provisioner; instead of a claim
    objects::Typed<core::Node> node;
  };
  static std::vector<const schema::Kind*> primaries();
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

// Creates the default class `local-path` if the cluster has no StorageClass at all.
objects::Plan plan_local_path_class(const objects::View& view);

// Returns a volume for this claim, without a reclaim policy. It and its folder have this name.
core::PersistentVolume local_volume(const core::PersistentVolumeClaim& claim, const core::Node& on,
                                    const std::string& name);

inline constexpr std::string_view folder_created_key = "shoal.dev/folder-created";

struct LocalFolder {
  std::string node;
  std::string name;  // one component of a path
};
// Returns nothing unless this is a valid volume of this provisioner.
std::optional<LocalFolder> local_folder_of(const core::PersistentVolume& volume);
// Whether the folder was created. From then on, a missing folder means that the data is lost.
bool has_folder(const core::PersistentVolume& volume);
objects::Plan finish_creation(core::PersistentVolume volume);
// Whether the node must delete the folder now, and then carry out finish_deletion().
bool awaits_deletion(const core::PersistentVolume& volume);
objects::Plan finish_deletion(core::PersistentVolume volume);

}  // namespace shoal::controllers
