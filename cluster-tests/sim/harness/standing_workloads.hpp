#pragma once
// StandingWorkloads: a user who keeps one workload of each kind running: Jobs, a StatefulSet, a
// DaemonSet, Deployments that cannot move their pods, bare pods and Services. The user creates what
// is missing and changes the image of some workloads once, but never deletes a pod in any other
// way. One thread.

#include <optional>
#include <string>

#include "cluster-tests/sim/harness/sim_exchange.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::sim {

inline constexpr const char* standing_namespace = "standing";

class StandingWorkloads {
 public:
  explicit StandingWorkloads(SimCluster& cluster);

  void start();
  void upgrade() { upgraded_ = true; }  // from now on, the user wants the new image
  // How long the node of this pod may be unavailable before the pod may be ended. Nothing if a
  // controller may end it at any time.
  std::optional<Duration> toleration_of(const core::Pod& pod) const;
  // Describes a workload that is not yet as the user wants it; empty if all are.
  std::string unsettled();

  struct Row;

 private:
  void keep_all();
  void keep(const Row& row, const objects::View& view);
  bool wants(const Row& row) const;
  std::string image_of(const Row& row) const;
  std::string manifest(const Row& row) const;
  std::string unsettled(const Row& row, const objects::View& view) const;

  SimCluster& cluster_;
  SimNode& pinned_to_;
  bool upgraded_ = false;
};

}  // namespace shoal::sim
