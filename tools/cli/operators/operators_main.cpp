// shoal-test-operator, which shoal starts for `shoal test-operator`.

#include "tools/cli/dispatch.hpp"

int main(int argc, char** argv) {
  using namespace shoal::cli;
  return dispatch({test_operator_command()}, {argv + 1, argv + argc});
}
