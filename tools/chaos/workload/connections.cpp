#include "tools/chaos/workload/connections.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <future>
#include <map>

#include "actors/runtime/services/io_loop.hpp"
#include "schema/base/json/lookup.hpp"
#include "tools/machines/local/api.hpp"
#include "tools/machines/local/kubeconfig.hpp"
#include "tools/machines/local/network.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t line_bytes_max = 4 * 1024 * 1024;
constexpr size_t failure_bytes_max = 64 * 1024;
constexpr Duration open_timeout = 5s, route_timeout = 3s;

http::ClientRequest client_request(const Request& request) {
  http::ClientRequest out;
  out.method = request.method;
  out.target = request.target;
  out.timeout = request.timeout;
  out.headers.add("user-agent", "shoal-chaos");
  if (!request.accept.empty()) out.headers.add("accept", request.accept);
  if (request.body.empty()) return out;
  const char* usual =
      request.method == "PATCH" ? "application/merge-patch+json" : "application/json";
  out.headers.add("content-type", request.content_type.empty() ? usual : request.content_type);
  out.body = Bytes::copy(request.body);
  return out;
}

// Passes the body to `on_body`, which returns false to end the request, and waits for the end.
Reply exchange_with(http::Client& client, const std::string& node, const Request& request,
                    http::ClientRequest sending,
                    const std::function<bool(Reply&, std::string_view)>& on_body) {
  Reply reply{.node = node};
  if (request.stop.stop_requested()) return {.node = node, .body = "the request was cancelled"};
  const auto ended = std::make_shared<std::promise<Status>>();
  auto end = ended->get_future();
  std::stop_source enough;
  sending.before_sending = [&] { reply.sent = true; };
  http::StreamEvents events;
  events.on_start = [&](int status, const http::Headers& headers) {
    reply.status = status;
    for (const auto value : headers.find_all("warning")) reply.warnings.emplace_back(value);
  };
  events.on_body = [&](std::string_view bytes) {
    if (!enough.stop_requested() && !on_body(reply, bytes)) enough.request_stop();
  };
  events.on_end = [ended](Status status) { ended->set_value(std::move(status)); };
  const auto call = client.stream(std::move(sending), std::move(events));
  const auto cancel = [&] { call->cancel(); };
  const std::stop_callback on_stop(request.stop, cancel), on_enough(enough.get_token(), cancel);
  if (const Status status = end.get(); !status.ok() && !enough.stop_requested()) {
    reply.status = 0;
    reply.body = status.message();
  }
  return reply;
}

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
std::optional<local::Access> through_context(const std::string& kubeconfig, local::Access access,
                                             const std::string& context) {
  const auto other = local::access_of(kubeconfig, context);
  if (!other.ok() || other->ca_pem != access.ca_pem) return std::nullopt;
  access.host = other->host;
  access.port = other->port;
  access.server_name = other->server_name;
  return access;
}

