#pragma once
// Runs a program of this machine and collects its output. Thread safe.

#include <string>
#include <vector>

#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::remote {

struct RunOptions {
  Duration timeout = std::chrono::minutes(2);
  std::string input = "";        // for stdin
  std::string input_file = "";   // replaces `input`
  std::string output_file = "";  // receives stdout; created with the mode 0600
};

struct Finished {
  int exit_code = 0;  // 128 + N after signal N
  std::string out;    // at most the first 64 MiB
  std::string err;    // likewise

  // Returns the last lines of stderr, or else of stdout, for a message.
  std::string complaint() const;
};

// The program stays in the process group of the caller, so it can use the terminal, and Ctrl-C ends
// it. Errors: not_found if it is not installed, and timeout, after which it has been killed.
Result<Finished> run_program(const std::vector<std::string>& command,
                             const RunOptions& options = {});
// The same, but returns stdout. An exit code other than 0 is the error `internal`.
Result<std::string> output_of(const std::vector<std::string>& command,
                              const RunOptions& options = {});

}  // namespace shoal::remote
