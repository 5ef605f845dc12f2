// Guesses from an application's Services, Ingresses and routes how users reach it.

#include "tools/chaos/runner/target.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "actors/net/http/uri.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "tools/chaos/runner/inventory.hpp"
#include "tools/chaos/workload/observer.hpp"
#include "tools/chaos/workload/probes.hpp"
#include "tools/client/kubeconfig.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t target_workloads_max = 32;
constexpr Duration target_read_timeout = 10s;
constexpr Duration trial_request_timeout = 3s;
// The user has promised no availability, so a derived probe only has to recover. After repeated
// kills, a node delays the restart of a container by up to five minutes.
constexpr const char* derived_condition = " gap<6m";

// The ports of databases and brokers, some of which log a request in HTTP as an attack.
constexpr int64_t ports_without_http[] = {22,   25,   53,   443,  1433, 1883, 2181,  3306,  4222,
                                          5432, 5672, 6379, 8443, 9042, 9092, 11211, 26379, 27017};
// The same for the beginning of a port's name or appProtocol.
constexpr std::string_view protocols_without_http[] = {
    "amqp", "cql",     "dns",      "gossip", "grpc", "https", "kafka",  "kubernetes.io/h2c",
    "ldap", "mariadb", "memcache", "mongo",  "mqtt", "mysql", "nats",   "postgres",
    "raft", "redis",   "sentinel", "smtp",   "ssh",  "tls",   "valkey", "zookeeper"};

// A Service may select only some pods of a workload, such as the primary of a database.
bool selects_workload(const json::Value& service, const TargetWorkload& workload) {
  const std::string selector = labels_query(json::at(service, {"spec", "selector"}));
  return !selector.empty() &&
         std::ranges::any_of(workload.pods, std::bind_front(matches_labels, selector));
}

// `port` is the number or the name of a port of the container.
json::Value port_number_in(const json::Value& container, const json::Value& port) {
  for (const auto& named : json::list_at(container, "ports"))
    if (json::at(named, "name") == port) return json::at(named, "containerPort");
  return port;
}

// Returns the path at which the node checks this port of the pod with HTTP, or an empty string.
std::string health_path(const json::Value& pod, const json::Value& port) {
  for (const auto& container : json::list_at(pod, {"spec", "containers"}))
    for (const char* kind : {"readinessProbe", "livenessProbe"}) {
      const json::Value& get = json::at(container, {kind, "httpGet"});
      if (!get.is_object() || json::text_at(get, "scheme") == "HTTPS") continue;
      if (port_number_in(container, json::at(get, "port")) == port_number_in(container, port))
        return json::text_at(get, "path", "/");
    }
  return "";
}

enum class SpeaksHttp { no, maybe, yes };

SpeaksHttp speaks_http(const json::Value& port) {
  const std::string name = json::text_at(port, "appProtocol", json::text_at(port, "name"));
  if (name == "http" || name.starts_with("http-")) return SpeaksHttp::yes;

  for (const std::string_view protocol : protocols_without_http)
    if (name.starts_with(protocol)) return SpeaksHttp::no;
  for (const char* key : {"port", "targetPort"})
    if (std::ranges::count(ports_without_http, json::integer_at(port, key)) > 0)
      return SpeaksHttp::no;
  return SpeaksHttp::maybe;
}

// Adds the paths that an Ingress leads to this port of a Service.
void add_ingress_paths(const json::Value& ingress, const std::string& service,
                       const json::Value& port, std::set<std::string>& paths) {
  const std::string port_name = json::text_at(port, "name");
  for (const auto& rule : json::list_at(ingress, {"spec", "rules"}))
    for (const auto& path : json::list_at(rule, {"http", "paths"})) {
      const json::Value& backend = json::at(path, {"backend", "service"});
      if (json::text_at(backend, "name") != service) continue;

      const bool by_number = json::at(backend, {"port", "number"}) == json::at(port, "port");
      const bool by_name =
          !port_name.empty() && json::text_at(backend, {"port", "name"}) == port_name;
      if (by_number || by_name) paths.insert(json::text_at(path, "path", "/"));
    }
}

// The same for an HTTPRoute.
void add_route_paths(const json::Value& route, const std::string& service, const json::Value& port,
                     std::set<std::string>& paths) {
  const auto is_this_port = [&](const json::Value& backend) {
    return json::text_at(backend, "name") == service &&
           json::at(backend, "port") == json::at(port, "port");
  };
  for (const auto& rule : json::list_at(route, {"spec", "rules"})) {
    if (std::ranges::none_of(json::list_at(rule, "backendRefs"), is_this_port)) continue;
    for (const auto& match : json::list_at(rule, "matches"))
      paths.insert(json::text_at(json::at(match, "path"), "value", "/"));
  }
}

