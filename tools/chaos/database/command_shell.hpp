#pragma once
// CommandShell runs one command after another in a long-lived shell, such as
// `kubectl exec -i POD -- sh`. It starts a new shell after one has ended or hung. Not thread safe.

#include <sys/types.h>

#include <optional>
#include <stop_token>
#include <string>

#include "schema/base/fd.hpp"
#include "schema/base/time.hpp"

namespace shoal::chaos {

struct CommandOutput {
  std::optional<int> exit_code;  // empty: it hung or was stopped, or the shell has ended
  std::string out;               // the last 4 KiB of stdout
  std::string err;               // the last 4 KiB of stderr, and why there is no exit code
};

class CommandShell {
 public:
  explicit CommandShell(std::string shell) : shell_(std::move(shell)) {}
  ~CommandShell() { kill_shell(); }

  // Blocks until the command ends. After `timeout`, or on a stop request, it kills the shell.
  // `variables` are assignments, such as "A=1 B=2".
  CommandOutput run(const std::string& variables, const std::string& command, Duration timeout,
                    const std::stop_token& stop);

 private:
  void start_shell();
  void kill_shell();

  const std::string shell_;  // the command that starts the shell
  pid_t pid_ = 0;            // leads the shell's process group; 0 if no shell is running
  Fd in_;                    // the shell's stdin
  Fd out_;                   // its stdout; closed when the shell has closed it
  Fd err_;                   // its stderr, likewise
};

}  // namespace shoal::chaos
