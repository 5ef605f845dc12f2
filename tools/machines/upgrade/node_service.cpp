#include "tools/machines/upgrade/node_service.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "actors/cluster/rules/planned_restart.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/machines/upgrade/storage_gate.hpp"

namespace shoal::upgrade {
namespace {

constexpr size_t names_shown_max = 5;
constexpr Duration departure_wait_max = std::chrono::seconds(30);
// A change of the voters, or a voter's short lag, must not refuse a command.
constexpr Duration majority_wait_max = std::chrono::seconds(10);

struct DrainedPod {
  std::string namespace_, name;
  bool has_controller = false, terminating = false;
  std::string path() const { return namespace_ + "/" + name; }
};

Status refusal(const std::string& why, Code code = Code::conflict) {
  return {code, why + "\nNothing was changed. To go on anyway, add --force."};
}

Status no_such_node(const std::string& name) {
  return {Code::not_found, "the cluster has no node " + name + "; `shoal status` lists them"};
}

Result<std::vector<DrainedPod>> pods_to_evict(ClusterControl& cluster, const std::string& node) {
  SHOAL_ASSIGN(const auto list,
               cluster.send("GET", "/api/v1/pods?fieldSelector=spec.nodeName%3D" + node));
  std::vector<DrainedPod> pods;
  for (const auto& pod : json::list_at(list, {"items"})) {
    const json::Value& metadata = json::at(pod, {"metadata"});
    std::string controller;
    for (const auto& owner : json::list_at(metadata, {"ownerReferences"}))
      if (json::at(owner, {"controller"}) == json::Value(true))
        controller = json::text_at(owner, {"kind"});
    const std::string phase = json::text_at(pod, {"status", "phase"});
    if (controller == "DaemonSet" || phase == "Succeeded" || phase == "Failed" ||
        !json::at(metadata, {"annotations", "kubernetes.io/config.mirror"}).is_null())
      continue;
    pods.push_back({json::text_at(metadata, {"namespace"}), json::text_at(metadata, {"name"}),
                    !controller.empty(), !json::at(metadata, {"deletionTimestamp"}).is_null()});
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
  const auto& terms =
      json::list_at(volume, {"spec", "nodeAffinity", "required", "nodeSelectorTerms"});
  return !terms.empty() && std::ranges::all_of(terms, [&](const json::Value& term) {
    for (const char* list : {"matchExpressions", "matchFields"})
      for (const auto& rule : json::list_at(term, {list}))
        if (json::text_at(rule, {"operator"}) == "In" &&
            json::list_at(rule, {"values"}) == json::Array{node})
          return true;
    return false;
  });
}

// The policy Retain keeps the data of a volume that has no claim.
Status check_volumes(ClusterControl& cluster, const DrainRequest& request) {
  SHOAL_ASSIGN(const auto list, cluster.send("GET", "/api/v1/persistentvolumes"));
  std::vector<std::string> kept;
  for (const auto& volume : json::list_at(list, {"items"})) {
    if (!is_only_on(volume, request.node)) continue;
    const std::string name = json::text_at(volume, {"metadata", "name"});
    if (json::text_at(volume, {"status", "phase"}) == "Bound")
      kept.push_back(fmt::format("{} (claim {}/{})", name,
                                 json::text_at(volume, {"spec", "claimRef", "namespace"}),
                                 json::text_at(volume, {"spec", "claimRef", "name"})));
    else if (json::text_at(volume, {"spec", "persistentVolumeReclaimPolicy"}) == "Retain")
      kept.push_back(name + " (retained)");
  }
  if (kept.empty() || request.force) return {};
  return refusal("only " + request.node + " has the data of these volumes: " + some_of(kept));
}

// A refusal leaves the node as it was.
Status close_node(ClusterControl& cluster, const NodeState& node,
                  const std::function<Status(const ClusterState&)>& check) {
  return mark_when_safe(cluster, majority_wait_max, check, [&](bool marked) {
    return mark_maintenance(cluster, node.name, marked || node.in_maintenance,
                            marked || node.cordoned);
  });
}

// An eviction is refused while a budget forbids it, or until the pod's replacement is available.
Result<size_t> drain(ClusterControl& cluster, const DrainRequest& request) {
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
  if (!state.has_one_voter() || name != state.leader) return state.check_majority_without(name);
  // The only voter passes its vote on. Witnesses and workers cannot take it.
  Status status(
      Code::conflict,
      name +
          " is the last node with a replica; to end the cluster, run `shoal reset` on its machine");
  for (const auto& node : state.nodes) {
    if (!node.learner) continue;
    if (node.absence().empty()) return {};
    status = {majority_needed, name + " is the only voter, and " + node.absence()};
  }
  return status;
}

Result<size_t> end_membership(ClusterControl& cluster, const DrainRequest& request,
                              const ClusterState& state) {
  const std::string& name = request.node;
  SHOAL_TRY(check_volumes(cluster, request));
  if (const Status kept = check_storage_remains(state, name); !kept.ok() && !request.force)
    return refusal(kept.message(), kept.code());
  const bool drains = state.find(name)->connected;
  if (drains) SHOAL_TRY(check_pods(cluster, request));
  SHOAL_TRY(close_node(cluster, *state.find(name),
                       [&](const ClusterState& now) { return check_removal(now, name); }));
  // A planned restart would delay the verdict that the removal of a stopped node needs.
  if (!drains) SHOAL_TRY(mark_restart(cluster, name, ""));
  if (!request.force) SHOAL_TRY(move_storage_away(cluster, name, request.timeout));
  const auto evicted = drains ? drain(cluster, request) : Result<size_t>(0);
  if (!evicted.ok() && !request.force) return evicted;
  SHOAL_TRY(cluster.poll(departure_wait_max, [&]() -> Status {
    SHOAL_ASSIGN(const auto now, cluster.state());
    const NodeState* node = now.find(name);
    if (!node) return {};
    SHOAL_TRY(check_removal(now, name));
    const bool passes_vote_on = now.has_one_voter() && name == now.leader;
    return cluster.remove_member(name, drains && node->connected, passes_vote_on ? name : "");
  }));
  cluster.report(name + " is no longer a member");
  return evicted.ok() ? *evicted : size_t{0};
}

Status unless_missing(const Status& status) {
  return status.code() == Code::not_found ? Status() : status;
}

std::string stand_in_path(const std::string& node) {
  return fmt::format("{}/{}", stand_ins_path, stand_in_name(node));
}

// An empty value removes the annotation. `spec` continues the patch of a Node.
Status set_mark(ClusterControl& cluster, const std::string& node, std::string_view key,
                const std::string& value, const std::string& spec = "") {
  const auto annotations = fmt::format(R"("annotations":{{"{}":{}}})", key,
                                       value.empty() ? "null" : json::print(json::Value(value)));
  const auto patch = [&](const std::string& path, const std::string& rest) {
    return cluster.send("PATCH", path, fmt::format(R"({{"metadata":{{{}}}{}}})", annotations, rest))
        .status();
  };
  Status status = patch(node_path(node), spec);
  if (status.code() == Code::not_found) status = patch(stand_in_path(node), "");
  if (status.code() != Code::not_found || value.empty()) return unless_missing(status);
  const auto stand_in = fmt::format(
      R"({{"apiVersion":"v1","kind":"ConfigMap","metadata":{{"name":"{}","labels":{{"{}":"true"}},{}}}}})",
      stand_in_name(node), stand_in_label, annotations);
  return cluster.send("POST", std::string(stand_ins_path), stand_in).status();
}

}  // namespace

std::string some_of(std::vector<std::string> names) {
  const size_t more = names.size() - std::min(names.size(), names_shown_max);
  names.resize(names.size() - more);
  return fmt::format("{}{}", fmt::join(names, ", "), more ? fmt::format(" and {} more", more) : "");
}

Result<size_t> begin_maintenance(ClusterControl& cluster, const DrainRequest& request) {
  SHOAL_ASSIGN(const auto state, cluster.state());
  if (!state.find(request.node)) return no_such_node(request.node);
  if (!state.find(request.node)->connected)
    return Status(Code::conflict, request.node +
                                      " does not answer, so it cannot stop its pods; to "
                                      "keep new pods away when it returns, use `kubectl cordon`");
  SHOAL_TRY(check_pods(cluster, request));
  const auto check = [&](const ClusterState& now) -> Status {
    if (request.force) return {};
    SHOAL_TRY(now.check_majority_without(request.node));
    return check_storage_without(now, request.node);
  };
  Status closed = request.force ? Status() : await_storage(cluster, request.node, request.timeout);
  if (closed.ok()) closed = close_node(cluster, *state.find(request.node), check);
  SHOAL_TRY(closed.code() == majority_needed ? refusal(closed.message(), majority_needed) : closed);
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
  SHOAL_TRY(mark_restart(cluster, request.node, ""));
  return mark_maintenance(cluster, request.node, false, false);
}

Result<size_t> remove_node(ClusterControl& cluster, const DrainRequest& request,
                           const std::function<Status()>& clean_machine) {
  SHOAL_ASSIGN(const auto state, cluster.state());
  size_t evicted = 0;
  if (state.find(request.node)) {
    SHOAL_ASSIGN(evicted, end_membership(cluster, request, state));
  } else if (const auto node = cluster.send("GET", node_path(request.node)); !node.ok()) {
    return node.status().code() == Code::not_found ? no_such_node(request.node) : node.status();
  } else {
    SHOAL_TRY(check_volumes(cluster, request));
  }
  // A witness has no Node, so a repeated command would not find it any more.
  SHOAL_TRY(
      cluster.poll(departure_wait_max, [&] { return delete_stand_in(cluster, request.node); }));
  // A replacement may have the same name.
  if (!state.pool.spec.id.empty())
    SHOAL_TRY(cluster.poll(departure_wait_max,
                           [&] { return set_excluded(cluster, request.node, false); }));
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

Status mark_maintenance(ClusterControl& cluster, const std::string& node, bool marked,
                        bool cordoned) {
  return set_mark(cluster, node, maintenance_annotation, marked ? "true" : "",
                  fmt::format(R"(,"spec":{{"unschedulable":{}}})", cordoned));
}

Status mark_restart(ClusterControl& cluster, const std::string& node, const std::string& plan) {
  return set_mark(cluster, node, cluster::planned_restart_annotation, plan);
}

Status delete_stand_in(ClusterControl& cluster, const std::string& node) {
  return unless_missing(cluster.send("DELETE", stand_in_path(node)).status());
}

Status mark_when_safe(ClusterControl& cluster, Duration timeout,
                      const std::function<Status(const ClusterState&)>& check,
                      const std::function<Status(bool marked)>& mark) {
  const auto check_now = [&] {
    const auto state = cluster.state();
    return state.ok() ? check(*state) : state.status();
  };
  return cluster.poll(timeout, [&]() -> Status {
    SHOAL_TRY(check_now());
    SHOAL_TRY(mark(true));
    const Status status = check_now();
    if (!status.ok()) SHOAL_TRY(mark(false));
    return status;
  });
}

}  // namespace shoal::upgrade
