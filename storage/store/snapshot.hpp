#pragma once
// Snapshot: all current objects at one revision. It is immutable, and creating and copying it takes
// O(1). Any thread may read it for any time. It keeps only those old objects in memory that were
// replaced since. Pure.

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "storage/store/object.hpp"

namespace shoal::store {

struct SnapshotState;  // the persistent trees, see snapshot_state.hpp

class Snapshot {
 public:
  Snapshot();  // empty, revision 0
  explicit Snapshot(std::shared_ptr<const SnapshotState> state);

  // The revision of the last change in the snapshot, and the index of the last log entry.
  Revision revision() const;
  LogIndex applied() const;

  // Returns null if the object does not exist. Takes less than a microsecond.
  ObjectPtr get(std::string_view key) const;

  // Visits the objects whose key starts with `prefix` and is greater than `after`, in key order,
  // until `visit` returns false.
  void scan(std::string_view prefix, std::string_view after,
            const std::function<bool(const ObjectPtr&)>& visit) const;
  size_t count(std::string_view prefix) const;
  // Returns the revision of the last change of a resource, given by ResourceFilter::bit_of(). It
  // can be too high, because resources may share a bit, but never too low. Between two snapshots
  // with the same value, no object of the resource has changed.
  Revision last_change(uint16_t bit) const;

  // Visits the objects that have this index key, in key order, for example by_index("node", "n1").
  void by_index(std::string_view index, std::string_view value,
                const std::function<bool(const ObjectPtr&)>& visit) const;
  // Visits the objects that name this owner, by namespace and then by key. A reference does not
  // reach into another namespace. Only a cluster-scoped owner, whose namespace is empty, has
  // dependents in all namespaces and among cluster-scoped objects.
  void dependents(std::string_view owner_namespace, std::string_view owner_uid,
                  const std::function<bool(const ObjectPtr&)>& visit) const;

  // Replicated records that are not API objects (docs/internals/formats.md).
  ShardEpoch shard_epoch(std::string_view shard) const;
  NodeEpoch node_epoch(std::string_view node) const;
  uint64_t placement_sequence(std::string_view node) const;
  NodeName shard_host(std::string_view shard) const;  // empty: no node has hosted it yet
  int64_t counter(std::string_view counter) const;
  std::string claim_holder(std::string_view pool, std::string_view value) const;  // empty: free
  // The claimed values of a pool, in order, until `visit` returns false.
  void claims(
      std::string_view pool,
      const std::function<bool(std::string_view value, std::string_view holder)>& visit) const;
  uint64_t origin_instance(std::string_view origin) const;  // 0: the origin was never opened
  uint32_t feature_level() const;  // log::level_first until it is raised for the first time
  bool skipped(LogIndex entry) const;
  ClusterEpoch cluster_epoch() const;

 private:
  std::shared_ptr<const SnapshotState> state_;
};

}  // namespace shoal::store
