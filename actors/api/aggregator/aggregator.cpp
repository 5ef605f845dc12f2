#include "actors/api/aggregator/aggregator.hpp"

#include <algorithm>

#include "actors/api/access/auth/token_claims.hpp"
#include "actors/api/server/answer.hpp"
#include "actors/api/server/request_id.hpp"
#include "actors/api/streams/sessions.hpp"
#include "actors/net/http/forwarding_exchange.hpp"
#include "actors/runtime/services/skewed_clock.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"

namespace shoal::aggregator {
namespace {

constexpr Duration short_request_timeout = std::chrono::seconds(60);
constexpr std::string_view openapi_root = "/openapi/v3";

struct GroupPath {
  std::string group, version;  // empty if the path ends before them
};

// Parses /apis/GROUP/VERSION/…
std::optional<GroupPath> parse_group_path(std::string_view path) {
  const auto next = [&path] {
    path.remove_prefix(std::min<size_t>(1, path.size()));
    const std::string part(path.substr(0, path.find('/')));
    path.remove_prefix(part.size());
    return part;
  };
  if (next() != "apis") return std::nullopt;
  return GroupPath{next(), next()};
}

bool has_kinds(const objects::View& view, std::string_view group, std::string_view version) {
  const auto kinds = view.kinds();
  return std::any_of(kinds->begin(), kinds->end(), [&](const schema::Kind& kind) {
    return kind.group == group && kind.version == version;
  });
}

void ask_built_in(const BuiltInApi& own, const api::Call& call,
                  std::shared_ptr<http::Exchange> exchange) {
  const auto reply = api::reply_to(std::move(exchange));
  if (own.actor.send(metrics_api::ReadMetrics{call, reply}) != Delivery::accepted)
    reply.answer(Status(Code::too_many_requests, "the metrics API is busy; try again"));
}

bool is_replaced(const BuiltInApi& own, const ApiServices& services) {
  return std::ranges::any_of(
      services.remote, [&](const auto& entry) { return entry.second->spec.group == own.group; });
}

// A client would follow a redirect with its credentials, to a place that the aggregated server has
// chosen (CVE-2022-3172). Status and text are those of kube-apiserver.
class RedirectRefusal final : public http::ForwardingExchange {
 public:
  using ForwardingExchange::ForwardingExchange;

