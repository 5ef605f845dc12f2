#include "node/workers/relay/relay_actor.hpp"

#include <gtest/gtest.h>

#include <set>

namespace shoal::workers {
namespace {

// The port of a member is its number.
cluster::Members five_members() {
  cluster::Members members;
  for (const std::string number : {"1", "2", "3", "4", "5"})
    members["n" + number] = {.name = "n" + number, .api = "10.0.0.1:" + number};
  return members;
}

std::string order_of(const cluster::Member& worker, const cluster::Members& members) {
  std::string ports;
  for (const auto& backend : relay_backends(worker, members)) ports += std::to_string(backend.port);
  return ports;
}

TEST(RelayBackends, are_live_replicas_with_the_own_zone_first_and_stalled_ones_last) {
  auto members = five_members();
  members["n1"].stalled = true;
  members["n1"].zone = "a";
  members["n2"].dead = true;
  members["n3"].worker = true;
  members["n5"].zone = "a";
  members["witness"] = {.name = "witness", .api = "10.0.0.1:6", .witness = true};
  for (const char* name : {"w1", "w2", "w3", "w4"})
    EXPECT_EQ(order_of({.name = name, .zone = "a"}, members), "541");
}

TEST(RelayBackends, spread_workers_and_keep_their_order_when_a_replica_dies) {
  auto members = five_members(), without = members;
  without["n3"].dead = true;
  std::set<char> firsts;
  for (int i = 0; i < 100; ++i) {
    const cluster::Member worker{.name = "w" + std::to_string(i)};
    std::string order = order_of(worker, members);
    firsts.insert(order.front());
    std::erase(order, '3');
    EXPECT_EQ(order_of(worker, without), order);
  }
  EXPECT_EQ(firsts.size(), 5u);
}

}  // namespace
}  // namespace shoal::workers
