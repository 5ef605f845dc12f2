#include "tools/chaos/runner/inventory.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "actors/net/http/uri.hpp"
#include "schema/base/json/lookup.hpp"
#include "tools/chaos/workload/observations.hpp"

namespace shoal::chaos {
namespace {

constexpr Duration members_timeout = 3s;  // a node waits a second for those that do not answer
constexpr Duration inventory_timeout = 10s;
constexpr double messages_at_start = 20;  // a busy actor has handled one more each second

Result<json::Array> items_of(const Reply& reply) {
  if (!reply.ok()) return reply.error();
  SHOAL_ASSIGN(json::Value list, json::parse(reply.body));
  json::Value* items = list.find("items");
  return items && items->is_array() ? std::move(items->elements()) : json::Array();
}

schema::Labels labels_in(const json::Value& object) {
  schema::Labels labels;
  if (const auto& map = json::at(json::at(object, "metadata"), "labels"); map.is_object())
    for (const auto& label : map.members()) labels[label.key] = label.value.text_or_empty();
  return labels;
}

std::string name_in(const json::Value& object) {
  return json::text_at(json::at(object, "metadata"), "name");
}

InventoryNode node_of_peer(const json::Value& peer) {
  const json::Value& status = json::at(peer, "status");
  InventoryNode node{name_in(peer), json::text_at(status, "role")};
  const std::string health = json::text_at(status, "health");
  if (json::at(status, "connected") != json::Value(true)) node.problem = "does not answer";
  if (health == "Stalled") node.problem = "is stalled";
  if (health == "WrongClock") node.problem = "has a wrong clock";
  if (health == "Dead") node.problem = "is dead";
  node.allows_faults = json::at(status, "faultsAllowed") == json::Value(true);
  for (const auto& shard : json::list_at(status, "controllers"))
    node.shards.emplace_back(shard.text_or_empty());
  node.stopped_at = json::text_at(status, "faultsStoppedAt");
  node.stopped_by = json::text_at(status, "faultsStoppedBy");
  return node;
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
    cluster.actors.push_back({json::text_at(status, "path"), json::text_at(status, "kind"), busy});
  }
  std::ranges::sort(cluster.actors, {}, &InventoryActor::path);
  return {};
}

// A pod in a crash loop has the phase Running too, but its node would refuse a fault.
bool runs_a_container(const json::Value& pod) {
  for (const auto& container : json::list_at(pod, {"status", "containerStatuses"}))
    if (json::at(container, "state").find("running"))
      return json::text_at(pod, {"status", "phase"}) == "Running";
  return false;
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

Status fetch_pods(Connections& connections, const std::string& namespace_,
                  const std::string& selector, ClusterInventory& cluster) {
  SHOAL_ASSIGN(const auto items,
               list_items(connections, fmt::format("/api/v1/namespaces/{}/pods?labelSelector={}",
                                                   http::percent_encode(namespace_, false),
                                                   http::percent_encode(selector, false))));
  for (const auto& item : items) {
    const json::Value& metadata = json::at(item, "metadata");
    const std::string uid = json::text_at(metadata, "uid");
    if (runs_a_container(item) && !metadata.find("deletionTimestamp") &&
        !std::ranges::count(cluster.pods, uid, &InventoryPod::uid))
      cluster.pods.push_back(inventory_pod(item));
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
    const std::string home = json::text_at(item, {"metadata", "namespace"});
    ClusterInventory selected;
    SHOAL_TRY(fetch_pods(connections, home, selector_query(selector), selected));
    std::erase_if(selected.pods, std::not_fn(&InventoryPod::ready));
    cluster.budgets.push_back({home + "/" + name_in(item),
                               json::integer_at(item, {"status", "desiredHealthy"}),
                               std::move(selected.pods)});
  }
  return {};
}

}  // namespace

Result<json::Array> list_items(Connections& connections, const std::string& target) {
  return items_of(connections.send_any({"GET", target, "", "", inventory_timeout}));
}

json::Value controller_reference(const json::Value& object) {
  for (const auto& owner : json::list_at(object, {"metadata", "ownerReferences"}))
    if (json::is_true_at(owner, {"controller"})) return owner;
  return {};
}

std::string selector_query(const json::Value& selector) {
  schema::LabelSelector all;
  if (const auto& labels = json::at(selector, "matchLabels"); labels.is_object())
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
  const Request request{"GET", "/apis/shoal.dev/v1alpha1/peers", "", "", members_timeout, stop};
  SHOAL_ASSIGN(const auto items, items_of(connections.send_any(request)));
  std::vector<InventoryNode> nodes;
  for (const auto& item : items) nodes.push_back(node_of_peer(item));
  std::ranges::sort(nodes, {}, &InventoryNode::name);
  return nodes;
}

Status update_inventory(std::span<const GameStep> steps, Connections& connections,
                        ClusterInventory& cluster) {
  bool labels = false, actors = false;
  std::set<std::pair<std::string, std::string>> pods;
  for (const auto& step : steps)
    for (const auto& fault : step.faults) {
      labels |= !fault.select.node_labels.empty();
      actors |= !fault.select.actors.empty() || !fault.select.hosts.empty();
      const std::string namespace_ = namespace_of(fault.select, cluster);
      if (fault.select.has_pods() && !namespace_.empty())
        pods.emplace(namespace_, fault.select.pods);
    }
  cluster.actors.clear();
  cluster.pods.clear();
  if (actors) SHOAL_TRY(fetch_actors(connections, cluster));
  for (const auto& [namespace_, selector] : pods)
    SHOAL_TRY(fetch_pods(connections, namespace_, selector, cluster));
  SHOAL_TRY(fetch_budgets(connections, cluster));
  SHOAL_ASSIGN(cluster.nodes, fetch_members(connections));
  return labels ? fetch_labels(connections, cluster) : Status();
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
