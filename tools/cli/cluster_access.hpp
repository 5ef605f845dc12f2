#pragma once
// ClusterAccess finds the cluster that a command refers to, and connects to it. Every command uses
// it, so all search in the same order (cluster_help). Connecting to a local cluster may move the
// calling thread into one of its network namespaces. Not thread safe.

#include <memory>
#include <optional>

#include "actors/net/link/client_link.hpp"
#include "tools/cli/arguments.hpp"
#include "tools/client/members.hpp"
#include "tools/machines/local/record.hpp"

namespace shoal::cli {

inline constexpr std::string_view cluster_help =
    "The command uses the first of these that exists:\n"
    "  1. the flag --kubeconfig, --data-dir, --config or --name\n"
    "  2. $KUBECONFIG\n"
    "  3. the node on this machine, as /etc/shoal/shoald.conf describes it (needs root)\n"
    "  4. the local cluster \"shoal\"\n"
    "  5. ~/.kube/config, if its current context is one of `shoal create`\n";

// Returns `own`, --output, and the options that ClusterAccess::find() reads. An option in `own`
// replaces the one with the same name.
std::vector<Option> with_cluster_options(std::vector<Option> own);

class ClusterAccess {
 public:
  // Only reads files. Also checks the value of --output.
  static Result<ClusterAccess> find(const Arguments& arguments);

  // Set for a cluster of `shoal up`, also if its kubeconfig was given.
  std::optional<local::ClusterRecord>& local_record() { return local_; }
  // Whether requests are made with a kubeconfig alone, and not with the key of a node.
  bool is_remote() const { return data_dir_.empty() && !local_; }

  // Returns the credentials for the API. A node on this machine issues them for this command.
  Result<client::Kubeconfig> api() const;
  // Connects to `node`, or to any node if that is empty. Uses the peer port if the node's data
  // directory is on this machine, and otherwise the API, which admits only administrators.
  Result<std::unique_ptr<link::ClientLink>> link(const std::string& node) const;
  // The name of the node whose data directory was found; may be empty.
  const std::string& own_node() const { return own_.node; }
  const std::string& data_dir() const { return data_dir_; }  // of that node

 private:
  static Result<ClusterAccess> of_kubeconfig(const std::string& path, const std::string& context);
  static Result<ClusterAccess> of_local(const std::string& name, const std::string& context);
  static Result<ClusterAccess> of_node(const std::string& data_dir, const Arguments& arguments);
  static Result<ClusterAccess> of_this_machine(const Arguments& arguments);
  Result<std::unique_ptr<link::ClientLink>> link_to_local(const std::string& node) const;
  Result<std::unique_ptr<link::ClientLink>> link_to_own() const;
  Result<std::unique_ptr<link::ClientLink>> link_through_api(const std::string& node) const;

  std::optional<local::ClusterRecord> local_;
  client::Kubeconfig api_;  // is empty if data_dir_ is set
  std::string data_dir_;    // of a node on this machine
  link::ClientLinkOptions own_;
};

// Finds the cluster and connects to the node --node, or to any node.
Result<std::unique_ptr<link::ClientLink>> link_to_node(const Arguments& arguments);
// Returns the data directory that --data-dir or --config names, or else that of this machine's
// configuration, for a command that does not talk to a node.
Result<std::string> data_dir_of(const Arguments& arguments);
// Returns the data directory of the node that the command refers to, if no process uses it.
std::optional<std::string> stopped_node(const Arguments& arguments);

// Returns a ClientLink that sends its requests through the API, as the user of a kubeconfig
// (actors/cluster/admin/requests.hpp). Blocks until the server has answered. Returns forbidden if
// the user is not an administrator.
Result<std::unique_ptr<link::ClientLink>> open_api_link(const client::Access& access);

}  // namespace shoal::cli
