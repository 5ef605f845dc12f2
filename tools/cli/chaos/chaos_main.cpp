// shoal-chaos, which shoal starts for `shoal chaos`.

#include "tools/cli/dispatch.hpp"

int main(int argc, char** argv) {
  using namespace shoal::cli;
  return dispatch({chaos_command()}, {argv + 1, argv + argc});
}
