#include "cluster-tests/sim/harness/standing_workloads.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "cluster-tests/sim/checkers/pod_lifetimes.hpp"
#include "cluster-tests/sim/harness/api_wire.hpp"
#include "schema/kinds/apps/daemon_set.hpp"
#include "schema/kinds/apps/stateful_set.hpp"
#include "schema/kinds/batch/batch.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/discovery/discovery.hpp"

namespace shoal::sim {

struct StandingWorkloads::Row {
  std::string_view name;  // also the label "app" of its pods
  std::string_view group, plural;
  std::string_view spec = "";  // fields of its spec, each followed by a comma
  size_t pods = 1;             // that are ready in the end
  std::string_view command = R"("sleep","100000")";
  std::string_view restart = "Always";
  std::string_view outcome = "";  // the condition of a Job that ends
  Duration toleration = default_toleration;
  bool replaceable = false;
  bool upgraded = false;
  bool pinned = false;
};

namespace {

using Row = StandingWorkloads::Row;

constexpr Duration keep_every = 1s;
constexpr size_t one_per_node = SIZE_MAX;
constexpr std::string_view selects_all = "all";

constexpr Row rows[] = {
    {.name = "agent",
     .group = "apps",
     .plural = "daemonsets",
     .pods = one_per_node,
     .upgraded = true},
    {.name = "db",
     .group = "apps",
     .plural = "statefulsets",
     .spec = R"("replicas":2,"serviceName":"db",)",
     .pods = 2,
     .upgraded = true},
    {.name = "front",
     .group = "apps",
     .plural = "deployments",
     .spec = R"("replicas":3,)",
     .pods = 3,
     .replaceable = true},
    {"recreate", "apps", "deployments", R"("strategy":{"type":"Recreate"},)"},
    {.name = "pinned", .group = "apps", .plural = "deployments", .pinned = true},
    {.name = "pinned-impatient",
     .group = "apps",
     .plural = "deployments",
     .toleration = 2s,
     .pinned = true},
    {.name = "endless",
     .group = "batch",
     .plural = "jobs",
     .spec = R"("backoffLimit":100,)",  // each restart of its node counts as a failure
     .restart = "OnFailure"},
    {.name = "batch",
     .group = "batch",
     .plural = "jobs",
     .spec = R"("completions":4,"backoffLimit":100,)",
     .pods = 0,
     .command = R"("sleep","8")",
     .restart = "OnFailure",
     .outcome = "Complete"},
    {.name = "failing",
     .group = "batch",
     .plural = "jobs",
     .spec = R"("backoffLimit":2,)",
     .pods = 0,
     .command = R"("sh","-c","exit 1")",
     .restart = "Never",
     .outcome = "Failed",
     .replaceable = true},
    {"bare", "", "pods"},
    {.name = "bare-impatient", .group = "", .plural = "pods", .toleration = 4s},
    {selects_all, "", "services", R"("selector":{"served":"yes"},)"},
    {"db", "", "services", R"("selector":{"app":"db"},"clusterIP":"None",)"},
};

std::string collection_of(const Row& row) {
  return fmt::format("{}/v1/namespaces/{}/{}",
                     row.group.empty() ? "/api" : fmt::format("/apis/{}", row.group),
                     standing_namespace, row.plural);
}

bool belongs_to(const core::Pod& pod, std::string_view name) {
  const auto* app = pod.metadata.labels.get("app");
  return app && *app == name;
}

std::string tolerations_of(const Row& row) {
  if (row.toleration == default_toleration) return "";
  return fmt::format(
      R"("tolerations":[{{"operator":"Exists","effect":"NoExecute","tolerationSeconds":{}}}],)",
      row.toleration / 1s);
}

std::string unsettled_service(const Row& row, const objects::View& view) {
  std::multiset<std::string> pods, endpoints;
  for (const auto& pod : view.list<core::Pod>(standing_namespace))
    if (controllers::is_ready(*pod) && (row.name == selects_all || belongs_to(*pod, row.name)))
      pods.insert(pod->metadata.name);
  for (const auto& slice : view.list<discovery::EndpointSlice>(standing_namespace)) {
    const auto* service = slice->metadata.labels.get("kubernetes.io/service-name");
    if (!service || *service != row.name) continue;
    for (const auto& endpoint : slice->endpoints)
      if (endpoint.conditions.ready.value_or(true)) endpoints.insert(endpoint.targetRef->name);
  }
  if (pods == endpoints) return "";
  return fmt::format("has the endpoints {} and the ready pods {}", fmt::join(endpoints, ","),
                     fmt::join(pods, ","));
}

bool has_ended(const Row& row, const objects::View& view) {
  const auto job = view.get<batch::Job>(standing_namespace, row.name);
  return job && std::any_of(job->status.conditions.begin(), job->status.conditions.end(),
                            [&](const auto& condition) {
                              return condition.type == row.outcome && condition.status == "True";
                            });
}

}  // namespace

StandingWorkloads::StandingWorkloads(SimCluster& cluster)
    : cluster_(cluster), pinned_to_(cluster.node(1)) {}

void StandingWorkloads::start() {
  send_until_done(cluster_, create_namespace(standing_namespace));
  // These give each worker other objects, as its pods come and go.
  for (const auto& row : rows)
    send_until_done(
        cluster_,
        plain_request("POST", fmt::format("/api/v1/namespaces/{}/secrets", standing_namespace),
                      fmt::format(R"({{"metadata":{{"name":"{}"}}}})", row.name)));
  send_until_done(
      cluster_,
      plain_request(
          "POST",
          fmt::format("/apis/networking.k8s.io/v1/namespaces/{}/networkpolicies",
                      standing_namespace),
          R"({"metadata":{"name":"all"},"spec":{"ingress":[{"from":[{"podSelector":{}}]}]}})"));
  keep_all();
}

void StandingWorkloads::keep_all() {
  cluster_.loop().after(keep_every, [this] {
    if (const auto view = cluster_.newest_view())
      for (const auto& row : rows) keep(row, *view);
    keep_all();
  });
}

// A request that fails is sent again in the next round.
void StandingWorkloads::keep(const Row& row, const objects::View& view) {
  const auto send = [&](http::Request request) {
    send_request(cluster_, *any_node(cluster_, cluster_.random()), std::move(request),
                 [](const http::Response&) {});
  };
  const auto object =
      view.get(*view.find_kind(row.group, "v1", row.plural), standing_namespace, row.name);
  const auto path = [&] { return fmt::format("{}/{}", collection_of(row), row.name); };
  if (!object && wants(row)) return send(plain_request("POST", collection_of(row), manifest(row)));
  if (object && !wants(row)) return send(plain_request("DELETE", path()));
  if (!object || !row.upgraded) return;
  const auto& pod = row.plural == "daemonsets" ? object->as<apps::DaemonSet>().spec.template_
                                               : object->as<apps::StatefulSet>().spec.template_;
  if (pod.spec.containers.front().image != image_of(row))
    send(plain_request("PATCH", path(), manifest(row)));
}

bool StandingWorkloads::wants(const Row& row) const {
  return !row.pinned || pinned_to_.wanted();
}

std::string StandingWorkloads::image_of(const Row& row) const {
  return row.upgraded && upgraded_ ? "app:v2" : "app:v1";
}

std::string StandingWorkloads::manifest(const Row& row) const {
  const auto labels = fmt::format(R"("labels":{{"app":"{}","served":"yes"}})", row.name);
  const auto pod =
      fmt::format(R"({}{}"restartPolicy":"{}","terminationGracePeriodSeconds":1,)"
                  R"("containers":[{{"name":"app","image":"{}","command":[{}],)"
                  R"("envFrom":[{{"secretRef":{{"name":"{}","optional":true}}}}]}}])",
                  row.pinned ? fmt::format(R"("nodeName":"{}",)", pinned_to_.name()) : "",
                  tolerations_of(row), row.restart, image_of(row), row.command, row.name);
  const auto selector = fmt::format(R"("selector":{{"matchLabels":{{"app":"{}"}}}},)", row.name);
  const auto spec = row.plural == "services" ? R"("ports":[{"port":80}])"
                    : row.plural == "pods"
                        ? pod
                        : fmt::format(R"({}"template":{{"metadata":{{{}}},"spec":{{{}}}}})",
                                      row.group == "apps" ? selector : "", labels, pod);
  return fmt::format(R"({{"metadata":{{"name":"{}",{}}},"spec":{{{}{}}}}})", row.name, labels,
                     row.spec, spec);
}

std::optional<Duration> StandingWorkloads::toleration_of(const core::Pod& pod) const {
  if (pod.metadata.namespace_ != standing_namespace) return std::nullopt;
  for (const auto& row : rows)
    if (row.plural != "services" && belongs_to(pod, row.name) && !row.replaceable && wants(row) &&
        pod.spec.containers.front().image == image_of(row))
      return row.toleration;
  return std::nullopt;
}

std::string StandingWorkloads::unsettled(const Row& row, const objects::View& view) const {
  if (row.plural == "services") return unsettled_service(row, view);
  if (!row.outcome.empty() && !has_ended(row, view)) return fmt::format("is not {}", row.outcome);
  size_t wanted = wants(row) ? row.pods : 0, running = 0;
  if (wanted == one_per_node) wanted = view.list<core::Node>("").size();
  for (const auto& pod : view.list<core::Pod>(standing_namespace)) {
    if (!belongs_to(*pod, row.name) || controllers::is_finished(*pod)) continue;
    const char* fault = controllers::is_terminating(pod->metadata)            ? "is terminating"
                        : !controllers::is_ready(*pod)                        ? "is not ready"
                        : pod->spec.containers.front().image != image_of(row) ? "has the old image"
                                                                              : nullptr;
    if (fault)
      return fmt::format("has the pod {} on '{}', which {}", pod->metadata.name, pod->spec.nodeName,
                         fault);
    ++running;
  }
  return running == wanted ? "" : fmt::format("has {} of {} pods", running, wanted);
}

std::string StandingWorkloads::unsettled() {
  const auto view = cluster_.newest_view();
  if (!view) return "no replica is up to date";
  for (const auto& row : rows)
    if (const auto why = unsettled(row, *view); !why.empty())
      return fmt::format("{}/{} {}", row.plural, row.name, why);
  // The garbage collector deletes these after a delay, even if they have finished.
  for (const auto& pod : view->list<core::Pod>(""))
    if (const auto& node = pod->spec.nodeName; !node.empty() && !view->get<core::Node>("", node))
      return fmt::format("the pod {} is on the deleted node {}", pod->metadata.name, node);
  return "";
}

}  // namespace shoal::sim
