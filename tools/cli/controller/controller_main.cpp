// shoal-controller, which shoal starts for `shoal controller`.

#include "tools/cli/dispatch.hpp"

int main(int argc, char** argv) {
  using namespace shoal::cli;
  return dispatch({controller_command()}, {argv + 1, argv + argc});
}
