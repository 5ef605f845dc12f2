// Clusters whose sites are far apart, and lose packets between them.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "cluster-tests/sim/harness/api_wire.hpp"
#include "cluster-tests/sim/harness/rollouts.hpp"
#include "cluster-tests/sim/harness/run.hpp"
#include "cluster-tests/sim/harness/store_clients.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/parse.hpp"

namespace shoal::sim {
namespace {

constexpr size_t spread_pods = 6;
constexpr const char* spread_deployment = R"({"metadata":{"name":"spread"},"spec":{"replicas":6,
  "selector":{"matchLabels":{"app":"spread"}},
  "template":{"metadata":{"labels":{"app":"spread"}},
    "spec":{"containers":[{"name":"app","image":"app","command":["sleep","100000"]}]}}}})";

struct Layout {
  std::string zones;  // a letter for each machine
  Duration round_trip{0};
  uint64_t seed = 1;
  size_t workers = 0;  // the last machines
  bool witness = false;
};

// A settled cluster with 1% loss between its sites, whose clients read and write all the time.
class DistantCluster {
 public:
  explicit DistantCluster(const Layout& layout)
      : sim(layout.seed, layout.zones.size() - layout.workers, 0, layout.workers, layout.witness,
            layout.zones) {
    sim.network().set_distance({layout.round_trip, 10});
    sim.start();
    administrator_.register_members();
    sim.run_for(5s);
    send_until_done(sim, plain_request("POST", "/apis/apps/v1/namespaces/default/deployments",
                                       spread_deployment));
    clients_.start();
    sim.run_for(10s);
    events_.clear();
  }

  // How often any node has logged this event since the cluster has settled.
  int count(const std::string& event) { return events_[event]; }
  const std::string& leader_zone() { return sim.leader()->self().zone; }
  const StoreClients& clients() const { return clients_; }

  size_t ready_pods_outside(const std::string& zone) {
    const auto view = sim.newest_view();
    if (!view) return 0;
    const auto members = cluster::members_of(view->snapshot());
    return std::ranges::count_if(view->list<core::Pod>("default"), [&](const auto& pod) {
      return pod->metadata.name.starts_with("spread-") && facts_of(*pod).ready &&
             members.at(pod->spec.nodeName).zone != zone;
    });
  }

  struct Outage {
    Duration writes;  // until each replica of the other sites has committed a new write
    Duration pods;    // until all pods are ready in the other sites
  };
  Outage lose(const std::string& zone) {
    EXPECT_LT(ready_pods_outside(zone), spread_pods);
    sim.network().cut_off(zone);
    const Duration lost_at = sim.loop().now();
    const auto waiting = std::make_shared<size_t>(0);
    for (size_t i = 0; i < sim.size(); ++i) {
      if (!sim.node(i).serves() || sim.node(i).self().zone == zone) continue;
      ++*waiting;
      clients_.write(sim.node(i), Action::put, StoreClients::key(i), 0, {},
                     [waiting](const Operation& op) { *waiting -= op.answer == Answer::done; });
    }
    sim.run_until(10s, [&] { return *waiting == 0; });
    const Duration writes = sim.loop().now() - lost_at;
    sim.run_until(30s, [&] { return ready_pods_outside(zone) >= spread_pods; });
    return {writes, sim.loop().now() - lost_at};
  }

  SimCluster sim;

 private:
  void note(std::string_view line) {
    const auto event = line.substr(line.find("event=") + 6);
    ++events_[std::string(event.substr(0, event.find_first_of(" \n")))];
  }

  std::map<std::string, int> events_;
  LogListener listener_{[this](std::string_view line) { note(line); }};
  Administrator administrator_{sim};
  StoreClients clients_{sim, {}};
};

void expect_calm(const Layout& layout, Duration lasting) {
  DistantCluster distant(layout);
  Rollouts rollouts(distant.sim, 1);
  rollouts.start();
  const Term term = distant.sim.leader()->leadership().term();
  distant.sim.run_for(lasting);
  fmt::print(
      "{} at {} ms: {} operations, {} retried; {} elections, {} campaigns, {} deaths, {} "
      "lines about stalls\n",
      layout.zones, layout.round_trip / 1ms, distant.clients().answered(),
      distant.clients().retries(), distant.count("elected"), distant.count("campaign"),
      distant.count("node_declared_dead"), distant.count("node_stalled"));
  EXPECT_GT(distant.clients().answered(), 5 * (lasting / 1s));
  EXPECT_EQ(distant.sim.node(0).leadership().term(), term);
  EXPECT_EQ(distant.count("node_declared_dead"), 0);
  EXPECT_TRUE(distant.sim.violations().empty());
}

void expect_loss_of_leaders_site_is_short(Layout layout, uint64_t seeds) {
  DistantCluster::Outage longest{};
  for (layout.seed = 1; layout.seed <= seeds; ++layout.seed) {
    DistantCluster distant(layout);
    const auto outage = distant.lose(distant.leader_zone());
    EXPECT_LT(outage.writes, 2s) << "seed " << layout.seed << ": " << outage.writes / 1ms << " ms";
    EXPECT_LT(outage.pods, 15s) << "seed " << layout.seed << distant.sim.describe();
    EXPECT_TRUE(distant.sim.violations().empty());
    longest = {std::max(longest.writes, outage.writes), std::max(longest.pods, outage.pods)};
  }
  fmt::print("{} at {} ms: writes after at most {} ms, pods after {} ms\n", layout.zones,
             layout.round_trip / 1ms, longest.writes / 1ms, longest.pods / 1ms);
}

