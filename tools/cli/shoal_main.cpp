// shoal, the command-line tool. This file only contains the table of commands.

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/version.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/self_description.hpp"

namespace {

using namespace shoal::cli;

struct Topic {
  std::string_view heading;
  std::vector<Command> commands;
};

std::vector<Topic> topics() {
  return {
      {"Set up a cluster",
       {create_command(), init_command(), join_command(), reset_command(), token_command(),
        witness_command(), kubeconfig_command()}},
      {"Run applications", {deploy_command(), push_command(), why_command(), rebalance_command()}},
      {"Maintain a cluster",
       {status_command(), upgrade_command(), node_command(), backup_command(), rotate_command()}},
      {"Repair it",
       {doctor_command(), raft_command(), snapshot_command(), recover_command(),
        support_bundle_command()}},
      {"Look inside",
       {ui_command(), tree_command(), top_command(), trace_command(), timeline_command()}},
      {"Run clusters on this machine",
       {up_command(), down_command(), list_command(), start_command(), enter_command(),
        forward_command(), power_on_command()}},
      {"Test and develop",
       {chaos_command(), kill_command(), controller_command(), test_operator_command()}},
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
    // Options may come before the verb.
    const auto at = std::ranges::find(words, name);
    std::vector<std::string> others(words.begin(), at);
    const auto before = Arguments::parse(verb.options, others);
    if (at != words.end() && before.ok() && before->words().empty()) {
      others.insert(others.end(), at + 1, words.end());
      return run(verb, others);
    }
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

// Returns what shoal says about itself, if the first word asks for that.
std::optional<std::string> description_for(const std::vector<std::string>& words) {
  const std::string& first = words[0];
  if (first == "--help" || first == "-h" || first == "help") return overview();
  if (first == "--version" || first == "version") return fmt::format("shoal {}\n", shoal::version);
  if (first == "--help=json") return commands_json(commands());
  if (first == "--complete") return completions(commands(), {words.begin() + 1, words.end()});
  return std::nullopt;
}

}  // namespace

int main(int argc, char** argv) {
  std::vector<std::string> words(argv + 1, argv + argc);
  if (const auto text = words.empty() ? overview() : description_for(words)) {
    print(*text);
    return words.empty() ? exit_usage : 0;
  }
  for (const auto& command : commands()) {
    if (command.name == words[0]) return run(command, {words.begin() + 1, words.end()});
  }
  say(fmt::format("'{}' is not a command; `shoal --help` lists them", words[0]));
  return exit_usage;
}
