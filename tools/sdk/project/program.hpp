#pragma once
// Finds the program of a controller. Only reads files.

#include <string>
#include <vector>

#include "schema/base/result.hpp"

namespace shoal::project {

struct Program {
  std::string file;                  // the executable or the Python script; absolute
  std::string folder;                // the project, which holds scenario.yaml; absolute
  std::vector<std::string> command;  // starts it; a script follows its interpreter
};

// `path` is a program, or a project folder with NAME.py or build/NAME. Inside the project NAME,
// "./NAME" also means the project. An empty path means the current folder, or the only project in
// it. A script runs with the Python of the project's .venv if there is one, and otherwise with
// python3. The error is not_found, and says what to do.
Result<Program> find_program(const std::string& path);

// Returns a text that changes whenever the program is rebuilt, or a script or a schema next to it
// is edited. It is empty while the program does not exist or is being linked.
std::string fingerprint(const Program& program);

}  // namespace shoal::project
