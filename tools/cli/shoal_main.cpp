// shoal, the command-line tool. This file only contains the table of commands.

#include <fmt/format.h>

#include <algorithm>

#include "tools/cli/cluster_access.hpp"
#include "tools/cli/command.hpp"

namespace {

using namespace shoal::cli;

const std::vector<Command>& commands() {
  static const std::vector<Command> table = {
      up_command(),       down_command(),       list_command(),          status_command(),
      why_command(),      ui_command(),         rebalance_command(),     raft_command(),
      upgrade_command(),  rotate_command(),     snapshot_command(),      recover_command(),
      tree_command(),     top_command(),        trace_command(),         timeline_command(),
      kill_command(),     start_command(),      witness_command(),       enter_command(),
      token_command(),    kubeconfig_command(), forward_command(),       chaos_command(),
      power_on_command(), controller_command(), test_operator_command(),
  };
  return table;
}

std::string overview() {
  std::string text =
      "shoal runs local clusters, and inspects and repairs clusters. For objects, use kubectl.\n\n";
  for (const auto& command : commands()) {
    if (!command.hidden) text += fmt::format("  {:<13} {}\n", command.name, command.summary);
  }
  return text + "\n`shoal COMMAND --help` explains one of them.\n";
}

std::string help_of(const Command& command) {
  const bool finds_cluster = std::ranges::count(command.options, "kubeconfig", &Option::name) > 0;
  return fmt::format("shoal {} {}\n\n{}.\n\n{}\n{}{}", command.name, command.usage, command.summary,
                     command.help, options_help(command.options),
                     finds_cluster ? "\n" + std::string(cluster_help) : "");
}

shoal::Result<int> exit_code_of(const Command& command, const Arguments& arguments) {
  if (command.run_with_code) return command.run_with_code(arguments);
  SHOAL_TRY(command.run(arguments));
  return 0;
}

int run(const Command& command, const std::vector<std::string>& words);

int run_verb(const Command& command, const std::vector<std::string>& words) {
  const std::string first = words.empty() ? "" : words[0];
  std::string list;
  for (const auto& verb : command.verbs()) {
    const std::string name = verb.name.substr(command.name.size() + 1);
    if (name == first) return run(verb, {words.begin() + 1, words.end()});
    list += fmt::format("  {:<10} {}\n", name, verb.summary);
  }
  if (first.empty() || first == "--help" || first == "-h") {
    print(fmt::format("shoal {} {}\n\n{}.\n\n{}\n{}", command.name, command.usage, command.summary,
                      list, command.help));
    return first.empty() ? exit_usage : 0;
  }
  say(fmt::format("'{}' is not understood; usage: shoal {} {}", first, command.name,
                  command.usage));
  return exit_usage;
}

int run(const Command& command, const std::vector<std::string>& words) {
  if (command.verbs) return run_verb(command, words);
  std::vector<Option> options = command.options;
  options.push_back({"help,h", "", ""});
  auto arguments = Arguments::parse(options, words);
  if (arguments.ok() && arguments->has("help")) {
    print(help_of(command));
    return 0;
  }
  const auto code = arguments.ok() ? exit_code_of(command, *arguments) : arguments.status();
  if (code.ok()) return *code;
  say(code.status().message());
  if (code.status().code() != shoal::Code::bad_request)
    return command.run_with_code ? exit_usage : exit_failed;
  say(fmt::format("usage: shoal {} {}", command.name, command.usage));
  return exit_usage;
}

}  // namespace

int main(int argc, char** argv) {
  std::vector<std::string> words(argv + 1, argv + argc);
  if (words.empty() || words[0] == "--help" || words[0] == "-h" || words[0] == "help") {
    print(overview());
    return words.empty() ? exit_usage : 0;
  }
  for (const auto& command : commands()) {
    if (command.name == words[0]) return run(command, {words.begin() + 1, words.end()});
  }
  say(fmt::format("'{}' is not a command; `shoal --help` lists them", words[0]));
  return exit_usage;
}
