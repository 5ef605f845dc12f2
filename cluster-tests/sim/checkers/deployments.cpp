#include "cluster-tests/sim/checkers/deployments.hpp"

#include <algorithm>
#include <set>

namespace shoal::sim {
namespace {

std::string of_deployment(const DeploymentFacts& deployment, const DesiredState& desired) {
  const auto wanted = desired.replicas;
  if (deployment.observed_generation == deployment.generation && deployment.replicas == wanted &&
      deployment.updated == wanted && deployment.available == wanted)
    return "";
  return "deployment " + deployment.name + " wants " + std::to_string(wanted) + " and has " +
         std::to_string(deployment.replicas) + " pods, " + std::to_string(deployment.updated) +
         " updated, " + std::to_string(deployment.available) + " available at generation " +
         std::to_string(deployment.observed_generation) + " of " +
         std::to_string(deployment.generation);
}

std::string of_pod(const PodFacts& pod, const DesiredState& desired) {
  if (pod.ending) return "pod " + pod.name + " is still terminating on " + pod.node;
  if (pod.node.empty()) return "pod " + pod.name + " has no node";
  if (!pod.ready) return "pod " + pod.name + " on " + pod.node + " is not ready";
  if (pod.image != desired.image) return "pod " + pod.name + " runs the old image";
  return "";
}

// `owners` maps each ReplicaSet to the name of its Deployment, which must be a desired one.
std::string of_all_pods(const std::vector<PodFacts>& pods, const std::map<Uid, std::string>& owners,
                        const DesiredStates& desired_states) {
  std::map<std::string, int32_t> counts;  // by Deployment
  for (const auto& pod : pods) {
    auto owner = owners.find(pod.owner);
    if (owner == owners.end()) return "pod " + pod.name + " remains without an owner";
    if (auto why = of_pod(pod, *desired_states.at(owner->second)); !why.empty()) return why;
    ++counts[owner->second];
  }

  for (const auto& [name, desired] : desired_states) {
    const int32_t count = counts[name];
    if (desired && count != desired->replicas)
      return "deployment " + name + " reports the desired number of pods, but there are " +
             std::to_string(count);
  }
  return "";
}

}  // namespace

void pod_bound_once(const PodFacts& before, const PodFacts& after, Violations& violations) {
  if (before.uid == after.uid && !before.node.empty() && before.node != after.node)
    violations.add("pod_bound_once", after.name + " was bound to " + before.node +
                                         " and is now bound to " + after.node);
}

std::string unsettled(const DesiredStates& desired_states, const WorkloadFacts& facts) {
  std::map<Uid, std::string> owners;  // the name of the Deployment that owns each ReplicaSet
  std::set<std::string> existing;
  for (const auto& deployment : facts.deployments) {
    auto desired = desired_states.find(deployment.name);
    if (desired == desired_states.end() || !desired->second)
      return "deployment " + deployment.name + " exists, but should have been deleted";
    if (auto why = of_deployment(deployment, *desired->second); !why.empty()) return why;
    existing.insert(deployment.name);
    for (const auto& set : facts.replica_sets)
      if (set.owner == deployment.uid) owners[set.uid] = deployment.name;
  }
  for (const auto& [name, desired] : desired_states)
    if (desired && !existing.contains(name)) return "deployment " + name + " is missing";
  for (const auto& set : facts.replica_sets)
    if (!owners.contains(set.uid)) return "a replica set remains after its deployment was deleted";
  return of_all_pods(facts.pods, owners, desired_states);
}

}  // namespace shoal::sim
