#include "storage/store/staged_transaction.hpp"

#include <algorithm>
#include <limits>

#include "storage/log/transaction.hpp"
#include "storage/store/binary.hpp"

namespace shoal::store {

const Object* StagedTransaction::object(std::string_view key) const {
  const auto* found = state_.objects.find(key);
  return found ? found->get() : nullptr;
}

const RecordEntry* StagedTransaction::record(std::string_view key) const {
  if (const auto own = written_.find(key); own != written_.end()) return own->second.get();
  const auto* found = state_.records.find(key);
  return found ? found->get() : nullptr;
}

uint64_t StagedTransaction::number(std::string_view prefix, std::string_view name) const {
  const auto* found = record(join(prefix, name));
  return found ? found->number : 0;
}

bool StagedTransaction::refuse(Refusal refusal, uint64_t have) {
  outcome_.refusal = refusal;
  outcome_.have = have;
  return false;
}

void StagedTransaction::put_record(std::string key, uint64_t number, std::string text) {
  changes_.push_back({key, print_record(number, text)});
  written_[key] = std::make_shared<const RecordEntry>(RecordEntry{key, number, std::move(text)});
}

void StagedTransaction::remove_record(const std::string& key) {
  if (!record(key)) return;
  changes_.push_back({key, std::nullopt});
  written_[key] = nullptr;
}

void StagedTransaction::commit_records(RecordTree& records, const Edit& edit) const {
  for (const auto& [key, record] : written_)
    record ? records.put(record, edit) : static_cast<void>(records.remove(key, edit));
}

void StagedTransaction::touch(const NodeName& node) {
  put_record(join(record_key::placement, node), number(record_key::placement, node) + 1);
}

// A counter at zero has no record, so the counters of deleted objects take no space.
void StagedTransaction::set_counter(const std::string& counter, uint64_t value) {
  if (value == 0)
    remove_record(join(record_key::counter, counter));
  else
    put_record(join(record_key::counter, counter), value);
}

// A counter stays between zero and the largest int64, whatever is added.
bool StagedTransaction::add_to_counter(const std::string& counter, int64_t delta, int64_t limit) {
  constexpr auto most = static_cast<uint64_t>(std::numeric_limits<int64_t>::max());
  const uint64_t now = number(record_key::counter, counter);
  const uint64_t size = delta < 0 ? 0 - static_cast<uint64_t>(delta) : static_cast<uint64_t>(delta);
  uint64_t next = 0;
  if (delta < 0)
    next = now > size ? now - size : 0;
  else
    next = size > most - now ? most : now + size;
  if (delta > 0 && (limit < 0 || next > static_cast<uint64_t>(limit)))
    return refuse(Refusal::counter, now);
  set_counter(counter, next);
  return true;
}

struct StagedTransaction::PreconditionCheck {
  StagedTransaction& staged;
  bool operator()(const log::precondition::Absent& g) {
    const auto* found = staged.object(g.key);
    return !found || staged.refuse(Refusal::absent, found->revision.value);
  }
  bool operator()(const log::precondition::HasUid& g) {
    const auto* found = staged.object(g.key);
    return (found && found->uid == g.uid) ||
           staged.refuse(Refusal::uid, found ? found->revision.value : 0);
  }
  bool operator()(const log::precondition::AtRevision& g) {
    const auto* found = staged.object(g.key);
    const uint64_t have = found ? found->revision.value : 0;
    return (found && found->revision == g.revision) || staged.refuse(Refusal::revision, have);
  }
  bool operator()(const log::precondition::AtShardEpoch& g) {
    const auto have = g.shard == log::leader_shard ? staged.term_.value
                                                   : staged.number(record_key::shard, g.shard);
    return have == g.epoch.value || staged.refuse(Refusal::shard_epoch, have);
  }
  bool operator()(const log::precondition::AtNodeEpoch& g) {
    const auto have = staged.number(record_key::node, g.node);
    return have == g.epoch.value || staged.refuse(Refusal::node_epoch, have);
  }
  bool operator()(const log::precondition::NamespaceActive& g) {
    const auto* found = staged.object(g.key);
    return (found && !(found->flags & log::flag_namespace_terminating)) ||
           staged.refuse(Refusal::namespace_active, found ? found->revision.value : 0);
  }
  bool operator()(const log::precondition::Counter& g) {
    return staged.add_to_counter(g.counter, g.delta, g.limit);
  }
  bool operator()(const log::precondition::Claim& g) {
    auto key = claim_key(g.pool, g.value);
    const auto* held = staged.record(key);
    if (held) return held->text == g.holder || staged.refuse(Refusal::claim);
    staged.put_record(std::move(key), 0, g.holder);
    return true;
  }
  bool operator()(const log::precondition::PlacementSequence& g) {
    const auto have = staged.number(record_key::placement, g.node);
    return have == g.sequence || staged.refuse(Refusal::placement_sequence, have);
  }
  bool operator()(const log::precondition::LevelAtMost& g) {
    const auto have = staged.state_.feature_level;
    return have <= g.level || staged.refuse(Refusal::feature_level, have);
  }
};

struct StagedTransaction::RecordStep {
  StagedTransaction& staged;
  const log::Transaction& transaction;

