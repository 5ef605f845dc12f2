#include "tools/chaos/plan/targets.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/random.hpp"
#include "tools/chaos/plan/describe.hpp"

namespace shoal::chaos {
namespace {

using InventoryNodes = std::vector<const InventoryNode*>;

// Returns "follower-2" for the second follower in the order of names, and likewise for workers.
std::string numbered_role(const InventoryNode& node, const ClusterInventory& cluster) {
  if (node.role != "Voter" && node.role != "Worker") return node.name;
  const auto number = std::ranges::count_if(cluster.nodes, [&](const InventoryNode& other) {
    return other.role == node.role && other.name <= node.name;
  });
  return fmt::format("{}-{}", node.role == "Voter" ? "follower" : "worker", number);
}

// In a cluster with one voter, the other nodes count as its followers.
bool has_role(const InventoryNode& node, const std::string& wanted,
              const ClusterInventory& cluster) {
  if (wanted == "leader") return node.role == "Leader";
  if (wanted == "worker" && node.role == "Worker") return true;
  if (wanted == numbered_role(node, cluster) &&
      !std::ranges::count(cluster.nodes, wanted, &InventoryNode::name))
    return true;
  if (wanted != "follower") return wanted.empty() || wanted == node.name;
  if (std::ranges::count(cluster.nodes, "Voter", &InventoryNode::role)) return node.role == "Voter";
  return node.role == "Learner" || node.role == "Worker";
}

// Only the host of an external controller has its actors.
bool hosts_shard(const InventoryNode& node, const std::string& controller,
                 const ClusterInventory& cluster) {
  const std::string path = node.name + "/controllers/" + controller + "/shard-0";
  if (const auto actor = std::ranges::find(cluster.actors, path, &InventoryActor::path);
      actor != cluster.actors.end() && actor->type == "ExternalControllerActor")
    return true;
  return std::ranges::any_of(node.shards, [&](const std::string& shard) {
    const size_t dash = shard.find_last_not_of("0123456789");
    return shard == controller ||
           (dash != shard.npos && shard.substr(0, dash + 1) == controller + "-");
  });
}

bool has_labels(const schema::Labels& labels, const std::string& selector) {
  const auto parsed = schema::LabelSelector::parse(selector);
  return parsed.ok() && parsed->matches(labels);
}

Result<InventoryNodes> allowed_nodes(const TargetSelector& select,
                                     const ClusterInventory& cluster) {
  InventoryNodes allowed;
  std::vector<std::string> off, names;
  for (const auto& node : cluster.nodes) {
    if (node.role == "Witness" || !node.problem.empty()) continue;
    names.push_back(node.name);
    if (!has_role(node, select.node, cluster) || !has_labels(node.labels, select.node_labels) ||
        (!select.hosts.empty() && !hosts_shard(node, select.hosts, cluster)))
      continue;
    if (node.allows_faults)
      allowed.push_back(&node);
    else
      off.push_back(node.name);
  }
  if (!allowed.empty()) return allowed;
  if (!off.empty())
    return Status(Code::not_found,
                  fmt::format("faults are off on {}; start shoald there with --allow-faults",
                              fmt::join(off, ", ")));
  return Status(Code::not_found,
                fmt::format("the selector matches no node; the healthy nodes are {}",
                            fmt::join(names, ", ")));
}

// A pattern may begin with the name of a node or with *, as the paths of `shoal tree` do.
bool selects_actor(const TargetSelector& select, const std::string& node, std::string_view path) {
  if (!path.starts_with(node + "/")) return false;
  return std::ranges::any_of(select.actors, [&](const std::string& pattern) {
    const bool whole = pattern.starts_with("*/") || pattern.starts_with(node + "/");
    return matches_path(pattern, whole ? path : path.substr(node.size() + 1));
  });
}

bool selects_pod(const TargetSelector& select, const InventoryPod& pod,
                 const ClusterInventory& cluster) {
  return select.has_pods() && pod.namespace_ == namespace_of(select, cluster) &&
         (select.pod.empty() || select.pod == pod.name) && has_labels(pod.labels, select.pods);
}

// A pod without a controller would be gone for good.
bool suits_pod(const std::string& type, const InventoryPod& pod) {
  if (type != "RollingRestart") return !is_graceful(type) || !pod.controller.empty();
  return pod.controller == "ReplicaSet" || pod.controller == "StatefulSet" ||
         pod.controller == "DaemonSet";
}

void add_candidates(const FaultTemplate& fault, const InventoryNode& node,
                    const ClusterInventory& cluster, std::vector<FaultTarget>& candidates) {
  const TargetSelector& select = fault.select;
  FaultTarget target{fault.spec, "", fault.after};
  target.spec.node = node.name;
  if (select.actors.empty() && !select.has_pods()) return candidates.push_back(target);
  for (const auto& actor : cluster.actors) {
    if (!selects_actor(select, node.name, actor.path)) continue;
    if (!select.actor_kind.empty() && select.actor_kind != actor.type) continue;
    target.spec.actor = actor.path;
    target.actor_type = actor.type;
    candidates.push_back(target);
  }
  for (const auto& pod : cluster.pods) {
    if (pod.node != node.name || !selects_pod(select, pod, cluster) ||
        !suits_pod(fault.spec.type, pod))
      continue;
    target.namespace_ = pod.namespace_;
    target.pod = pod.name;
    if (select.node_of_pods) return candidates.push_back(target);
    target.spec.pod = live::FaultPod{pod.namespace_, pod.name, pod.uid};
    candidates.push_back(target);
  }
}

Status too_few(const FaultTemplate& fault, const ClusterInventory& cluster, size_t found) {
  const TargetSelector& select = fault.select;
  if (found > 0)
    return {Code::not_found,
            fmt::format("count is {}, but the selector matches only {}", select.count, found)};
  if (!select.actors.empty())
    return {Code::not_found, "the selector matches no actor; `shoal tree` lists them"};
  if (!select.has_pods())
    return {Code::not_found, "the selector matches only workers, which keep no log on their disk"};
  const char* owned = fault.spec.type == "RollingRestart"
                          ? " of a Deployment, StatefulSet or DaemonSet"
                      : is_graceful(fault.spec.type) ? " with a controller"
                                                     : "";
  return {Code::not_found, fmt::format("the selector matches no running pod{} in the namespace {}",
                                       owned, namespace_of(select, cluster))};
}

Status choose_peers(const TargetSelector& select, const ClusterInventory& cluster, Random& random,
                    live::FaultSpec& spec) {
  if (cluster.nodes.size() < 2) return {Code::not_found, "a cluster of one node has no links"};
  // Workers have no links to each other.
  const bool of_worker =
      std::ranges::find(cluster.nodes, spec.node, &InventoryNode::name)->role == "Worker";
  for (const auto& wanted : select.peers) {
    std::vector<std::string> names;
    for (const auto& node : cluster.nodes)
      if (node.name != spec.node && !(of_worker && node.role == "Worker") &&
          has_role(node, wanted, cluster) && !std::ranges::count(spec.peers, node.name))
        names.push_back(node.name);
    if (names.empty())
      return {Code::not_found, fmt::format("{} has no other peer \"{}\"", spec.node, wanted)};
    spec.peers.push_back(names[random.below(names.size())]);
  }
  return {};
}

Result<std::vector<FaultTarget>> candidates_of(const FaultTemplate& fault,
                                               const ClusterInventory& cluster, Random& random) {
  if (fault.spec.type == power_off_type && !cluster.local)
    return Status(Code::not_found, "only the nodes of a local cluster can be powered off");
  const auto* type = live::find_fault_type(fault.spec.type);
  SHOAL_ASSIGN(const InventoryNodes nodes, allowed_nodes(fault.select, cluster));
  std::vector<FaultTarget> all, usable;
  bool has_voter = false;
  for (const auto* node : nodes) {
    // These faults act on the log, which a worker does not write.
    if (type && type->family == live::FaultFamily::disk && node->role == "Worker") continue;
    add_candidates(fault, *node, cluster, all);
    has_voter |= node->role == "Leader" || node->role == "Voter";
  }
  Status peers;
  for (auto& target : all) {
    target.may_be_voter = has_voter;
    const Status status = type && type->family == live::FaultFamily::link
                              ? choose_peers(fault.select, cluster, random, target.spec)
                              : Status();
    if (status.ok())
      usable.push_back(std::move(target));
    else
      peers = status;
  }
  if (usable.empty() && !peers.ok()) return peers;
  return usable;
}

Status add_targets(const FaultTemplate& fault, const ClusterInventory& cluster, Random& random,
                   std::vector<FaultTarget>& chosen) {
  SHOAL_ASSIGN(auto candidates, candidates_of(fault, cluster, random));
  const size_t count = fault.select.count == TargetSelector::all
                           ? std::max<size_t>(candidates.size(), 1)
                           : fault.select.count;
  if (candidates.size() < count) return too_few(fault, cluster, candidates.size());
  if (chosen.size() + count > step_targets_max)
    return {Code::not_found, fmt::format("the step has {} targets, but at most {} are possible",
                                         chosen.size() + count, step_targets_max)};
  for (size_t i = candidates.size(); i > 1; --i)
    std::swap(candidates[i - 1], candidates[random.below(i)]);
  std::stable_partition(candidates.begin(), candidates.end(), [&](const FaultTarget& candidate) {
    return std::ranges::none_of(
        chosen, [&](const FaultTarget& other) { return other.spec.node == candidate.spec.node; });
  });
  chosen.insert(chosen.end(), candidates.begin(), candidates.begin() + count);
  return {};
}

}  // namespace

std::string namespace_of(const TargetSelector& select, const ClusterInventory& cluster) {
  if (select.own_pods) return cluster.workload_namespace;
  return select.pod_namespace.empty() ? cluster.current_namespace : select.pod_namespace;
}

std::vector<std::string> fixed_pod_names(const TargetSelector& select,
                                         const ClusterInventory& cluster) {
  std::vector<std::string> names;
  for (const auto& pod : cluster.pods)
    if (pod.has_fixed_name && !select.own_pods && selects_pod(select, pod, cluster))
      names.push_back(pod.name);
  std::ranges::sort(names);
  return names;
}

// reached[i] says whether the pattern so far matches the first i characters of the path.
bool matches_path(std::string_view pattern, std::string_view path) {
  std::vector<char> reached(path.size() + 1, false);
  reached[0] = true;
  for (size_t at = 0; at < pattern.size(); ++at) {
    if (pattern[at] == '*') {
      const bool deep = at > 0 && pattern[at - 1] == '*';
      for (size_t i = 0; i < path.size(); ++i)
        reached[i + 1] |= reached[i] && (deep || path[i] != '/');
      continue;
    }
    for (size_t i = path.size(); i > 0; --i)
      reached[i] = reached[i - 1] && path[i - 1] == pattern[at];
    reached[0] = false;
  }
  return reached.back();
}

Result<std::vector<FaultTarget>> choose_targets(const GameStep& step,
                                                const ClusterInventory& cluster, uint64_t choice) {
  Random random(choice);
  std::vector<FaultTarget> chosen;
  for (size_t index = 0; index < step.faults.size(); ++index) {
    const FaultTemplate& fault = step.faults[index];
    const size_t first = chosen.size();
    if (const Status status = add_targets(fault, cluster, random, chosen); !status.ok())
      return step.faults.size() == 1
                 ? status
                 : Status(status.code(), describe_template(fault) + ": " + status.message());
    for (FaultTarget& target : std::span(chosen).subspan(first)) target.fault = index;
  }
  return chosen;
}

}  // namespace shoal::chaos
