// Reads the output of iptables-save.

#include "node/network/firewall/rules/filter.hpp"
#include "schema/base/text.hpp"

namespace shoal::network {
namespace {

std::vector<std::string> words_of_rule(std::string_view line) {
  std::vector<std::string> words(1);
  bool quoted = false;
  for (size_t i = 0; i < line.size(); ++i) {
    if (line[i] == '"')
      quoted = !quoted;
    else if (line[i] == ' ' && !quoted)
      words.emplace_back();
    else
      words.back() += line[i] == '\\' && i + 1 < line.size() ? line[++i] : line[i];
  }
  return words;
}

bool is_general_option(const std::string& option, const std::string& value, bool negated,
                       std::string_view card) {
  if (option == "-m" || option == "--comment") return true;
  if (option == "-i" || option == "-o") return negated || names_card(value, card);
  if (option == "-p") return negated || value == "tcp" || value == "udp";
  if (option == "--ctstate" || option == "--state")
    return (value.find("NEW") != value.npos) != negated;
  if (option == "--tcp-flags") return !negated && value.ends_with("ACK SYN");  // --syn
  return option == "--dst-type" && value == "LOCAL" && !negated;
}

void set_target(FilterRule& rule, const std::string& target, const Filter& filter) {
  using enum FilterRule::Action;
  if (target == "DROP" || target == "REJECT") rule.action = deny;
  if (target == "LOG" || target == "NFLOG") rule.action = log;
  if (target == "RETURN") rule.action = leave;
  if (filter.chains.contains(target)) rule.targets.push_back(target);
}

// The first two words are -A and the chain.
FilterRule rule_of(const std::vector<std::string>& words, const Filter& filter,
                   std::string_view card) {
  FilterRule rule;
  for (size_t i = 2; i < words.size();) {
    const bool negated = words[i] == "!" && i + 1 < words.size();
    const std::string& option = words[i += negated];
    std::string value = ++i < words.size() && option == "--comment" ? words[i++] : "";
    for (; i < words.size() && !words[i].starts_with('-') && words[i] != "!"; ++i)
      value += (value.empty() ? "" : " ") + words[i];
    if (option == "--comment" && value == admit_comment) return {FilterRule::Action::admit};
    if (option == "-g") rule.action = FilterRule::Action::leave;
    if (option == "-j" || option == "-g") {
      set_target(rule, value, filter);
      return rule;
    }
    rule.general = rule.general && is_general_option(option, value, negated, card);
  }
  return rule;
}

}  // namespace

std::vector<Filter> parse_iptables(const std::string& tool, std::string_view saved,
                                   std::string_view card) {
  std::vector<Filter> filters;
  for (const auto line : split_at(saved, '\n')) {
    if (line.starts_with('*')) filters.push_back({tool, std::string(line.substr(1))});
    const auto words = words_of_rule(line);
    if (filters.empty() || words.size() < 2) continue;
    Filter& filter = filters.back();
    if (words[0].starts_with(':')) {
      const std::string name = words[0].substr(1);
      filter.chains[name] = {name == "INPUT" || name == "FORWARD" || name == "OUTPUT",
                             words[1] == "DROP"};
    } else if (words[0] == "-A") {
      filter.chains[words[1]].rules.push_back(rule_of(words, filter, card));
    }
  }
  return filters;
}

}  // namespace shoal::network
