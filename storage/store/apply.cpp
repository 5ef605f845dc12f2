#include <algorithm>
#include <utility>

#include "schema/base/check.hpp"
#include "schema/base/contains.hpp"
#include "storage/planted/marks.hpp"
#include "storage/planted/planted.hpp"
#include "storage/store/binary.hpp"
#include "storage/store/late_writes.hpp"
#include "storage/store/machine.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::store {
namespace {

Refusal refusal_of(const Status& status) {
  if (status.code() == Code::too_large) return Refusal::too_large;
  if (status.code() == Code::unavailable) return Refusal::format_level;
  return Refusal::malformed;
}

TransactionOutcome refused(Refusal refusal) {
  TransactionOutcome out;
  out.outcome.refusal = refusal;
  return out;
}

bool opens_itself(const log::Transaction& transaction, uint64_t have) {
  if (transaction.origin.instance <= have) return false;
  const log::Record opening =
      log::record::OriginOpen{transaction.origin.name, transaction.origin.instance};
  return contains(transaction.records, opening);
}

ObjectPtr make_object(const log::Write& write, Revision revision, const Object* before,
                      const Object* similar, SharedBases& bases) {
  auto object = std::make_shared<DeltaObject>();
  object->key = write.key;
  object->uid = write.uid;
  object->revision = revision;
  // An object with another uid is a new object, even if the key is the same.
  object->created = before && before->uid == write.uid ? before->created : revision;
  object->flags = write.flags;
  object->indexes = write.indexes;
  std::sort(object->indexes.begin(), object->indexes.end());
  object->indexes.erase(std::unique(object->indexes.begin(), object->indexes.end()),
                        object->indexes.end());
  // A slice would keep the whole entry in memory as long as this object exists.
  bases.hold(*object, write.encoding, write.body->view(), similar);
  return object;
}

}  // namespace

ObjectPtr Store::Machine::object(std::string_view key) const {
  const auto* found = state.objects.find(key);
  return found ? *found : nullptr;
}

void Store::Machine::change(const std::string& key, const ObjectPtr& before, ObjectPtr after,
                            Revision revision, Applied& applied) {
  static const std::vector<log::IndexKey> none;
  const auto& old_keys = before ? before->indexes : none;
  const auto& new_keys = after ? after->indexes : none;
  for (const auto& k : old_keys)
    if (!std::ranges::binary_search(new_keys, k)) state.indexes.remove(index_entry(k, key), edit());
  for (const auto& k : new_keys) state.indexes.put({index_entry(k, key), after}, edit());
  if (after)
    state.objects.put(after, edit());
  else
    state.objects.remove(key, edit());
  if (const auto bit = ResourceFilter::bit_of(key); bit < state.last_changes.size())
    state.last_changes[bit] = revision;
  applied.changes.push_back({revision, before, std::move(after)});
}

// Everything was checked before, so nothing can fail here, and no transaction is committed in part.
void Store::Machine::commit(const log::Transaction& transaction, StagedTransaction& staged,
                            Outcome& outcome, Applied& applied) {
  staged.commit_records(state.records, edit());
  for (auto& record : staged.take_changes()) applied.records.push_back(std::move(record));
  for (const auto& origin : staged.opened) origins.open(origin);
  for (const auto index : staged.skips)
    if (skipped.insert(index).second && index < applied.index) applied.must_rebuild = true;
  const auto first_change = applied.changes.size();
  Revision revision = registers.revision;
  for (const auto& write : transaction.writes) {
    revision = revision.next();
    const auto before = object(write.key);
    const auto* near = before ? &before : state.objects.near(write.key);
    const Object* similar = near ? near->get() : nullptr;
    change(write.key, before,
           write.body ? make_object(write, revision, before.get(), similar, bases) : nullptr,
           revision, applied);
  }
  for (const auto& key : staged.expired) {
    revision = revision.next();
    change(key, object(key), nullptr, revision, applied);
  }
  outcome.first = registers.revision.next();
  outcome.last = revision;
  SHOAL_CHECK(applied.changes.size() - first_change == revision.value - registers.revision.value,
              "each change has a revision of its own");
  for (auto i = first_change; i < applied.changes.size(); ++i)
    applied.recorded.push_back({applied.changes[i], outcome.first, outcome.last, registers.time});
  registers.revision = revision;
  state.revision = revision;
  registers.horizon = std::max(registers.horizon, staged.horizon);
  if (staged.feature_level) state.feature_level = applied.feature_level = staged.feature_level;
}

Outcome Store::Machine::attempt(const log::Transaction& transaction, Applied& applied) {
  StagedTransaction staged(state, applied.term);
  auto outcome = staged.check(transaction);
  if (!outcome.committed()) return outcome;
  if (is_late(transaction, state.records, applied.term)) {
    const auto* count = find_record(state.records, record_key::counter, late_commits_counter);
    staged.put_record(join(record_key::counter, late_commits_counter),
                      count ? count->number + 1 : 1);
  }
  commit(transaction, staged, outcome, applied);
  return outcome;
}

