#pragma once
// StallDetector decides on the leader which members are *stalled*: they are alive, but do not apply
// the log. The cause does not matter. It may be a disk that hangs, an entry that the replica is
// held at, a long snapshot, or a broken link to the leader.
//
// The *lag* of a member is the age of the oldest committed entry that it is not known to have
// applied. An idle cluster has no lag, and a busy member keeps applying. No member is declared
// stalled unless a replica keeps up, so duties never move to a host that is no better.
//
// A detector is valid while its node leads without a pause. Pure; times are arguments.

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "actors/cluster/rules/member.hpp"

namespace shoal::cluster {

struct StallRules {
  // A member is stalled if it has applied nothing for this time although entries were waiting.
  Duration held_state = std::chrono::milliseconds(1200);
  Duration lag_max = std::chrono::seconds(5);       // a replica is stalled with this lag
  Duration keeps_up_lag = std::chrono::seconds(1);  // a member with less lag keeps up
  // The lag from which the leader asks a member for its position.
  Duration ask_lag = std::chrono::milliseconds(300);
  // Workers have their own limits. A healthy one advances only about once a second, and stands
  // still while it restarts or changes its upstream. There may be a thousand to ask.
  Duration worker_lag_max = std::chrono::seconds(10);
  Duration worker_keeps_up_lag = std::chrono::seconds(4);  // also the lag from which it is asked
  Duration worker_ask_gap = std::chrono::milliseconds(500);
  // No worker is declared stalled while more than half of all workers lag, and at least
  // `late_workers_min` of them. The exception is a worker that has not advanced at all for
  // `spared_standstill_max`.
  size_t late_workers_min = 3;
  Duration spared_standstill_max = std::chrono::minutes(1);
  // A stalled member must keep up for this time before it gets duties again. The time doubles if
  // the member stalls again within `relapse`.
  Duration recovery_first = std::chrono::seconds(3);
  Duration recovery_max = std::chrono::seconds(24);
  Duration relapse = std::chrono::minutes(1);
};

struct StallVerdict {
  std::set<NodeName> stalled;       // members that exceed a limit now, whatever their record says
  std::vector<NodeName> recovered;  // members whose record must no longer say that they are stalled
  std::vector<NodeName> keeping_up;  // only replicas
  std::vector<NodeName> ask;         // members whose position is needed
};

class StallDetector {
 public:
  explicit StallDetector(StallRules rules = {}) : rules_(rules) {}

  void note_committed(LogIndex index, MonoTime now);
  void note_applied(const NodeName& member, LogIndex index, MonoTime now);
  // The limits for distant replicas grow by twice their allowance (storage/raft/distance.hpp),
  // because both the entries and the answer may be late. Those for workers are long enough.
  void set_allowances(std::map<NodeName, Duration> allowances) {
    allowances_ = std::move(allowances);
  }
  // `suspected` comes from decide_deaths(). These members are probably dead instead of stalled.
  StallVerdict decide(const Members& members, const std::set<NodeName>& suspected, MonoTime now);

 private:
  struct Position {
    MonoTime tracked_since;
    MonoTime advanced_at = tracked_since;
    std::optional<LogIndex> applied = {};
    std::optional<MonoTime> keeps_up_since = {};
    bool recorded_stalled = false;
    std::optional<MonoTime> recovered_at = {};
    Duration recovery{};
    std::optional<MonoTime> asked_at = {};  // only for workers
  };
  Position& position_of(const NodeName& member, MonoTime now);
  Duration lag_of(const Position& position, MonoTime now) const;
  bool keeps_up(const Position& position, Duration lag_max, MonoTime now) const;
  bool should_ask(const Member& member, Position& position, Duration lag, MonoTime now) const;
  void follow_record(const Member& member, Position& position, MonoTime now) const;
  void judge(const Member& member, bool suspected, MonoTime now, StallVerdict& verdict);
  void spare_workers_if_most_lag(const Members& members, MonoTime now, StallVerdict& verdict);

  StallRules rules_;
  std::map<NodeName, Duration> allowances_;
  // When each commit index was first seen. Only one sample is older than worker_lag_max.
  std::map<LogIndex, MonoTime> commits_;
  std::map<NodeName, Position> positions_;
  MonoTime spared_until_{};
};

}  // namespace shoal::cluster
