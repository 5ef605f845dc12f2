#include "actors/cluster/recovery/new_epoch.hpp"

#include <algorithm>

#include "actors/cluster/rules/member.hpp"
#include "storage/log/log_store.hpp"
#include "storage/store/record_entry.hpp"
#include "storage/store/state_store.hpp"

namespace shoal::cluster {
namespace {

constexpr const char* recovery_origin = "node/recovery";
constexpr uint64_t epoch_jitter_us = 1u << 14;  // less than a restore takes
constexpr uint64_t epoch_jitter_without_clock = 1ull << 44;
constexpr size_t deletions_per_entry_max = 1024;

// A store accepts only the next epoch, and adds epoch_stride to its revision when that begins. The
// registers are set to the values from which this step arrives at the chosen epoch.
Result<ClusterEpoch> precede_new_epoch(store::Content& content, WallTime now, uint64_t random) {
  const auto record =
      std::ranges::find(content.records, store::record_key::state, &store::RecordChange::key);
  auto registers = record != content.records.end() && record->value
                       ? store::parse_registers(*record->value)
                       : std::nullopt;
  if (!registers) return Status(Code::bad_request, "the state is empty");
  const auto epoch = choose_cluster_epoch(registers->revision, now, random);
  registers->cluster_epoch = {epoch.value - 1};
  registers->revision = {epoch.value - store::epoch_stride};
  record->value = store::print_registers(*registers);
  return epoch;
}

// Writes transactions directly to the state, one entry for each.
class EpochStart {
 public:
  EpochStart(store::StateStore& state, store::Content content, ClusterEpoch epoch, WallTime now)
      : state_(state), term_(content.term.next()), epoch_(epoch), now_(now) {
    store_.load(std::move(content));
    origin_ = {recovery_origin, store_.snapshot().origin_instance(recovery_origin) + 1};
  }
  store::Snapshot snapshot() const { return store_.snapshot(); }
  Term term() const { return term_; }

  Status commit(log::Transaction transaction) {
    transaction.origin = origin_;
    transaction.sequence = {++sequence_};
    transaction.user = "system:shoal:recovery";
    if (sequence_ == 1)
      transaction.records.push_back(log::record::OriginOpen{origin_.name, origin_.instance});
    SHOAL_ASSIGN(const auto bytes, log::encode(transaction));
    SHOAL_ASSIGN(const auto entry, log::encode_entry(epoch_, now_, {&bytes, 1}));
    const auto applied = store_.apply(store_.applied().next(), term_, entry);
    if (applied.outcomes.size() != 1 || !applied.outcomes[0].outcome.committed())
      return {Code::internal, "the old membership cannot be ended"};
    return state_.write(applied);
  }

 private:
  store::StateStore& state_;
  store::Store store_;
  const Term term_;
  const ClusterEpoch epoch_;
  const WallTime now_;
  log::Origin origin_;
  uint64_t sequence_ = 0;
};

// Works on keys, so that it also removes members whose records cannot be decoded.
log::Transaction end_membership(const store::Snapshot& state, std::optional<Member> own) {
  log::Transaction transaction;
  state.scan(members_prefix, "", [&](const store::ObjectPtr& object) {
    transaction.writes.push_back({.key = object->key, .uid = object->uid});
    if (own && object->key == member_key(own->name)) transaction.writes.back().body = encode(*own);
    return true;
  });
  state.claims(pod_cidr_pool, [&](std::string_view range, std::string_view holder) {
    if (!own || holder != own->name)
      transaction.records.push_back(log::record::Release{std::string(pod_cidr_pool),
                                                         std::string(range), std::string(holder)});
    return true;
  });
  return transaction;
}

// A token in a backup may have been revoked since, and would also be valid for other attempts.
log::Transaction delete_some_tokens(const store::Snapshot& state) {
  log::Transaction transaction;
  state.scan(tokens_prefix, "", [&](const store::ObjectPtr& object) {
    transaction.writes.push_back({.key = object->key, .uid = object->uid});
    return transaction.writes.size() < deletions_per_entry_max;
  });
  return transaction;
}

Status begin_log(std::unique_ptr<engine::Engine> engine, LogIndex applied, Term term,
                 MemberId member) {
  SHOAL_ASSIGN(auto log, log::LogStore::open(std::move(engine), member));
  raft::SnapshotMeta meta{applied, term, {}, applied};
  meta.membership.voters = {member};
  SHOAL_TRY(log->install_snapshot(meta));
  raft::Save save;
  save.hard_state = raft::HardState{term, {}, applied};
  return log->save(save);
}

}  // namespace

ClusterEpoch choose_cluster_epoch(Revision revision, WallTime now, uint64_t random) {
  const auto now_us = static_cast<uint64_t>(std::max<int64_t>(to_unix_ns(now), 0)) / 1000;
  if (now_us > std::max(revision.value, store::epoch_stride))
    return {now_us + random % epoch_jitter_us};
  return {revision.value + store::epoch_stride + random % epoch_jitter_without_clock};
}

Result<Recovered> begin_cluster_epoch(std::unique_ptr<engine::Engine> state_engine,
                                      std::unique_ptr<engine::Engine> log_engine, const KeyPin& own,
                                      MemberId member, WallTime now) {
  store::StateStore state(std::move(state_engine));
  SHOAL_ASSIGN(auto content, state.load());
  SHOAL_ASSIGN(const auto epoch, precede_new_epoch(content, now, member.value));
  EpochStart start(state, std::move(content), epoch, now);
  SHOAL_TRY(log::check_level(start.snapshot().feature_level(), {}));
  const auto members = members_of(start.snapshot());
  std::optional<Member> self;
  if (const auto* found = find_pin(members, own); found && !found->witness) {
    self = *found;
    self->id = member;
    ++self->generation;
    self->dead = false;
    self->stalled = false;
    self->clock = {};
    self->worker = false;
    self->simulated_nodes = 0;
  }
  SHOAL_TRY(start.commit(end_membership(start.snapshot(), self)));
  while (start.snapshot().count(tokens_prefix) > 0)
    SHOAL_TRY(start.commit(delete_some_tokens(start.snapshot())));
  SHOAL_TRY(state.flush());
  SHOAL_TRY(begin_log(std::move(log_engine), start.snapshot().applied(), start.term(), member));
  return Recovered{self ? self->name : "",      member, epoch,
                   start.snapshot().revision(), "",     is_encrypted(members)};
}

}  // namespace shoal::cluster
