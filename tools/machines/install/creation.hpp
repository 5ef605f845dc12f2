#pragma once
// Makes a cluster of machines through ssh. Each step first checks the state of the machines, so the
// operation can be repeated after any failure, and with further machines.

#include "schema/base/ipv4.hpp"
#include "tools/client/health/verdict.hpp"
#include "tools/machines/install/progress.hpp"
#include "tools/machines/install/rules/settings.hpp"
#include "tools/machines/remote/ssh.hpp"

namespace shoal::install {

struct CreateRequest {
  std::vector<std::string> destinations;  // the first is a member, or creates the cluster
  remote::SshOptions ssh;
  std::vector<std::string> packages;  // files; see find_packages()
  std::string kubeconfig;             // the file that gets the context
  std::string api_host;               // an IPv4 address or a DNS name; may be empty
  std::optional<Ipv4Range> network;
  Settings cluster_settings;            // for `shoal init`; all nodes inherit them
  Settings node_settings;               // for every new node
  std::vector<std::string> init_words;  // further arguments of `shoal init`
  std::string init_input;
  size_t workers = 0;  // the last destinations, which get a token for workers
  // Restores an existing cluster from this backup on the first machine: a name or an absolute path.
  std::string backup;
  std::string recovery_key;  // PEM; may be empty
  bool add = false;
  bool storage = false;  // also installs the package shoal-storage
  bool skip_checks = false;
};

struct CreatedNode {
  std::string name, address, destination;
  bool worker = false, witness = false;
};

struct CreatedCluster {
  std::string id, context, server;
  std::string recovery_key_file;  // empty if the user has supplied the key
  std::vector<CreatedNode> nodes;
  health::Verdict verdict;
};

// Returns when all nodes are ready and have their votes in Raft, and their pods reach each other.
// An error has a line for each problem.
Result<CreatedCluster> create_cluster(const CreateRequest& request, const ProgressCallback& say);

}  // namespace shoal::install
