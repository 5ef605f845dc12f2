#pragma once
// Lists the members and the actors of a cluster.

#include <cstdint>
#include <string>
#include <vector>

#include "actors/cluster/rules/check.hpp"
#include "tools/client/api_client.hpp"

namespace shoal::client {

inline constexpr Duration list_timeout = 5s;

// One of the `peers` in shoal.dev/v1alpha1: a node as the cluster sees it.
struct Peer {
  std::string name;
  std::string role;  // Leader, Voter, Learner, Worker
  std::string address;
  bool leader = false;
  bool connected = true;
  std::string health;                    // Healthy, Stalled or Dead
  std::vector<std::string> controllers;  // the shards that are placed on it
  std::vector<cluster::Check> checks;    // empty if it is not connected, or of an older version
};
// Reads one of the checks of a Peer. An unknown state counts as `unknown`.
cluster::Check parse_check(const json::Value& check);
Result<std::vector<Peer>> list_peers(const Kubeconfig& kubeconfig);

// One of `actors` in shoal.dev/v1alpha1.
struct ActorView {
  std::string path;  // n1/controllers/deployment/default/web
  std::string state;
  uint64_t restarts = 0;
  uint64_t mailbox = 0;
  double age_s = 0;
};
// Sorted by path. With `node`, only that node is asked.
Result<std::vector<ActorView>> list_actors(const Kubeconfig& kubeconfig,
                                           const std::string& node = "",
                                           Duration timeout = list_timeout);

}  // namespace shoal::client
