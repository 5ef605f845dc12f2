#include "node/replicated/rules/pool.hpp"

#include <gtest/gtest.h>

#include "node/replicated/rules/sick_disks.hpp"

namespace shoal::replicated {
namespace {

constexpr int64_t gib = 1 << 30;
using Weights = std::map<std::string, int64_t>;

// A healthy pool on a, b and c.
class Pool : public testing::Test {
 protected:
  Pool() {
    for (const char* name : {"a", "b", "c"}) add_node(name);
    status = decide_pool(input, {}).status;
    seen.health.settled = true;
    start_monitors();
    decide();
  }

  PoolDisk& add_node(const std::string& name) {
    input.members[name] = {.name = name, .host = "address-" + name};
    PoolNode& node = status.nodes.emplace_back();
    PoolDisk& disk = seen.disks.emplace_back();
    node.name = disk.node = name;
    node.disk = disk.uuid = "disk-" + name;
    disk.up = true;
    disk.bytes = 10 * gib;
    seen.shares[disk.uuid] = 1;
    return disk;
  }
  void start_monitors() {
    seen.monitors = status.monitors;
    for (auto& each : seen.monitors) each.inQuorum = true;
  }
  void fail_a() {
    seen.monitors[0].inQuorum = seen.disks[0].up = seen.health.settled = false;
    seen.disks[0].bytes = 0;
  }
  // The Sync repeats a decision until the status shows it.
  PoolChanges decide() {
    status = decide_pool(input, seen).status;
    const PoolDecision again = decide_pool(input, seen);
    EXPECT_TRUE(again.status == status);
    return again.changes;
  }
  std::string monitors() const {
    std::string names;
    for (const auto& each : status.monitors) names += each.name + " ";
    return names;
  }

