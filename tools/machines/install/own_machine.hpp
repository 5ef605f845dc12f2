#pragma once
// OwnMachine changes the machine on which this program runs: the configuration of shoald and of
// containerd, and the service. It needs root and the package. Each function can be repeated after
// a failure or an interruption. Not thread safe.

#include <memory>

#include "schema/base/fd.hpp"
#include "tools/machines/install/progress.hpp"
#include "tools/machines/install/rules/machine_facts.hpp"
#include "tools/machines/install/rules/settings.hpp"

namespace shoal::install {

inline constexpr const char* config_file = "/etc/shoal/shoald.conf";
// Holds the original state of the machine, which `shoal reset` restores.
inline constexpr const char* setup_folder = "/var/lib/shoal-setup";
// This file shows that the machine has joined a cluster, even if its data disk is not mounted.
inline constexpr const char* member_mark = "/var/lib/shoal-setup/member";

// The parameters with which a machine becomes a node.
struct NodeSetup {
  Settings settings;                         // that the user has asked for
  std::string join_address = "";             // IP:PORT of a member; empty: create a cluster
  std::string token = "";                    // secret
  std::string cluster = "";                  // of the token
  std::optional<uint32_t> api_address = {};  // only checked
  bool skip_checks = false;
};

// A symbolic link counts only if its target exists.
bool exists(const std::string& path);

// Fails if a folder that `shoal reset` would empty has files that are not a node's.
Status check_own_folders(const Settings& settings);

class OwnMachine {
 public:
  // Waits until no other command changes this machine.
  static Result<std::unique_ptr<OwnMachine>> lock(ProgressCallback say);
  OwnMachine(const OwnMachine&) = delete;

  // Checks the machine, configures it, starts the service, and waits until `is_ready` no longer
  // returns `unavailable`. If the machine is already a node of the right cluster, it only starts
  // the service. If the node does not enter the cluster, the service is stopped and its
  // configuration restored.
  Status set_up_node(const NodeSetup& setup, const std::function<Status()>& is_ready);

  // Fails if erase() would harm another Kubernetes on this machine.
  Status check_erasable() const;
  // Removes the node with its pods, data, volumes and network; see
  // tools/packaging/debian/clean_machine.
  Status erase();

  Settings settings() const;
  std::string data_dir() const;
  std::string volumes_dir() const;
  std::string cluster() const;  // its ID; empty if the machine is not a node
  bool has_traces() const;      // of a node, or of an attempt to become one

 private:
  OwnMachine() = default;
  Result<Settings> settings_of_new_node(const NodeSetup& setup, const MachineFacts& facts);
  Result<Settings> settings_of_member(const NodeSetup& setup, const MachineFacts& facts);
  Status start(const Settings& added, const NodeSetup& setup,
               const std::function<Status()>& is_ready);

  ProgressCallback say_;
  Fd lock_fd_;
  bool must_recheck_containerd_ = false;
};

}  // namespace shoal::install
