#pragma once
// The first process of a container, which is forked from the shim. It sets up the file system,
// starts the program, forwards signals to it, and adopts its orphans. It exits when the program
// ends, and the shim kills the processes that remain. If the shim dies, it kills them itself.

#include <string>
#include <vector>

#include "node/runtime/shim/host/files.hpp"
#include "node/runtime/shim/root_fs.hpp"
#include "node/runtime/shim/sandbox.hpp"
#include "node/runtime/spec.hpp"

namespace shoal::shim {

// Resets all signals, including real-time signals, so that none is blocked, ignored or handled.
void default_signals();

// Sets oom_score_adj of this process. Without CAP_SYS_RESOURCE it cannot be lowered, so a higher
// inherited value remains.
void set_oom_score(int score);

// The container's ends of the pipes to the shim.
struct InitPipes {
  Fd go;      // receives a byte when the process is in its cgroup
  Fd out;     // the program's standard output
  Fd err;     // the program's standard error
  Fd error;   // text that says why the program could not be started; closed when it starts
  Fd status;  // the wait status of the program, an int
};

struct InitSpec {
  const runtime::ContainerSpec& container;
  const Sandbox& sandbox;
  RootFsSpec root_fs;
  pid_t shim = 0;
};

[[noreturn]] void run_init(const InitSpec& spec, InitPipes pipes);

// Replaces this process with a program that has the container's environment, user and working
// directory. Never returns: if the program cannot be run, writes the reason to `error` and exits.
[[noreturn]] void exec_program(const runtime::ContainerSpec& spec,
                               const std::vector<std::string>& words, int error);

// Sends SIGKILL to all children of this process except `spare`, and returns their number. It does
// not wait. The caller adopts their children, so it must repeat the call until the number is 0.
int kill_children_except(const std::vector<pid_t>& spare);

}  // namespace shoal::shim
