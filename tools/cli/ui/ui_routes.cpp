#include "tools/cli/ui/ui_routes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/net/http/uri.hpp"
#include "schema/base/json/lookup.hpp"
#include "tools/cli/storage.hpp"
#include "tools/cli/why.hpp"
#include "tools/client/kubeconfig.hpp"
#include "tools/machines/local/kill_report.hpp"

namespace shoal::cli {
namespace {

const std::string ui_live_api = "/apis/shoal.dev/v1alpha1/";
// A node waits a second for the other nodes before it answers for the whole cluster.
constexpr Duration ui_request_timeout = std::chrono::seconds(4);
constexpr Duration ui_route_timeout = std::chrono::seconds(30);
constexpr Duration ui_recovery_wait = std::chrono::seconds(10);
constexpr Duration ui_discovery_age_max = std::chrono::seconds(30);
constexpr Duration ui_reconnect_interval = std::chrono::seconds(15);
constexpr size_t ui_asked_nodes_max = 12;

std::string parameter_of(const http::Query& query, std::string_view name) {
  return std::string(query.find(name));
}

Result<json::Value> read_live(const ui::Get& get, const std::string& path) {
  SHOAL_ASSIGN(const auto body, get(ui_live_api + path, ""));
  return json::parse(body);
}

bool names_leader(const json::Value& view) {
  return std::ranges::any_of(json::list_at(view, "raft"), [](const json::Value& state) {
    return !json::text_at(state, {"status", "leader"}).empty();
  });
}

// Nodes renew their Leases as long as there is a quorum. Unlike a time in memory, the newest
// renewal survives restarts. Empty if it cannot be read.
std::string last_heartbeat(const ui::Get& get) {
  const auto body =
      get("/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases?resourceVersion=0", "");
  const json::Value leases = json::parse_or_null(body.ok() ? *body : "");
  std::string newest;
  for (const auto& lease : json::list_at(leases, "items"))
    newest = std::max(newest, json::text_at(lease, {"spec", "renewTime"}));
  return newest;
}

}  // namespace

Result<std::shared_ptr<UiCluster>> UiCluster::open(const client::Kubeconfig& call) {
  auto cluster = std::make_shared<UiCluster>();
  SHOAL_ASSIGN(const auto access, client::access_of(call.text, call.context));
  const Lock lock(cluster->mutex_);
  SHOAL_ASSIGN(cluster->connections_, chaos::Connections::open(call.text, call.context));
  cluster->reconnected_ = std::chrono::steady_clock::now();
  cluster->call_ = call;
  cluster->context_ = access.context;
  cluster->namespace_ = access.namespace_;
  return cluster;
}

std::shared_ptr<chaos::Connections> UiCluster::connections() {
  const Lock lock(mutex_);
  return connections_;
}

// Connections has routes only to the nodes that answered when it was opened. Others may have joined
// or returned since then.
void UiCluster::look_for_new_nodes() {
  const auto now = std::chrono::steady_clock::now();
  const Lock lock(mutex_);
  if (now - reconnected_ < ui_reconnect_interval) return;
  if (reconnecting_.valid() && reconnecting_.wait_for(Duration()) != std::future_status::ready)
    return;
  reconnected_ = now;
  reconnecting_ = std::async(std::launch::async, [this, old = connections_] {
    auto opened = chaos::Connections::open(call_.text, call_.context);
    if (!opened.ok()) return;
    const auto& routes = (*opened)->routes();
    if (routes[0] == chaos::Connections::server || std::ranges::includes(old->routes(), routes))
      return;
    const Lock adopting(mutex_);
    connections_ = std::move(*opened);
  });
}

// The function stays with the node that has answered, so that one route sees one replica.
ui::Get UiCluster::reader(const http::Query& query) {
  const auto deadline = std::chrono::steady_clock::now() + ui_route_timeout;
  return [this, deadline, node = parameter_of(query, "via")](
             const std::string& target, const std::string& accept) mutable -> Result<std::string> {
    if (std::chrono::steady_clock::now() > deadline)
      return Status(Code::timeout, "the cluster answers too slowly");
    chaos::Request request{.target = target, .timeout = ui_request_timeout};
    request.stop = stop_.get_token();
    request.accept = accept;
    auto reply = connections()->send_any(request, node);
    node = reply.node;
    if (!reply.ok()) return reply.error();
    return std::move(reply.body);
  };
}

// Asks one node which members it reaches, and for its state in Raft. The kubeconfig's server may be
// any node, so it is asked for the states of all.
json::Value UiCluster::view_of(const std::string& node) {
  const auto ask = [&](const std::string& path) {
    return connections()->send(
        node,
        {.target = ui_live_api + path, .timeout = ui_request_timeout, .stop = stop_.get_token()});
  };
  const bool direct = node != chaos::Connections::server;
  auto raft = std::async(std::launch::async, ask, direct ? "raftstatuses/" + node : "raftstatuses");
  const auto peers = ask("peers");
  const auto states = raft.get();
  json::Value view = json::Members{{"node", direct ? node : ""}};
  if (!peers.ok()) {
    view.set("problem", peers.failure());
    return view;
  }
  const auto state = states.ok() ? json::parse_or_null(states.body) : json::Value();
  if (json::text_at(json::at(state, "status"), "role") == "Worker") {
    view.set("problem", "a replica has answered for this worker");
    return view;
  }
  view.set("peers", json::list_at(json::parse_or_null(peers.body), "items"));
  view.set("raft", direct && states.ok() ? json::Array(1, state) : json::list_at(state, "items"));
  return view;
}

Result<json::Value> UiCluster::cluster(const http::Query& query) {
  look_for_new_nodes();
  auto nodes = connections()->routes();
  if (nodes.size() > ui_asked_nodes_max) nodes.resize(ui_asked_nodes_max);
  std::vector<std::future<json::Value>> asked;
  for (const auto& node : nodes)
    asked.push_back(std::async(std::launch::async, &UiCluster::view_of, this, node));
  const auto faults = read_live(reader(query), "faults?fieldSelector=status.phase%3DActive");
  json::Array views;
  for (auto& view : asked) views.push_back(view.get());
  const bool led = std::ranges::any_of(views, names_leader);
  return json::Value(
      json::Members{{"context", context_},
                    {"namespace", namespace_},
                    {"lastHeartbeat", led ? "" : last_heartbeat(reader(query))},
                    {"views", std::move(views)},
                    {"faults", faults.ok() ? json::list_at(*faults, "items") : json::Array()}});
}

Result<json::Value> UiCluster::actors(const http::Query& query) {
  SHOAL_ASSIGN(const auto list, read_live(reader(query), "actors"));
  json::Array statuses;
  for (const auto& actor : json::list_at(list, "items"))
    statuses.push_back(json::at(actor, "status"));
  return json::Value(std::move(statuses));
}

Result<json::Value> UiCluster::kill(const http::Query& query) {
  const std::string path = parameter_of(query, "path");
  if (path.empty()) return Status(Code::bad_request, "name the actor with the parameter path");
  const auto send = [&](const std::string& method, const std::string& target) {
    return connections()->send_any({.method = method,
                                    .target = target,
                                    .timeout = ui_request_timeout,
                                    .stop = stop_.get_token()},
                                   path.substr(0, path.find('/')));
  };
  SHOAL_ASSIGN(const auto report, local::kill_actor(send, path, ui_recovery_wait));
  return json::parse(local::to_json(report));
}

Result<std::vector<ui::Resource>> UiCluster::known_resources(const ui::Get& get) {
  const auto now = std::chrono::steady_clock::now();
  if (const Lock lock(mutex_); !resources_.empty() && now - discovered_ < ui_discovery_age_max)
    return resources_;
  SHOAL_ASSIGN(const auto found, ui::discover_resources(get));
  const Lock lock(mutex_);
  discovered_ = now;
  return resources_ = found;
}

Result<ui::Resource> UiCluster::named_resource(const ui::Get& get, const http::Query& query) {
  SHOAL_ASSIGN(const auto known, known_resources(get));
  const std::string id = parameter_of(query, "resource");
  const auto found = std::ranges::find(known, id, &ui::Resource::id);
  if (found == known.end()) return Status(Code::not_found, "the cluster has no kind '" + id + "'");
  return *found;
}

Result<json::Value> UiCluster::resources(const http::Query& query) {
  SHOAL_ASSIGN(const auto known, known_resources(reader(query)));
  json::Array list;
  for (const auto& resource : known)
    list.emplace_back(json::Members{
        {"id", resource.id}, {"kind", resource.kind}, {"namespaced", resource.namespaced}});
  return json::Value(std::move(list));
}

Result<json::Value> UiCluster::objects(const http::Query& query) {
  const auto get = reader(query);
  SHOAL_ASSIGN(const auto resource, named_resource(get, query));
  return ui::list_objects(get, resource, parameter_of(query, "namespace"));
}

Result<json::Value> UiCluster::relatives(const http::Query& query) {
  const auto get = reader(query);
  SHOAL_ASSIGN(const auto resource, named_resource(get, query));
  SHOAL_ASSIGN(const auto known, known_resources(get));
  return ui::relatives_of(get, known, resource, parameter_of(query, "namespace"),
                          parameter_of(query, "name"));
}

Result<json::Value> UiCluster::storage(const http::Query& query) {
  const auto get = reader(query);
  SHOAL_ASSIGN(const auto overview,
               read_storage([&](const std::string& list) { return get(list, ""); }));
  return overview.json;
}

// The answer is null for a kind that `shoal why` cannot explain.
Result<json::Value> UiCluster::why(const http::Query& query) {
  const auto get = reader(query);
  SHOAL_ASSIGN(const auto resource, named_resource(get, query));
  const auto kind = advice::diagnosed_kind(resource.plural);
  if (!kind.ok() || (*kind)->api_version != resource.api_version) return json::Value();
  const auto get_local = [&](const std::string& list) {
    return get(list.find("&continue=") == list.npos ? list + "&resourceVersion=0" : list, "");
  };
  std::string warning;
  SHOAL_ASSIGN(auto diagnosis, ask_why(get_local, **kind, parameter_of(query, "namespace"),
                                       parameter_of(query, "name"), warning));
  if (!warning.empty()) diagnosis.details.push_back("Note: " + warning + ".");
  return json::parse(advice::to_json(diagnosis));
}

Result<json::Value> UiCluster::timeline(const http::Query& query) {
  const auto name =
      fmt::format("{}:{}:{}", query.find("resource"), query.find("namespace"), query.find("name"));
  SHOAL_TRY(ui::check_segment(name));
  SHOAL_ASSIGN(const auto timeline,
               read_live(reader(query), "timelines/" + http::percent_encode(name, false)));
  return json::at(timeline, "status");
}

std::vector<ui::Route> cluster_routes(const std::shared_ptr<UiCluster>& cluster) {
  const auto route = [&](const char* method, const char* path, auto answer) {
    return ui::Route{method, path, std::bind_front(answer, cluster)};
  };
  return {route("GET", "/api/cluster", &UiCluster::cluster),
          route("GET", "/api/actors", &UiCluster::actors),
          route("POST", "/api/kill", &UiCluster::kill),
          route("GET", "/api/resources", &UiCluster::resources),
          route("GET", "/api/objects", &UiCluster::objects),
          route("GET", "/api/relatives", &UiCluster::relatives),
          route("GET", "/api/storage", &UiCluster::storage),
          route("GET", "/api/why", &UiCluster::why),
          route("GET", "/api/timeline", &UiCluster::timeline)};
}

}  // namespace shoal::cli
