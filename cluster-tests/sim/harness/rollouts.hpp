#pragma once
// Rollouts simulates users who create, scale, update and delete Deployments through any node during
// the faults. In the end, they wait for their last requested state. checkers/deployments.hpp has
// the properties. One thread.

#include <memory>
#include <string>
#include <vector>

#include "cluster-tests/sim/checkers/deployments.hpp"
#include "cluster-tests/sim/harness/sim_exchange.hpp"
#include "schema/kinds/core/pod.hpp"
#include "storage/objects/view.hpp"

namespace shoal::sim {

PodFacts facts_of(const core::Pod& pod);

class Rollouts {
 public:
  Rollouts(SimCluster& cluster, size_t users);
  ~Rollouts();

  void start();
  // From now on, users request no further changes.
  void stop() { changing_ = false; }
  // Describes the Deployments that have not reached their last requested state; empty if all have.
  std::string unsettled();
  size_t changes() const { return changes_; }  // that users have requested

 private:
  struct User {
    std::string deployment;
    std::optional<DesiredState> desired;
    uint64_t generation = 0;
    Random random;
  };
  void decide(User& user);
  // Reads the Deployment and requests what is missing, until the user makes another change.
  void retry_until_done(User& user, uint64_t generation);
  void compare(User& user, uint64_t generation, const http::Response& seen);
  void ask(User& user, uint64_t generation, http::Request request);
  void check_later(User& user, uint64_t generation);

  SimCluster& cluster_;
  std::vector<std::unique_ptr<User>> users_;
  size_t changes_ = 0;
  bool changing_ = true;
};

}  // namespace shoal::sim
