#pragma once
// Starts the processes of a child, and keeps a record of them. Not for other modules.

#include <optional>

#include "node/guard/process_id.hpp"
#include "node/network/child/sockets.hpp"

namespace shoal::node {

struct ChildProcess {
  guard::ProcessId id;
  uint64_t serial = 0;       // names its control socket
  std::string version;       // empty unless it serves
  int64_t drain_end_ms = 0;  // on CLOCK_MONOTONIC; 0: it does not drain
  Fd pidfd;

  // Waits for the end of the process, and returns how it has ended, such as "exit code 1".
  std::optional<std::string> wait(Duration timeout) const;
  void signal(int number) const { guard::send_signal(id, number); }
  void kill() const;
  size_t open_files() const;
};

struct ChildAccount {
  uid_t user = 0;
  gid_t group = 0;
};
Result<ChildAccount> account_of(const ChildUser& user);

// `descriptors` become 1, 2, 3 and so on.
Result<ChildProcess> spawn_child(const std::vector<std::string>& command, ChildAccount account,
                                 const std::string& folder, const std::vector<int>& descriptors);

// Returns the recorded processes that still exist.
std::vector<ChildProcess> read_processes(const std::string& folder);
Status write_processes(const std::string& folder, const std::vector<ChildProcess>& processes);

}  // namespace shoal::node
