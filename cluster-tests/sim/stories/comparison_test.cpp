// Nodes whose disks or clocks differ from those of the others.

#include <gtest/gtest.h>

#include "cluster-tests/sim/harness/run.hpp"
#include "cluster-tests/sim/harness/store_clients.hpp"

namespace shoal::sim {
namespace {

class ComparedNodes : public testing::Test {
 protected:
  ComparedNodes() {
    sim_.start();
    administrator_.register_members();
    clients_.start();
    sim_.run_for(5s);
    first_ = sim_.leader();
    term_ = first_->leadership().term();
  }
  uint64_t elections() { return first_->leadership().term().value - term_.value; }
  cluster::Member record() { return first_->cluster().members().at(first_->name()); }

  SimCluster sim_{1, 3, 0, 0, false, "abc"};  // no zone has a majority, which would draw the leader
  Administrator administrator_{sim_};
  StoreClients clients_{sim_, {.clients = 2}};
  SimNode* first_ = nullptr;  // the first leader
  Term term_;
};

TEST_F(ComparedNodes, a_leader_with_a_slow_disk_hands_over_once) {
  first_->speed().typical = 100ms;
  sim_.run_for(4s);
  EXPECT_EQ(elections(), 0u);
  sim_.run_for(8s);
  EXPECT_NE(sim_.leader(), first_);
  sim_.run_for(30s);
  EXPECT_EQ(elections(), 1u);
}

TEST_F(ComparedNodes, the_leader_stays_if_most_or_all_disks_are_slow) {
  first_->speed().typical = 100ms;
  for (size_t i = 0; i < sim_.size(); ++i) {
    if (&sim_.node(i) == first_) continue;
    sim_.node(i).speed().typical = 60ms;
    sim_.run_for(20s);
  }
  EXPECT_EQ(elections(), 0u);
}

TEST_F(ComparedNodes, a_leader_stands_back_while_its_clock_is_wrong) {
  first_->clock().jump(-72h);
  sim_.run_for(8s);
  EXPECT_NE(sim_.leader(), first_);
  EXPECT_TRUE(record().stands_back());
  first_->clock().set_right();
  sim_.run_for(8s);
  EXPECT_FALSE(record().stands_back());
  EXPECT_EQ(elections(), 1u);
}

TEST_F(ComparedNodes, nobody_stands_back_if_all_clocks_are_set) {
  for (size_t i = 0; i < sim_.size(); ++i) sim_.node(i).clock().jump(72h);
  EXPECT_FALSE(sim_.run_until(10s, [&] { return record().stands_back(); }));
}

}  // namespace
}  // namespace shoal::sim
