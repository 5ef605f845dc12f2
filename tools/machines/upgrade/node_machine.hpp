#pragma once
// An upgrade reaches the machine of a node through NodeMachine. Its functions block, and can be
// repeated after a lost connection (`unavailable`) or a `timeout`. No error names the machine.

#include <memory>

#include "tools/machines/remote/package.hpp"
#include "tools/machines/upgrade/cluster_state.hpp"

namespace shoal::upgrade {

// The progress of an upgrade on one machine. The machine keeps it, so that an interrupted upgrade
// can be continued from any workstation.
struct Progress {
  enum Stage : uint8_t {
    none,
    prepared,    // it has both packages, and runs the previous one
    installing,  // one of them is being installed, or its node has not been seen healthy yet
    installed,   // its node is healthy with the new package
    finished,    // all other nodes are healthy with it too
  } stage = none;
  std::string digest;        // of the new package
  bool holds_level = false;  // the upgrade has held the feature level, and must release it
  uint32_t level = 0;        // the saved package has run at this feature level; 0: unknown
};

struct MachineStatus {
  std::string node, cluster;  // empty if the machine has no node
  std::string version;        // empty if the package is not completely installed
  std::string architecture, glibc;
  uint64_t free_bytes = 0;
  Progress progress;
};

struct ServiceState {
  std::string instance;   // changes with each start of shoald
  bool given_up = false;  // systemd does not start it again
  bool answers = false;   // it follows a leader, and its own API works
};

class NodeMachine {
 public:
  virtual ~NodeMachine() = default;
  // Waits for an installation that is still running.
  virtual Result<MachineStatus> inspect() = 0;
  // Claims the machine for this command. The calls of any earlier command then return `gone`, so an
  // interrupted upgrade leaves no lock, and two upgrades never run at once.
  virtual Status claim(const std::string& run_id) = 0;
  virtual Status record(const Progress& progress) = 0;
  virtual Status save_installed() = 0;  // deletes uploads
  virtual Status upload(const remote::Package& package) = 0;
  // These two start the node with the package. `broken`: shoald may not stop when it is asked to.
  virtual Status install_uploaded(bool broken) = 0;
  virtual Status install_saved(bool broken) = 0;
  virtual Result<ServiceState> service() = 0;
  virtual std::string last_log_lines() = 0;
  virtual Status reset() = 0;  // runs `shoal reset`
};

Result<std::unique_ptr<NodeMachine>> connect_machine(const std::string& destination,
                                                     const remote::SshOptions& options);
// The destination that `shoal create` has used, or else root at the node's address.
std::string destination_of(const NodeState& node);

}  // namespace shoal::upgrade
