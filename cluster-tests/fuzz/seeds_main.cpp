// fuzz-seeds FOLDER [FUZZER...]: runs the seeds of these fuzzers, by default of all, and writes
// them to FOLDER/FUZZER/. Fails if a parser accepts none of its seeds. Start it in its source
// folder.

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>

#include "cluster-tests/fuzz/parser.hpp"

int main(int count, char** arguments) {
  using namespace shoal::fuzz;
  if (count < 2) {
    std::fputs("usage: fuzz-seeds FOLDER [FUZZER...]\n", stderr);
    return 2;
  }
  const Texts wanted(arguments + 2, arguments + count);
  int failures = 0;
  for (const Parser& parser : all_parsers()) {
    std::string_view name = parser.name;
    const std::string fuzzer(take_until(name, '/'));
    if (!wanted.empty() && std::ranges::count(wanted, fuzzer) == 0) continue;
    const auto folder = std::filesystem::path(arguments[1]) / fuzzer;
    std::filesystem::create_directories(folder);
    size_t seeds = 0, accepted = 0;
    for (const std::string& seed : parser.seeds()) {
      const std::string input = std::string(parser.name) + "\n" + seed;
      std::ofstream(folder / (std::string(name) + "-" + std::to_string(++seeds))) << input;
      accepted += run_input(input);
    }
    std::fprintf(stderr, "%s%s accepts %zu of %zu seeds\n",
                 accepted ? "" : "ERROR: ", std::string(parser.name).c_str(), accepted, seeds);
    failures += accepted == 0;
  }
  return failures > 0;
}
