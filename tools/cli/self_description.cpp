#include "tools/cli/dispatch.hpp"

#include <algorithm>
#include <span>

#include "schema/base/json/parse.hpp"
#include "schema/base/json/value.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "schema/base/version.hpp"
#include "tools/machines/remote/subprocess.hpp"

namespace shoal::cli {
namespace {

using Candidates = std::map<std::string, std::string>;  // descriptions by word

json::Value option_json(const Option& option) {
  const auto names = split_at(option.name, ',');
  return json::Members{{"name", names[0]},
                       {"short", names.size() > 1 ? names[1] : std::string_view()},
                       {"value", option.value},
                       {"help", option.help},
                       {"default", option.otherwise}};
}

// Asks the program of a command. Returns null if it has none, or if that has not been built.
json::Value description_from_program(const Command& command) {
  if (command.program.empty()) return {};
  const auto run =
      remote::run_program({path_of_program(command), "--help=json"}, {std::chrono::seconds(60)});
  const auto answer = json::parse(run.ok() ? run->out : "");
  const json::Value* described = answer.ok() ? answer->find("commands") : nullptr;
  if (!described) return {};
  for (const auto& each : described->elements())
    if (each.find("name")->text() == command.name) return each;
  return {};
}

json::Value commands_value(const std::vector<Command>& commands) {
  json::Array all;
  for (const auto& command : commands) {
    if (command.hidden) continue;
    if (auto described = description_from_program(command); !described.is_null()) {
      all.push_back(std::move(described));
      continue;
    }
    json::Array options;
    for (const auto& option : command.options) options.push_back(option_json(option));
    all.push_back(json::Members{
        {"name", command.name},
        {"usage", command.usage},
        {"summary", command.summary},
        {"help", command.help},
        {"options", std::move(options)},
        {"verbs", commands_value(command.verbs ? command.verbs() : std::vector<Command>())}});
  }
  return all;
}

// Returns the alternatives of the group that `usage` begins with: "(a X | b (c | d)) [-o]" has "a
// X" and "b (c | d)".
std::vector<std::string_view> alternatives_in(std::string_view usage) {
  std::vector<std::string_view> found;
  if (!usage.starts_with('(') && !usage.starts_with('[')) return found;
  for (size_t at = 1, start = 1, depth = 1; at < usage.size() && depth > 0; ++at) {
    const char c = usage[at];
    if (c == '(' || c == '[') ++depth;
    if (c == ')' || c == ']') --depth;
    if (depth > 1 || (depth == 1 && c != '|')) continue;
    found.push_back(trim(usage.substr(start, at - start)));
    start = at + 1;
  }
  return found;
}

// The fixed words that can follow `typed`, according to a usage line.
Candidates keywords_after(std::string_view usage, std::span<const std::string> typed) {
  Candidates found;
  for (const auto alternative : alternatives_in(usage)) {
    const std::string word(alternative.substr(0, alternative.find(' ')));
    if (word.empty() || word[0] < 'a' || word[0] > 'z') continue;
    if (typed.empty())
      found.try_emplace(word);
    else if (typed[0] == word)
      return keywords_after(trim(alternative.substr(word.size())), typed.subspan(1));
  }
  return found;
}

Candidates candidates_of(const Command& command, std::span<const std::string> typed,
                         bool wants_flag) {
  Candidates flags{{"--help", "explain this command"}};
  std::vector<std::string> positional;
  for (const auto& option : command.options)
    flags["--" + std::string(split_at(option.name, ',')[0])] = option.help;
  for (size_t at = 0; at < typed.size(); ++at) {
    if (typed[at] == "--") return {};
    const auto option = std::ranges::find_if(command.options, [&](const Option& each) {
      const auto names = split_at(each.name, ',');
      return typed[at] == "--" + std::string(names[0]) ||
             (names.size() > 1 && typed[at] == "-" + std::string(names[1]));
    });
    if (option == command.options.end())
      positional.push_back(typed[at]);
    else if (!option->value.empty() && ++at == typed.size())
      return option->name == "output,o" ? Candidates{{"json", ""}} : Candidates();
  }
  return wants_flag ? flags : keywords_after(command.usage, positional);
}

Candidates candidates_among(const std::vector<Command>& commands,
                            std::span<const std::string> typed, bool wants_flag) {
  Candidates found;
  for (const auto& command : commands) {
    const std::string word(split_at(command.name, ' ').back());
    if (typed.empty() && !command.hidden) found[word] = command.summary;
    if (typed.empty() || typed[0] != word) continue;
    return command.verbs ? candidates_among(command.verbs(), typed.subspan(1), wants_flag)
                         : candidates_of(command, typed.subspan(1), wants_flag);
  }
  if (typed.empty() && wants_flag) found["--help"] = "list the commands";
  return found;
}

}  // namespace

std::string commands_json(const std::vector<Command>& commands) {
  return json::print(json::Members{{"version", version}, {"commands", commands_value(commands)}}) +
         "\n";
}

std::string completions(const std::vector<Command>& commands,
                        const std::vector<std::string>& words) {
  if (words.empty()) return {};
  const std::string& partial = words.back();
  std::string lines;
  for (const auto& [word, description] : candidates_among(
           commands, std::span(words).first(words.size() - 1), partial.starts_with('-')))
    if (word.starts_with(partial)) lines += word + "\t" + description + "\n";
  return lines;
}

}  // namespace shoal::cli
