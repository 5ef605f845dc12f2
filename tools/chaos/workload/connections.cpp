#include "tools/chaos/workload/connections.hpp"

#include <algorithm>
#include <charconv>
#include <future>
#include <map>

#include "actors/runtime/services/io_loop.hpp"
#include "schema/base/json/lookup.hpp"
#include "tools/machines/local/network.hpp"

namespace shoal::chaos {
namespace {

constexpr Duration open_timeout = 5s, route_timeout = 3s;

// Returns the API address of each member, which is empty for a witness.
Result<std::map<std::string, std::string>> member_addresses(const Reply& reply) {
  if (reply.status == 404)
    return Status(Code::invalid, "the server has no peers.shoal.dev, so it is not a shoal cluster");
  if (!reply.ok())
    return Status(reply.error().code(), "cannot list the cluster's members: " + reply.failure());
  std::map<std::string, std::string> addresses;
  const auto list = json::parse_or_null(reply.body);
  for (const auto& peer : json::list_at(list, "items"))
    addresses[json::text_at(json::at(peer, "metadata"), "name")] =
        json::text_at(json::at(peer, "status"), "address");
  if (addresses.empty()) return Status(Code::unavailable, "the cluster lists no members");
  return addresses;
}

// Both kinds of routes keep the user's credentials and the CA that the user trusts.
std::optional<client::Access> through_context(const std::string& kubeconfig, client::Access access,
                                              const std::string& context) {
  const auto other = client::access_of(kubeconfig, context);
  if (!other.ok() || other->ca_pem != access.ca_pem) return std::nullopt;
  access.host = other->host;
  access.port = other->port;
  access.server_name = other->server_name;
  return access;
}

std::optional<client::Access> through_address(client::Access access, std::string_view address) {
  const size_t colon = address.rfind(':');
  if (colon == address.npos) return std::nullopt;
  const auto port = std::from_chars(address.begin() + colon + 1, address.end(), access.port);
  if (port.ec != std::errc()) return std::nullopt;

  // An IPv6 address is in brackets.
  access.host = address.starts_with('[') ? address.substr(1, colon - 2) : address.substr(0, colon);
  if (!local::check_route(access.host).ok()) return std::nullopt;
  return access;
}

// The user may have chosen the context of one node.
std::string cluster_context(const std::string& context, const std::vector<std::string>& members) {
  for (const auto& member : members)
    if (context.ends_with("-" + member))
      return context.substr(0, context.size() - member.size() - 1);
  return context;
}

}  // namespace

Result<std::unique_ptr<Connections>> Connections::open(const std::string& kubeconfig,
                                                       const std::string& context) {
  SHOAL_ASSIGN(const auto access, client::access_of(kubeconfig, context));
  const auto loop = std::make_shared<IoLoop>();
  loop->run_in_thread("chaos-client");
  const auto route = [&](const std::string& name, const client::Access& to) {
    auto options = client::client_options(to);
    options.loop = loop;
    return client::ApiClient(std::move(options), name, "shoal-chaos");
  };

  auto self = std::make_unique<Connections>();
  self->clients_.push_back(route(server, access));
  const Request peers{.target = "/apis/shoal.dev/v1alpha1/peers", .timeout = open_timeout};
  SHOAL_ASSIGN(const auto addresses, member_addresses(self->send(server, peers)));
  std::map<std::string, int> uses;  // by address: how many members report it
  for (const auto& [name, address] : addresses) {
    self->members_.push_back(name);
    ++uses[address];
  }

  const auto prefix = cluster_context(access.context, self->members_) + "-";
  std::vector<client::ApiClient> candidates;
  for (const auto& [name, address] : addresses) {
    auto direct = through_context(kubeconfig, access, prefix + name);
    // An address that several members report, such as 127.0.0.1, does not identify any of them.
    if (!direct && uses[address] == 1) direct = through_address(access, address);
    if (direct) candidates.push_back(route(name, *direct));
  }
  self->keep_answering(std::move(candidates));
  return self;
}

void Connections::keep_answering(std::vector<client::ApiClient> candidates) {
  std::vector<std::future<bool>> answers;
  for (auto& candidate : candidates) {
    const auto answered = std::make_shared<std::promise<bool>>();
    answers.push_back(answered->get_future());
    candidate.send({.target = "/version", .timeout = route_timeout},
                   [answered](const Reply& reply) { answered->set_value(reply.ok()); });
  }
  for (size_t i = 0; i < candidates.size(); ++i) {
    if (!answers[i].get()) continue;
    routes_.push_back(candidates[i].node());
    clients_.insert(clients_.end() - 1, std::move(candidates[i]));
  }
  if (routes_.empty()) routes_.push_back(server);
}

size_t Connections::index_of(const std::string& node) const {
  const size_t index =
      std::ranges::find(clients_, node, &client::ApiClient::node) - clients_.begin();
  return std::min(index, clients_.size() - 1);
}

Reply Connections::send(const std::string& node, const Request& request) {
  return clients_[index_of(node)].send(request);
}

Reply Connections::send_any(const Request& request, const std::string& preferred, bool idempotent) {
  const size_t first = preferred.empty() ? first_choice_.load() : index_of(preferred);
  // The server leads to one of the members, so it adds nothing if all of them have a route.
  const size_t count = routes_ == members_ ? routes_.size() : clients_.size();
  const bool may_repeat = request.method == "GET" || idempotent;

  Reply reply;
  bool sent = false;  // to any route
  for (size_t i = 0; i < count; ++i) {
    const size_t index = (first + i) % count;
    reply = clients_[index].send(request);
    if (reply.sent) sent = true;

    const bool answered = reply.status != 0 && reply.status != 429 && reply.status < 500;
    if (answered) {
      if (preferred.empty()) first_choice_ = index;
      break;
    }
    if (request.stop.stop_requested()) break;
    if (preferred.empty()) first_choice_ = (index + 1) % count;
    if (sent && !may_repeat) break;
  }
  reply.sent = sent;
  return reply;
}

Reply Connections::stream(const std::string& node, const Request& request,
                          const std::function<bool(std::string_view)>& on_line) {
  return clients_[index_of(node)].stream(request, on_line);
}

}  // namespace shoal::chaos
