#pragma once
// ReplicaChecker compares the members with each other during a run. It checks one_leader_per_term,
// term_is_kept, logs_match, replicas_identical, memberships_match, committed_is_durable and
// no_write_twice. It also records their common history of changes, which the checkers of clients
// and watches use. Pure.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cluster-tests/sim/checkers/history.hpp"
#include "storage/raft/types.hpp"
#include "storage/store/store.hpp"

namespace shoal::sim {

// A change that every replica must make.
struct CommittedChange {
  std::string key;
  uint64_t version = 0;   // 0 if the object was deleted
  uint64_t previous = 0;  // the version before the change
  bool created = false;
  bool deleted = false;
  Revision transaction_last;
  bool operator==(const CommittedChange&) const = default;
};

class ReplicaChecker {
 public:
  // Called when an entry is applied for the first time. Returns nothing if a quorum has saved the
  // entry, and otherwise names the members that have.
  using OnQuorum = std::function<std::optional<std::string>(LogIndex index, Term term)>;
  ReplicaChecker(Violations& violations, OnQuorum on_quorum)
      : violations_(violations), on_quorum_(std::move(on_quorum)) {
    memberships_[LogIndex{}];
  }
  // Sets the initial membership. A restored cluster begins at the index of its snapshot.
  void began_with(raft::Membership first, LogIndex index = {}) {
    memberships_[index] = std::move(first);
    memberships_known_ = index;
  }

  void led(const std::string& node, Term term);
  // Reports the term that a member has found on its disk at a start.
  void started(const std::string& node, MemberId id, Term term);
  // Reports an applied entry. `state_hash` is the hash of the resulting state.
  void applied(const std::string& node, const raft::Entry& entry, const store::Applied& applied,
               uint64_t state_hash);
  // Reports an installed snapshot. Other members have already applied its last entry.
  void installed(const std::string& node, LogIndex index, uint64_t state_hash);
  // Reports any part of a member's current log.
  void log(const std::string& node, const std::vector<raft::Entry>& entries);
  // Reports the membership that a member considers current when it passes `entries` to its applier,
  // and the index at which that membership entered the log.
  void membership(const std::string& node, const std::vector<raft::Entry>& entries,
                  const raft::SnapshotMeta& meta);
  // Checks that the history contains every acknowledged write, and no write that has failed.
  void no_acknowledged_write_lost(const std::vector<Operation>& history);

  const std::map<uint64_t, CommittedChange>& history() const { return history_; }
  Revision last() const { return {history_.empty() ? 0 : history_.rbegin()->first}; }
  size_t elections() const { return leaders_.size(); }
  // Returns the highest revision up to which any replica has compacted its history.
  Revision horizon() const { return horizon_; }
  // Returns the membership at an index that some member has applied.
  const raft::Membership& membership_at(LogIndex index) const;
  size_t reconfigurations() const { return memberships_.size() - 1; }

 private:
  struct Seen {
    Term term;
    uint64_t payload = 0;
    uint64_t state = 0;
    bool operator==(const Seen&) const = default;
  };
  void changed(const std::string& node, const store::HistoryEntry& recorded);
  void committed(const store::Applied& applied);

  Violations& violations_;
  OnQuorum on_quorum_;
  std::map<LogIndex, raft::Membership> memberships_;  // the key is the index at which each began
  LogIndex memberships_known_;                        // entries up to this index were checked
  Revision horizon_;
  std::map<Term, std::string> leaders_;
  std::map<MemberId, Term> started_in_;
  std::map<LogIndex, Seen> entries_;
  std::map<std::pair<LogIndex, Term>, uint64_t> logged_;  // payloads, including uncommitted ones
  std::map<uint64_t, CommittedChange> history_;
  std::map<std::pair<log::Origin, uint64_t>, LogIndex> transactions_;
};

uint64_t payload_hash(const raft::Entry& entry);
// Returns the version that is stored in an object's body.
uint64_t version_of(const store::ObjectPtr& object);

}  // namespace shoal::sim
