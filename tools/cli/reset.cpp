// `shoal reset` removes the node of this machine.

#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>

#include "actors/cluster/identity/identity.hpp"
#include "schema/base/text.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/cluster_control.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/node_entry.hpp"
#include "tools/install/own_machine.hpp"
#include "tools/remote/subprocess.hpp"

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

// Returns whether the cluster has removed the node. Fails only if the cluster needs this node.
Result<bool> leave_cluster(const install::OwnMachine& machine, bool insists) {
  const auto own = client_of(machine.data_dir());
  if (!own.ok() || own->node.empty() || !cluster::knows_others(machine.data_dir(), own->node))
    return false;
  say("leaving the cluster");
  const auto left = remote::run_program({"shoal", "node", "remove", own->node, "--force",
                                         "--timeout=20s", "--config", install::config_file},
                                        {.timeout = leave_timeout});
  if (left.ok() && left->exit_code == 0) return true;
  const std::string complaint = left.ok() ? left->complaint() : left.status().message();
  std::string_view why = split_at(complaint, '\n').back();
  if (constexpr std::string_view prefix = "shoal: "; why.starts_with(prefix))
    why.remove_prefix(prefix.size());
  if (left.ok() && left->exit_code == exit_majority_needed && !insists)
    return Status(Code::conflict,
                  fmt::format("{}\nRepair or remove the other voter first. To erase this node "
                              "anyway, add --yes",
                              why));
  say(
      fmt::format("warning: if the cluster still lists this node, run `shoal node remove {}` "
                  "there. Leaving has failed: {}",
                  own->node, why));
  return false;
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
    if (!arguments.has("yes") && isatty(STDIN_FILENO)) SHOAL_TRY(confirm(*machine));
    explain_interruption();
    SHOAL_ASSIGN(left, leave_cluster(*machine, arguments.has("yes")));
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
      "Erases the node of this machine",
      "Run it as root. The node leaves its cluster if it can. Then the command removes its pods,\n"
      "images, volumes, data, backups, logs, routes and firewall rules, and restores the settings\n"
      "that `shoal init` or `shoal join` has changed. The package stays installed.\n"
      "On a terminal, it asks first. After an interruption, repeat it.\n",
      {{"yes,y", "", "do not ask"}, output_option()},
      run_reset};
}

}  // namespace shoal::cli
