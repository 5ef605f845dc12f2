#pragma once
// Repository describes one repository of restic in the bucket. It holds the backups of one volume,
// or of the pushed images of one node. Its ConfigMap outlives the claim. Pure.

#include "actors/cluster/backup/rules/volume_names.hpp"
#include "node/operations/backup/volume_rules/order.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/replicated/replicated.hpp"
#include "storage/objects/view.hpp"

namespace shoal::backup {

// Repositories and Coverages of replicated volumes have this in place of a node.
inline constexpr const char* any_node = "(replicated)";
inline constexpr int64_t alive_every_s = 60;

struct Repository {
  std::string id;
  std::string salt;  // random; the password is derived from it and a key of the replicas
  std::string node;
  std::string claim, claim_uid;  // NAMESPACE/NAME; empty for images
  // A restore creates the claim and its volume again from these. Commas separate the modes.
  std::string size, storage_class, access_modes, reclaim_policy;
  std::string claim_metadata;  // JSON with the labels and annotations
  int64_t created_s = 0;
  // Orders the repositories of the claims with one name. The one used last has the highest.
  int64_t rank = 0;
  int64_t cluster_epoch = 0;  // in which it was used

  // `shoal volume backup` writes a new `request`. The attempt that began with it copies it to
  // `served`. A backup is due while they differ.
  std::string request, served;
  int64_t attempts = 0;     // that have ended; also the number of the next one
  int64_t attempted_s = 0;  // when the last one ended
  int64_t failures = 0;     // in a row
  std::string error;        // of the last attempt
  // Not 0 from the start of a pod's command until one succeeds. The volume may have half a dump.
  int64_t command_unfinished = 0;

  // The running attempt. These stay if its node dies, so they count only while `alive_s` is recent.
  std::string activity;    // empty: none
  int64_t activity_s = 0;  // when that began
  int64_t alive_s = 0;     // renewed after alive_every_s

  GoodBackups backups;  // that the bucket still has; the newest last
  // The last good backup.
  std::string bucket;               // Bucket::location()
  int64_t good_s = 0;               // when it began
  int64_t bytes = 0;                // of its files
  std::vector<std::string> images;  // see mark_of()
  // Once a day, the check also reads a part of the data. The count selects the next part.
  int64_t reads = 0;
  int64_t read_s = 0;  // when that last succeeded

  bool last_has_changed() const { return !backups.empty() && backups.back().changed; }
  // Below the prefix of the bucket. Ends with a slash.
  std::string folder() const;
};

// A short form of the uid of a pushed image.
inline std::string mark_of(const meta::ObjectMeta& image) {
  return image.uid.substr(0, 13);
}

// Returns the ConfigMap with this content, based on the one in the view.
core::ConfigMap config_map_of(const objects::View& view, const Repository& repository);
std::optional<Repository> find_repository(const objects::View& view, const std::string& id);
std::vector<Repository> all_repositories(const objects::View& view);

// A volume that a node can save, because its files are in a folder there.
struct Source {
  objects::Typed<core::PersistentVolume> volume;
  objects::Typed<core::PersistentVolumeClaim> claim;
  std::string node, folder;  // a replicated volume has a node only while it is mounted
  bool is_replicated = false;
  objects::Typed<replicated::ReplicatedVolume> data = {};  // null unless the pool has it
  int64_t epoch() const { return data ? data->status.writer.epoch : 0; }
};
// Returns nothing unless the volume is of such a type and belongs to a claim.
std::optional<Source> source_of(const objects::View& view, const std::string& volume);
bool is_excluded(const core::PersistentVolumeClaim& claim);
// Whether the deletion of the claim's namespace has begun. A claim that was deleted alone stays as
// long as a pod writes to it, and then needs its backups the most.
bool is_being_deleted(const objects::View& view, const core::PersistentVolumeClaim& claim);
std::string full_name(const core::PersistentVolumeClaim& claim);

// The state of the backups of one claim.
struct Coverage {
  std::string claim;
  std::string node;  // empty: shoal cannot save its volume
  bool excluded = false;
  std::optional<Repository> current;  // the one that was last used
  std::optional<Repository> best;     // the one with the newest good backup in the bucket
  bool is_lost = false;               // the storage pool does not have its volume
  bool is_being_deleted = false;
  bool is_being_restored = false;
  std::string size;  // of its volume
};
// Returns an entry for each claim that has or had a volume. `bucket` is a Bucket::location().
std::vector<Coverage> coverage_of_claims(const objects::View& view, const std::string& bucket);
// Returns an entry without a claim for each node that has pushed images.
std::vector<Coverage> coverage_of_images(const objects::View& view, const std::string& bucket);

}  // namespace shoal::backup
