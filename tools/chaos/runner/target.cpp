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

// Returns the path at which the node checks this port of the pod with HTTP, or an empty string.
std::string health_path(const json::Value& pod, const json::Value& port) {
  for (const auto& container : json::list_at(pod, {"spec", "containers"})) {
    const auto number_of = [&](const json::Value& reference) {
      for (const auto& named : json::list_at(container, "ports"))
        if (json::at(named, "name") == reference) return json::at(named, "containerPort");
      return reference;
    };
    for (const char* kind : {"readinessProbe", "livenessProbe"})
      if (const json::Value& get = json::at(container, {kind, "httpGet"});
          get.is_object() && json::text_at(get, "scheme") != "HTTPS" &&
          number_of(json::at(get, "port")) == number_of(port))
        return json::text_at(get, "path", "/");
  }
  return "";
}

enum class SpeaksHttp { no, maybe, yes };

SpeaksHttp speaks_http(const json::Value& port) {
  const std::string name = json::text_at(port, "appProtocol", json::text_at(port, "name"));
  const auto is_its_name = [&](std::string_view other) { return name.starts_with(other); };
  const auto is_its_number = [&](int64_t other) {
    return other == json::integer_at(port, "port") || other == json::integer_at(port, "targetPort");
  };
  if (name == "http" || name.starts_with("http-")) return SpeaksHttp::yes;
  return std::ranges::any_of(protocols_without_http, is_its_name) ||
                 std::ranges::any_of(ports_without_http, is_its_number)
             ? SpeaksHttp::no
             : SpeaksHttp::maybe;
}

