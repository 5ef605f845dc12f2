#include "tools/chaos/runner/fault_record.hpp"

#include <gtest/gtest.h>

namespace shoal::chaos {
namespace {

const WallTime run_start = wall_from_unix_ns(1'700'000'000'000'000'000);

api::MicroTime node_time(Duration in_run) {
  return api::MicroTime::from_unix_ns(to_unix_ns(run_start + in_run));
}

FaultRecord kill_requested_at(Duration requested) {
  FaultTarget target;
  target.spec.type = "KillActor";
  target.spec.node = "n1";
  target.spec.actor = "n1/raft";
  return new_fault_record("f", target, requested);
}

TEST(FaultRecord, a_wrong_wall_clock_cannot_move_a_fault_out_of_its_request) {
  const FaultRecord record = kill_requested_at(10s);
  live::FaultStatus status;
  for (const auto& [by_node, expected] :
       {std::pair<Duration, Duration>{10'200ms, 10'200ms}, {-1h, 10s}, {1h, 11s}}) {
    status.armedAt = node_time(by_node);
    EXPECT_EQ(armed_time(record, status, 11s, run_start), expected);
  }
}

TEST(FaultRecord, times_count_from_the_moment_at_which_the_node_armed_the_fault) {
  FaultRecord record = kill_requested_at(10s);
  live::FaultStatus status;
  status.phase = "Active";
  status.effective = true;
  status.armedAt = node_time(1h);
  status.triggeredAt = node_time(1h + 1s);
  status.endsAt = node_time(1h + 5s);
  update_fault_record(record, status, 10s, 12s);
  EXPECT_EQ(record.began, Moment(11s));
  EXPECT_EQ(record.seen_active, Moment(12s));
  EXPECT_EQ(record.seen_down, Moment(12s));
  EXPECT_FALSE(record.ended || record.restarted);

  status.phase = "Ended";
  status.endedAt = node_time(1h + 7s);
  status.evidence.counters.push_back({"restartMicros", 1500});
  update_fault_record(record, status, 10s, 18s);
  EXPECT_EQ(record.ended, Moment(17s));
  EXPECT_EQ(record.overrun, 2s);
  EXPECT_EQ(record.restarted, Moment(11s + 1500us));
  EXPECT_EQ(record.seen_active, Moment(12s));
}

}  // namespace
}  // namespace shoal::chaos
