#include "cluster-tests/sim/harness/trial.hpp"

#include "actors/cluster/rules/majority_zone.hpp"

namespace shoal::sim {
namespace {

constexpr Duration probe_every = 50ms;
constexpr Duration loss_lasts_min = 3500ms;
constexpr Duration loss_lasts_more_max = 4s;
constexpr Duration hang_lasts = 8s;
constexpr Duration append_arrives = 50ms;
constexpr Duration election_max = 5s;
constexpr uint64_t slower_disks = 20;
constexpr Duration crawling_job = 100ms;  // too short to count as a hang
constexpr Duration slow_leader_max = 25s;
constexpr size_t chain_max = 5;  // in a longer line, no node reaches a majority
constexpr std::string_view names[trials] = {"hung_disk", "broken_link", "everybody_reaches_one",
                                            "chain", "slow_disk"};

// While it exists, it writes through every node and records the longest time without success.
struct Probe {
  SimCluster& cluster;
  StoreClients& store_clients;
  Duration last_success;
  Duration longest{0};
  bool running = true;
};

void probe(const std::shared_ptr<Probe>& probing, size_t through) {
  if (!probing->running) return;
  auto& cluster = probing->cluster;
  auto& node = cluster.node(through % cluster.size());
  if (node.serves())
    probing->store_clients.write(
        node, Action::put, StoreClients::key(through % 7), 0, {}, [probing](const Operation& op) {
          if (op.answer != Answer::done || !probing->running) return;
          auto now = probing->cluster.loop().now();
          probing->longest = std::max(probing->longest, now - probing->last_success);
          probing->last_success = now;
        });
  cluster.loop().after(probe_every, [probing, through] { probe(probing, through + 1); });
}

void cut(SimCluster& cluster, const SimNode& a, const SimNode& b) {
  cluster.network().set_blocked(a.name(), b.name(), true);
  cluster.network().set_blocked(b.name(), a.name(), true);
}

void cut(SimCluster& cluster, size_t a, size_t b) {
  cut(cluster, cluster.node(a), cluster.node(b));
}

// `voters`: the leader first.
void begin(Trial trial, SimCluster& cluster, const std::vector<size_t>& voters) {
  const size_t leads = voters[0], other = voters[1];
  switch (trial) {
    case Trial::hung_disk:
      cluster.node(leads).speed().hung_until = cluster.loop().now() + trial_lasts;
      return;
    case Trial::slow_disk:
      cluster.node(leads).speed().typical = crawling_job;
      return;
    case Trial::broken_link:
      return cut(cluster, leads, other);
    case Trial::everybody_reaches_one:
      for (size_t a : voters)
        for (size_t b : voters)
          if (a < b && a != other && b != other) cut(cluster, a, b);
      return;
    case Trial::chain:
      for (size_t i = 0; i < voters.size(); ++i)
        for (size_t j = i + 2; j < voters.size(); ++j) cut(cluster, voters[i], voters[j]);
      return;
  }
}

size_t any_member_but(SimCluster& cluster, const SimNode* other) {
  for (;;)
    if (const size_t i = cluster.random().below(cluster.size());
        cluster.node(i).up() && &cluster.node(i) != other)
      return i;
}

}  // namespace

void lose_a_node(SimCluster& cluster) {
  auto& random = cluster.random();
  SimNode* leader = cluster.leader();
  SimNode& node = random.below(2) ? *leader : cluster.node(any_member_but(cluster, leader));
  const Duration lasts = loss_lasts_min + Duration(random.below(loss_lasts_more_max.count()));
  switch (const auto how = random.below(4)) {
    case 0:
      node.pause(lasts);
      break;
    case 1:
      for (size_t i = 0; i < cluster.size(); ++i)
        if (&cluster.node(i) != &node) cut(cluster, node, cluster.node(i));
      break;
    default:
      node.restart(lasts, how == 2);
  }
  cluster.run_for(lasts);
  cluster.network().heal();
}

void hang_a_follower(SimCluster& cluster) {
  auto& node = cluster.node(any_member_but(cluster, cluster.leader()));
  node.speed().hung_until = cluster.loop().now() + hang_lasts;
  cluster.run_for(hang_lasts);
}

void hide_a_commit(SimCluster& cluster, StoreClients& store_clients) {
  const std::string key = "/sim/hidden/k";
  SimNode& leader = *cluster.leader();
  std::vector<SimNode*> others;
  for (size_t i = 0; i < cluster.size(); ++i)
    if (&cluster.node(i) != &leader) others.push_back(&cluster.node(i));
  // The followers receive the entry before the cut, and save and acknowledge it after the cut.
  for (SimNode* node : others)
    node->speed().paused_until = cluster.loop().now() + 2 * append_arrives;
  store_clients.write(leader, Action::put, key, 0, {}, [](const Operation&) {});
  cluster.run_for(append_arrives);
  for (SimNode* node : others) {
    cluster.network().set_blocked(leader.name(), node->name(), true);
    node->speed().slowness = slower_disks;
  }
  const auto is_replaced = [&] { return cluster.leader() && cluster.leader() != &leader; };
  if (cluster.run_until(election_max, is_replaced) && cluster.leader()->serves())
    store_clients.read(*cluster.leader(), key, [](const Operation&) {});
  cluster.run_for(append_arrives);
  cluster.network().heal();
  for (SimNode* node : others) node->heal_disks();
}

void run_trial(Trial trial, SimCluster& cluster, StoreClients& store_clients) {
  SimNode* leader = cluster.leader();
  const auto membership = leader->status().membership;
  std::vector<size_t> voters;
  for (size_t i = 0; i < cluster.size(); ++i)
    if (membership.is_voter(cluster.node(i).id()))
      voters.insert(&cluster.node(i) == leader ? voters.begin() : voters.end(), i);
  if (trial == Trial::chain && voters.size() > chain_max) trial = Trial::everybody_reaches_one;
  const Term term = leader->leadership().term();
  // A leader outside the majority's zone may be about to hand over.
  const std::string zone = cluster::zone_of_most_voters(leader->cluster().members(), membership);
  const bool must_stay =
      trial == Trial::broken_link && (zone.empty() || zone == leader->self().zone);
  auto probing = std::make_shared<Probe>(Probe{cluster, store_clients, cluster.loop().now()});
  begin(trial, cluster, voters);
  probe(probing, 0);
  cluster.run_for(trial_lasts);
  const auto is_replaced = [&] { return cluster.leader() && cluster.leader() != leader; };
  if (trial == Trial::slow_disk && !cluster.run_until(slow_leader_max, is_replaced))
    cluster.violations().add("keeps_serving", "slow_disk: the leader has not handed over");
  probing->running = false;
  probing->longest = std::max(probing->longest, cluster.loop().now() - probing->last_success);
  const auto name = std::string(names[static_cast<size_t>(trial)]);
  if (probing->longest > outage_max)
    cluster.violations().add(
        "keeps_serving", name + ": no write for " + std::to_string(probing->longest / 1ms) + " ms");
  if (must_stay && (!leader->up() || leader->leadership().term() != term))
    cluster.violations().add("keeps_serving", name + ": a healthy leader was deposed");
  cluster.network().heal();
  leader->heal_disks();
}

}  // namespace shoal::sim
