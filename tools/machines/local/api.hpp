#pragma once
// Sends requests to the API of a cluster, with the credentials of a kubeconfig.

#include <cstdint>
#include <string>
#include <vector>

#include "schema/base/result.hpp"

namespace shoal::local {

struct ApiAnswer {
  int status = 0;
  std::string body;
};

struct ApiCall {
  std::string kubeconfig;  // the content of a kubeconfig file
  std::string context;     // NAME reaches any live node, NAME-n2 only that node
  std::string method = "GET";
  std::string target;
  int timeout_ms = 5000;
  std::string merge_patch = {};  // the body of a PATCH
};

// Returns an error only if there was no response. Check the status of the response.
Result<ApiAnswer> call_api(const ApiCall& call);

// Returns the message of a Kubernetes Status, or else the beginning of the body.
std::string failure_of(const ApiAnswer& answer);

// One of the `peers` in shoal.dev/v1alpha1: a node as the cluster sees it.
struct Peer {
  std::string name;
  std::string role;  // Leader, Voter, Learner, Worker
  std::string address;
  bool leader = false;
  bool connected = true;
  uint64_t applied_index = 0;
  std::string health;                    // Healthy, Stalled or Dead
  std::vector<std::string> controllers;  // the shards that are placed on it
};
Result<std::vector<Peer>> list_peers(const ApiCall& call);  // sets the call's target and method

// One of `actors` in shoal.dev/v1alpha1.
struct ActorView {
  std::string path;  // n1/controllers/deployment/default/web
  std::string state;
  uint64_t restarts = 0;
  uint64_t mailbox = 0;
  double age_s = 0;
};
// Sorted by path. With `node`, only that node is asked.
Result<std::vector<ActorView>> list_actors(const ApiCall& call, const std::string& node = "");

}  // namespace shoal::local