  // The answer ends the exchange, which then ignores the body of the redirect.
  void start(int status, http::Headers headers) override {
    if (status / 100 != 3 || !headers.has("location"))
      return ForwardingExchange::start(status, std::move(headers));
    respond(
        {502,
         {{"content-type", "text/plain; charset=utf-8"}},
         Bytes::copy("the backend attempted to redirect this request, which is not permitted")});
  }
};

}  // namespace

bool Aggregator::serve(const api::Call& call, const std::shared_ptr<http::Exchange>& exchange) {
  const std::string_view path = call.target.path;
  const bool openapi = path.starts_with(openapi_root);
  const auto wanted = parse_group_path(path.substr(openapi ? openapi_root.size() : 0));
  if (!wanted || wanted->version.empty()) return false;
  const auto state = view();
  if (has_kinds(state, wanted->group, wanted->version)) return false;
  const auto services = state.derived<ApiServices>();
  const auto remote = services->remote.find(wanted->version + "." + wanted->group);
  if (remote != services->remote.end() && remote->second->spec.group == wanted->group) {
    forward(*remote->second, call, exchange);
    return true;
  }
  for (const auto& own : setup_.built_in) {
    if (own.group != wanted->group || own.version != wanted->version) continue;
    if (openapi || is_replaced(own, *services)) return false;
    if (call.target.resource)
      ask_built_in(own, call, exchange);
    else
      api::respond(*exchange, {.body = json::print(own.resources)});
    return true;
  }
  return false;
}

// Also sets the Host header of the request.
Result<http::ClientOptions> Aggregator::server_of(const APIService& api,
                                                  http::ClientRequest& request) {
  SHOAL_ASSIGN(const auto destination, find_server(api, view(), next_endpoint_++));
  request.headers.set("host", destination.authority);
  http::ClientOptions server;
  server.host = destination.host;
  server.port = destination.port;
  server.server_name = destination.server_name;
  server.ca_pem = api.spec.caBundle;
  server.insecure = api.spec.insecureSkipTLSVerify;
  SHOAL_ASSIGN(server.certificate,
               setup_.front_proxy->certificate(true_clock_of(*setup_.clock).wall()));
  return server;
}

void Aggregator::forward(const APIService& api, const api::Call& call,
                         const std::shared_ptr<http::Exchange>& exchange) {
  if (!is_available(api) && !discovered(api.metadata.name))
    return api::respond(*exchange, {.status = 503,
                                    .content_type = "text/plain; charset=utf-8",
                                    .body = "service unavailable\n"});
  auto request = http::forwarded_request(*call.request);
  FrontProxy::add_user(call.caller, request.headers);
  request.headers.set("audit-id", api::print(call.trace));
  if (call.target.verb == api::Verb::watch) {
    // If the client uses a WebSocket, this node creates the messages.
    for (const auto* name : {"connection", "upgrade", "accept-encoding"})
      request.headers.remove(name);
  } else if (call.target.subresource.empty()) {
    request.timeout = short_request_timeout;
  }
  const auto unreachable = streams::report_unreachable("error trying to reach service", exchange);
  auto server = server_of(api, request);
  if (!server.ok()) return unreachable(server.status());
  setup_.proxy->forward(to_hex(api::tenant_of(call.caller.user)), std::move(*server),
                        std::move(request), std::make_shared<RedirectRefusal>(exchange),
                        unreachable);
}

void Aggregator::fetch(const APIService& api, std::string path,
                       std::function<void(Result<http::Response>)> done) {
  fetch_as({"system:kube-aggregator", "", {std::string(api::group_masters)}}, api, std::move(path),
           std::move(done));
}

void Aggregator::read_as(const api::Caller& caller, const std::string& path,
                         std::function<void(Result<std::string>)> done) {
  const auto wanted = parse_group_path(path).value_or(GroupPath());
  const auto services = view().derived<ApiServices>();
  const auto remote = services->remote.find(wanted.version + "." + wanted.group);
  const auto fail = [done, path](const std::string& why) {
    done(Status(Code::unavailable, "GET " + path + ": " + why));
  };
  if (remote == services->remote.end()) return fail("no APIService names a server for it");
  fetch_as(caller, *remote->second, path, [done, fail](const Result<http::Response>& response) {
    if (!response.ok()) return fail(response.status().message());
    if (response->status != 200) return fail("status " + std::to_string(response->status));
    done(std::string(response->body.view()));
  });
}

void Aggregator::fetch_as(const api::Caller& caller, const APIService& api, std::string path,
                          std::function<void(Result<http::Response>)> done) {
  http::ClientRequest request;
  request.target = std::move(path);
  request.headers = {{"accept", "application/json"}};
  request.timeout = discovery_timeout;
  request.response_max = discovery_bytes_max;
  FrontProxy::add_user(caller, request.headers);
  auto server = server_of(api, request);
  if (!server.ok()) return done(server.status());
  setup_.proxy->send(std::move(*server), std::move(request), std::move(done));
}

void Aggregator::set_discovered(const std::string& name,
                                std::shared_ptr<const Discovered> discovered) {
  Lock lock(mutex_);
  discovered_.erase(name);
  if (discovered) discovered_[name] = std::move(discovered);
}

std::shared_ptr<const Discovered> Aggregator::discovered(const std::string& name) const {
  Lock lock(mutex_);
  const auto found = discovered_.find(name);
  return found == discovered_.end() ? nullptr : found->second;
}

std::vector<ExtensionVersion> Aggregator::versions() const {
  const auto state = view();
  const auto services = state.derived<ApiServices>();
  std::vector<ExtensionVersion> all;
  for (const auto& [name, api] : services->remote)
    all.push_back({api->spec.group, api->spec.version, api->spec.groupPriorityMinimum,
                   api->spec.versionPriority, discovered(name)});
  for (const auto& own : setup_.built_in)
    if (!is_replaced(own, *services))
      all.push_back(
          {own.group, own.version, 0, 0,
           std::make_shared<Discovered>(convert_resources(own.resources, own.group, own.version))});
  std::erase_if(all, [&](const auto& each) {
    return each.group.empty() || has_kinds(state, each.group, each.version);
  });
  return all;
}

void Aggregator::add_to_document(const api::Call& call, api::Answer& answer) const {
  const auto wanted =
      call.target.path == openapi_root ? GroupPath() : parse_group_path(call.target.path);
  if (!wanted || !wanted->version.empty()) return;
  auto added = versions();
  if (!wanted->group.empty())
    std::erase_if(added, [&](const auto& each) { return each.group != wanted->group; });
  if (added.empty()) return;
  if (answer.status == 404 && !wanted->group.empty())
    answer = {.body = json::print(json::Members{
                  {"kind", "APIGroup"}, {"apiVersion", "v1"}, {"name", wanted->group}})};
  auto document = json::parse(answer.body);
  if (answer.status != 200 || !document.ok()) return;
  add_versions(std::move(added), *document);
  answer.body = json::print(*document);
}

}  // namespace shoal::aggregator
