// Lists Peers, Nodes, Actors, Pods and PodDisruptionBudgets, and converts them to an inventory.

#include "tools/chaos/runner/inventory.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "actors/net/http/uri.hpp"
#include "schema/base/json/lookup.hpp"
#include "tools/chaos/workload/observations.hpp"

namespace shoal::chaos {
namespace {

constexpr Duration members_timeout = 3s;  // a node waits a second for those that do not answer
constexpr Duration inventory_timeout = 10s;
// An actor counts as busy if it has handled this many messages, and one more each second.
constexpr double messages_at_start = 20;

Result<json::Array> items_of(const Reply& reply) {
  if (!reply.ok()) return reply.error();
  SHOAL_ASSIGN(json::Value list, json::parse(reply.body));
  json::Value* items = list.find("items");
  return items && items->is_array() ? std::move(items->elements()) : json::Array();
}

schema::Labels labels_in(const json::Value& object) {
  schema::Labels labels;
  const json::Value& map = json::at(object, {"metadata", "labels"});
  if (map.is_object())
    for (const auto& label : map.members()) labels[label.key] = label.value.text_or_empty();
  return labels;
}

std::string name_in(const json::Value& object) {
  return json::text_at(object, {"metadata", "name"});
}

std::string problem_of_peer(const json::Value& status) {
  const std::string health = json::text_at(status, "health");
  if (health == "Stalled") return "is stalled";
  if (health == "WrongClock") return "has a wrong clock";
  if (health == "Dead") return "is dead";
  return json::is_true_at(status, {"connected"}) ? "" : "does not answer";
}

InventoryNode node_of_peer(const json::Value& peer) {
  const json::Value& status = json::at(peer, "status");
  return {.name = name_in(peer),
          .role = json::text_at(status, "role"),
          .problem = problem_of_peer(status),
          .allows_faults = json::is_true_at(status, {"faultsAllowed"}),
          .shards = json::texts_at(status, {"controllers"}),
          .stopped_at = json::text_at(status, "faultsStoppedAt"),
          .stopped_by = json::text_at(status, "faultsStoppedBy")};
}

Status fetch_labels(Connections& connections, ClusterInventory& cluster) {
  SHOAL_ASSIGN(const auto items, list_items(connections, "/api/v1/nodes"));
  for (const auto& item : items) {
    const auto node = std::ranges::find(cluster.nodes, name_in(item), &InventoryNode::name);
    if (node != cluster.nodes.end()) node->labels = labels_in(item);
  }
  return {};
}

Status fetch_actors(Connections& connections, ClusterInventory& cluster) {
  SHOAL_ASSIGN(const auto items, list_items(connections, "/apis/shoal.dev/v1alpha1/actors"));
  for (const auto& item : items) {
    const json::Value& status = json::at(item, "status");
    const bool busy = json::number_at(status, {"handled"}) >
                      messages_at_start + json::number_at(status, {"ageSeconds"});
    cluster.actors.push_back({.path = json::text_at(status, "path"),
                              .type = json::text_at(status, "kind"),
                              .busy = busy});
  }
  std::ranges::sort(cluster.actors, {}, &InventoryActor::path);
  return {};
}

// A pod in a crash loop has the phase Running too, but its node would refuse a fault.
bool runs_a_container(const json::Value& pod) {
  if (json::text_at(pod, {"status", "phase"}) != "Running") return false;
  return std::ranges::any_of(json::list_at(pod, {"status", "containerStatuses"}),
                             [](const json::Value& container) {
                               return json::at(container, "state").find("running") != nullptr;
                             });
}

InventoryPod inventory_pod(const json::Value& item) {
  const json::Value& metadata = json::at(item, "metadata");
  const std::string controller = json::text_at(controller_reference(item), "kind");
  return {.namespace_ = json::text_at(metadata, "namespace"),
          .name = name_in(item),
          .uid = json::text_at(metadata, "uid"),
          .node = json::text_at(item, {"spec", "nodeName"}),
          .labels = labels_in(item),
          .ready = has_condition(item, "Ready"),
          .controller = controller == "Node" ? "" : controller,  // the mirror of a static pod
          .has_fixed_name = controller == "StatefulSet" || !metadata.find("generateName")};
}

// Adds the running pods that match the selector to cluster.pods, each only once.
Status fetch_pods(Connections& connections, const std::string& namespace_,
                  const std::string& selector, ClusterInventory& cluster) {
  SHOAL_ASSIGN(const auto items,
               list_items(connections, fmt::format("/api/v1/namespaces/{}/pods?labelSelector={}",
                                                   http::percent_encode(namespace_, false),
                                                   http::percent_encode(selector, false))));
  for (const auto& item : items) {
    if (!runs_a_container(item) || is_ended_or_terminating(item)) continue;
    InventoryPod pod = inventory_pod(item);
    const bool known = std::ranges::count(cluster.pods, pod.uid, &InventoryPod::uid) > 0;
    if (!known) cluster.pods.push_back(std::move(pod));
  }
  std::ranges::sort(cluster.pods, {},
                    [](const InventoryPod& pod) { return pod.node + "/" + pod.name; });
  return {};
}

// The status of a budget may lag behind the last fault, so this counts the ready pods itself.
Status fetch_budgets(Connections& connections, ClusterInventory& cluster) {
  cluster.budgets.clear();
  SHOAL_ASSIGN(const auto items, list_items(connections, "/apis/policy/v1/poddisruptionbudgets"));
  for (const auto& item : items) {
    const json::Value& selector = json::at(item, {"spec", "selector"});
    if (!selector.is_object()) continue;

    const std::string namespace_ = json::text_at(item, {"metadata", "namespace"});
    ClusterInventory selected;
    SHOAL_TRY(fetch_pods(connections, namespace_, selector_query(selector), selected));
    std::erase_if(selected.pods, std::not_fn(&InventoryPod::ready));
    cluster.budgets.push_back({.name = namespace_ + "/" + name_in(item),
                               .needed = json::integer_at(item, {"status", "desiredHealthy"}),
                               .ready = std::move(selected.pods)});
  }
  return {};
}

}  // namespace

Result<json::Array> list_items(Connections& connections, const std::string& target) {
  return items_of(connections.send_any({.target = target, .timeout = inventory_timeout}));
}

json::Value controller_reference(const json::Value& object) {
  for (const auto& owner : json::list_at(object, {"metadata", "ownerReferences"}))
    if (json::is_true_at(owner, {"controller"})) return owner;
  return {};
}

bool is_ended_or_terminating(const json::Value& pod) {
  const std::string phase = json::text_at(pod, {"status", "phase"});
  const bool terminating = !json::at(pod, {"metadata", "deletionTimestamp"}).is_null();
  return phase == "Succeeded" || phase == "Failed" || terminating;
}

// The API has validated the selector, so add() cannot fail.
std::string selector_query(const json::Value& selector) {
  schema::LabelSelector all;
  const json::Value& labels = json::at(selector, "matchLabels");
  if (labels.is_object())
    for (const auto& label : labels.members())
      (void)all.add(label.key, "In", {std::string(label.value.text_or_empty())});
  for (const auto& rule : json::list_at(selector, "matchExpressions"))
    (void)all.add(json::text_at(rule, "key"), json::text_at(rule, "operator"),
                  json::texts_at(rule, {"values"}));
  return all.to_string();
}

bool matches_labels(const std::string& selector, const json::Value& object) {
  const auto parsed = schema::LabelSelector::parse(selector);
  return parsed.ok() && parsed->matches(labels_in(object));
}

Result<std::vector<InventoryNode>> fetch_members(Connections& connections, std::stop_token stop) {
  const Request request{
      .target = "/apis/shoal.dev/v1alpha1/peers", .timeout = members_timeout, .stop = stop};
  SHOAL_ASSIGN(const auto items, items_of(connections.send_any(request)));
  std::vector<InventoryNode> nodes;
  for (const auto& item : items) nodes.push_back(node_of_peer(item));
  std::ranges::sort(nodes, {}, &InventoryNode::name);
  return nodes;
}

Status update_inventory(std::span<const GameStep> steps, Connections& connections,
                        ClusterInventory& cluster) {
  bool needs_labels = false;
  bool needs_actors = false;
  std::map<std::string, std::set<std::string>> pod_selectors;  // by namespace
  for (const GameStep& step : steps)
    for (const FaultTemplate& fault : step.faults) {
      const TargetSelector& select = fault.select;
      if (!select.node_labels.empty()) needs_labels = true;
      if (!select.actors.empty() || !select.hosts.empty()) needs_actors = true;
      const std::string namespace_ = namespace_of(select, cluster);
      if (select.has_pods() && !namespace_.empty()) pod_selectors[namespace_].insert(select.pods);
    }

  cluster.actors.clear();
  cluster.pods.clear();
  if (needs_actors) SHOAL_TRY(fetch_actors(connections, cluster));
  for (const auto& [namespace_, selectors] : pod_selectors)
    for (const std::string& selector : selectors)
      SHOAL_TRY(fetch_pods(connections, namespace_, selector, cluster));
  SHOAL_TRY(fetch_budgets(connections, cluster));

  SHOAL_ASSIGN(cluster.nodes, fetch_members(connections));
  return needs_labels ? fetch_labels(connections, cluster) : Status();
}

std::string health_problems(const std::vector<InventoryNode>& nodes) {
  std::vector<std::string> problems;
  for (const auto& node : nodes)
    if (!node.problem.empty()) problems.push_back(node.name + " " + node.problem);
  if (!std::ranges::count(nodes, "Leader", &InventoryNode::role))
    problems.push_back("no node leads");
  return fmt::format("{}", fmt::join(problems, ", "));
}

}  // namespace shoal::chaos
