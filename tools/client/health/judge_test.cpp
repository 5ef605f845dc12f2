#include "tools/client/health/judge.hpp"

#include <gtest/gtest.h>

namespace shoal::health {
namespace {

// Begins with two nodes on which everything works.
struct Judging : testing::Test {
  using enum CheckState;

  Judging() {
    for (const std::string name : {"a", "b"}) {
      peers.push_back({.name = name,
                       .role = "Voter",
                       .address = name + ":6443",
                       .leader = name == "a",
                       .health = "Healthy"});
      peers.back().checks = {
          {Area::nodes, ok, cluster::runtime_part},
          {Area::network, ok, cluster::pod_connections_part},
          {Area::ingress, ok, cluster::proxy_part, "", {name + ":443"}},
          {Area::address, name == "a" ? ok : unused, cluster::address_owner_part}};
      nodes.emplace_back().metadata.name = name;
      add_condition("Ready");
    }
    for (const auto& endpoint : endpoints_of(peers, seen)) seen.open.insert(endpoint.address);
  }

  void add_condition(const std::string& type) {
    auto& condition = nodes.back().status.conditions.emplace_back();
    condition.type = type;
    condition.status = "True";
  }

  std::string summary() const {
    Verdict verdict;
    judge_peers(peers, verdict);
    judge_nodes(nodes, peers, verdict);
    judge_reachability(seen, peers, verdict);
    EXPECT_EQ(Verdict::from_json(verdict.to_json()).to_text(), verdict.to_text());
    return verdict.summary();
  }

  std::vector<client::Peer> peers;
  std::vector<core::Node> nodes;
  Reachability seen{.api_host = "api", .api_host_moves = true};
};

TEST_F(Judging, a_node_needs_a_good_node_object) {
  EXPECT_EQ(summary(), "The cluster works.");
  nodes[1].status.conditions[0].status = "Unknown";
  EXPECT_EQ(summary(), "The cluster has problems: nodes.");
  nodes.pop_back();
  EXPECT_EQ(summary(), "The state of the cluster is unknown: nodes.");
  add_condition("DiskPressure");
  EXPECT_EQ(summary(), "The cluster has problems: nodes.");
}

TEST_F(Judging, the_message_of_a_condition_gets_no_second_full_stop) {
  nodes[1].status.conditions[0].status = "False";
  nodes[1].status.conditions[0].message = "It is dead.";
  Verdict verdict;
  judge_nodes(nodes, peers, verdict);
  EXPECT_NE(verdict.to_text().find("It is dead.\n"), std::string::npos) << verdict.to_text();
}

TEST_F(Judging, silence_is_not_health) {
  peers[1].checks.clear();
  EXPECT_EQ(summary(), "The state of the cluster is unknown: nodes.");
  peers[1].connected = false;
  EXPECT_EQ(summary(), "The cluster has problems: nodes.");
  Verdict empty;
  empty.add_missing_areas("no answer");
  EXPECT_FALSE(empty.is_healthy());
}

TEST_F(Judging, the_ingress_is_unknown_until_the_client_has_tested_its_ports) {
  Verdict verdict;
  judge_peers(peers, verdict);
  verdict.add_missing_areas("no leader");
  EXPECT_EQ(verdict.state_of(Area::ingress), unknown);
}

TEST_F(Judging, a_deployment_needs_a_tested_network_but_not_all_other_nodes) {
  client::Peer& peer = peers[0];
  for (const CheckState state : {ok, failed, pending, unknown}) {
    peer.checks[1].state = state;
    EXPECT_EQ(check_pod_network(peer).ok(), state == ok || state == failed) << int(state);
  }
  for (const char* part : {cluster::pod_isolation_part, "routes"}) {
    peer.checks[1] = {Area::network, failed, part};
    EXPECT_FALSE(check_pod_network(peer).ok()) << part;
  }
  peer.checks.resize(1);
  EXPECT_TRUE(check_pod_network(peer).ok()) << "the node manages no network";
  peer.checks.clear();
  EXPECT_FALSE(check_pod_network(peer).ok());
}

TEST_F(Judging, a_port_fails_if_it_is_closed_only_at_some_addresses) {
  seen.open.erase("api:443");
  EXPECT_EQ(summary(), "The cluster has problems: ingress.");
  seen.open = {"a:6443", "b:6443"};
  EXPECT_EQ(summary(), "The cluster works, but needs attention: ingress.");
  seen.open.erase("b:6443");
  EXPECT_EQ(summary(), "The cluster has problems: nodes.");
}

TEST_F(Judging, nodes_need_not_reach_the_ingress_of_each_other) {
  seen.own_node = "a";
  seen.open.erase("b:443");
  EXPECT_EQ(summary(), "The cluster works, but needs attention: ingress.");
}

TEST_F(Judging, the_address_needs_an_owner_and_an_answer) {
  peers[0].checks.pop_back();
  EXPECT_EQ(summary(), "The state of the cluster is unknown: address.");
  seen.api_answer = {Code::timeout, "no answer"};
  EXPECT_EQ(summary(), "The cluster has problems: address.");
  seen.open.clear();
  EXPECT_EQ(summary(), "The state of the cluster is unknown: address.");
}

}  // namespace
}  // namespace shoal::health
