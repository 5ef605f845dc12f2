// shoal, the command-line tool. This file only contains the table of commands.

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/version.hpp"
#include "tools/cli/dispatch.hpp"

namespace {

using namespace shoal::cli;

struct Topic {
  std::string_view heading;
  std::vector<Command> commands;
};

Command in(const Subprogram& program) {
  return {.name = program.command, .summary = program.summary, .program = program.file};
}

std::vector<Topic> topics() {
  return {
      {"Set up a cluster",
       {in(create_program), in(init_program), in(join_program), in(reset_program), token_command(),
        witness_command(), kubeconfig_command()}},
      {"Run applications", {deploy_command(), push_command(), why_command(), rebalance_command()}},
      {"Maintain a cluster",
       {status_command(), upgrade_command(), node_command(), backup_command(), volume_command(),
        storage_command(), rotate_command()}},
      {"Repair it",
       {doctor_command(), raft_command(), snapshot_command(), recover_command(),
        support_bundle_command()}},
      {"Look inside",
       {in(ui_program), tree_command(), top_command(), trace_command(), timeline_command()}},
      {"Run clusters on this machine",
       {up_command(), down_command(), list_command(), start_command(), enter_command(),
        forward_command(), power_on_command()}},
      {"Test and develop",
       {in(chaos_program), kill_command(), in(controller_program), in(test_operator_program)}},
      {"Other", {completion_command()}},
  };
}

std::vector<Command> commands() {
  std::vector<Command> all;
  for (auto& topic : topics()) std::ranges::move(topic.commands, std::back_inserter(all));
  return all;
}

std::string overview() {
  std::string text = "shoal creates, inspects and repairs clusters. For objects, use kubectl.\n";
  for (const auto& topic : topics()) {
    text += fmt::format("\n{}:\n", topic.heading);
    for (const auto& command : topic.commands)
      if (!command.hidden) text += fmt::format("  {:<15} {}\n", command.name, command.summary);
  }
  return text + "\n`shoal COMMAND --help` explains one of them.\n";
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> words(argv + 1, argv + argc);
  const std::string first = words.empty() ? "help" : words[0];
  if (first == "--help" || first == "-h" || first == "help") {
    print(overview());
    return words.empty() ? exit_usage : 0;
  }
  if (first == "--version" || first == "version") {
    print(fmt::format("shoal {}\n", shoal::version));
    return 0;
  }
  return dispatch(commands(), words);
}
