#include "tools/client/members.hpp"

#include "actors/net/http/uri.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/public_address.hpp"

namespace shoal::client {
namespace {

Result<json::Array> live_objects(const Kubeconfig& kubeconfig, const std::string& resource,
                                 Duration timeout) {
  const Reply reply =
      send_once(kubeconfig, {.target = "/apis/shoal.dev/v1alpha1/" + resource, .timeout = timeout});
  if (!reply.ok())
    return Status(reply.status == 403 ? Code::forbidden : Code::unavailable, reply.failure());
  auto list = json::parse(reply.body, {.size_max_bytes = http::response_bytes_max});
  json::Value* items = list.ok() ? list->find("items") : nullptr;
  if (items && items->is_array()) return std::move(items->elements());
  return Status(Code::internal, "the answer is not a list of " + resource);
}

// A client that has reached a node at a private address is in the cluster, or at least beside it.
// Loopback may be the end of a proxy.
bool is_inside(const Kubeconfig& kubeconfig) {
  const auto access = access_of(kubeconfig.text, kubeconfig.context);
  const auto ip = access.ok() ? parse_ipv4(access->host) : std::nullopt;
  return ip && !is_public_address(*ip) && !access->host.starts_with("127.");
}

void use_nat_address(const std::string& nat_address, Peer& peer) {
  const std::string prefix = peer.address.substr(0, peer.address.rfind(':') + 1);
  const auto translate = [&](std::string& address) {
    if (address.starts_with(prefix)) address.replace(0, prefix.size(), nat_address + ":");
  };
  if (nat_address.empty() || prefix.empty()) return;
  translate(peer.address);
  for (auto& check : peer.checks) std::ranges::for_each(check.endpoints, translate);
}

}  // namespace

cluster::Check parse_check(const json::Value& check) {
  cluster::Check parsed{.part = json::text_at(check, "part"),
                        .message = json::text_at(check, "message"),
                        .endpoints = json::texts_at(check, {"endpoints"})};
  for (size_t i = 0; i < std::size(cluster::area_names); ++i)
    if (cluster::area_names[i] == json::text_at(check, "area")) parsed.area = cluster::Area(i);
  for (size_t i = 0; i < std::size(cluster::check_state_names); ++i)
    if (cluster::check_state_names[i] == json::text_at(check, "state"))
      parsed.state = cluster::CheckState(i);
  return parsed;
}

Result<std::vector<Peer>> list_peers(const Kubeconfig& kubeconfig) {
  SHOAL_ASSIGN(const auto items, live_objects(kubeconfig, "peers", list_timeout));
  const bool is_outside = !is_inside(kubeconfig);
  std::vector<Peer> peers;
  for (const auto& item : items) {
    const json::Value& status = json::at(item, "status");
    Peer& peer = peers.emplace_back();
    peer.name = json::text_at(item, {"metadata", "name"});
    peer.role = json::text_at(status, "role");
    peer.address = json::text_at(status, "address");
    peer.leader = peer.role == "Leader";
    peer.connected = json::at(status, "connected") != json::Value(false);
    peer.health = json::text_at(status, "health");
    peer.controllers = json::texts_at(status, {"controllers"});
    for (const auto& check : json::list_at(status, "checks"))
      peer.checks.push_back(parse_check(check));
    if (is_outside) use_nat_address(json::text_at(status, "natAddress"), peer);
  }
  return peers;
}

Result<std::vector<ActorView>> list_actors(const Kubeconfig& kubeconfig, const std::string& node,
                                           Duration timeout) {
  const std::string query = node.empty() ? "" : "?under=" + http::percent_encode(node, false);
  SHOAL_ASSIGN(const auto items, live_objects(kubeconfig, "actors" + query, timeout));
  std::vector<ActorView> actors;
  for (const auto& item : items) {
    const json::Value& status = json::at(item, "status");
    ActorView& actor = actors.emplace_back();
    actor.path = json::text_at(status, "path");
    actor.state = json::text_at(status, "state");
    actor.restarts = json::integer_at(status, "restarts");
    actor.mailbox = json::integer_at(status, "mailboxDepth");
    actor.age_s = json::number_at(status, {"ageSeconds"});
  }
  return actors;
}

}  // namespace shoal::client
