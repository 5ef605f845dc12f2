// Runs the election of the API address on simulated machines, whose partitions also stop ARP.

#include <gtest/gtest.h>

#include "actors/cluster/rules/placement.hpp"
#include "cluster-tests/sim/harness/administrator.hpp"
#include "node/network/api_address/rules/election.hpp"

namespace shoal::sim {
namespace {

using network::AddressElection;

constexpr uint32_t simulated_api_address = 100;
// The time in which the cluster elects a leader and the address follows.
constexpr Duration address_settles = 3s;

// The replicas stand for the address as in AddressKeeper. One client reaches all machines.
class ClusterWithAddress : public SimCluster {
 public:
  ClusterWithAddress(uint64_t seed, size_t nodes, bool witness)
      : SimCluster(seed, nodes, 0, 0, witness) {
    start();
    administrator_.register_members();
    for (size_t i = 0; i < nodes - witness; ++i) {
      elections_.emplace_back(simulated_api_address, uint32_t(i + 1), mac_of(i));
      loop().after(1ms * int(random().below(50)), [this, i] { tick(i); });
    }
    run_for(address_settles);
  }
  ~ClusterWithAddress() {
    for (size_t i = 0; i < size(); ++i) node(i).end();
  }

  size_t client_uses() const { return client_uses_; }
  void block(size_t from, size_t to) {
    network().set_blocked(node(from).name(), node(to).name(), true);
  }
  void cut(size_t a, size_t b) {
    block(a, b);
    block(b, a);
  }

  // The client stays with one node that has a leader, and no node without one answers its ARP.
  void expect_served() {
    run_for(address_settles);
    const size_t chosen = client_uses_;
    for (int i = 0; i < 25; ++i) {
      run_for(100ms);
      ASSERT_EQ(client_uses_, chosen) << "the address keeps moving" << describe();
      ASSERT_TRUE(node(chosen).up() && elections_[chosen].owns()) << chosen << describe();
      for (size_t n = 0; n < elections_.size(); ++n)
        ASSERT_FALSE(node(n).up() && elections_[n].owns() && !node(n).leadership().leader())
            << node(n).name() << " has the address" << describe();
    }
    for (const auto& violation : violations().all())
      ADD_FAILURE() << violation.checker << ": " << violation.what;
  }

 private:
  static network::Mac mac_of(size_t i) { return {2, 0, 0, 0, 0, uint8_t(i)}; }

  void tick(size_t i) {
    loop().after(network::address_tick, [this, i] { tick(i); });
    SimNode& self = node(i);
    if (!self.up()) return;
    const auto hosts = cluster::shard_hosts(self.cluster().members());
    const MemberId leads = self.leadership().leader();
    const network::CandidateState candidate{
        .serves = true,
        .fit = bool(leads),
        .rank = size_t(std::ranges::find(hosts, self.name()) - hosts.begin()),
        .leads = leads == self.id(),
        .partly_cut_off = self.cluster().partly_cut_off()};
    send(i, elections_[i].tick(candidate).send);
  }

  void send(size_t from, const std::vector<AddressElection::Frame>& frames) {
    for (const auto& frame : frames) {
      const bool broadcast = frame.to == network::ethernet_broadcast;
      if (broadcast && frame.packet.sender_ip == simulated_api_address) client_uses_ = from;
      for (size_t to = 0; to < elections_.size(); ++to) {
        if (to == from || (!broadcast && frame.to != mac_of(to))) continue;
        if (network().blocked(node(from).name(), node(to).name())) continue;
        loop().after(200us, [this, to, packet = frame.packet] {
          if (node(to).up()) send(to, elections_[to].receive({packet}));
        });
      }
    }
  }

  Administrator administrator_{*this};
  std::vector<AddressElection> elections_;
  size_t client_uses_ = 0;
};

TEST(SimulatedApiAddress, follows_the_leader_when_two_nodes_with_a_witness_lose_each_other) {
  std::set<bool> leader_had_it;
  for (uint64_t seed = 1; seed <= 6; ++seed) {
    SCOPED_TRACE(seed);
    ClusterWithAddress sim(seed, 3, true);
    ASSERT_TRUE(sim.leader()) << sim.describe();
    leader_had_it.insert(&sim.node(sim.client_uses()) == sim.leader());
    if (seed % 3 != 1) sim.block(0, 1);
    if (seed % 3 != 2) sim.block(1, 0);
    sim.expect_served();
    EXPECT_EQ(&sim.node(sim.client_uses()), sim.leader());
    sim.network().heal();
    sim.expect_served();
  }
  EXPECT_EQ(leader_had_it.size(), 2u);
}

TEST(SimulatedApiAddress, stays_with_the_majority_in_partial_partitions) {
  for (uint64_t seed = 1; seed <= 4; ++seed) {
    SCOPED_TRACE(seed);
    ClusterWithAddress sim(seed, seed % 2 ? 3 : 5, false);
    for (int round = 0; round < 2; ++round) {
      // One node reaches all others, so a leader is possible.
      const size_t hub = sim.random().below(sim.size());
      for (size_t a = 0; a < sim.size(); ++a)
        for (size_t b = 0; b < a; ++b)
          if (a != hub && b != hub && sim.random().below(3)) sim.cut(a, b);
      sim.expect_served();
      sim.network().heal();
    }
  }
}

TEST(SimulatedApiAddress, goes_to_the_last_node_although_it_has_no_leader) {
  ClusterWithAddress sim(1, 3, true);
  const size_t owner = sim.client_uses();
  sim.node(owner).lose_power();
  sim.node(2).lose_power();
  EXPECT_TRUE(sim.run_until(1s, [&] { return sim.client_uses() != owner; }));
}

}  // namespace
}  // namespace shoal::sim
