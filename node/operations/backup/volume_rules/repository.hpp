#pragma once
// The repositories of restic in the bucket, the volumes that they save, and which claims they
// cover. schema/messages/backup_repository.capnp explains the state of a repository. Pure.

#include "actors/cluster/backup/rules/volume_names.hpp"
#include "node/operations/backup/protocol/backup_repository.capnp.hpp"
#include "node/operations/backup/protocol/questions.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/replicated/replicated.hpp"
#include "storage/objects/view.hpp"

namespace shoal::backup {

// Repositories and Coverages of replicated volumes have this in place of a node.
inline constexpr const char* any_node = "(replicated)";
// A running attempt renews RepositoryState::alive_s after this time.
inline constexpr int64_t alive_every_s = 60;

// A repository as its ConfigMap describes it. The ConfigMap outlives the claim.
struct Repository : RepositoryState {
  // The end of the ConfigMap's name: a hash of the source and of Situation::series.
  std::string id;
  // Whether an entry of the ConfigMap is missing or malformed. `error` then names it, and the other
  // fields serve only to show that error. Brokers neither use nor change such a repository.
  bool is_damaged = false;

  bool has_open_request() const { return request != served_request; }
  bool last_has_changed() const {
    return !content.backups.empty() && content.backups.back().changed;
  }
  // Below the prefix of the bucket. Ends with a slash.
  std::string folder() const;
};

// A short form of the uid of a pushed image.
inline std::string mark_of(const meta::ObjectMeta& image) {
  constexpr size_t mark_length = 13;
  return image.uid.substr(0, mark_length);
}

// Returns the ConfigMap with this content, based on the one in the view.
core::ConfigMap config_map_of(const objects::View& view, const Repository& repository);
std::optional<Repository> find_repository(const objects::View& view, const std::string& id);
std::vector<Repository> all_repositories(const objects::View& view);

// A volume that a node can save, because its files are in a folder there.
struct Source {
  objects::Typed<core::PersistentVolume> volume;
  objects::Typed<core::PersistentVolumeClaim> claim;  // to which the volume is bound
  std::string node;    // that has the files; empty while a replicated volume is not mounted
  std::string folder;  // relative to that node's folder of volumes
  bool is_replicated = false;
  // The state of a replicated volume. Null unless the storage pool has that volume.
  objects::Typed<replicated::ReplicatedVolume> data = {};

  // Changes whenever a replicated volume is attached again. 0 for a local volume.
  int64_t epoch() const { return data ? data->status.writer.epoch : 0; }
  bool is_lost() const { return is_replicated && !data; }
};
// Returns nothing unless the volume is local or replicated, and belongs to a claim.
std::optional<Source> source_of(const objects::View& view, const std::string& volume);
// Returns the volume of the ticket if the node has had it without a break since the order.
std::optional<Source> held_source(const objects::View& view, const std::string& node,
                                  const Ticket& ticket);

// Whether the claim's annotation, or its being ephemeral, excludes it from backups.
bool is_excluded(const core::PersistentVolumeClaim& claim);
// Whether the deletion of the claim's namespace has begun. A claim that was deleted alone stays as
// long as a pod writes to it, and then needs its backups the most.
bool is_being_deleted(const objects::View& view, const core::PersistentVolumeClaim& claim);
// Returns NAMESPACE/NAME.
std::string full_name(const core::PersistentVolumeClaim& claim);

// The state of the backups of one claim, or of the pushed images of one node.
struct Coverage {
  std::string claim;                  // NAMESPACE/NAME; empty for images
  std::string node;                   // or any_node; empty: shoal cannot save its volume
  bool excluded = false;              // see is_excluded()
  std::optional<Repository> current;  // the one that was last used
  std::optional<Repository> best;     // the one with the newest good backup in the bucket
  bool is_lost = false;               // the storage pool does not have its volume
  bool is_being_deleted = false;      // see is_being_deleted()
  bool is_being_restored = false;     // its volume has restore_annotation
  std::string size;                   // of its volume, as a quantity
};
// Returns an entry for each claim that has or had a volume. `bucket` is a Bucket::location().
std::vector<Coverage> coverage_of_claims(const objects::View& view, const std::string& bucket);
// Returns an entry without a claim for each node that has pushed images.
std::vector<Coverage> coverage_of_images(const objects::View& view, const std::string& bucket);

}  // namespace shoal::backup
