#pragma once
// Process owns a running program of a controller. The program is killed when the Process is
// destroyed or the thread that started it ends. Not thread safe.

#include <sys/types.h>

#include <memory>
#include <optional>

#include "actors/controllers/external/framing.hpp"
#include "schema/base/time.hpp"
#include "tools/sdk/project/program.hpp"

namespace shoal::project {

struct ProcessOptions {
  // Whether the program gets one end of a socket pair as its session, in SHOAL_CONTROLLER_FD.
  bool session = false;
  std::vector<std::string> environment = {};  // "NAME=value"; added to that of this process
  int stdout_fd = 1;                          // not owned
  int stderr_fd = 2;                          // not owned
  // Whether the program reads this process's standard input instead of /dev/null. Unless that is a
  // terminal, the program has its own process group, and its children end with it.
  bool interactive = false;
};

class Process {
 public:
  static Result<std::unique_ptr<Process>> start(const Program& program,
                                                const ProcessOptions& options);
  ~Process();
  Process(const Process&) = delete;

  pid_t pid() const { return pid_; }

  // Sends one message, which already has its segment table. unavailable: the program has closed
  // the session. timeout: it does not read.
  Status send(std::string_view message, Duration timeout);
  // Returns the next message with its segment table. Errors: timeout, too_large, bad_request for
  // a malformed table, and unavailable if the program has closed the session.
  Result<Bytes> receive(Duration timeout);

  // Waits at most `timeout` for the end of the program, and returns it in words: "exited with code
  // 1", "was killed by SIGSEGV". Empty: it still runs.
  std::optional<std::string> ended(Duration timeout = {});
  bool succeeded() const { return succeeded_; }  // ended() has seen the exit code 0
  // Sends SIGTERM, and SIGKILL after `grace`. Returns when the program has ended.
  void stop(Duration grace);

 private:
  Process() = default;

  pid_t pid_ = 0;
  bool succeeded_ = false;
  int session_fd_ = -1;
  external::MessageSplitter received_;
  std::optional<std::string> end_;
};

}  // namespace shoal::project