// Returns the paths that Ingresses and HTTPRoutes lead to this port of a Service.
std::set<std::string> routed_paths(const TargetObjects& objects, const std::string& service,
                                   const json::Value& port) {
  std::set<std::string> paths;
  for (const auto& ingress : objects.ingresses)
    for (const auto& rule : json::list_at(ingress, {"spec", "rules"}))
      for (const auto& path : json::list_at(rule, {"http", "paths"}))
        if (const json::Value& to = json::at(path, {"backend", "service"});
            json::text_at(to, "name") == service &&
            (json::at(to, {"port", "number"}) == json::at(port, "port") ||
             json::text_at(to, {"port", "name"}) == json::text_at(port, "name", "-")))
          paths.insert(json::text_at(path, "path", "/"));
  for (const auto& route : objects.routes)
    for (const auto& rule : json::list_at(route, {"spec", "rules"}))
      for (const auto& to : json::list_at(rule, "backendRefs"))
        if (json::text_at(to, "name") == service && json::at(to, "port") == json::at(port, "port"))
          for (const auto& match : json::list_at(rule, "matches"))
            paths.insert(json::text_at(json::at(match, "path"), "value", "/"));
  return paths;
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
    auto paths = routed_paths(objects, name, port);
    const SpeaksHttp speaks = health.empty() ? speaks_http(port) : SpeaksHttp::yes;
    if (speaks != SpeaksHttp::no) paths.insert("/");
    // A path with a server error stays, and so does one that should answer but does not.
    std::erase_if(paths, [&](const std::string& path) {
      const int status = status_of(name, number, path);
      return is_wrong_guess(status) || (status == 0 && speaks != SpeaksHttp::yes);
    });
    // If the root fails, the report says so.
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

// A rule without a host is reached at the first address of its Ingress. Without an address, DNS
// would lead the probe to another installation, such as the one in production.
void add_ingress_urls(const json::Value& ingress, const std::set<std::string>& services,
                      std::vector<std::string>& urls) {
  const auto& addresses = addresses_of_ingress(ingress);
  if (addresses.empty()) return;
  const auto add = [&](std::string host, const std::string& path, const json::Value& backend) {
    if (!services.contains(json::text_at(backend, {"service", "name"}))) return;
    const bool tls =
        std::ranges::any_of(json::list_at(ingress, {"spec", "tls"}), [&](const auto& entry) {
          return std::ranges::count(json::texts_at(entry, {"hosts"}), host) > 0;
        });
    if (host.starts_with('*')) host.replace(0, 1, "chaos");
    if (host.empty()) host = json::text_at(addresses.front(), "ip");
    if (!host.empty()) urls.push_back(fmt::format("{}://{}{}", tls ? "https" : "http", host, path));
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
  if (std::ranges::any_of(objects.services, [&](const auto& service) {
        return selects_workload(service, workload) &&
               json::text_at(service, {"spec", "clusterIP"}) != "None";
      }))
    faults.push_back("CutPodNetwork, duration: 5s");
  std::vector<std::string> volumes;
  for (const auto& volume : json::list_at(workload.pods.front(), {"spec", "volumes"}))
    if (volume.find("persistentVolumeClaim")) volumes.push_back(json::text_at(volume, "name"));
  for (const std::string& volume : volumes)
    faults.push_back(fmt::format("SlowVolume, delay: 200ms, volume: '{}', duration: 5s", volume));
  faults.insert(faults.end(),
                {"StressCPU, duration: 5s", "CutLink, duration: 10s", "PowerOff, duration: 10s"});
  return faults;
}

Result<TargetObjects> fetch_target(Connections& connections, const std::string& target,
                                   const std::string& namespace_, const std::string& otherwise,
                                   std::vector<std::string>& left_out) {
  const auto parts = split_at(target, '/');
  if (parts.size() != 2 || parts[0].empty() || parts[1].empty())
    return Status(Code::bad_request,
                  "--target must be KIND/NAME, such as deployment/web or namespace/shop");
  const std::string word = to_lower(parts[0]), name(parts[1]);
  const bool whole = word == "namespace" || word == "namespaces" || word == "ns";
  if (whole && !namespace_.empty() && namespace_ != name)
    return Status(Code::bad_request, "--target and --namespace name different namespaces");
  TargetObjects objects{http::percent_encode(whole                ? name
                                             : namespace_.empty() ? otherwise
                                                                  : namespace_,
                                             false)};
  const ReadObject read = [&](const std::string& path) -> Result<json::Value> {
    const Reply reply = connections.send_any({.target = path, .timeout = 10s});
    return reply.ok() ? json::parse(reply.body) : reply.error();
  };
  SHOAL_ASSIGN(TargetPods pods,
               find_target_pods(read, objects.namespace_, whole ? "" : word, name));
  objects.workloads = std::move(pods.workloads);
  left_out = std::move(pods.left_out);
  if (objects.workloads.size() > target_workloads_max)
    return Status(Code::bad_request,
                  fmt::format("{} has more than {} workloads; choose one of them", target,
                              target_workloads_max));
  SHOAL_ASSIGN(objects.services,
               list_items(connections, core_path(objects.namespace_, "services")));
  SHOAL_ASSIGN(objects.ingresses, list_items(connections, "/apis/networking.k8s.io/v1/namespaces/" +
                                                              objects.namespace_ + "/ingresses"));
  for (const auto& ingress : objects.ingresses)
    if (addresses_of_ingress(ingress).empty())
      left_out.push_back("probes through the Ingress " +
                         json::text_at(ingress, {"metadata", "name"}) +
                         ": it has no address, so only its Services are probed");
  auto routes = list_items(connections, "/apis/gateway.networking.k8s.io/v1/namespaces/" +
                                            objects.namespace_ + "/httproutes");
  if (routes.ok())
    objects.routes = std::move(*routes);
  else if (routes.status().code() != Code::not_found)
    left_out.push_back("the paths of HTTPRoutes: " + routes.status().message());
  return objects;
}

}  // namespace

std::vector<std::string> target_probes(const TargetObjects& objects,
                                       const HttpStatusOf& status_of) {
  std::vector<std::string> urls, probes;
  std::set<std::string> services, seen;
  for (const auto& service : objects.services)
    for (const auto& workload : objects.workloads)
      if (selects_workload(service, workload) &&
          services.insert(json::text_at(service, {"metadata", "name"})).second)
        add_service_urls(service, workload.pods.front(), objects, status_of, urls);
  for (const auto& ingress : objects.ingresses) add_ingress_urls(ingress, services, urls);
  for (const std::string& url : urls)
    if (seen.insert(url).second && parse_probe(url + derived_condition).ok())
      probes.push_back(url + derived_condition);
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
  SHOAL_ASSIGN(const auto objects,
               fetch_target(*connections, target, namespace_,
                            access.namespace_.empty() ? "default" : access.namespace_,
                            request.target.left_out));
  request.target.name = target;
  request.target.namespace_ = objects.namespace_;
  request.target.probes = target_probes(
      objects, [&](const std::string& service, int64_t port, const std::string& path) {
        const auto proxy = fmt::format("services/http:{}:{}/proxy{}", service, port, path);
        const int status = proxied_status(
            connections->send_any({.target = core_path(objects.namespace_, proxy), .timeout = 3s}));
        if (status / 100 == 3)
          request.target.redirecting.push_back(fmt::format(
              "http://{}.{}:{}{}{}", service, objects.namespace_, port, path, derived_condition));
        return status;
      });
  if (request.target.probes.size() > probes_max)
    return {
        Code::bad_request,
        fmt::format("{} needs more than {} probes; choose a smaller target, or write a game day",
                    target, probes_max)};
  request.target.game_day = target_game_day(objects, target);
  return {};
}

}  // namespace shoal::chaos
