#pragma once
// ReadWatches turns the recorded reads of a shard's reconciles into watches. A reconcile reads a
// snapshot, and its reads are known only when it ends. By then the shard has already handled later
// changes, so record() checks these again. Not thread safe.

#include "actors/controllers/framework/dependency_index.hpp"
#include "actors/controllers/runner/messages.hpp"
#include "storage/objects/quarantine.hpp"

namespace shoal::controllers {

class ReadWatches {
 public:
  explicit ReadWatches(std::shared_ptr<const ShardSetup> shard) : shard_(std::move(shard)) {}

  // `seen`: the shard has handled the changes up to this revision. If one of them has outdated the
  // reads, returns its revision; the object must then be enqueued.
  std::optional<Revision> record(const ObjectName& name, const Reconciliation& reconciliation,
                                 Revision seen);
  // The result must be enqueued, unless a reconcile that includes the change is under way.
  std::vector<ObjectName> take_affected(const store::Change& change, const objects::View& view,
                                        const objects::Quarantine& quarantine);
  // All resources that any reconcile has read.
  const store::ResourceFilter& resources() const { return resources_; }

 private:
  std::optional<Revision> search(const ObjectName& name, const Reconciliation& reconciliation,
                                 Revision seen) const;

  std::shared_ptr<const ShardSetup> shard_;
  DependencyIndex index_;
  store::ResourceFilter resources_;
};

}  // namespace shoal::controllers
