#pragma once
// Starts, finds and kills processes. A process is identified by its PID and its start time, so
// another process that later gets the same PID is not confused with it. Not pure; thread safe.

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "schema/base/result.hpp"

namespace shoal::local {

struct ProcessId {
  pid_t pid = 0;
  uint64_t start_ticks = 0;  // field 22 of /proc/PID/stat
  bool operator==(const ProcessId&) const = default;
};

// Returns {0, 0} if the process does not exist or is a zombie.
ProcessId identify(pid_t pid);
bool is_alive(const ProcessId& process);
std::vector<pid_t> children_of(pid_t pid);
std::string program_of(pid_t pid);  // at most 15 characters; empty if it does not exist

// Returns the processes whose environment contains `marker` ("NAME=value"), and all their
// descendants. Used without root, where the processes of a node have no cgroup.
std::set<pid_t> marked_processes(const std::string& marker);
// Kills these processes and waits until none is left. Returns timeout if some do not exit.
Status kill_marked(const std::string& marker);

struct Launch {
  std::vector<std::string> command;
  std::vector<std::string> environment;  // "NAME=value"; added to the environment of this process
  std::string log_file;                  // receives stdout and stderr; appended to
  // Runs in the child between fork and exec, before the program starts. launch() reports its error.
  // This program must have a single thread.
  std::function<Status()> prepare;
};
// Starts a program in a new session, without inheriting open files. Does not wait for it.
Result<ProcessId> launch(const Launch& launch);

// Runs a program and waits for it. Returns its output, or an error that contains the output.
Result<std::string> run(const std::vector<std::string>& command, const std::string& input = "");

// Returns `what` followed by the error of the last failed system call.
Status errno_status(const std::string& what);

std::string executable_folder();  // the folder of this program

}  // namespace shoal::local
