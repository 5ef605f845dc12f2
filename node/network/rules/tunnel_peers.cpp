#include "node/network/rules/tunnel_peers.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "actors/cluster/rules/placement.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/text.hpp"

namespace shoal::network {
namespace {

// NAT routers forget an idle UDP flow after 30 s or more. With a keepalive, a device also begins a
// handshake as soon as it gets the peer, so a node that has restarted is reachable at once.
constexpr const char* keepalive_s = "25";
// WireGuard's Reject-After-Time: a session ends this long after its handshake.
constexpr int64_t session_s = 180;

bool has_tunnel(const cluster::Member& member) {
  return !member.tunnel_key.empty() && parse_ipv4_range(member.pod_cidr) && parse_ipv4(member.host);
}

// Two workers behind NAT cannot reach each other. Both must choose the same replica to forward
// their packets. Returns "" if there is none.
NodeName relay_between(const cluster::Members& members, const NodeName& a, const NodeName& b) {
  std::vector<NodeName> live;
  for (const auto& [name, member] : members)
    if (member.has_replica() && has_tunnel(member) && !member.dead) live.push_back(name);
  return live.empty() ? "" : cluster::host_of(std::min(a, b) + "/" + std::max(a, b), live);
}

// If members claim the same key or address, the first of this order gets it.
std::vector<const cluster::Member*> by_precedence(const cluster::Members& members) {
  std::vector<const cluster::Member*> order;
  for (const auto& [name, member] : members)
    if (has_tunnel(member)) order.push_back(&member);
  std::ranges::stable_sort(
      order, {}, [](const cluster::Member* each) { return std::pair(each->worker, each->dead); });
  return order;
}

std::string print_endpoint(const Address& endpoint) {
  return fmt::format("{}:{}", print_ipv4(endpoint.ip), endpoint.port);
}

Address parse_endpoint(std::string_view text) {
  const auto parts = split_at(text, ':');
  if (parts.size() != 2) return {};
  return {parse_ipv4(parts[0]).value_or(0), parse_integer<uint16_t>(parts[1]).value_or(0)};
}

}  // namespace

TunnelPeers wanted_peers(const cluster::Members& members, const NodeName& self) {
  const auto own = members.find(self);
  if (own == members.end()) return {};

  TunnelPeers peers;
  std::set<std::string> keys{own->second.tunnel_key}, hosts{own->second.host};
  for (const cluster::Member* member : by_precedence(members)) {
    const bool is_new_key = keys.insert(member->tunnel_key).second;
    if (member->name == self || !is_new_key) continue;

    if (member->behind_nat && own->second.behind_nat) {
      const NodeName relay = relay_between(members, self, member->name);
      if (relay.empty()) continue;
      peers[encode_base64(members.at(relay).tunnel_key)].allowed.insert(member->pod_cidr);
      continue;
    }

    TunnelPeer& peer = peers[encode_base64(member->tunnel_key)];
    peer.allowed.insert(member->pod_cidr);
    if (member->behind_nat) continue;  // its address is one of its pod range
    peer.endpoint = {parse_ipv4(member->address().host).value_or(0), tunnel_port};
    const bool is_new_host = hosts.insert(member->host).second;
    if (is_new_host) peer.allowed.insert(member->host + "/32");
  }
  return peers;
}

// The first line has the private key, the public key, the port and a mark. Each further line has a
// key, a shared key, the endpoint, the ranges, the last handshake, two counters and the keepalive.
TunnelDevice parse_wg_dump(std::string_view text) {
  constexpr std::string_view none = "(none)";
  TunnelDevice device;
  for (const auto line : split_at(text, '\n')) {
    const auto fields = split_at(line, '\t');
    if (fields.size() == 4) {
      device.key = fields[1] == none ? "" : fields[1];
      device.port = parse_integer<uint16_t>(fields[2]).value_or(0);
    } else if (fields.size() == 8) {
      TunnelPeer& peer = device.peers[std::string(fields[0])];
      peer.endpoint = parse_endpoint(fields[2]);
      for (const auto range : split_at(fields[3], ','))
        if (range != none) peer.allowed.emplace(range);
      peer.handshake_s = parse_integer<int64_t>(fields[4]).value_or(0);
    }
  }
  return device;
}

std::string print_endpoints(const TunnelPeers& peers) {
  std::string text;
  for (const auto& [key, peer] : peers)
    if (peer.endpoint.ip != 0) text += key + " " + print_endpoint(peer.endpoint) + "\n";
  return text;
}

KnownEndpoints parse_endpoints(std::string_view text) {
  KnownEndpoints known;
  for (const auto line : split_at(text, '\n')) {
    const auto fields = split_at(line, ' ');
    if (fields.size() == 2) known[std::string(fields[0])] = parse_endpoint(fields[1]);
  }
  return known;
}

std::vector<std::string> peer_changes(const TunnelPeers& present, const TunnelPeers& wanted,
                                      const KnownEndpoints& known, int64_t now_s) {
  std::vector<std::string> words;
  for (const auto& [key, peer] : present)
    if (!wanted.contains(key)) words.insert(words.end(), {"peer", key, "remove"});

  for (const auto& [key, peer] : wanted) {
    const bool is_new = !present.contains(key);
    const TunnelPeer before = is_new ? TunnelPeer() : present.at(key);
    const bool has_session = now_s - before.handshake_s < session_s;
    const Address endpoint = is_new && known.contains(key) ? known.at(key) : peer.endpoint;

    std::vector<std::string> changes;
    if (!has_session && endpoint.ip != 0 && endpoint != before.endpoint)
      changes.insert(changes.end(), {"endpoint", print_endpoint(endpoint)});
    if (peer.allowed != before.allowed)
      changes.insert(changes.end(), {"allowed-ips", fmt::to_string(fmt::join(peer.allowed, ","))});
    if (is_new) changes.insert(changes.end(), {"persistent-keepalive", keepalive_s});
    if (changes.empty()) continue;
    words.insert(words.end(), {"peer", key});
    words.insert(words.end(), changes.begin(), changes.end());
  }
  return words;
}

}  // namespace shoal::network
