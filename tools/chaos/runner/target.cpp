#include "tools/chaos/runner/target.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "actors/net/http/uri.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "tools/chaos/runner/inventory.hpp"
#include "tools/chaos/workload/observer.hpp"
#include "tools/chaos/workload/probe.hpp"
#include "tools/client/kubeconfig.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t target_workloads_max = 32, target_probes_max = 16;
// The user has promised no availability, so a derived probe only has to recover. After repeated
// kills, a node delays the restart of a container by up to five minutes.
constexpr const char* derived_condition = " gap<6m";

struct TargetKind {
  std::string_view name, short_name;
};
constexpr TargetKind target_kinds[] = {
    {"deployment", "deploy"}, {"statefulset", "sts"}, {"daemonset", "ds"}};

bool is_kind(const std::string& word, TargetKind kind) {
  return word == kind.name || word == kind.short_name || word == fmt::format("{}s", kind.name);
}

bool selects_workload(const json::Value& service, const json::Value& workload) {
  const json::Value& selector = json::at(service, {"spec", "selector"});
  const json::Value& labels = json::at(workload, {"spec", "template", "metadata", "labels"});
  return selector.is_object() && !selector.members().empty() &&
         std::ranges::all_of(selector.members(), [&](const auto& label) {
           return json::at(labels, label.key) == label.value;
         });
}

