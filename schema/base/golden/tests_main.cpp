// The main() of all test programs. A program contains the tests of several modules, and runs those
// of one module in its folder, where they find their testdata/:
//
//   build/tests/controllers_tests deployment_controller [--gtest_filter=...]
//
// CMake writes modules/NAME beside the program: the folder, and then the sources of the tests.

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iostream>
#include <set>
#include <string>

namespace {

// Adds the tests of all other sources to the negative part of the filter. Returns how many tests
// these sources have.
int exclude_all_but(const std::set<std::string>& sources) {
  std::string filter = GTEST_FLAG_GET(filter);
  if (filter.find('-') == std::string::npos) filter += '-';
  int included = 0;
  const auto& all = *testing::UnitTest::GetInstance();
  for (int i = 0; i < all.total_test_suite_count(); ++i) {
    const auto& suite = *all.GetTestSuite(i);
    for (int j = 0; j < suite.total_test_count(); ++j) {
      const auto& test = *suite.GetTestInfo(j);
      if (sources.contains(std::filesystem::weakly_canonical(test.file())))
        ++included;
      else
        filter += std::string(":") + suite.name() + "." + test.name();
    }
  }
  GTEST_FLAG_SET(filter, filter);
  return included;
}

}  // namespace

int main(int argc, char** argv) {
  testing::InitGoogleTest(&argc, argv);
  const auto modules = std::filesystem::read_symlink("/proc/self/exe").parent_path() / "modules";
  std::ifstream list(modules / (argc == 2 ? argv[1] : ""));
  std::string folder;
  std::getline(list, folder);
  std::set<std::string> sources;
  for (std::string line; std::getline(list, line);)
    sources.insert(std::filesystem::weakly_canonical(line));
  if (exclude_all_but(sources) == 0) {
    std::cerr << "usage: " << argv[0] << " MODULE [--gtest_...]\n"
              << "This program has no tests of that module. `ctest -N -V` lists the commands.\n";
    return 2;
  }
  std::filesystem::current_path(folder);
  return RUN_ALL_TESTS();
}
