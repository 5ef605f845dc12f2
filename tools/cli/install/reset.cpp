// `shoal reset` removes the node of this machine.

#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>

#include "schema/base/text.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/leave_cluster.hpp"
#include "tools/cli/machine_options.hpp"
#include "tools/machines/install/own_machine.hpp"
#include "tools/machines/remote/subprocess.hpp"

namespace shoal::cli {
namespace {

constexpr Duration leave_timeout = std::chrono::seconds(90);

Status confirm(const install::OwnMachine& machine) {
  std::fprintf(stderr,
               "This stops all pods of this machine. It deletes the node's data and backups in %s, "
               "and its volumes in %s.\nType yes to continue: ",
               machine.data_dir().c_str(), machine.volumes_dir().c_str());
  char answer[16] = {};
  if (std::fgets(answer, sizeof answer, stdin) && trim(answer) == "yes") return {};
  return {Code::conflict, "nothing was changed"};
}

LeaveRequest leave_request_of(const install::OwnMachine& machine, bool force) {
  const auto ask = [&machine, force]() -> Status {
    if (!force && isatty(STDIN_FILENO)) SHOAL_TRY(confirm(machine));
    explain_interruption();
    return {};
  };
  const auto run_shoal = [](std::vector<std::string> words) {
    words.insert(words.begin(), "shoal");
    words.insert(words.end(), {"--config", install::config_file});
    return remote::run_program(words, {.timeout = leave_timeout});
  };
  const std::string mark = std::string(install::setup_folder) + "/resetting";
  return {.data_dir = machine.data_dir(),
          .volumes_dir = machine.volumes_dir(),
          .identity_dir = install::value_of(machine.settings(), "identity-dir",
                                            machine.data_dir() + "/identity"),
          .member_mark = install::member_mark,
          .resumed = install::exists(mark),
          .force = force,
          .confirm = ask,
          .run_shoal = run_shoal,
          .say = say};
}

Status run_reset(const Arguments& arguments) {
  if (!arguments.words().empty())
    return {Code::bad_request, "this command resets only the machine on which it runs"};
  if (arguments.has("output") && !arguments.json())
    return {Code::bad_request, "the only format of --output is json"};
  SHOAL_ASSIGN(auto machine, install::OwnMachine::lock(say));
  const bool had_node = machine->has_traces();
  bool left = false;
  if (had_node) {
    SHOAL_TRY(machine->check_erasable());
    SHOAL_ASSIGN(left, leave_cluster(leave_request_of(*machine, arguments.has("yes"))));
    SHOAL_TRY(machine->erase());
  }
  print(arguments.json()
            ? fmt::format("{{\"erased\":{},\"leftCluster\":{}}}\n", had_node, left)
            : "this machine has no node. `apt-get purge shoal` removes the programs\n");
  return {};
}

}  // namespace

Command reset_command() {
  return {
      "reset",
      "[--yes] [-o json]",
      reset_program.summary,
      "Run it as root. The node leaves its cluster. Then the command removes its pods,\n"
      "images, volumes, data, backups, logs, routes and firewall rules, and restores the settings\n"
      "that `shoal init` or `shoal join` has changed. The package stays installed.\n"
      "It refuses if the cluster may need the node's data, for example if a replica cannot leave.\n"
      "On a terminal, it asks first. After an interruption, repeat it.\n",
      {{"yes,y", "", "do not ask, and erase the node even if it may be needed"}, output_option()},
      run_reset};
}

}  // namespace shoal::cli
