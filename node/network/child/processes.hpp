#pragma once
// Opens the sockets of a child, starts its processes, and keeps a record of them. Not for other
// modules.

#include <optional>

#include "node/guard/process_id.hpp"
#include "node/network/child/child.hpp"
#include "node/runtime/shim/host/files.hpp"

namespace shoal::network {

// Returns `unavailable` with the reason in errno.
Status failure_to(const std::string& action);

Result<Fd> open_socket(const ChildSocket& wanted);
// Returns duplicates of the sockets that a process was started with, in the order of the spec.
// The entries for missing sockets are not open. `same` tells whether the process has exactly the
// sockets that it needs.
std::vector<Fd> take_sockets(int pidfd, const ChildSpec& spec, bool& same);

// Replaces the file at `path`.
Result<Fd> open_control_socket(const std::string& path);
// See Child::ask().
Result<std::string> ask_at(const std::string& path, std::string_view request, Duration timeout);

struct ChildProcess {
  guard::ProcessId id;
  uint64_t serial = 0;       // names its control socket
  std::string version;       // empty unless it serves
  int64_t drain_end_ms = 0;  // on CLOCK_MONOTONIC; 0: it does not drain
  Fd pidfd;
  Fd hold;  // a new process waits at the other end of this socket

  // Lets a new process run its command.
  void release();
  // Waits for the end of the process, and returns how it has ended, such as "exit code 1".
  std::optional<std::string> wait(Duration timeout) const;
  void signal(int number) const { guard::send_signal(id, number); }
  void kill() const;
  size_t open_files() const;
};

struct ChildAccount {
  uid_t user = 0;
  gid_t group = 0;
  bool manages_network = false;  // that of ChildSpec
};
Result<ChildAccount> account_of(const ChildUser& user);

// `descriptors` become 1, 2, 3 and so on. The process waits for release(), and exits if shoald dies
// first. Otherwise a process that is not recorded yet could serve forever, with outdated files.
Result<ChildProcess> spawn_child(const std::vector<std::string>& command, ChildAccount account,
                                 const std::string& folder, const std::vector<int>& descriptors);

// Returns the recorded processes that still exist.
std::vector<ChildProcess> read_processes(const std::string& folder);
Status write_processes(const std::string& folder, const std::vector<ChildProcess>& processes);

}  // namespace shoal::network
