#pragma once
// Starts a program without fork(), which would copy the page tables of a large process. The program
// gets only the descriptors that the caller names, and no signal is blocked in it. Thread safe.

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

#include "schema/base/result.hpp"

namespace shoal::node {

// Stands for /dev/null in Spawn::files. It is not -1, which is the result of a failed open().
inline constexpr int null_device = -2;

struct Spawn {
  std::vector<std::string> command;
  std::string path = "";  // of the program; empty: command[0]. Without a slash, $PATH is searched.
  std::vector<int> files = {0, 1, 2};  // they become its descriptors 0, 1, 2 and so on
  std::optional<std::vector<std::string>> environment = {};  // NAME=VALUE; missing: the caller's
  std::string folder = "";                                   // empty: the caller's
  // A program in the caller's process group ignores the signals that the caller ignores, except
  // SIGPIPE, so that nohup also protects it. Other programs ignore none.
  enum class Leads : uint8_t { nothing, group, session } leads = Leads::nothing;
};

inline const std::vector<std::string> no_variables;  // for Spawn::environment

// The caller must reap the process. The error is not_found if the program does not exist, and
// otherwise internal. Its message is only the reason, such as "Permission denied".
[[nodiscard]] Result<pid_t> spawn_program(const Spawn& spawn);

}  // namespace shoal::node
