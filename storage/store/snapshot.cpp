#include "storage/store/snapshot.hpp"

#include <algorithm>
#include <stdexcept>

#include "storage/engine/engine.hpp"
#include "storage/planted/planted.hpp"
#include "storage/store/binary.hpp"
#include "storage/store/key.hpp"
#include "storage/store/snapshot_state.hpp"

namespace shoal::store {
namespace {

uint64_t number(const RecordTree& records, std::string_view prefix, std::string_view name) {
  const auto* found = find_record(records, prefix, name);
  return found ? found->number : 0;
}

std::string text(const RecordTree& records, std::string_view prefix, std::string_view name) {
  const auto* found = find_record(records, prefix, name);
  return found ? found->text : std::string();
}

// On a worker, an empty result would claim that no such object exists. The empty prefix stands for
// all objects that the node has.
void check_readable(const SnapshotState& state, std::string_view key) {
  if (!state.readable || key.empty()) return;
  const auto after = std::ranges::upper_bound(*state.readable, key, std::less<>());
  if (after != state.readable->begin() && key.starts_with(*std::prev(after))) return;
  const KeyParts parts = split_key(key);
  throw std::logic_error("a worker cannot read " + std::string(parts.plural) +
                         (parts.group.empty() ? "" : ".") + std::string(parts.group) +
                         ": only replicas have this kind");
}

}  // namespace

std::string index_entry(const log::IndexKey& key, std::string_view object_key) {
  std::string out;
  out.reserve(key.index.size() + key.value.size() + object_key.size() + 2);
  out.append(key.index).push_back('\0');
  out.append(key.value).push_back('\0');
  return out.append(object_key);
}

Snapshot::Snapshot() : state_(std::make_shared<const SnapshotState>()) {}
Snapshot::Snapshot(std::shared_ptr<const SnapshotState> state) : state_(std::move(state)) {}

Revision Snapshot::revision() const {
  return state_->revision;
}
LogIndex Snapshot::applied() const {
  return state_->applied;
}

ObjectPtr Snapshot::get(std::string_view key) const {
  check_readable(*state_, key);
  const auto* found = state_->objects.find(key);
  return found ? *found : nullptr;
}

void Snapshot::scan(std::string_view prefix, std::string_view after,
                    const std::function<bool(const ObjectPtr&)>& visit) const {
  check_readable(*state_, prefix);
  state_->objects.scan(std::max(prefix, after), [&](const ObjectPtr& object) {
    if (!object->key.starts_with(prefix)) return false;
    return object->key == after || visit(object);
  });
}

size_t Snapshot::count(std::string_view prefix) const {
  check_readable(*state_, prefix);
  const auto range = engine::prefix_range(prefix);
  const auto end = range.end.empty() ? state_->objects.size() : state_->objects.rank(range.end);
  return end - state_->objects.rank(range.first);
}

Revision Snapshot::last_change(uint16_t bit) const {
  return bit < state_->last_changes.size() ? state_->last_changes[bit] : state_->revision;
}

void Snapshot::by_index(std::string_view index, std::string_view value,
                        const std::function<bool(const ObjectPtr&)>& visit) const {
  if (state_->readable && index != "node")
    throw std::logic_error("a worker cannot find objects by the index " + std::string(index));
  const auto prefix = index_entry({std::string(index), std::string(value)}, "");
  state_->indexes.scan(prefix, [&](const IndexEntry& entry) {
    return entry.key.starts_with(prefix) && visit(entry.object);
  });
}

void Snapshot::dependents(std::string_view owner_namespace, std::string_view owner_uid,
                          const std::function<bool(const ObjectPtr&)>& visit) const {
  if (state_->readable) throw std::logic_error("a worker cannot find objects by their owner");
  if (!owner_namespace.empty() && !planted::on(planted::Bug::owner_in_any_namespace))
    return by_index(owner_index, owner_key(owner_uid, owner_namespace).value, visit);
  std::string prefix = index_entry(owner_key(owner_uid, ""), "");
  prefix.pop_back();  // the end of the value, so that any namespace may follow
  state_->indexes.scan(prefix, [&](const IndexEntry& entry) {
    if (!entry.key.starts_with(prefix)) return false;
    // A slash before the end of the value belongs to a longer uid.
    const size_t end = entry.key.find('\0', prefix.size());
    return entry.key.find('/', prefix.size()) < end || visit(entry.object);
  });
}

ShardEpoch Snapshot::shard_epoch(std::string_view shard) const {
  return {number(state_->records, record_key::shard, shard)};
}
NodeName Snapshot::shard_host(std::string_view shard) const {
  return text(state_->records, record_key::shard, shard);
}
NodeEpoch Snapshot::node_epoch(std::string_view node) const {
  return {number(state_->records, record_key::node, node)};
}
uint64_t Snapshot::placement_sequence(std::string_view node) const {
  return number(state_->records, record_key::placement, node);
}
int64_t Snapshot::counter(std::string_view counter) const {
  return static_cast<int64_t>(number(state_->records, record_key::counter, counter));
}
std::string Snapshot::claim_holder(std::string_view pool, std::string_view value) const {
  const auto* found = state_->records.find(claim_key(pool, value));
  return found ? (*found)->text : std::string();
}

void Snapshot::claims(
    std::string_view pool,
    const std::function<bool(std::string_view value, std::string_view holder)>& visit) const {
  const auto prefix = claim_key(pool, "");
  state_->records.scan(prefix, [&](const RecordPtr& record) {
    if (!record->key.starts_with(prefix)) return false;
    return visit(std::string_view(record->key).substr(prefix.size()), record->text);
  });
}

uint64_t Snapshot::origin_instance(std::string_view origin) const {
  return number(state_->records, record_key::origin, origin);
}
uint32_t Snapshot::feature_level() const {
  return state_->feature_level;
}
bool Snapshot::skipped(LogIndex entry) const {
  return find_record(state_->records, record_key::skip, ordered(entry.value)) != nullptr;
}
ClusterEpoch Snapshot::cluster_epoch() const {
  return state_->cluster_epoch;
}

}  // namespace shoal::store
