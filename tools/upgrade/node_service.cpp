#include "tools/upgrade/node_service.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace shoal::upgrade {
namespace {

constexpr size_t names_shown_max = 5;
constexpr Duration departure_wait_max = std::chrono::seconds(30);

struct DrainedPod {
  std::string namespace_, name;
  bool has_controller = false, terminating = false;
  std::string path() const { return namespace_ + "/" + name; }
};

std::string some_of(std::vector<std::string> names) {
  const size_t more = names.size() - std::min(names.size(), names_shown_max);
  names.resize(names.size() - more);
  return fmt::format("{}{}", fmt::join(names, ", "), more ? fmt::format(" and {} more", more) : "");
}

Status refusal(const std::string& why) {
  return {Code::conflict, why + "\nNothing was changed. To go on anyway, add --force."};
}

Status no_such_node(const std::string& name) {
  return {Code::not_found, "the cluster has no node " + name + "; `shoal status` lists them"};
}

Result<std::vector<DrainedPod>> pods_to_evict(ClusterControl& cluster, const std::string& node) {
  SHOAL_ASSIGN(const auto list,
               cluster.send("GET", "/api/v1/pods?fieldSelector=spec.nodeName%3D" + node));
  std::vector<DrainedPod> pods;
  for (const auto& pod : array_at(list, {"items"})) {
    const json::Value& metadata = value_at(pod, {"metadata"});
    std::string controller;
    for (const auto& owner : array_at(metadata, {"ownerReferences"}))
      if (value_at(owner, {"controller"}) == json::Value(true))
        controller = text_at(owner, {"kind"});
    const std::string phase = text_at(pod, {"status", "phase"});
    if (controller == "DaemonSet" || phase == "Succeeded" || phase == "Failed" ||
        !value_at(metadata, {"annotations", "kubernetes.io/config.mirror"}).is_null())
      continue;
    pods.push_back({text_at(metadata, {"namespace"}), text_at(metadata, {"name"}),
                    !controller.empty(), !value_at(metadata, {"deletionTimestamp"}).is_null()});
  }
  return pods;
}

Status check_pods(ClusterControl& cluster, const DrainRequest& request) {
  SHOAL_ASSIGN(const auto pods, pods_to_evict(cluster, request.node));
  std::vector<std::string> bare;
  for (const auto& pod : pods)
    if (!pod.has_controller && !pod.terminating) bare.push_back(pod.path());
  if (bare.empty() || request.force) return {};
  return refusal("no controller would replace these pods: " + some_of(bare));
}

bool is_only_on(const json::Value& volume, const std::string& node) {
  const auto& terms = array_at(volume, {"spec", "nodeAffinity", "required", "nodeSelectorTerms"});
  if (terms.size() != 1) return false;
  for (const char* list : {"matchExpressions", "matchFields"})
    for (const auto& rule : array_at(terms.front(), {list}))
      if (text_at(rule, {"operator"}) == "In" && array_at(rule, {"values"}) == json::Array{node})
        return true;
  return false;
}

Status check_volumes(ClusterControl& cluster, const DrainRequest& request) {
  SHOAL_ASSIGN(const auto list, cluster.send("GET", "/api/v1/persistentvolumes"));
  std::vector<std::string> claims;
  for (const auto& volume : array_at(list, {"items"}))
    if (text_at(volume, {"status", "phase"}) == "Bound" && is_only_on(volume, request.node))
      claims.push_back(text_at(volume, {"spec", "claimRef", "namespace"}) + "/" +
                       text_at(volume, {"spec", "claimRef", "name"}));
  if (claims.empty() || request.force) return {};
  return refusal("only " + request.node + " has the data of these claims: " + some_of(claims));
}

// A witness has no Node.
Status set_schedulable(ClusterControl& cluster, const std::string& node, bool schedulable) {
  const auto patch = fmt::format(
      R"({{"metadata":{{"annotations":{{"shoal.dev/maintenance":{}}}}},"spec":{{"unschedulable":{}}}}})",
      schedulable ? "null" : R"("true")", !schedulable);
  const Status status = cluster.send("PATCH", node_path(node), patch).status();
  return status.code() == Code::not_found ? Status() : status;
}

// An eviction is refused while a budget forbids it, or until the pod's replacement is available.
Result<size_t> drain(ClusterControl& cluster, const DrainRequest& request) {
  SHOAL_TRY(set_schedulable(cluster, request.node, false));
  cluster.report(request.node + " gets no new pods");
  std::set<std::string> seen;
  const Status drained = cluster.poll(request.timeout, [&]() -> Status {
    SHOAL_ASSIGN(const auto pods, pods_to_evict(cluster, request.node));
    std::vector<std::string> left;
    for (const auto& pod : pods) {
      if (seen.insert(pod.path()).second) cluster.report("evicting " + pod.path());
      const auto eviction = fmt::format(
          R"({{"apiVersion":"policy/v1","kind":"Eviction","metadata":{{"name":"{}"}}}})", pod.name);
      const auto path =
          fmt::format("/api/v1/namespaces/{}/pods/{}/eviction", pod.namespace_, pod.name);
      const Status status =
          pod.terminating ? Status() : cluster.send("POST", path, eviction).status();
      left.push_back(
          fmt::format("{} ({})", pod.path(), status.ok() ? "stopping" : status.message()));
    }
    return left.empty() ? Status() : Status(Code::timeout, "these pods remain: " + some_of(left));
  });
  if (drained.ok()) return seen.size();
  return Status(
      Code::timeout,
      fmt::format("{0}\nRepeat the command to wait longer, or let {1} get pods again with "
                  "`shoal node maintenance {1} --end`.",
                  drained.message(), request.node));
}

// --force cannot override this, because the cluster would need `shoal recover` afterwards.
Status check_removal(const ClusterState& state, const std::string& name) {
  if (state.voters() > 1) return state.check_majority_without(name);
  // The only voter passes its vote on.
  if (std::ranges::any_of(state.nodes, [&](const NodeState& node) {
        return node.name != name && node.connected && !node.api.empty();
      }))
    return {};
  return {
      Code::conflict,
      name + " is the last node that works; to end the cluster, run `shoal reset` on its machine"};
}

Result<size_t> end_membership(ClusterControl& cluster, const DrainRequest& request,
                              const ClusterState& state) {
  const std::string& name = request.node;
  SHOAL_TRY(check_removal(state, name));
  SHOAL_TRY(check_volumes(cluster, request));
  const bool drains = state.find(name)->connected;
  if (drains) SHOAL_TRY(check_pods(cluster, request));
  const auto evicted = drains ? drain(cluster, request) : Result<size_t>(0);
  if (!evicted.ok() && !request.force) return evicted;
  SHOAL_TRY(cluster.poll(departure_wait_max, [&]() -> Status {
    SHOAL_ASSIGN(const auto now, cluster.state());
    const NodeState* node = now.find(name);
    if (!node) return {};
    SHOAL_TRY(check_removal(now, name));
    const bool passes_vote_on = node->voter && now.voters() == 1;
    return cluster.remove_member(name, drains && node->connected, passes_vote_on ? name : "");
  }));
  cluster.report(name + " is no longer a member");
  return evicted.ok() ? *evicted : size_t{0};
}

}  // namespace