TransactionOutcome Store::Machine::apply_transaction(const Bytes& bytes, Applied& applied) {
  const auto decoded = log::decode_transaction(bytes, state.feature_level);
  if (!decoded) return refused(refusal_of(decoded.status()));
  const auto& transaction = *decoded;
  TransactionOutcome out{transaction.origin, transaction.sequence, {}, false};
  const auto* origin = find_record(state.records, record_key::origin, transaction.origin.name);
  const uint64_t instance = origin ? origin->number : 0;
  const bool opening = opens_itself(transaction, instance);
  // The planted bug spares the opening of an origin; otherwise no node could write after it joined.
  const bool forgets =
      planted::on(planted::Bug::write_repeated_after_retry) && transaction.sequence.value > 1;
  if (!opening && !forgets) {
    if (const auto known = origins.known(transaction.origin, transaction.sequence)) {
      out.outcome = *known;
      // After a restore no instance is open, but the next one must still exceed the last one.
      if (known->refusal == Refusal::origin) out.outcome.have = instance;
      out.repeated = known->refusal != Refusal::origin && known->refusal != Refusal::below_window;
      mark(planted::Mark::transaction_repeated, out.repeated);
      return out;
    }
  }
  out.outcome = attempt(transaction, applied);
  out.outcome.digest = digest_of(bytes);
  // If the opening of an origin was refused, there is no origin for which the outcome could be
  // recorded.
  out.remembered = !opening || out.outcome.committed();
  if (out.remembered) origins.remember(out.origin, out.sequence, out.outcome);
  return out;
}

// Called when the cluster was recovered or restored. Revisions, epochs and origins of the previous
// cluster epoch must not be valid any more.
void Store::Machine::begin_cluster_epoch(ClusterEpoch epoch, Applied& applied) {
  const bool first_life = !registers.cluster_epoch;
  registers.cluster_epoch = epoch;
  state.cluster_epoch = epoch;
  if (first_life) return;
  registers.revision.value += epoch_stride;
  state.revision = registers.revision;
  registers.horizon = registers.revision;
  origins.close_all();
  StagedTransaction raised(state, applied.term);
  state.records.scan("", [&](const RecordPtr& record) {
    const bool is_epoch =
        record->key.starts_with(record_key::shard) || record->key.starts_with(record_key::node);
    if (is_epoch) raised.put_record(record->key, record->number + epoch_stride, record->text);
    if (record->key.starts_with(record_key::origin))
      raised.put_record(record->key, record->number, "closed");
    return true;
  });
  raised.commit_records(state.records, edit());
  for (auto& change : raised.take_changes()) applied.records.push_back(std::move(change));
}

void Store::Machine::apply_entry(const Bytes& bytes, Applied& applied) {
  const auto entry = log::decode_entry(bytes, state.feature_level);
  if (!entry) {
    applied.outcomes.push_back(refused(refusal_of(entry.status())));
    return;
  }
  // Cluster epochs increase by one. If a damaged number were accepted, the cluster would refuse all
  // of its own later entries.
  const auto epoch = entry->cluster_epoch;
  if (epoch < registers.cluster_epoch || epoch > registers.cluster_epoch.next()) {
    applied.outcomes.assign(entry->transactions.size(), refused(Refusal::cluster_epoch));
    return;
  }
  if (epoch > registers.cluster_epoch) begin_cluster_epoch(epoch, applied);
  registers.time = std::max(registers.time, entry->time);
  applied.outcomes.reserve(entry->transactions.size());
  for (const auto& transaction : entry->transactions)
    applied.outcomes.push_back(apply_transaction(transaction, applied));
}

void Store::Machine::finish(Applied& applied, Visibility visibility) {
  SHOAL_CHECK(state.revision == registers.revision, "readers and the disk get the same revision");
  SHOAL_CHECK(applied.recorded.size() == applied.changes.size(), "each change enters the history");
  applied.revision = registers.revision;
  applied.state_hash = chain_hash(registers.state_hash, applied);
  registers.state_hash = applied.state_hash;
  applied.records.push_back({std::string(record_key::state), print_registers(registers)});
  applied_index = state.applied = applied.index;
  // Changes enter the watch window only when readers can see them.
  unseen.insert(unseen.end(), applied.recorded.begin(), applied.recorded.end());
  const bool cut = registers.horizon > window.horizon();
  if (visibility == Visibility::later && !cut) return;
  publish();
  window.append(std::exchange(unseen, {}));
  if (registers.horizon > window.horizon()) applied.compacted = window.compact(registers.horizon);
}

void Store::Machine::publish() {
  state.reclaim_epoch = state.reclaim_epoch->begin_next();
  auto next = std::make_shared<const SnapshotState>(state);
  ++edits;  // nodes created under the previous number are shared now and must not be changed
  Lock lock(mutex);
  published.swap(next);  // the previous state is released outside the lock
}

void Store::Machine::clear() {
  state.objects.clear(edit());
  state.indexes.clear(edit());
  state.records.clear(edit());
}

}  // namespace shoal::store
