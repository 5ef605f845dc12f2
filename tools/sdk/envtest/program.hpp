#pragma once
// The code that the programs of this folder share: command lines, help texts and errors.

#include "tools/sdk/envtest/flags.hpp"

namespace shoal::envtest {

struct Program {
  const FlagTable& flags;
  std::string_view introduction;            // of the help text
  Status (*run)(const CommandLine& given);  // returns only if the program cannot run
};

// Returns the exit code.
int run_program(const Program& program, int argc, char** argv);

void print_warnings(const FlagTable& flags, const std::vector<std::string>& warnings);

}  // namespace shoal::envtest
