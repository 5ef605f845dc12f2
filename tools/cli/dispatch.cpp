#include "tools/cli/dispatch.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>

#include "tools/cli/cluster_access.hpp"

namespace shoal::cli {
namespace {

std::string help_of(const Command& command) {
  const bool finds_cluster = std::ranges::count(command.options, "kubeconfig", &Option::name) > 0;
  return fmt::format("shoal {} {}\n\n{}.\n\n{}\n{}{}", command.name, command.usage, command.summary,
                     command.help, options_help(command.options),
                     finds_cluster ? "\n" + std::string(cluster_help) : "");
}

Result<int> exit_code_of(const Command& command, const Arguments& arguments) {
  if (command.run_with_code) return command.run_with_code(arguments);
  SHOAL_TRY(command.run(arguments));
  return 0;
}

int run_command(const Command& command, const std::vector<std::string>& words);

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
      return run_command(verb, others);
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

int run_command(const Command& command, const std::vector<std::string>& words) {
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
  if (code.status().code() != Code::bad_request)
    return command.run_with_code ? exit_usage : exit_failed;
  say(fmt::format("usage: shoal {} {}", command.name, command.usage));
  return exit_usage;
}

// Replaces this process with the program of a command. Returns only if that fails.
int run_in_program(const Command& command, std::vector<std::string> words) {
  std::string path = path_of_program(command);
  std::vector<char*> arguments{path.data()};
  for (auto& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  ::execv(path.c_str(), arguments.data());
  const std::string reason = std::strerror(errno);
  if (words[0] == "--complete") return 0;
  say(
      fmt::format("`shoal {}` cannot start {}: {}. Install the package again; in a clone of the "
                  "repository, use tools/shoal, which builds the program",
                  command.name, path, reason));
  return exit_usage;
}

}  // namespace

int dispatch(const std::vector<Command>& commands, const std::vector<std::string>& words) {
  const std::string first = words.empty() ? "" : words[0];
  const bool completes = first == "--complete";
  // The last word of --complete is unfinished.
  const auto command =
      std::ranges::find(commands, completes && words.size() > 2 ? words[1] : first, &Command::name);
  const bool found = command != commands.end();
  if (found && !command->program.empty()) return run_in_program(*command, words);
  if (completes || first == "--help=json") {
    print(completes ? completions(commands, {words.begin() + 1, words.end()})
                    : commands_json(commands));
    return 0;
  }
  if (found) return run_command(*command, {words.begin() + 1, words.end()});
  say(fmt::format("'{}' is not a command; `shoal --help` lists them", first));
  return exit_usage;
}

}  // namespace shoal::cli