// Moves the leadership to this machine.
void let_lead(SimCluster& sim, size_t machine) {
  sim.leader()->raft().send_unbounded(replica::TransferLeadership{sim.node(machine).id(), {}});
  ASSERT_TRUE(sim.run_until(5s, [&] { return sim.leader() == &sim.node(machine); }));
}

// Returns the nodes that host controllers, in the opinion of this one.
std::string controller_hosts_at(SimCluster& sim, SimNode& node) {
  const auto peers = std::make_shared<std::string>();
  node.cluster().list_peers(
      Reply<std::string>([peers](Result<std::string> list) { *peers = list.ok() ? *list : "{}"; }));
  sim.run_until(5s, [&] { return !peers->empty(); });
  const auto list = json::parse(*peers);
  std::string hosts;
  for (const auto& peer : json::at(*list, "items").elements())
    if (!json::at(json::at(peer, "status"), "controllers").elements().empty())
      hosts += json::text_at(json::at(peer, "metadata"), "name");
  return hosts;
}

TEST(Sites, some_minutes_at_40_ms_each_way_are_calm) {
  expect_calm({"abc", 80ms}, 2min);
}

TEST(Sites, the_loss_of_a_site_is_short) {
  expect_loss_of_leaders_site_is_short({"abc", 40ms}, 1);
}

TEST(Sites, the_leader_and_the_controllers_go_to_the_majority) {
  DistantCluster distant({"abb", 40ms});
  SimCluster& sim = distant.sim;
  let_lead(sim, 0);
  sim.run_for(25s);
  EXPECT_EQ(distant.leader_zone(), "a");
  sim.run_for(10s);
  EXPECT_EQ(distant.leader_zone(), "b");
  for (size_t i = 0; i < sim.size(); ++i) EXPECT_EQ(controller_hosts_at(sim, sim.node(i)), "n2n3");

  const int elections = distant.count("elected");
  const auto outage = distant.lose("a");
  EXPECT_LT(outage.writes, 100ms);
  EXPECT_LT(outage.pods, 15s);
  EXPECT_EQ(distant.count("elected"), elections);
  EXPECT_EQ(distant.count("shard_moved"), 0);
}

TEST(Sites, a_far_worker_does_not_delay_the_failover_of_near_replicas) {
  DistantCluster distant({.zones = "aaab", .round_trip = 400ms, .workers = 1});
  SimCluster& sim = distant.sim;
  SimNode& paused = *sim.leader();
  EXPECT_GT(paused.cluster().round_trip("n4"), 350ms);
  paused.pause(10s);
  EXPECT_TRUE(sim.run_until(500ms, [&] { return sim.leader() != nullptr; }));
  EXPECT_TRUE(
      sim.run_until(1s, [&] { return sim.leader()->cluster().members().at(paused.name()).dead; }));
}

TEST(Sites, a_large_message_replaces_heartbeats_only_if_it_comes_from_the_leader) {
  DistantCluster distant({"abc", 40ms});
  SimCluster& sim = distant.sim;
  SimNode& silent = *sim.leader();
  silent.pause(10s);
  for (const bool incoming : {true, false}) {
    for (int part = 0; part < 20; ++part) {
      for (size_t i = 0; i < sim.size(); ++i)
        (void)sim.node(i).raft().send(replica::PeerBusy{silent.id(), incoming});
      sim.run_for(100ms);
    }
    EXPECT_EQ(distant.count("elected"), incoming ? 0 : 1);
  }
}

TEST(Sites, a_witness_learns_its_distance_from_the_replicas) {
  DistantCluster distant({.zones = "abc", .round_trip = 40ms, .witness = true});
  EXPECT_NEAR(distant.sim.node(2).cluster().round_trip("n1") / 1ms, 40, 4);
}

TEST(SitesAtLength, a_leader_does_not_return_to_a_slow_disk_in_the_majoritys_zone) {
  DistantCluster distant({"abb", 40ms});
  SimCluster& sim = distant.sim;
  sim.node(1).speed().typical = 100ms;
  sim.run_for(10s);
  let_lead(sim, 0);
  sim.run_for(40s);
  EXPECT_EQ(sim.leader(), &sim.node(2));
  const int elections = distant.count("elected");
  sim.run_for(3min);
  EXPECT_EQ(distant.count("elected"), elections);
}

TEST(SitesAtLength, other_layouts_are_calm) {
  expect_calm({.zones = "abc", .round_trip = 80ms, .witness = true}, 10min);
  expect_calm({.zones = "abcdd", .round_trip = 80ms, .workers = 2}, 10min);
  expect_calm({"abc", 300ms}, 10min);
}

TEST(SitesAtLength, an_hour_at_a_round_trip_of_40_ms_is_calm) {
  expect_calm({"abc", 40ms}, 1h);
}

TEST(SitesAtLength, an_hour_at_40_ms_each_way_is_calm) {
  expect_calm({"abc", 80ms}, 1h);
}

TEST(SitesAtLength, the_loss_of_a_site_is_short) {
  expect_loss_of_leaders_site_is_short({"abc", 40ms}, 20);
  expect_loss_of_leaders_site_is_short({"abc", 80ms}, 20);
  expect_loss_of_leaders_site_is_short({.zones = "aabbcabc", .round_trip = 80ms, .workers = 3}, 5);
}

}  // namespace
}  // namespace shoal::sim
