#include "node/operations/doctor/network_tester.hpp"

#include <algorithm>

#include "node/network/kernel/machine.hpp"

namespace shoal::doctor {
namespace {

constexpr size_t peers_per_round_max = 16;
constexpr int failed_rounds_min = 3;
// Longer than other Syncs need to repair rules and routes.
constexpr Duration failed_for_min = 9s;
constexpr Duration handshake_wait = 1s;
// A new node announces its probe within this time, unless it has none.
constexpr Duration probe_announcement_wait = 20s;

}  // namespace

void NetworkTester::Streak::note(bool ok, MonoTime now) {
  if (rounds == 0) first = now;
  last = now;
  rounds = ok ? 0 : std::min(rounds + 1, failed_rounds_min);
}

bool NetworkTester::Streak::is_failure() const {
  return rounds >= failed_rounds_min && last - first >= failed_for_min;
}

Status NetworkTester::keep_probe(bool wanted) {
  if (pod_ && (!wanted || !pod_->is_connected())) pod_.reset();
  if (pod_ || !wanted) return {};
  SHOAL_ASSIGN(pod_, network::ProbePod::create(network::probe_ip_in(node_.pod_range)));
  return {};
}

// Failing nodes get up to half of the places. The others take turns.
std::vector<NetworkTester::PeerState*> NetworkTester::choose(const std::vector<Peer>& peers) {
  auto before = std::exchange(peers_, {});
  std::vector<PeerState*> order;
  for (const auto& peer : peers) {
    PeerState& state = peers_[peer.ip] = before[peer.ip];
    state.peer = peer;
    if (!state.known_since) state.known_since = clock_.mono();
    if (peer.probe_ip == 0 || !pod_) state.streak = {};
    order.push_back(&state);
  }
  std::erase_if(mtus_, [&](const auto& each) { return !peers_.contains(each.first); });
  std::ranges::stable_sort(order, {}, &PeerState::round);
  size_t failing = 0;
  std::stable_partition(order.begin(), order.end(), [&](const PeerState* state) {
    return state->streak.rounds > 0 && ++failing <= peers_per_round_max / 2;
  });
  order.resize(std::min(order.size(), peers_per_round_max));
  ++round_;
  for (auto* state : order) state->round = round_;
  return order;
}

void NetworkTester::connect(const std::vector<PeerState*>& chosen) {
  std::vector<Streak*> streaks;
  std::vector<network::Address> targets;
  for (auto* state : chosen) {
    if (state->peer.probe_ip == 0) continue;
    state->tested = true;
    streaks.push_back(&state->streak);
    targets.push_back({state->peer.probe_ip, network::probe_port});
  }
  // The node itself connects to pods for the Ingress and for webhooks.
  auto from_node = network::try_connections(targets, handshake_wait);
  streaks.insert(streaks.end(), {&name_server_, &forwarding_});
  targets.push_back({node_.dns_ip, network::dns_port});
  targets.push_back({network::probe_mirror_ip, network::probe_port});
  from_node.resize(targets.size());
  const auto from_pod = pod_->connect(targets, handshake_wait);
  for (size_t i = 0; i < targets.size(); ++i)
    streaks[i]->note(from_pod.ok() && (*from_pod)[i] == 0 && from_node[i] == 0, clock_.mono());
}

void NetworkTester::run_round(const std::vector<Peer>& peers, uint32_t interface_mtu) {
  const auto chosen = choose(peers);
  network::PathMtus expected;
  for (const auto* state : chosen)
    expected[state->peer.ip] = mtus_.contains(state->peer.ip) ? mtus_[state->peer.ip] : 0;
  if (!expected.empty() && interface_mtu != 0)
    for (const auto& [ip, mtu] : network::measure_mtus(expected, node_.member_ip(), interface_mtu))
      mtus_[ip] = mtu;
  if (pod_)
    connect(chosen);
  else
    name_server_ = forwarding_ = {};
}

ProbeFailures NetworkTester::failures() const {
  ProbeFailures failures{name_server_.is_failure(), forwarding_.is_failure()};
  for (const auto& [ip, state] : peers_) {
    if (!state.streak.is_failure()) continue;
    const auto route = network::route_to(ip);
    failures.peers.push_back({state.peer.name, route.ok() && route->gateway != 0});
  }
  return failures;
}

bool NetworkTester::is_undecided() const {
  const auto is_open = [](const Streak& each) { return each.rounds > 0 && !each.is_failure(); };
  return is_open(name_server_) || is_open(forwarding_) ||
         std::ranges::any_of(peers_, [&](const auto& each) { return is_open(each.second.streak); });
}

bool NetworkTester::is_isolated() const {
  bool fails = false;
  for (const auto& [ip, state] : peers_) {
    if (state.tested && state.peer.probe_ip != 0 && state.streak.rounds == 0) return false;
    fails |= state.streak.is_failure();
  }
  return fails;
}

bool NetworkTester::has_untested_peer() const {
  return pod_ && std::ranges::any_of(peers_, [this](const auto& each) {
           const PeerState& state = each.second;
           return !state.tested && (state.peer.probe_ip != 0 ||
                                    clock_.mono() - *state.known_since < probe_announcement_wait);
         });
}

}  // namespace shoal::doctor
