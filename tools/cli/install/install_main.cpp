// shoal-install, which shoal starts for `shoal create`, `init`, `join` and `reset`.

#include "tools/cli/dispatch.hpp"

int main(int argc, char** argv) {
  using namespace shoal::cli;
  return dispatch({create_command(), init_command(), join_command(), reset_command()},
                  {argv + 1, argv + argc});
}
