#include "actors/controllers/runner/read_watches.hpp"

#include "schema/kinds/common/meta.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/outline.hpp"
#include "storage/objects/quarantine_records.hpp"

namespace shoal::controllers {
namespace {

constexpr size_t searched_changes_max = 4096;  // with more, the object is reconciled again

DependencyIndex::LabelsOf labels_from(const ShardSetup& shard, const objects::View& view,
                                      const objects::Quarantine& quarantine) {
  return [&](const store::ObjectPtr& object) -> std::optional<schema::Labels> {
    if (!quarantine.skipped().empty() &&
        (quarantine.skips(object->key) || objects::is_held(view, component_of(shard.row), *object)))
      return std::nullopt;
    const WorkMark mark = quarantine.mark(object->key);
    const auto kind = kind_of_key(view, object->key);
    const auto& outline = objects::pod_outline_kind();
    const bool is_pod = kind.get() == &objects::whole_kind(outline);
    const auto box = shard.setup->cache->get(is_pod ? outline : *kind, object);
    if (!box) return std::nullopt;
    return objects::metadata_of(*kind, *box).labels;
  };
}

}  // namespace

std::optional<Revision> ReadWatches::record(const ObjectName& name,
                                            const Reconciliation& reconciliation, Revision seen) {
  for (const auto& read : reconciliation.reads) resources_.add(store::ResourceFilter::of(read.key));
  index_.set(name, reconciliation.revision, reconciliation.reads);
  if (reconciliation.reads.empty() || seen <= reconciliation.revision) return std::nullopt;
  return search(name, reconciliation, seen);
}

std::optional<Revision> ReadWatches::search(const ObjectName& name,
                                            const Reconciliation& reconciliation,
                                            Revision seen) const {
  const objects::View view = shard_->setup->view();
  std::vector<RecordedRead> reads;
  store::ResourceFilter resources;
  for (const auto& read : reconciliation.reads) {
    const Revision changed = view.snapshot().last_change(store::ResourceFilter::bit_of(read.key));
    if (view.revision() >= seen && changed <= reconciliation.revision) continue;
    reads.push_back(read);
    resources.add(store::ResourceFilter::of(read.key));
  }
  if (reads.empty()) return std::nullopt;
  const auto changes =
      shard_->setup->replica->changes_of(resources, reconciliation.revision, searched_changes_max);
  if (!changes.ok() || changes->through < seen) return seen;
  DependencyIndex own;
  own.set(name, reconciliation.revision, reads);
  const objects::Quarantine quarantine(view, component_of(shard_->row));
  const auto labels_of = labels_from(*shard_, view, quarantine);
  for (const auto& change : changes->changes) {
    if (change.revision > seen) break;
    if (!own.take_affected(change, labels_of).empty()) return change.revision;
  }
  return std::nullopt;
}

std::vector<ObjectName> ReadWatches::take_affected(const store::Change& change,
                                                   const objects::View& view,
                                                   const objects::Quarantine& quarantine) {
  if (index_.bytes() == 0) return {};
  return index_.take_affected(change, labels_from(*shard_, view, quarantine));
}

}  // namespace shoal::controllers