  PoolInput input;
  StoragePoolStatus& status = input.pool.status;
  Observation seen;
};

TEST_F(Pool, BeginsOnlyWithThreeNodes) {
  EXPECT_EQ(monitors(), "a.1 b.2 c.3 ");
  EXPECT_EQ(status.capacityBytes, 8 * gib - gib / 4);
  status.monitors.clear();
  status.nodes[1].problem = "no room";
  input.host = "a";
  EXPECT_TRUE(decide_pool(input, {}).status.monitors.empty());
  EXPECT_EQ(decide_pool(input, {}).status.host, "a");
}

TEST_F(Pool, ANewMonitorGoesToTheNewestCeph) {
  add_node("d");
  status.nodes.back().cephRelease = 16;
  add_node("e");
  status.nodes.back().cephRelease = 18;
  input.pool.spec.excludedNodes = {"a"};
  decide();
  EXPECT_EQ(monitors(), "a.1 b.2 c.3 e.4 ");
}

TEST_F(Pool, AFailedCheckChangesNothingAndClaimsNoHealth) {
  add_node("d");
  input.members.erase("a");
  seen = {};
  EXPECT_EQ(decide(), PoolChanges());
  EXPECT_EQ(monitors(), "a.1 b.2 c.3 ");
  EXPECT_FALSE(status.health.settled || status.monitors[1].inQuorum);
}

TEST_F(Pool, ARunningNodeLeavesAfterItsSuccessorHasJoined) {
  input.pool.spec.excludedNodes = {"a"};
  EXPECT_EQ(decide(), PoolChanges());
  EXPECT_NE(status.health.problem.find("add a node"), std::string::npos);
  add_node("d");
  EXPECT_EQ(decide(), (PoolChanges{.weights = {{"disk-a", 0}}}));
  EXPECT_EQ(monitors(), "a.1 b.2 c.3 d.4 ");
  EXPECT_FALSE(status.health.settled);
  start_monitors();
  seen.disks[0].draining = true;
  seen.health.settled = false;
  EXPECT_EQ(decide(), (PoolChanges{.remove_monitor = "a.1"}));
  seen.monitors.erase(seen.monitors.begin());
  seen.health.settled = true;
  EXPECT_EQ(decide(), (PoolChanges{.purge_disk = "disk-a"}));
  EXPECT_EQ(monitors(), "b.2 c.3 d.4 ");
}

TEST_F(Pool, ADeadNodeIsReplacedLateAndKeepsItsDisk) {
  add_node("d");
  fail_a();
  EXPECT_EQ(decide(), PoolChanges());
  EXPECT_EQ(status.disks[0].bytes, 10 * gib);
  input.members["a"].dead = true;
  input.long_down = {"a.1", "disk-a"};
  EXPECT_EQ(decide(), (PoolChanges{"a.1", {{"disk-a", 0}}}));
  EXPECT_EQ(monitors(), "a.1 b.2 c.3 ");
  seen.monitors.erase(seen.monitors.begin());
  seen.disks[0].draining = seen.health.settled = true;
  EXPECT_EQ(decide(), PoolChanges());
  EXPECT_EQ(monitors(), "b.2 c.3 d.4 ");
  seen.disks[0].up = true;
  EXPECT_EQ(decide().weights, (Weights{{"disk-a", 10 * gib}}));
}

TEST_F(Pool, WithoutASpareNodeADeadOneStays) {
  fail_a();
  input.long_down = {"a.1", "disk-a"};
  input.members["a"].dead = true;
  EXPECT_EQ(decide(), PoolChanges());
  input.members["a"].dead = false;  // so its monitor is damaged
  EXPECT_EQ(decide(), (PoolChanges{.remove_monitor = "a.1"}));
}

TEST_F(Pool, AnotherNodeRepeatsAFailedCheck) {
  seen = {};
  for (const char* next : {"b", "c", "a"}) {
    input.host = pool_host(input.pool, input.members);
    decide();
    EXPECT_EQ(pool_host(input.pool, input.members), next);
  }
}

TEST_F(Pool, OneEndOfABrokenLinkIsIsolated) {
  status.nodes[0].unreachable = {"b"};
  input.writers = {"a"};
  decide();
  EXPECT_EQ(status.isolated, "b");
  EXPECT_EQ(pool_host(input.pool, input.members), "c");
  status.nodes[0].problem = "its disk is dead";
  decide();
  EXPECT_EQ(status.isolated, "a");
  input.members["b"].dead = true;
  decide();
  EXPECT_EQ(status.isolated, "");
}

TEST_F(Pool, ASmallDiskDoesNotJoinAFullPool) {
  for (auto& disk : seen.disks) disk.bytes = 100 * gib;
  add_node("another-small-one");
  add_node("d").draining = true;
  input.reserved_bytes = 79 * gib;
  EXPECT_EQ(decide().weights, Weights());
  input.reserved_bytes = 20 * gib;
  EXPECT_EQ(decide().weights, (Weights{{"disk-d", 10 * gib}}));
}

TEST_F(Pool, ANewAddressNeedsANewMonitor) {
  input.members["a"].host = "moved";
  seen.monitors[0].inQuorum = false;
  EXPECT_EQ(decide().remove_monitor, "a.1");
  seen.monitors.erase(seen.monitors.begin());
  decide();
  EXPECT_EQ(monitors(), "b.2 c.3 a.4 ");
}

TEST_F(Pool, DataMovesOnlyWhereItFits) {
  input.reserved_bytes = 7 * gib;
  fail_a();
  input.members.erase("a");
  PoolDisk& small = add_node("d");
  small.bytes = 4 * gib;
  for (const bool has_no_weight : {true, false}) {
    small.draining = has_no_weight;
    EXPECT_EQ(decide().weights, Weights());
  }
  input.reserved_bytes = 2 * gib;
  EXPECT_EQ(decide().weights, (Weights{{"disk-a", 0}}));
}

class SickDisks : public Pool {
 protected:
  SickDisks() {
    seen.health.copies = 3;
    for (auto& disk : seen.disks) disk.dispensable = true;
  }
  // Takes the time of each disk, or 0 if it is down. Returns the nodes whose disks are taken out.
  std::string check(const std::vector<int32_t>& write_ms) {
    ++seen.health.checkedAt;
    for (size_t i = 0; i < write_ms.size(); ++i) {
      seen.disks[i].writeMilliseconds = write_ms[i];
      seen.disks[i].up = write_ms[i] > 0;
    }
    decide();
    std::string nodes;
    for (const auto& disk : status.disks)
      if (disk.takenOutAt != 0) nodes += disk.node;
    return nodes;
  }
};

TEST_F(SickDisks, AHungDiskStaysOutUntilItsNodeHasSeenItWork) {
  EXPECT_EQ(check({5, 3000, 499}), "b");
  EXPECT_EQ(check({5, 0, 5}), "b");
  EXPECT_TRUE(status.health.problem.starts_with("the disk of b hangs and is taken out"));
  status.nodes[1].recoveredFrom = status.disks[1].takenOutAt;
  EXPECT_EQ(check({5, 0, 5}), "");
  EXPECT_EQ(check({5, 3000, 5}), "b");
  EXPECT_EQ(check({5, 0, 5}), "b");  // the earlier report does not count
}

TEST_F(SickDisks, ADiskMustBeSlowAndMuchSlowerThanTheOthers) {
  EXPECT_EQ(check({1, 99, 1}), "");
  EXPECT_EQ(check({150, 200, 150}), "");
  EXPECT_EQ(check({1, 900, 100}), "");
  EXPECT_EQ(status.health.problem, "");
  EXPECT_EQ(check({3000, 3000, 5}), "");
  EXPECT_EQ(check({500, 3000, 500}), "");
  EXPECT_NE(status.health.problem, "");
  EXPECT_EQ(check({3, 200, 20}), "b");
  EXPECT_EQ(crawl_ms(status.disks[1], status), 200);
}

TEST_F(SickDisks, ADiskWhoseDataIsNeededStaysOrReturns) {
  seen.disks[1].dispensable = false;
  EXPECT_EQ(check({5, 2000, 5}), "");
  seen.disks[1].dispensable = true;
  seen.health.copies = 0;  // so the previous count holds
  EXPECT_EQ(check({5, 2000, 5}), "");
  EXPECT_EQ(check({0, 3000, 5}), "");
  EXPECT_EQ(check({5, 3000, 5}), "b");
  EXPECT_EQ(check({5, 0, 3000}), "b");
  EXPECT_EQ(check({5, 0, 0}), "");
}

TEST_F(SickDisks, FewReadErrorsAreTolerated) {
  seen.disks[2].readErrors = 4;
  EXPECT_EQ(check({5, 5, 5}), "");
  EXPECT_EQ(status.health.problem, "");
  seen.disks[2].readErrors = 5;
  EXPECT_EQ(check({5, 5, 5}), "c");
  EXPECT_EQ(status.disks[2].fault, "Damaged");
}

TEST(PoolRemovals, AreSafeOnlyForWhatThePoolCanSpare) {
  Observation seen;
  for (const char* name : {"a.1", "b.2", "c.3"}) {
    PoolMonitor& monitor = seen.monitors.emplace_back();
    monitor.name = name;
    monitor.inQuorum = true;
  }
  seen.disks.emplace_back().uuid = "gone";
  seen.health.settled = true;
  const auto are_safe = [&](PoolChanges changes) {
    return removals_are_safe(PoolInput(), seen, {.changes = std::move(changes)});
  };

  EXPECT_TRUE(are_safe({}));
  EXPECT_FALSE(are_safe({.remove_monitor = "a.1"}));
  seen.monitors[0].inQuorum = false;
  EXPECT_TRUE(are_safe({.remove_monitor = "a.1"}));

  EXPECT_FALSE(are_safe({.purge_disk = "gone"}));
  seen.disks[0].draining = true;
  EXPECT_TRUE(are_safe({.purge_disk = "gone"}));
  seen.health.settled = false;
  EXPECT_FALSE(are_safe({.purge_disk = "gone"}));
}

TEST(PoolCapacity, ALargeDiskHoldsOnlyOneCopy) {
  EXPECT_EQ(expected_capacity({10 * gib, 10 * gib}), 0);
  EXPECT_EQ(expected_capacity({10 * gib, 900 * gib, 900 * gib}), 8 * gib - gib / 4);
  EXPECT_GT(expected_capacity(std::vector(6, 10 * gib)), 11 * gib);
}

}  // namespace
}  // namespace shoal::replicated