// Returns the path at which the node checks this port of the pods with HTTP, or an empty string.
std::string health_path(const json::Value& workload, const json::Value& port) {
  for (const auto& container :
       json::list_at(workload, {"spec", "template", "spec", "containers"})) {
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

// Some databases log a request in HTTP as an attack, so other ports never get one.
bool may_speak_http(const json::Value& port) {
  const std::string name = json::text_at(port, "appProtocol", json::text_at(port, "name"));
  const int64_t number = json::integer_at(port, "port");
  return name.starts_with("http") || name == "web" || number == 80 || number == 3000 ||
         number / 100 == 80;
}

void add_service_urls(const json::Value& service, const json::Value& workload,
                      const std::string& namespace_, const AnswersHttp& answers,
                      std::vector<std::string>& urls) {
  const std::string name = json::text_at(service, {"metadata", "name"});
  for (const auto& port : json::list_at(service, {"spec", "ports"})) {
    if (json::text_at(port, "protocol", "TCP") != "TCP") continue;
    const int64_t number = json::integer_at(port, "port");
    std::string path = health_path(workload, json::at(port, "targetPort"));
    if (path.empty() ? may_speak_http(port) && answers(name, number) : path[0] != '/')
      path.insert(0, "/");
    urls.push_back(fmt::format("{}://{}.{}:{}{}", path.empty() ? "tcp" : "http", name, namespace_,
                               number, path));
  }
}

// A rule without a host is reached at the first address of its Ingress.
void add_ingress_urls(const json::Value& ingress, const std::set<std::string>& services,
                      std::vector<std::string>& urls) {
  const auto& addresses = json::list_at(ingress, {"status", "loadBalancer", "ingress"});
  const auto add = [&](std::string host, const std::string& path, const json::Value& backend) {
    if (!services.contains(json::text_at(backend, {"service", "name"}))) return;
    const bool tls =
        std::ranges::any_of(json::list_at(ingress, {"spec", "tls"}), [&](const auto& entry) {
          return std::ranges::count(json::texts_at(entry, {"hosts"}), host) > 0;
        });
    if (host.starts_with('*')) host.replace(0, 1, "chaos");
    if (host.empty() && !addresses.empty()) host = json::text_at(addresses.front(), "ip");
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
std::vector<std::string> faults_for_workload(const json::Value& workload,
                                             const TargetObjects& objects) {
  std::vector<std::string> faults = {"KillPod, duration: 30s", "FreezePod, duration: 5s"};
  // A cut proves its effect by dropped packets, and only a cluster IP leads probes to every pod.
  if (std::ranges::any_of(objects.services, [&](const auto& service) {
        return selects_workload(service, workload) &&
               json::text_at(service, {"spec", "clusterIP"}) != "None";
      }))
    faults.push_back("CutPodNetwork, duration: 5s");
  std::vector<std::string> volumes;
  for (const auto& claim : json::list_at(workload, {"spec", "volumeClaimTemplates"}))
    volumes.push_back(json::text_at(claim, {"metadata", "name"}));
  for (const auto& volume : json::list_at(workload, {"spec", "template", "spec", "volumes"}))
    if (volume.find("persistentVolumeClaim")) volumes.push_back(json::text_at(volume, "name"));
  for (const std::string& volume : volumes)
    faults.push_back(fmt::format("SlowVolume, delay: 200ms, volume: '{}', duration: 5s", volume));
  faults.insert(faults.end(),
                {"StressCPU, duration: 5s", "CutLink, duration: 10s", "PowerOff, duration: 10s"});
  return faults;
}

// An empty name selects all workloads of the namespace that should have pods.
Status fetch_workloads(Connections& connections, TargetKind kind, const std::string& name,
                       TargetObjects& objects) {
  SHOAL_ASSIGN(auto items, list_items(connections, apps_path(objects.namespace_,
                                                             fmt::format("{}s", kind.name))));
  for (json::Value& item : items) {
    const std::string own_name = json::text_at(item, {"metadata", "name"});
    const json::Value& status = json::at(item, "status");
    const int64_t wanted = json::integer_at(status, "desiredNumberScheduled",
                                            json::integer_at(item, {"spec", "replicas"}));
    const int64_t ready =
        json::integer_at(status, "numberReady", json::integer_at(status, "readyReplicas"));
    if (wanted == 0 || (!name.empty() && name != own_name)) continue;
    if (ready < wanted)
      return {Code::conflict, fmt::format("{0}/{1} has {2} of {3} pods ready before any fault; "
                                          "`shoal why {0}/{1} -n {4}` tells why",
                                          kind.name, own_name, ready, wanted, objects.namespace_)};
    objects.workloads.push_back(std::move(item));
  }
  return {};
}

Result<TargetObjects> fetch_target(Connections& connections, const std::string& target,
                                   const std::string& namespace_, const std::string& otherwise) {
  const auto parts = split_at(target, '/');
  const std::string word = parts.size() == 2 && !parts[1].empty() ? to_lower(parts[0]) : "";
  const bool whole = is_kind(word, {"namespace", "ns"});
  if (!whole && std::ranges::none_of(target_kinds, std::bind_front(is_kind, word)))
    return Status(
        Code::bad_request,
        "--target must be deployment/NAME, statefulset/NAME, daemonset/NAME or namespace/NAME");
  const std::string name(parts[1]);
  if (whole && !namespace_.empty() && namespace_ != name)
    return Status(Code::bad_request, "--target and --namespace name different namespaces");
  TargetObjects objects{http::percent_encode(whole                ? name
                                             : namespace_.empty() ? otherwise
                                                                  : namespace_,
                                             false)};
  for (const TargetKind kind : target_kinds)
    if (whole || is_kind(word, kind))
      SHOAL_TRY(fetch_workloads(connections, kind, whole ? "" : name, objects));
  if (objects.workloads.empty())
    return Status(Code::not_found,
                  fmt::format("the namespace {} has no {} with pods", objects.namespace_,
                              whole ? "Deployment, StatefulSet or DaemonSet" : target));
  if (objects.workloads.size() > target_workloads_max)
    return Status(Code::bad_request,
                  fmt::format("{} has more than {} workloads; choose one of them", target,
                              target_workloads_max));
  SHOAL_ASSIGN(objects.services,
               list_items(connections, core_path(objects.namespace_, "services")));
  SHOAL_ASSIGN(objects.ingresses, list_items(connections, "/apis/networking.k8s.io/v1/namespaces/" +
                                                              objects.namespace_ + "/ingresses"));
  return objects;
}

}  // namespace

std::vector<std::string> target_probes(const TargetObjects& objects, const AnswersHttp& answers) {
  std::vector<std::string> urls, probes;
  std::set<std::string> services, seen;
  for (const auto& service : objects.services)
    for (const auto& workload : objects.workloads)
      if (selects_workload(service, workload) &&
          services.insert(json::text_at(service, {"metadata", "name"})).second)
        add_service_urls(service, workload, objects.namespace_, answers, urls);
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
      text +=
          fmt::format("- {{fault: {}, namespace: '{}', pods: '{}'}}\n", fault, objects.namespace_,
                      selector_query(json::at(workload, {"spec", "selector"})));
  return text;
}

Status resolve_target(const std::string& target, const std::string& namespace_,
                      RunRequest& request) {
  SHOAL_ASSIGN(const auto access, client::access_of(request.kubeconfig, request.context));
  SHOAL_ASSIGN(const auto connections, Connections::open(request.kubeconfig, request.context));
  SHOAL_ASSIGN(const auto objects,
               fetch_target(*connections, target, namespace_,
                            access.namespace_.empty() ? "default" : access.namespace_));
  request.target.name = target;
  request.target.namespace_ = objects.namespace_;
  request.target.probes = target_probes(objects, [&](const std::string& service, int64_t port) {
    const auto proxy = fmt::format("services/http:{}:{}/proxy/", service, port);
    const int status =
        connections->send_any({.target = core_path(objects.namespace_, proxy)}).status;
    return status >= 200 && status < 400;
  });
  if (request.target.probes.size() > target_probes_max)
    return {
        Code::bad_request,
        fmt::format("{} needs more than {} probes; choose a smaller target, or write a game day",
                    target, target_probes_max)};
  request.target.game_day = target_game_day(objects, target);
  return {};
}

}  // namespace shoal::chaos
