#pragma once
// What must hold of Deployments and their pods: pod_bound_once at any time, and once the cluster
// has rest each Deployment is as its user wants it, with exactly its pods. Pure.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cluster-tests/sim/checkers/violations.hpp"
#include "schema/base/ids.hpp"

namespace shoal::sim {

// What a user wants of one Deployment.
struct DesiredState {
  int32_t replicas = 0;
  std::string image;
};
// By name; nothing: it is deleted.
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

// A pod that has a node keeps it for as long as it lives.
void pod_bound_once(const PodFacts& before, const PodFacts& after, Violations& violations);

// What is not yet as it is wanted, for people; empty: all is.
std::string unsettled(const DesiredStates& desired_states, const WorkloadFacts& facts);

}  // namespace shoal::sim