  bool operator()(const log::record::OriginOpen& r) {
    const auto have = staged.number(record_key::origin, r.origin);
    if (r.instance <= have) return staged.refuse(Refusal::stale_epoch, have);
    staged.put_record(join(record_key::origin, r.origin), r.instance);
    staged.opened.push_back({r.origin, r.instance});
    return true;
  }
  bool operator()(const log::record::ShardEpochRaise& r) {
    return raise(record_key::shard, r.shard, r.epoch.value, r.node);
  }
  bool operator()(const log::record::NodeEpochRaise& r) {
    return raise(record_key::node, r.node, r.epoch.value, {});
  }
  bool operator()(const log::record::CounterAdd& r) {
    return staged.add_to_counter(r.counter, r.delta, std::numeric_limits<int64_t>::max());
  }
  bool operator()(const log::record::CounterSet& r) {
    staged.set_counter(r.counter, static_cast<uint64_t>(r.value));
    return true;
  }
  bool operator()(const log::record::Claim& r) {
    staged.put_record(claim_key(r.pool, r.value), 0, r.holder);
    return true;
  }
  bool operator()(const log::record::Release& r) {
    const auto key = claim_key(r.pool, r.value);
    const auto* held = staged.record(key);
    if (held && held->text == r.holder) staged.remove_record(key);
    return true;
  }
  bool operator()(const log::record::PlacementSequence& r) {
    staged.touch(r.node);
    return true;
  }
  bool operator()(const log::record::Compaction& r) {
    staged.horizon = std::max(staged.horizon, std::min(r.revision, staged.state_.revision));
    return true;
  }
  bool operator()(const log::record::Expiry& r) {
    staged.expire(r, transaction);
    return true;
  }
  bool operator()(const log::record::FeatureLevel& r) {
    const auto have = std::max(staged.state_.feature_level, staged.feature_level);
    if (r.level == 0 || r.level - 1 != have) return staged.refuse(Refusal::feature_level, have);
    staged.feature_level = r.level;
    staged.put_record(std::string(record_key::level), r.level);
    return true;
  }
  bool operator()(const log::record::Skip& r) {
    staged.put_record(join(record_key::skip, ordered(r.index.value)), 0);
    staged.skips.push_back(r.index);
    return true;
  }

  bool raise(std::string_view prefix, const std::string& name, uint64_t epoch, std::string text) {
    const auto have = staged.number(prefix, name);
    if (epoch <= have) return staged.refuse(Refusal::stale_epoch, have);
    staged.put_record(join(prefix, name), epoch, std::move(text));
    return true;
  }
};

// Objects that the transaction itself writes are not old, whatever their revision was.
void StagedTransaction::expire(const log::record::Expiry& expiry,
                               const log::Transaction& transaction) {
  size_t left = expiry.limit;
  state_.objects.scan(expiry.prefix, [&](const ObjectPtr& object) {
    if (!left || !object->key.starts_with(expiry.prefix)) return false;
    if (object->revision > expiry.up_to) return true;
    const auto same_key = [&](const log::Write& write) { return write.key == object->key; };
    if (std::any_of(transaction.writes.begin(), transaction.writes.end(), same_key)) return true;
    if (std::find(expired.begin(), expired.end(), object->key) != expired.end()) return true;
    expired.push_back(object->key);
    --left;
    return true;
  });
}

Outcome StagedTransaction::check(const log::Transaction& transaction) {
  for (outcome_.part = 0; outcome_.part < transaction.preconditions.size(); ++outcome_.part)
    if (!std::visit(PreconditionCheck{*this}, transaction.preconditions[outcome_.part]))
      return outcome_;
  for (outcome_.part = 0; outcome_.part < transaction.records.size(); ++outcome_.part)
    if (!std::visit(RecordStep{*this, transaction}, transaction.records[outcome_.part]))
      return outcome_;
  for (outcome_.part = 0; outcome_.part < transaction.writes.size(); ++outcome_.part) {
    const auto& write = transaction.writes[outcome_.part];
    if (!write.body && !object(write.key)) {
      refuse(Refusal::missing);
      return outcome_;
    }
    for (const auto& node : write.touched_nodes) touch(node);
  }
  outcome_.part = 0;
  return outcome_;
}

}  // namespace shoal::store