// A readiness path often works while the application does not, so the paths for users come first.
void add_service_urls(const json::Value& service, const json::Value& pod,
                      const TargetObjects& objects, const HttpStatusOf& status_of,
                      std::vector<std::string>& urls) {
  const std::string name = json::text_at(service, {"metadata", "name"});
  for (const auto& port : json::list_at(service, {"spec", "ports"})) {
    if (json::text_at(port, "protocol", "TCP") != "TCP") continue;
    const int64_t number = json::integer_at(port, "port");
    const std::string health = health_path(pod, json::at(port, "targetPort"));
    const SpeaksHttp speaks = health.empty() ? speaks_http(port) : SpeaksHttp::yes;

    std::set<std::string> paths;
    for (const auto& ingress : objects.ingresses) add_ingress_paths(ingress, name, port, paths);
    for (const auto& route : objects.routes) add_route_paths(route, name, port, paths);
    if (speaks != SpeaksHttp::no) paths.insert("/");

    // A path with a server error stays, and so does one that should answer but does not.
    std::erase_if(paths, [&](const std::string& path) {
      const int status = status_of(name, number, path);
      return is_wrong_guess(status) || (status == 0 && speaks != SpeaksHttp::yes);
    });
    // A port with a health path keeps a probe of its root, so that the report shows the failure.
    if (!health.empty() && paths.empty()) paths.insert("/");

    const std::string host = fmt::format("{}.{}:{}", name, objects.namespace_, number);
    for (const std::string& path : paths) urls.push_back("http://" + host + path);
    if (!health.empty()) urls.push_back("http://" + host + (health[0] == '/' ? "" : "/") + health);
    if (paths.empty()) urls.push_back("tcp://" + host);
  }
}

const json::Array& addresses_of_ingress(const json::Value& ingress) {
  return json::list_at(ingress, {"status", "loadBalancer", "ingress"});
}

bool serves_with_tls(const json::Value& ingress, const std::string& host) {
  return std::ranges::any_of(json::list_at(ingress, {"spec", "tls"}), [&](const auto& entry) {
    return std::ranges::count(json::texts_at(entry, {"hosts"}), host) > 0;
  });
}

// A rule without a host is reached at the first address of its Ingress. Without an address, DNS
// would lead the probe to another installation, such as the one in production.
void add_ingress_urls(const json::Value& ingress, const std::set<std::string>& services,
                      std::vector<std::string>& urls) {
  const auto& addresses = addresses_of_ingress(ingress);
  if (addresses.empty()) return;

  const auto add = [&](std::string host, const std::string& path, const json::Value& backend) {
    if (!services.contains(json::text_at(backend, {"service", "name"}))) return;
    const char* scheme = serves_with_tls(ingress, host) ? "https" : "http";
    if (host.starts_with('*')) host.replace(0, 1, "chaos");  // any name matches a wildcard
    if (host.empty()) host = json::text_at(addresses.front(), "ip");
    if (!host.empty()) urls.push_back(fmt::format("{}://{}{}", scheme, host, path));
  };

  const auto& rules = json::list_at(ingress, {"spec", "rules"});
  for (const auto& rule : rules)
    for (const auto& path : json::list_at(rule, {"http", "paths"}))
      add(json::text_at(rule, "host"), json::text_at(path, "path", "/"), json::at(path, "backend"));
  add(rules.empty() ? "" : json::text_at(rules.front(), "host"), "/",
      json::at(ingress, {"spec", "defaultBackend"}));
}

// Returns the fields of each fault, without the selector of the pods.
std::vector<std::string> faults_for_workload(const TargetWorkload& workload,
                                             const TargetObjects& objects) {
  std::vector<std::string> faults = {"KillPod, duration: 30s", "FreezePod, duration: 5s"};

  // A cut proves its effect by dropped packets, and only a cluster IP leads probes to every pod.
  const bool has_cluster_ip = std::ranges::any_of(objects.services, [&](const auto& service) {
    return selects_workload(service, workload) &&
           json::text_at(service, {"spec", "clusterIP"}) != "None";
  });
  if (has_cluster_ip) faults.push_back("CutPodNetwork, duration: 5s");

  for (const auto& volume : json::list_at(workload.pods.front(), {"spec", "volumes"}))
    if (volume.find("persistentVolumeClaim"))
      faults.push_back(fmt::format("SlowVolume, delay: 200ms, volume: '{}', duration: 5s",
                                   json::text_at(volume, "name")));

  faults.insert(faults.end(),
                {"StressCPU, duration: 5s", "CutLink, duration: 10s", "PowerOff, duration: 10s"});
  return faults;
}

// Reads the Services, Ingresses and HTTPRoutes, and adds what cannot be probed to `left_out`.
Status fetch_routing(Connections& connections, TargetObjects& objects,
                     std::vector<std::string>& left_out) {
  SHOAL_ASSIGN(objects.services,
               list_items(connections, core_path(objects.namespace_, "services")));

  SHOAL_ASSIGN(objects.ingresses, list_items(connections, "/apis/networking.k8s.io/v1/namespaces/" +
                                                              objects.namespace_ + "/ingresses"));
  for (const auto& ingress : objects.ingresses)
    if (addresses_of_ingress(ingress).empty())
      left_out.push_back("probes through the Ingress " +
                         json::text_at(ingress, {"metadata", "name"}) +
                         ": it has no address, so only its Services are probed");

  // A cluster without the Gateway API answers not_found.
  auto routes = list_items(connections, "/apis/gateway.networking.k8s.io/v1/namespaces/" +
                                            objects.namespace_ + "/httproutes");
  if (routes.ok())
    objects.routes = std::move(*routes);
  else if (routes.status().code() != Code::not_found)
    left_out.push_back("the paths of HTTPRoutes: " + routes.status().message());
  return {};
}

