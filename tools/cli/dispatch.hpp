#pragma once
// Runs the command that a command line names. shoal and the programs that it starts share this.

#include "tools/cli/command.hpp"

namespace shoal::cli {

// `words` are the arguments of the program, without its name. Also answers --help=json and
// --complete. Returns the exit code, unless another program replaces this process.
int dispatch(const std::vector<Command>& commands, const std::vector<std::string>& words);

}  // namespace shoal::cli
