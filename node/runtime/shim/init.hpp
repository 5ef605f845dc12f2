#pragma once
// Process 1 of a container. It is forked from the shim and runs the shim's code in the container's
// namespaces. It sets up the file system, starts the program, forwards signals to it, and reaps
// orphaned processes. When the program ends, process 1 exits, which ends all other processes in its
// PID namespace. It also ends when the shim dies.

#include <string>
#include <vector>

#include "node/runtime/shim/host/files.hpp"
#include "node/runtime/shim/root_fs.hpp"
#include "node/runtime/shim/sandbox.hpp"
#include "node/runtime/spec.hpp"

namespace shoal::shim {

// A new process inherits its umask, limits, signal dispositions and priority from its parent.
// Containers must not depend on how shoald was started. The shim therefore sets all of these to
// fixed values once, and all processes it starts inherit them.

// Resets umask, resource limits, nice value, scheduling policy, I/O priority, CPU affinity,
// personality, session keyring, and ambient and inheritable capabilities. Values that this process
// is not allowed to raise keep their inherited value.
void reset_process_state();

// Resets all signals, including real-time signals, so that none is blocked, ignored or handled.
void default_signals();

// Sets oom_score_adj of this process. Without CAP_SYS_RESOURCE it cannot be lowered, so a higher
// inherited value remains.
void set_oom_score(int score);

// The container's ends of the pipes to the shim.
struct InitPipes {
  Fd go;      // receives a byte when cgroups and id mappings are set up
  Fd out;     // the program's standard output
  Fd err;     // the program's standard error
  Fd error;   // text that says why the program could not be started; closed when it starts
  Fd status;  // the wait status of the program, an int
};

struct InitSpec {
  const runtime::ContainerSpec& container;
  const Sandbox& sandbox;
  RootFsSpec root_fs;
  Isolation isolation = Isolation::plain;
  std::string hostname;
};

// Flags of clone(2) for the namespaces of a single container.
int init_clone_flags(const InitSpec& spec);
[[noreturn]] void run_init(const InitSpec& spec, InitPipes pipes);

// Replaces this process with a program that has the container's environment, user and working
// directory. Never returns: if the program cannot be run, writes the reason to `error` and exits.
[[noreturn]] void exec_program(const runtime::ContainerSpec& spec,
                               const std::vector<std::string>& words, int error);

// Sends SIGKILL to all children of this process except `spare`, and to their children when this
// process adopts them.
void kill_children_except(const std::vector<int>& spare);

}  // namespace shoal::shim
