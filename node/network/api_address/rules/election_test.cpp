#include "node/network/api_address/rules/election.hpp"

#include <gtest/gtest.h>

#include <deque>

namespace shoal::network {
namespace {

constexpr uint32_t elected_address = 100;
constexpr int half_a_second = 10;  // in ticks

// Nodes on one Ethernet. A frame arrives before the next tick.
struct Ethernet {
  struct Node {
    Mac mac;
    AddressElection election;
    CandidateState candidate;
    bool connected = true;
    bool paused = false;  // its packets wait
    std::vector<ArpPacket> inbox = {};
  };

  explicit Ethernet(uint8_t count) {
    for (uint8_t i = 0; i < count; ++i) {
      const Mac mac{2, 0, 0, 0, 0, i};
      nodes.push_back({mac, {elected_address, 1u + i, mac}, {true, true, i, count == 1}});
    }
    run(half_a_second);
  }

  void send(const Node& from, const std::vector<AddressElection::Frame>& frames) {
    for (const auto& [to, packet] : frames) {
      if (!from.connected) continue;
      if (to == ethernet_broadcast && packet.sender_ip == elected_address)
        announcers.push_back(from.mac[5]);
      for (auto& node : nodes)
        if (node.connected && &node != &from && (to == ethernet_broadcast || to == node.mac))
          node.inbox.push_back(*parse_arp(encode_arp(packet)));
    }
  }
  void deliver() {
    for (int hop = 0; hop < 2; ++hop)
      for (auto& node : nodes)
        if (!node.paused) send(node, node.election.receive(std::exchange(node.inbox, {})));
  }
  void run(int ticks) {
    for (int tick = 0; tick < ticks; ++tick) {
      deliver();
      for (auto& node : nodes)
        if (!node.paused) send(node, node.election.tick(node.candidate).send);
    }
    deliver();
  }
  std::string owners() const {
    std::string all;
    for (const auto& node : nodes)
      if (node.election.owns() && node.connected && !node.paused)
        all += std::to_string(node.mac[5]);
    return all;
  }
  // The owner stays, and no other node announces the address.
  void expect_peace(int owner) {
    announcers.clear();
    run(200);
    EXPECT_EQ(owners(), std::to_string(owner));
    EXPECT_EQ(std::set(announcers.begin(), announcers.end()), std::set{owner});
  }

  std::deque<Node> nodes;
  std::vector<int> announcers;
};

TEST(AddressElection, the_first_rank_takes_a_free_address) {
  Ethernet(1).expect_peace(0);
  Ethernet(9).expect_peace(0);
}

TEST(AddressElection, the_address_moves_without_a_leader_and_does_not_move_back) {
  Ethernet lan(3);
  for (auto& node : lan.nodes) node.candidate.fit = false;
  lan.nodes[0].connected = false;
  lan.run(half_a_second + 1);
  EXPECT_EQ(lan.owners(), "1");
  for (auto& node : lan.nodes) node.candidate.fit = true;
  lan.run(50);
  lan.nodes[0].connected = true;
  lan.expect_peace(1);
}

TEST(AddressElection, a_node_that_was_cut_off_does_not_announce_when_it_returns) {
  for (int ticks = 20; ticks < 60; ++ticks) {
    Ethernet lan(3);
    lan.nodes[2].connected = false;
    lan.run(ticks);
    lan.nodes[2].connected = true;
    lan.expect_peace(0);
  }
}

TEST(AddressElection, a_paused_owner_yields_before_it_answers) {
  for (const bool machine_paused : {false, true}) {
    Ethernet lan(3);
    lan.nodes[0].paused = true;
    lan.run(half_a_second);
    EXPECT_EQ(lan.owners(), "1");
    auto waiting = std::exchange(lan.nodes[0].inbox, {});
    if (!machine_paused) {
      EXPECT_TRUE(lan.nodes[0].election.receive(waiting).empty());
    }
    lan.nodes[0].paused = false;
    lan.expect_peace(1);
  }
}

TEST(AddressElection, one_of_simultaneous_claims_wins_and_has_the_last_word) {
  Ethernet lan(4);
  for (auto& node : lan.nodes) node.candidate.rank = 0;
  lan.nodes[0].connected = false;
  lan.run(half_a_second);
  EXPECT_EQ(lan.owners(), "1");
  EXPECT_EQ(lan.announcers.back(), 1);
  lan.expect_peace(1);
}

TEST(AddressElection, an_unfit_owner_yields_only_to_a_fit_node) {
  Ethernet lan(3);
  for (auto& node : lan.nodes) node.candidate.fit = false;
  lan.expect_peace(0);
  lan.nodes[2].candidate.fit = true;
  lan.run(half_a_second + 1);
  lan.expect_peace(2);
}

TEST(AddressElection, a_node_without_ingress_ranks_between_fit_and_unfit_nodes) {
  Ethernet lan(3);
  for (auto& node : lan.nodes) node.candidate.ingress_fails = true;
  lan.expect_peace(0);
  lan.nodes[0].candidate.fit = false;
  lan.run(half_a_second + 1);
  lan.expect_peace(1);
  lan.nodes[2].candidate.ingress_fails = false;
  lan.run(half_a_second + 1);
  lan.expect_peace(2);
}

TEST(AddressElection, an_owner_with_a_slow_disk_yields) {
  Ethernet lan(3);
  lan.nodes[0].candidate.slow_disk = true;
  lan.run(half_a_second + 1);
  lan.expect_peace(1);
}

TEST(AddressElection, an_owner_that_stops_yields_to_any_node_that_serves) {
  Ethernet lan(3);
  EXPECT_EQ(lan.nodes[0].election.standbys().size(), 2u);
  lan.nodes[0].candidate = lan.nodes[1].candidate = {};
  lan.nodes[2].candidate.fit = false;
  lan.run(2 * half_a_second);
  EXPECT_EQ(lan.owners(), "2");
  lan.nodes[0].candidate.serves = true;
  lan.expect_peace(2);
}

TEST(AddressElection, nodes_leave_the_address_to_a_foreign_machine) {
  const Mac foreign_owner{6, 0, 0, 0, 0, 1};
  Ethernet lan(3);
  for (int tick = 0; tick < 100; ++tick) {
    for (auto& node : lan.nodes)
      node.inbox.push_back(
          {false, foreign_owner, elected_address, node.mac, 1, ProbeSender::none, false});
    lan.run(1);
    EXPECT_EQ(lan.owners(), "");
  }
  EXPECT_EQ(lan.nodes[1].election.foreign_owner(), foreign_owner);
  lan.run(half_a_second);
  lan.expect_peace(0);
}

TEST(AddressElection, any_history_of_faults_ends_with_one_owner) {
  for (uint64_t seed = 1; seed <= 50; ++seed) {
    Ethernet lan(2 + seed % 4);
    uint64_t state = seed;
    const auto random = [&](uint64_t limit) {
      return ((state = state * 6364136223846793005u + 1442695040888963407u) >> 33) % limit;
    };
    for (int step = 0; step < 20; ++step) {
      auto& node = lan.nodes[random(lan.nodes.size())];
      node.connected = random(3);
      node.paused = !random(3);
      node.candidate.fit = random(3);
      lan.run(random(30));
    }
    for (auto& node : lan.nodes) {
      node.candidate.fit = true;
      node.connected = true;
      node.paused = false;
    }
    lan.run(60);
    ASSERT_EQ(lan.owners().size(), 1u) << seed;
    lan.expect_peace(std::stoi(lan.owners()));
  }
}

}  // namespace
}  // namespace shoal::network
