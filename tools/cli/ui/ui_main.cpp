// shoal-ui, which shoal starts for `shoal ui`.

#include "tools/cli/dispatch.hpp"

int main(int argc, char** argv) {
  using namespace shoal::cli;
  return dispatch({ui_command()}, {argv + 1, argv + argc});
}
