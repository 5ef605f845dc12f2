#include "storage/store/batch.hpp"

#include <algorithm>

#include "storage/store/machine.hpp"

namespace shoal::store {
namespace {

ObjectPtr held_copy(const Object& object, const Object* before, SharedBases& bases) {
  auto held = std::make_shared<DeltaObject>();
  static_cast<Object&>(*held) = object;
  bases.hold(*held, object.raw_encoding, object.raw_body.view(), before);
  return held;
}

// All changes have the revision of the batch. Only the last one is marked as the end of its
// transaction, so that no reader of the window stops between two of them.
std::vector<HistoryEntry> history_of(const Applied& applied) {
  std::vector<HistoryEntry> history;
  for (const Change& each : applied.changes) history.push_back({each, applied.revision, {}});
  if (!history.empty()) history.back().transaction_last = applied.revision;
  return history;
}

}  // namespace

Applied Store::apply(const Batch& batch) {
  auto& machine = *machine_;
  auto& state = machine.state;
  const bool continues = bool(state.applied);
  Applied applied;
  applied.index = batch.applied;
  applied.revision = batch.revision;
  // Values that were derived from the old objects must expire even if the revision has not risen.
  const Revision stamp = std::max(batch.revision, std::ranges::max(state.last_changes).next());
  for (const std::string& key : batch.removed)
    if (const auto before = machine.object(key)) machine.change(key, before, {}, stamp, applied);
  for (const Object& object : batch.objects) {
    const auto before = machine.object(object.key);
    machine.change(object.key, before, held_copy(object, before.get(), machine.bases), stamp,
                   applied);
  }
  for (Change& each : applied.changes) each.revision = batch.revision;
  for (const RecordEntry& record : batch.records)
    state.records.put(std::make_shared<const RecordEntry>(record), machine.edit());
  if (!batch.readable.empty())
    state.readable = std::make_shared<const std::vector<std::string>>(batch.readable);
  machine.applied_index = state.applied = batch.applied;
  state.revision = batch.revision;
  state.cluster_epoch = batch.cluster_epoch;
  state.feature_level = batch.feature_level;
  if (!continues) machine.window.reset(batch.revision);
  machine.publish();
  if (continues) machine.window.append(history_of(applied));
  if (const Revision due = machine.window.horizon_due({}, batch_history_bytes_max))
    machine.window.compact(due);
  return applied;
}

}  // namespace shoal::store
