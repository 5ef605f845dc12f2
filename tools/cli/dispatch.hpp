#pragma once
// Runs the command that a command line names. shoal and the programs that it starts share this.

#include "tools/cli/command.hpp"

namespace shoal::cli {

// `words` are the arguments of the program, without its name. Also answers --help=json and
// --complete. Returns the exit code, unless another program replaces this process.
int dispatch(const std::vector<Command>& commands, const std::vector<std::string>& words);

// The following functions describe the table of commands to other programs: to shells, and to the
// generators of the man pages and of the reference (tools/dev/site). Pure.

// The output of `shoal --help=json`.
std::string commands_json(const std::vector<Command>& commands);

// `words` are the arguments up to the cursor; the last one is being typed and may be empty. Returns
// one line for each candidate: the word, a tab and a description. If there are no candidates,
// shells offer file names.
std::string completions(const std::vector<Command>& commands,
                        const std::vector<std::string>& words);

}  // namespace shoal::cli
