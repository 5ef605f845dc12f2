#include "tools/sdk/envtest/program.hpp"

#include <cstdio>

namespace shoal::envtest {

int run_program(const Program& program, int argc, char** argv) {
  const auto given = read_flags(program.flags, std::vector<std::string>(argv + 1, argv + argc));
  if (given.ok() && given->has("help")) {
    std::fputs((std::string(program.introduction) + describe(program.flags)).c_str(), stdout);
    return 0;
  }
  if (given.ok()) print_warnings(program.flags, given->warnings);
  const Status failed = given.ok() ? program.run(*given) : given.status();
  std::fprintf(stderr, "%s: %s\n", program.flags.program.data(), failed.message().c_str());
  return 1;
}

void print_warnings(const FlagTable& flags, const std::vector<std::string>& warnings) {
  for (const auto& warning : warnings)
    std::fprintf(stderr, "%s: warning: %s\n", flags.program.data(), warning.c_str());
}

}  // namespace shoal::envtest
