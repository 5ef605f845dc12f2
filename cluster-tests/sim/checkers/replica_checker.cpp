#include "cluster-tests/sim/checkers/replica_checker.hpp"

#include <xxhash.h>

#include <charconv>

#include "storage/raft/config_change.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::sim {

uint64_t payload_hash(const raft::Entry& entry) {
  return XXH3_64bits_withSeed(entry.data.data(), entry.data.size(),
                              static_cast<uint64_t>(entry.kind));
}

uint64_t version_of(const store::ObjectPtr& object) {
  uint64_t version = 0;
  if (!object) return 0;
  const Bytes body = store::body_of(*object);
  const auto text = body.view();
  std::from_chars(text.data(), text.data() + text.size(), version);
  return version;
}

void ReplicaChecker::led(const std::string& node, Term term) {
  auto [found, fresh] = leaders_.emplace(term, node);
  if (!fresh && found->second != node)
    violations_.add("one_leader_per_term",
                    "term " + std::to_string(term.value) + ": " + found->second + " and " + node);
}

void ReplicaChecker::started(const std::string& node, MemberId id, Term term) {
  const Term before = std::exchange(started_in_[id], term);
  if (term < before)
    violations_.add("term_is_kept", node + " has gone back from term " +
                                        std::to_string(before.value) + " to " +
                                        std::to_string(term.value) + ", so it could vote twice");
}

void ReplicaChecker::applied(const std::string& node, const raft::Entry& entry,
                             const store::Applied& applied, uint64_t state_hash) {
  Seen seen{applied.term, payload_hash(entry), state_hash};
  auto [found, fresh] = entries_.emplace(applied.index, seen);
  auto at = node + " at index " + std::to_string(applied.index.value);
  if (entry.term != applied.term)
    violations_.add("logs_match", at + ": the applied entry differs from the entry in its log");
  if (!fresh) {
    if (found->second.term != seen.term || found->second.payload != seen.payload)
      violations_.add("logs_match", at + ": the applied entry differs from that of another member");
    if (found->second.state != seen.state)
      violations_.add("replicas_identical", at + ": the state differs from that of another member");
  } else {
    committed(applied);
    if (auto who = on_quorum_(applied.index, applied.term))
      violations_.add("committed_is_durable",
                      at + ": the entry was applied, but is not on the disks of a quorum," + *who);
  }
  if (!applied.compacted.empty())
    horizon_ = std::max(horizon_, applied.compacted.back().change.revision);
  for (const auto& recorded : applied.recorded) changed(node, recorded);
}

void ReplicaChecker::installed(const std::string& node, LogIndex index, uint64_t state_hash) {
  auto found = entries_.find(index);
  if (found == entries_.end() || found->second.state != state_hash)
    violations_.add("replicas_identical",
                    node + ": the installed snapshot differs from the state at index " +
                        std::to_string(index.value));
}

// Checks that each transaction takes effect at most once.
void ReplicaChecker::committed(const store::Applied& applied) {
  for (const auto& one : applied.outcomes) {
    if (one.repeated || !one.outcome.committed()) continue;
    auto [found, fresh] =
        transactions_.emplace(std::pair(one.origin, one.sequence.value), applied.index);
    if (!fresh)
      violations_.add("no_write_twice",
                      one.origin.name + ": transaction " + std::to_string(one.sequence.value) +
                          " took effect at index " + std::to_string(found->second.value) + " and " +
                          std::to_string(applied.index.value));
  }
}

void ReplicaChecker::changed(const std::string& node, const store::HistoryEntry& recorded) {
  const auto& change = recorded.change;
  CommittedChange made{(change.after ? change.after : change.before)->key,
                       version_of(change.after),
                       version_of(change.before),
                       change.before == nullptr,
                       change.after == nullptr,
                       recorded.transaction_last};
  auto [found, fresh] = history_.emplace(change.revision.value, made);
  if (!fresh && found->second != made)
    violations_.add("replicas_identical",
                    node + ": another member recorded a different change at revision " +
                        std::to_string(change.revision.value));
}

void ReplicaChecker::membership(const std::string& node, const std::vector<raft::Entry>& entries,
                                const raft::SnapshotMeta& meta) {
  for (const auto& entry : entries) {
    if (entry.index <= memberships_known_) continue;
    memberships_known_ = entry.index;
    if (entry.kind != raft::EntryKind::conf_change) continue;
    auto change = raft::decode_conf_change(entry.data);
    if (!change.ok()) continue;
    auto after = raft::change_membership(memberships_.rbegin()->second, *change);
    if (after.ok()) memberships_.emplace(entry.index, std::move(*after));
  }
  // Skip an index that was not checked yet, and a new member that waits for its snapshot.
  if (meta.index > memberships_known_ || meta.membership.voters.empty()) return;
  auto expected = std::prev(memberships_.upper_bound(meta.index));
  if (meta.membership_index != expected->first || meta.membership != expected->second)
    violations_.add("memberships_match", node + ": at index " + std::to_string(meta.index.value) +
                                             " it uses the membership of index " +
                                             std::to_string(meta.membership_index.value) +
                                             ", but the log prescribes that of index " +
                                             std::to_string(expected->first.value));
}

const raft::Membership& ReplicaChecker::membership_at(LogIndex index) const {
  return std::prev(memberships_.upper_bound(index))->second;
}

void ReplicaChecker::log(const std::string& node, const std::vector<raft::Entry>& entries) {
  for (const auto& entry : entries) {
    auto hash = payload_hash(entry);
    auto [found, fresh] = logged_.emplace(std::pair(entry.index, entry.term), hash);
    if (!fresh && found->second != hash)
      violations_.add("logs_match", node + ": two different entries have index " +
                                        std::to_string(entry.index.value) + " and term " +
                                        std::to_string(entry.term.value));
  }
}

void ReplicaChecker::no_acknowledged_write_lost(const std::vector<Operation>& history) {
  // Counts for each key separately, because version_of() also finds a number in an API object whose
  // stored bytes happen to begin with a digit.
  std::map<std::pair<std::string, uint64_t>, uint64_t> made;  // number of writes of each version
  for (const auto& [revision, change] : history_)
    if (change.version) ++made[{change.key, change.version}];
  for (const auto& op : history) {
    if (op.action == Action::read) continue;
    auto name = op.key + " operation " + std::to_string(op.id);
    auto there = made[{op.key, op.id}];
    if (there > 1) violations_.add("no_write_twice", name + " took effect twice");
    if (there && (op.answer == Answer::failed || op.answer == Answer::refused))
      violations_.add("no_acknowledged_write_lost", name + " was refused, but took effect");
    if (op.answer != Answer::done) continue;
    auto found = history_.find(op.revision.value);
    if (found == history_.end() || found->second.key != op.key ||
        found->second.version != (op.action == Action::remove ? 0 : op.id))
      violations_.add("no_acknowledged_write_lost",
                      name + " was acknowledged, but is missing at revision " +
                          std::to_string(op.revision.value));
  }
}

}  // namespace shoal::sim