std::optional<local::Access> through_address(local::Access access, std::string_view address) {
  const size_t colon = address.rfind(':');
  if (colon == address.npos) return std::nullopt;
  if (std::from_chars(address.begin() + colon + 1, address.end(), access.port).ec != std::errc())
    return std::nullopt;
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

std::string Reply::failure() const {
  return status == 0 ? body : local::failure_of({status, body});
}

Status Reply::error() const {
  for (const Code code : {Code::bad_request, Code::unauthorized, Code::forbidden, Code::not_found,
                          Code::conflict, Code::invalid, Code::too_many_requests})
    if (code_mapping(code).http == status) return {code, failure()};
  return {Code::unavailable, failure()};
}

Result<std::unique_ptr<Connections>> Connections::open(const std::string& kubeconfig,
                                                       const std::string& context) {
  SHOAL_ASSIGN(const auto access, local::access_of(kubeconfig, context));
  const auto loop = std::make_shared<IoLoop>();
  loop->run_in_thread("chaos-client");
  const auto route = [&](const std::string& name, const local::Access& to) {
    auto options = local::client_options(to);
    options.loop = loop;
    return Route{name, std::make_unique<http::Client>(std::move(options))};
  };
  auto self = std::make_unique<Connections>();
  self->clients_.push_back(route(server, access));
  const Request peers{.target = "/apis/shoal.dev/v1alpha1/peers", .timeout = open_timeout};
  SHOAL_ASSIGN(const auto addresses, member_addresses(self->send(server, peers)));
  std::map<std::string, int> uses;
  for (const auto& [name, address] : addresses) {
    self->members_.push_back(name);
    ++uses[address];
  }
  const auto prefix = cluster_context(access.context, self->members_) + "-";
  std::vector<Route> candidates;
  for (const auto& [name, address] : addresses) {
    auto direct = through_context(kubeconfig, access, prefix + name);
    // An address that several members report, such as 127.0.0.1, does not identify any of them.
    if (!direct && uses[address] == 1) direct = through_address(access, address);
    if (direct) candidates.push_back(route(name, *direct));
  }
  self->keep_answering(std::move(candidates));
  return self;
}

void Connections::keep_answering(std::vector<Route> candidates) {
  std::vector<std::future<bool>> answers;
  for (const auto& candidate : candidates) {
    const auto answered = std::make_shared<std::promise<bool>>();
    answers.push_back(answered->get_future());
    candidate.client->send(client_request({.target = "/version", .timeout = route_timeout}),
                           [answered](Result<http::Response> response) {
                             answered->set_value(response.ok() && response->status == 200);
                           });
  }
  for (size_t i = 0; i < candidates.size(); ++i) {
    if (!answers[i].get()) continue;
    routes_.push_back(candidates[i].name);
    clients_.insert(clients_.end() - 1, std::move(candidates[i]));
  }
  if (routes_.empty()) routes_.push_back(server);
}

size_t Connections::index_of(const std::string& node) const {
  const size_t index = std::ranges::find(clients_, node, &Route::name) - clients_.begin();
  return std::min(index, clients_.size() - 1);
}

Reply Connections::send(const std::string& node, const Request& request) {
  const Route& route = clients_[index_of(node)];
  return exchange_with(*route.client, route.name, request, client_request(request),
                       [](Reply& reply, std::string_view bytes) {
                         reply.body += bytes;
                         return true;
                       });
}

Reply Connections::send_any(const Request& request, const std::string& preferred, bool idempotent) {
  const size_t first = preferred.empty() ? answered_last_.load() : index_of(preferred);
  // The server leads to one of the members, so it adds nothing if all of them have a route.
  const size_t count = routes_ == members_ ? routes_.size() : clients_.size();
  Reply reply;
  bool sent = false;
  for (size_t i = 0; i < count; ++i) {
    const size_t index = (first + i) % count;
    reply = send(clients_[index].name, request);
    reply.sent = sent = sent || reply.sent;
    if (reply.status != 0 && reply.status != 429 && reply.status < 500) {
      if (preferred.empty()) answered_last_ = index;
      break;
    }
    if (request.stop.stop_requested()) break;
    if (preferred.empty()) answered_last_ = (index + 1) % count;
    if (sent && request.method != "GET" && !idempotent) break;
  }
  return reply;
}

Reply Connections::stream(const std::string& node, const Request& request,
                          const std::function<bool(std::string_view)>& on_line) {
  const Route& route = clients_[index_of(node)];
  auto sending = client_request(request);
  sending.response_max = SIZE_MAX;
  http::LineSplitter lines(line_bytes_max);
  bool wanted = true;
  const auto on_body = [&](Reply& reply, std::string_view bytes) {
    if (!reply.ok()) return (reply.body += bytes).size() < failure_bytes_max;
    return lines.push(bytes, [&](auto line) { wanted = wanted && on_line(line); }) && wanted;
  };
  return exchange_with(*route.client, route.name, request, std::move(sending), on_body);
}

}  // namespace shoal::chaos
