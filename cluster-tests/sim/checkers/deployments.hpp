#pragma once
// Checks Deployments and their pods. pod_bound_once must always hold. Once the cluster is quiet,
// each Deployment must have its desired state and exactly its own pods. Pure.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cluster-tests/sim/checkers/shared.hpp"
#include "schema/base/ids.hpp"

namespace shoal::sim {

// The state of one Deployment that its user has requested.
struct DesiredState {
  int32_t replicas = 0;
  std::string image;
};
// The key is the name of a Deployment. An empty value means that it was deleted.
using DesiredStates = std::map<std::string, std::optional<DesiredState>>;

struct DeploymentFacts {
  std::string name;
  Uid uid;
  int64_t generation = 0, observed_generation = 0;
  int32_t replicas = 0, updated = 0, available = 0;
};
struct ReplicaSetFacts {
  Uid uid;
  Uid owner;
};
struct PodFacts {
  std::string name;
  Uid uid;
  Uid owner;
  std::string node;
  std::string image;
  bool ready = false;
  bool ending = false;
};
struct WorkloadFacts {
  std::vector<DeploymentFacts> deployments;
  std::vector<ReplicaSetFacts> replica_sets;
  std::vector<PodFacts> pods;
};

// Checks that the node of a bound pod never changes.
void pod_bound_once(const PodFacts& before, const PodFacts& after, Violations& violations);

// Describes how the cluster differs from the desired states, or returns an empty string.
std::string unsettled(const DesiredStates& desired_states, const WorkloadFacts& facts);

}  // namespace shoal::sim