Result<size_t> begin_maintenance(ClusterControl& cluster, const DrainRequest& request) {
  SHOAL_ASSIGN(const auto state, cluster.state());
  if (!state.find(request.node)) return no_such_node(request.node);
  if (!state.find(request.node)->connected)
    return Status(Code::conflict, request.node +
                                      " does not answer, so it cannot stop its pods; to "
                                      "keep new pods away when it returns, use `kubectl cordon`");
  // The machine of a node in maintenance may be shut down at any moment.
  ClusterState planned = state;
  std::string advice;
  for (auto& node : planned.nodes)
    if (node.in_maintenance && node.voter && node.name != request.node) {
      node.connected = false;
      advice += "; " + node.name + " is in maintenance";
    }
  if (const Status status = planned.check_majority_without(request.node);
      !status.ok() && !request.force)
    return refusal(status.message() + advice);
  SHOAL_TRY(check_pods(cluster, request));
  return drain(cluster, request);
}

Status end_maintenance(ClusterControl& cluster, const DrainRequest& request) {
  SHOAL_ASSIGN(const auto before, cluster.state());
  const NodeState* node = before.find(request.node);
  if (!node) return no_such_node(request.node);
  if (!node->trouble.empty()) cluster.report(node->name + " " + node->trouble + "; waiting for it");
  SHOAL_TRY(cluster.poll(request.timeout, [&]() -> Status {
    SHOAL_ASSIGN(const auto state, cluster.state());
    const NodeState* now = state.find(request.node);
    if (!now || now->trouble.empty()) return {};
    return {Code::timeout, now->name + " " + now->trouble + ", so it stays in maintenance"};
  }));
  return set_schedulable(cluster, request.node, true);
}

Result<size_t> remove_node(ClusterControl& cluster, const DrainRequest& request,
                           const std::function<Status()>& clean_machine) {
  SHOAL_ASSIGN(const auto state, cluster.state());
  size_t evicted = 0;
  if (state.find(request.node)) {
    SHOAL_ASSIGN(evicted, end_membership(cluster, request, state));
  } else if (const auto node = cluster.send("GET", node_path(request.node)); !node.ok()) {
    return node.status().code() == Code::not_found ? no_such_node(request.node) : node.status();
  }
  SHOAL_TRY(clean_machine());
  // Until it has stopped, the node could register again.
  SHOAL_TRY(cluster.poll(departure_wait_max, [&]() -> Status {
    const Status status = cluster.send("DELETE", node_path(request.node)).status();
    if (status.code() == Code::not_found) return {};
    return status.ok() ? Status(Code::timeout, "the Node " + request.node + " still exists")
                       : status;
  }));
  return evicted;
}

}  // namespace shoal::upgrade
