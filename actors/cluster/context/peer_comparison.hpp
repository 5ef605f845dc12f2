#pragma once
// PeerComparison keeps what the members have last reported about their clocks, disks and ports, and
// applies rules/comparison.hpp to it. On each replica, FailureDetectorActor asks for the reports.
// The answers need no leader, and follow a step of this machine's clock at once. Thread safe.

#include <deque>

#include "actors/cluster/rules/comparison.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::cluster {

class PeerComparison final : public Clock {
 public:
  // `clock` must outlive this object. Injected clock faults are ignored, as credentials do.
  PeerComparison(NodeName self, const Clock& clock);

  // As a Clock, it shows this machine's time, or that of the majority if this one is wrong.
  MonoTime mono() const override { return clock_.mono(); }
  WallTime wall() const override;

  // Forgets the reports of former members, and those that are too old.
  void follow(const Members& members);
  void note_report(const Member& from, const NodeStatus& status);
  void note_save(Duration time);  // of a write to this node's log
  void note_port_tests(std::vector<PortTest> tests);
  void describe(NodeStatus& own) const;  // adds this node's report

  // Returns an error if this node must not issue credentials because of its clock.
  Status check_clock() const;
  // Omits the members about which nothing can be said.
  std::map<NodeName, ClockVerdict> clock_verdicts() const;

  // Empty unless this node's disk has been much slower than others for some time.
  std::vector<NodeName> much_faster_members() const;
  bool has_much_slower_disk(const NodeName& member) const;  // than this node
  std::vector<PortTest> failing_ports() const;

  // Whether this replica or witness has last reported a program that places shards in all zones.
  bool ignores_zones(const NodeName& member) const;
  // Returns the members over which the shards are distributed. All replicas must agree on them, so
  // zones count only when no live one ignores them.
  std::vector<NodeName> controller_hosts(const Members& members) const;

 private:
  struct Report {
    MonoTime received;
    std::optional<WallTime> wall;  // when it was received
    Duration save_time;
    std::vector<PortTest> port_tests;
    bool prefers_zone = false;
  };
  // These need the lock.
  WallTime time_of(const Report& report) const { return *report.wall + (mono() - report.received); }
  GroupClocks group_clocks(WallTime own) const REQUIRES(mutex_);
  Duration save_time() const REQUIRES(mutex_);
  std::vector<NodeName> faster_now() const REQUIRES(mutex_);

  const NodeName self_;
  const Clock& clock_;
  const MonoTime started_ = clock_.mono();
  mutable Mutex mutex_;
  size_t group_size_ GUARDED_BY(mutex_) = 1;  // the number of replicas and witnesses
  std::map<NodeName, Report> of_group_ GUARDED_BY(mutex_), of_workers_ GUARDED_BY(mutex_);
  std::deque<Duration> last_saves_ GUARDED_BY(mutex_);
  // Since this time, each save has found another member to be much faster.
  std::optional<MonoTime> slow_since_ GUARDED_BY(mutex_);
  bool slow_ GUARDED_BY(mutex_) =
      false;  // the last of these saves came long enough after the first
  std::vector<PortTest> port_tests_ GUARDED_BY(mutex_);  // that this node has made at tested_at_
  MonoTime tested_at_ GUARDED_BY(mutex_);
};

}  // namespace shoal::cluster
