#include "tools/sdk/envtest/flags.hpp"

#include <algorithm>

namespace shoal::envtest {
namespace {

constexpr size_t text_column = 46;
constexpr std::string_view white_space = " \n";

std::vector<std::string_view> words_of(std::string_view text) {
  std::vector<std::string_view> words;
  for (size_t at = text.find_first_not_of(white_space); at != std::string_view::npos;
       at = text.find_first_not_of(white_space, at)) {
    const size_t end = std::min(text.find_first_of(white_space, at), text.size());
    words.push_back(text.substr(at, end - at));
    at = end;
  }
  return words;
}

bool contains(std::string_view names, std::string_view name) {
  const auto words = words_of(names);
  return std::find(words.begin(), words.end(), name) != words.end();
}

const Flag* find_used(const FlagTable& table, std::string_view name) {
  auto found = std::find_if(table.used.begin(), table.used.end(),
                            [&](const Flag& flag) { return flag.name == name; });
  return found == table.used.end() ? nullptr : &*found;
}

// One argument, split at its first '='.
struct Argument {
  std::string_view name;
  std::string_view value;
  bool has_value = false;
};

Argument split(std::string_view argument) {
  argument.remove_prefix(argument.starts_with("--") ? 2 : 1);
  const size_t at = argument.find('=');
  if (at == std::string_view::npos) return {argument, {}, false};
  return {argument.substr(0, at), argument.substr(at + 1), true};
}

bool is_switch(const FlagTable& table, std::string_view name) {
  const Flag* used = find_used(table, name);
  return used ? used->value.empty() : contains(table.switches_without_effect, name);
}

// Moves the first flag of `rest` and its value into `line`.
Status take_flag(const FlagTable& table, std::span<const std::string>& rest, CommandLine& line) {
  const auto wrong = [&](std::string why) {
    return Status(Code::invalid, why + "; see " + std::string(table.program) + " --help");
  };
  const std::string& argument = rest.front();
  rest = rest.subspan(1);
  if (argument.size() < 2 || argument[0] != '-')
    return wrong("unexpected argument '" + argument + "'");

  auto [name, value, has_value] = split(argument);
  const Flag* used = find_used(table, name);
  const std::string flag = "--" + std::string(name);
  if (contains(table.refused, name))
    return wrong(flag + " is not supported: shoal has nothing that does the same");
  const bool known =
      used || contains(table.without_effect, name) || contains(table.switches_without_effect, name);
  if (!known && !table.open) return wrong("unknown flag " + flag);

  if (!has_value && is_switch(table, name)) {
    value = "true";
  } else if (!has_value) {
    const bool follows = !rest.empty() && (known || rest.front()[0] != '-');
    if (known && !follows) return wrong(flag + " needs a value");
    if (follows) {
      value = rest.front();
      rest = rest.subspan(1);
    }
  }

  if (used)
    line.flags.push_back({used->name, std::string(value)});
  else
    line.warnings.push_back(flag + " has no effect: shoal does not have this setting");
  return {};
}

void append_list(std::string& out, std::string_view title, std::string_view names) {
  if (names.empty()) return;
  out += "\n" + std::string(title) + "\n";
  out += names.substr(names.find_first_not_of(white_space));
}

}  // namespace

std::string CommandLine::get(std::string_view name) const {
  auto found = std::find_if(flags.rbegin(), flags.rend(),
                            [&](const GivenFlag& flag) { return flag.name == name; });
  return found == flags.rend() ? std::string() : found->value;
}

bool CommandLine::has(std::string_view name) const {
  return std::any_of(flags.begin(), flags.end(),
                     [&](const GivenFlag& flag) { return flag.name == name; });
}

Result<CommandLine> read_flags(const FlagTable& table, std::span<const std::string> arguments) {
  CommandLine line;
  while (!arguments.empty()) SHOAL_TRY(take_flag(table, arguments, line));
  return line;
}

std::string describe(const FlagTable& table) {
  std::string out = "Flags:\n";
  for (const Flag& flag : table.used) {
    std::string line = "  --" + std::string(flag.name);
    if (!flag.value.empty()) line += " " + std::string(flag.value);
    line.resize(std::max(line.size() + 2, text_column), ' ');
    out += line + std::string(flag.text) + "\n";
  }
  append_list(out, "Accepted with a warning, because shoal does not have these settings:",
              table.without_effect);
  append_list(out, "The same, as switches:", table.switches_without_effect);
  append_list(out, "Refused, because tests would rely on what is missing:", table.refused);
  return out;
}

}  // namespace shoal::envtest