// `namespace_` is that of the flag, and may be empty.
Result<TargetObjects> fetch_target(Connections& connections, const std::string& target,
                                   const std::string& namespace_,
                                   const std::string& default_namespace,
                                   std::vector<std::string>& left_out) {
  const auto parts = split_at(target, '/');
  if (parts.size() != 2 || parts[0].empty() || parts[1].empty())
    return Status(Code::bad_request,
                  "--target must be KIND/NAME, such as deployment/web or namespace/shop");
  const std::string kind = to_lower(parts[0]);
  const std::string name(parts[1]);

  const bool is_namespace = kind == "namespace" || kind == "namespaces" || kind == "ns";
  if (is_namespace && !namespace_.empty() && namespace_ != name)
    return Status(Code::bad_request, "--target and --namespace name different namespaces");
  const std::string& named = namespace_.empty() ? default_namespace : namespace_;
  TargetObjects objects{.namespace_ = http::percent_encode(is_namespace ? name : named, false)};

  const ReadObject read = [&](const std::string& path) -> Result<json::Value> {
    const Reply reply = connections.send_any({.target = path, .timeout = target_read_timeout});
    return reply.ok() ? json::parse(reply.body) : reply.error();
  };
  SHOAL_ASSIGN(TargetPods pods,
               find_target_pods(read, objects.namespace_, is_namespace ? "" : kind, name));
  objects.workloads = std::move(pods.workloads);
  left_out = std::move(pods.left_out);
  if (objects.workloads.size() > target_workloads_max)
    return Status(Code::bad_request,
                  fmt::format("{} has more than {} workloads; choose one of them", target,
                              target_workloads_max));

  SHOAL_TRY(fetch_routing(connections, objects, left_out));
  return objects;
}

}  // namespace

std::vector<std::string> target_probes(const TargetObjects& objects,
                                       const HttpStatusOf& status_of) {
  std::vector<std::string> urls;
  std::set<std::string> services;  // those that select a workload
  for (const auto& service : objects.services) {
    const auto workload =
        std::ranges::find_if(objects.workloads, std::bind_front(selects_workload, service));
    if (workload == objects.workloads.end()) continue;
    services.insert(json::text_at(service, {"metadata", "name"}));
    add_service_urls(service, workload->pods.front(), objects, status_of, urls);
  }
  for (const auto& ingress : objects.ingresses) add_ingress_urls(ingress, services, urls);

  std::vector<std::string> probes;
  for (const std::string& url : urls) {
    const std::string probe = url + derived_condition;
    const bool known = std::ranges::count(probes, probe) > 0;
    if (!known && parse_probe(probe).ok()) probes.push_back(probe);
  }
  return probes;
}

std::string target_game_day(const TargetObjects& objects, const std::string& name) {
  std::string text = fmt::format("name: '{}'\nsteps:\n", name);
  for (const auto& workload : objects.workloads)
    for (const std::string& fault : faults_for_workload(workload, objects))
      text += fmt::format("- {{fault: {}, namespace: '{}', {}}}\n", fault, objects.namespace_,
                          workload.selector);
  return text;
}

Status resolve_target(const std::string& target, const std::string& namespace_,
                      RunRequest& request) {
  SHOAL_ASSIGN(const auto access, client::access_of(request.kubeconfig, request.context));
  SHOAL_ASSIGN(const auto connections, Connections::open(request.kubeconfig, request.context));
  const std::string default_namespace = access.namespace_.empty() ? "default" : access.namespace_;
  SHOAL_ASSIGN(const auto objects, fetch_target(*connections, target, namespace_, default_namespace,
                                                request.target.left_out));
  request.target.name = target;
  request.target.namespace_ = objects.namespace_;

  // Tries a path through the API's proxy for Services, and notes whether it redirects.
  const auto try_path = [&](const std::string& service, int64_t port, const std::string& path) {
    const auto proxy = fmt::format("services/http:{}:{}/proxy{}", service, port, path);
    const Reply reply = connections->send_any(
        {.target = core_path(objects.namespace_, proxy), .timeout = trial_request_timeout});
    const int status = proxied_status(reply);
    if (status / 100 == 3)
      request.target.redirecting.push_back(fmt::format(
          "http://{}.{}:{}{}{}", service, objects.namespace_, port, path, derived_condition));
    return status;
  };
  request.target.probes = target_probes(objects, try_path);
  if (request.target.probes.size() > probes_max)
    return {
        Code::bad_request,
        fmt::format("{} needs more than {} probes; choose a smaller target, or write a game day",
                    target, probes_max)};

  request.target.game_day = target_game_day(objects, target);
  return {};
}

}  // namespace shoal::chaos
