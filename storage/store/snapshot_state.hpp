#pragma once
// SnapshotState: the immutable trees behind a Snapshot. The applier creates a new one for each
// step; once published, it never changes. Pure.

#include <array>
#include <string>

#include "storage/log/level/feature_level.hpp"
#include "storage/store/record_entry.hpp"
#include "storage/store/resource_filter.hpp"
#include "storage/store/snapshot.hpp"
#include "storage/store/tree.hpp"

namespace shoal::store {

struct ObjectKey {
  std::string_view operator()(const ObjectPtr& object) const { return object->key; }
};
struct IndexEntry {
  std::string key;  // index, 0x00, value, 0x00, object key
  ObjectPtr object;
};
struct IndexEntryKey {
  std::string_view operator()(const IndexEntry& entry) const { return entry.key; }
};

using ObjectTree = Tree<ObjectPtr, ObjectKey>;
using IndexTree = Tree<IndexEntry, IndexEntryKey>;

struct SnapshotState {
  // Keeps the nodes of the trees alive.
  std::shared_ptr<ReclaimEpoch> reclaim_epoch = std::make_shared<ReclaimEpoch>();
  ObjectTree objects;
  // Each update of an object replaces its entries. That costs less than searching `objects` for
  // each entry that is read, because agents and controllers read all their pods after a change.
  IndexTree indexes;
  RecordTree records;
  Revision revision;
  LogIndex applied;
  ClusterEpoch cluster_epoch;
  uint32_t feature_level = log::level_first;
  // Indexed by the bit of a resource, see Snapshot::last_change. Not stored: after a load, each
  // value is the revision of the loaded state.
  std::array<Revision, ResourceFilter::bits> last_changes = {};
  // On a worker: the sorted prefixes of the only resources that may be read. Null on a replica.
  std::shared_ptr<const std::vector<std::string>> readable;
};

std::string index_entry(const log::IndexKey& key, std::string_view object_key);

}  // namespace shoal::store
