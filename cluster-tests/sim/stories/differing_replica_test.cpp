// One replica has a wrong state with valid checksums. The cluster must detect this and identify the
// replica, using the state hashes that the replicas exchange.

#include <gtest/gtest.h>

#include "cluster-tests/sim/harness/administrator.hpp"
#include "cluster-tests/sim/harness/store_clients.hpp"

namespace shoal::sim {
namespace {

class DifferingReplica : public testing::TestWithParam<uint64_t> {};
INSTANTIATE_TEST_SUITE_P(of_seed, DifferingReplica, testing::Range<uint64_t>(1, 4));

// Deletes an object from the state database of a stopped node. Returns whether it existed.
bool forget_object(SimNode& node, const std::string& key) {
  auto engine = node.state_disk().open();
  engine::WriteBatch batch;
  size_t versions = 0;
  (void)engine->scan(engine::Family::objects, {}, [&](std::string_view at, std::string_view) {
    if (at.substr(0, at.find('\0')) != key) return true;
    batch.remove(engine::Family::objects, std::string(at));
    ++versions;
    return true;
  });
  return versions > 0 && engine->write(batch).ok() && engine->sync().ok();
}

struct ThreeReplicas {
  explicit ThreeReplicas(uint64_t seed) : cluster(seed, 3) {}
  bool put(SimNode& at, const std::string& key) {
    bool answered = false;
    clients.write(at, Action::put, key, 0, {}, [&](const Operation&) { answered = true; });
    return cluster.run_until(10s, [&] { return answered; });
  }
  void put_many(SimNode& at, size_t count) {
    for (size_t i = 0; i < count; ++i) ASSERT_TRUE(put(at, StoreClients::key(i % 30)));
  }
  SimCluster cluster;
  Administrator administrator{cluster};
  StoreClients clients{cluster, {}};
};

TEST_P(DifferingReplica, detects_its_difference_and_is_rebuilt) {
  ThreeReplicas tested(GetParam());
  auto& cluster = tested.cluster;
  cluster.start();
  tested.administrator.register_members();
  ASSERT_TRUE(
      cluster.run_until(20s, [&] { return cluster.converged() && cluster.membership_settled(); }));
  auto& wrong = cluster.node(GetParam() % 3);
  auto& other = cluster.node((GetParam() + 1) % 3);
  ASSERT_TRUE(tested.put(other, "/sim/lost"));
  tested.put_many(other, 400);  // enough for several flushes
  ASSERT_TRUE(cluster.violations().empty());
  const auto before = wrong.id();
  wrong.end();
  ASSERT_TRUE(forget_object(wrong, "/sim/lost"));
  wrong.start();
  ASSERT_TRUE(tested.put(other, "/sim/lost"));  // a create on that replica, an update on the others
  tested.put_many(other, 150);
  ASSERT_TRUE(cluster.run_until(20s, [&] {
    return wrong.id() != before && cluster.converged() && cluster.membership_settled();
  })) << cluster.describe();
  bool found = false;
  for (const auto& violation : cluster.violations().all()) {
    // The simulator's own checker also reports the difference.
    if (violation.checker == "replicas_identical") continue;
    EXPECT_EQ(violation.checker, "no_replica_finds_itself_wrong") << violation.what;
    EXPECT_TRUE(violation.what.starts_with(wrong.name())) << violation.what;
    found = true;
  }
  EXPECT_TRUE(found);
  const auto reported = cluster.violations().all().size();
  tested.put_many(other, 150);
  ASSERT_TRUE(cluster.run_until(10s, [&] { return cluster.converged(); }));
  cluster.compare();
  EXPECT_EQ(cluster.violations().all().size(), reported) << cluster.violations().all().back().what;
}

}  // namespace
}  // namespace shoal::sim
