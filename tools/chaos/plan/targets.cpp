// Matches selectors against nodes, actors and pods, and draws among the matches.
// A seed must repeat its choices, so the order in which random numbers are drawn matters.

#include "tools/chaos/plan/targets.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/random.hpp"
#include "tools/chaos/plan/describe.hpp"

namespace shoal::chaos {
namespace {

using InventoryNodes = std::vector<const InventoryNode*>;

// Returns "follower-2" for the second follower in the order of names, and likewise for workers.
// Any other node has only its name.
std::string numbered_role(const InventoryNode& node, const ClusterInventory& cluster) {
  if (node.role != "Voter" && node.role != "Worker") return node.name;
  const auto number = std::ranges::count_if(cluster.nodes, [&](const InventoryNode& other) {
    return other.role == node.role && other.name <= node.name;
  });
  return fmt::format("{}-{}", node.role == "Voter" ? "follower" : "worker", number);
}

// `wanted` is like TargetSelector::node.
bool has_role(const InventoryNode& node, const std::string& wanted,
              const ClusterInventory& cluster) {
  if (wanted.empty()) return true;
  if (wanted == "leader") return node.role == "Leader";
  if (wanted == "follower") {
    // In a cluster whose leader is the only voter, the other nodes count as its followers.
    const bool has_voters = std::ranges::count(cluster.nodes, "Voter", &InventoryNode::role) > 0;
    return has_voters ? node.role == "Voter" : node.role == "Learner" || node.role == "Worker";
  }
  if (wanted == "worker" && node.role == "Worker") return true;

  // A node that is called "worker-1" takes precedence over the first worker.
  const bool is_name = std::ranges::count(cluster.nodes, wanted, &InventoryNode::name) > 0;
  return wanted == (is_name ? node.name : numbered_role(node, cluster));
}

// A shard has the name of its controller, with a number such as "-0" if there may be several.
bool is_shard_of(const std::string& shard, const std::string& controller) {
  const size_t number_begin = shard.find_last_not_of("0123456789") + 1;
  return shard == controller || shard.substr(0, number_begin) == controller + "-";
}

bool hosts_shard(const InventoryNode& node, const std::string& controller,
                 const ClusterInventory& cluster) {
  // Only the host of an external controller has its actors.
  const std::string path = node.name + "/controllers/" + controller + "/shard-0";
  const auto actor = std::ranges::find(cluster.actors, path, &InventoryActor::path);
  if (actor != cluster.actors.end() && actor->type == "ExternalControllerActor") return true;

  return std::ranges::any_of(
      node.shards, [&](const std::string& shard) { return is_shard_of(shard, controller); });
}

bool has_labels(const schema::Labels& labels, const std::string& selector) {
  const auto parsed = schema::LabelSelector::parse(selector);
  return parsed.ok() && parsed->matches(labels);
}

bool selects_node(const TargetSelector& select, const InventoryNode& node,
                  const ClusterInventory& cluster) {
  if (!has_role(node, select.node, cluster) || !has_labels(node.labels, select.node_labels))
    return false;
  return select.hosts.empty() || hosts_shard(node, select.hosts, cluster);
}

// Returns the healthy nodes that match the selector and accept faults. There is at least one.
Result<InventoryNodes> allowed_nodes(const TargetSelector& select,
                                     const ClusterInventory& cluster) {
  InventoryNodes allowed;
  std::vector<std::string> healthy;
  std::vector<std::string> refusing;
  for (const auto& node : cluster.nodes) {
    if (node.role == "Witness" || !node.problem.empty()) continue;
    healthy.push_back(node.name);
    if (!selects_node(select, node, cluster)) continue;
    if (node.allows_faults)
      allowed.push_back(&node);
    else
      refusing.push_back(node.name);
  }

  if (!allowed.empty()) return allowed;
  if (!refusing.empty())
    return Status(Code::not_found,
                  fmt::format("faults are off on {}; start shoald there with --allow-faults",
                              fmt::join(refusing, ", ")));
  return Status(Code::not_found,
                fmt::format("the selector matches no node; the healthy nodes are {}",
                            fmt::join(healthy, ", ")));
}

// A pattern may begin with the name of a node or with *, as the paths of `shoal tree` do.
bool selects_actor(const TargetSelector& select, const std::string& node, std::string_view path) {
  if (!path.starts_with(node + "/")) return false;
  return std::ranges::any_of(select.actors, [&](const std::string& pattern) {
    const bool includes_node = pattern.starts_with("*/") || pattern.starts_with(node + "/");
    return matches_path(pattern, includes_node ? path : path.substr(node.size() + 1));
  });
}

bool selects_pod(const TargetSelector& select, const InventoryPod& pod,
                 const ClusterInventory& cluster) {
  if (!select.has_pods() || pod.namespace_ != namespace_of(select, cluster)) return false;
  if (!select.pod.empty() && select.pod != pod.name) return false;
  return has_labels(pod.labels, select.pods);
}

// Whether the pod has the kind of owner that a fault of this type needs.
bool suits_pod(const std::string& type, const InventoryPod& pod) {
  if (type == "RollingRestart")
    return pod.controller == "ReplicaSet" || pod.controller == "StatefulSet" ||
           pod.controller == "DaemonSet";
  // A graceful fault deletes the pod, which would be gone for good without a controller.
  return !is_graceful(type) || !pod.controller.empty();
}

// Describes the pods that suits_pod() accepts.
std::string_view suitable_owner_phrase(const std::string& type) {
  if (type == "RollingRestart") return " of a Deployment, StatefulSet or DaemonSet";
  return is_graceful(type) ? " with a controller" : "";
}

// Adds the node itself, or each of its actors or pods that the fault selects.
void add_candidates(const FaultTemplate& fault, const InventoryNode& node,
                    const ClusterInventory& cluster, std::vector<FaultTarget>& candidates) {
  const TargetSelector& select = fault.select;
  FaultTarget target{.spec = fault.spec, .after = fault.after};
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
    if (select.node_of_pods) return candidates.push_back(target);  // the node counts only once
    target.spec.pod = live::FaultPod{pod.namespace_, pod.name, pod.uid};
    candidates.push_back(target);
  }
}

// Explains why a fault has only `found` candidates.
Status too_few(const FaultTemplate& fault, const ClusterInventory& cluster, size_t found) {
  const TargetSelector& select = fault.select;
  if (found > 0)
    return {Code::not_found,
            fmt::format("count is {}, but the selector matches only {}", select.count, found)};
  if (!select.actors.empty())
    return {Code::not_found, "the selector matches no actor; `shoal tree` lists them"};
  if (!select.has_pods())
    return {Code::not_found, "the selector matches only workers, which keep no log on their disk"};
  return {Code::not_found,
          fmt::format("the selector matches no running pod{} in the namespace {}",
                      suitable_owner_phrase(fault.spec.type), namespace_of(select, cluster))};
}

// Draws a different node for each of select.peers, and adds it to spec.peers.
Status choose_peers(const TargetSelector& select, const ClusterInventory& cluster, Random& random,
                    live::FaultSpec& spec) {
  if (cluster.nodes.size() < 2) return {Code::not_found, "a cluster of one node has no links"};
  const auto own = std::ranges::find(cluster.nodes, spec.node, &InventoryNode::name);
  SHOAL_CHECK(own != cluster.nodes.end(), "a candidate is on a node of the inventory");

  for (const auto& wanted : select.peers) {
    std::vector<std::string> names;
    for (const auto& node : cluster.nodes) {
      // Workers have no links to each other.
      const bool linked =
          node.name != own->name && (own->role != "Worker" || node.role != "Worker");
      const bool taken = std::ranges::count(spec.peers, node.name) > 0;
      if (linked && !taken && has_role(node, wanted, cluster)) names.push_back(node.name);
    }
    if (names.empty())
      return {Code::not_found, fmt::format("{} has no other peer \"{}\"", spec.node, wanted)};
    spec.peers.push_back(names[random.below(names.size())]);
  }
  return {};
}

// Returns those candidates of a link fault for which it can choose peers. If that leaves none, it
// returns the error of the last one.
Result<std::vector<FaultTarget>> with_peers(std::vector<FaultTarget> candidates,
                                            const TargetSelector& select,
                                            const ClusterInventory& cluster, Random& random) {
  std::vector<FaultTarget> usable;
  Status last;
  for (FaultTarget& candidate : candidates) {
    last = choose_peers(select, cluster, random, candidate.spec);
    if (last.ok()) usable.push_back(std::move(candidate));
  }
  if (usable.empty() && !last.ok()) return last;
  return usable;
}

bool is_of_family(const FaultTemplate& fault, live::FaultFamily family) {
  const live::FaultType* type = live::find_fault_type(fault.spec.type);
  return type && type->family == family;
}

Result<std::vector<FaultTarget>> candidates_of(const FaultTemplate& fault,
                                               const ClusterInventory& cluster, Random& random) {
  if (fault.spec.type == power_off_type && !cluster.local)
    return Status(Code::not_found, "only the nodes of a local cluster can be powered off");
  SHOAL_ASSIGN(const InventoryNodes nodes, allowed_nodes(fault.select, cluster));

  std::vector<FaultTarget> candidates;
  bool has_voter = false;
  for (const InventoryNode* node : nodes) {
    // Faults of the disk act on the log, which a worker does not write.
    if (is_of_family(fault, live::FaultFamily::disk) && node->role == "Worker") continue;
    add_candidates(fault, *node, cluster, candidates);
    if (node->role == "Leader" || node->role == "Voter") has_voter = true;
  }
  for (FaultTarget& candidate : candidates) candidate.may_be_voter = has_voter;

  if (!is_of_family(fault, live::FaultFamily::link)) return candidates;
  return with_peers(std::move(candidates), fault.select, cluster, random);
}

// Draws the targets of one fault. `chosen` has those of the earlier faults of its step.
Result<std::vector<FaultTarget>> draw_targets(const FaultTemplate& fault,
                                              const ClusterInventory& cluster, Random& random,
                                              const std::vector<FaultTarget>& chosen) {
  SHOAL_ASSIGN(auto candidates, candidates_of(fault, cluster, random));
  const size_t count =
      fault.select.count == TargetSelector::all ? candidates.size() : fault.select.count;
  if (candidates.empty() || candidates.size() < count)
    return too_few(fault, cluster, candidates.size());
  if (chosen.size() + count > step_targets_max)
    return Status(Code::not_found,
                  fmt::format("the step has {} targets, but at most {} are possible",
                              chosen.size() + count, step_targets_max));

  // std::shuffle may differ between standard libraries, so it could not repeat a seed.
  for (size_t i = candidates.size(); i > 1; --i)
    std::swap(candidates[i - 1], candidates[random.below(i)]);

  const auto is_on_unused_node = [&](const FaultTarget& candidate) {
    return std::ranges::none_of(
        chosen, [&](const FaultTarget& other) { return other.spec.node == candidate.spec.node; });
  };
  std::stable_partition(candidates.begin(), candidates.end(), is_on_unused_node);
  candidates.resize(count);
  return candidates;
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
      const bool crosses_slashes = at > 0 && pattern[at - 1] == '*';
      for (size_t i = 0; i < path.size(); ++i)
        reached[i + 1] |= reached[i] && (crosses_slashes || path[i] != '/');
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
    auto targets = draw_targets(fault, cluster, random, chosen);
    const Status status = targets.status();
    if (!status.ok() && step.faults.size() == 1) return status;
    if (!status.ok())
      return Status(status.code(), describe_template(fault) + ": " + status.message());

    for (FaultTarget& target : *targets) {
      target.fault = index;
      chosen.push_back(std::move(target));
    }
  }
  return chosen;
}

}  // namespace shoal::chaos
