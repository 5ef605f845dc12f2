// Reads the JSON of `nft list table`.

#include <algorithm>

#include "node/network/firewall/rules/filter.hpp"
#include "schema/base/json/lookup.hpp"

namespace shoal::network {
namespace {

using json::at;
using json::text_at;

// The right side of a match is one value, a list of flags, or a set.
json::Array values_in(const json::Value& right) {
  if (right.is_array()) return right.elements();
  return right.find("set") ? json::list_at(right, "set") : json::Array{right};
}

bool is_general_match(const json::Value& left, const json::Value& right, bool negated,
                      std::string_view card) {
  const auto values = values_in(right);
  const auto has = [&](std::string_view text) {
    return std::ranges::count(values, text, &json::Value::text_or_empty) > 0;
  };
  const std::string meta = text_at(at(left, "meta"), "key");
  if (meta == "iif" || meta == "oif" || meta == "iifname" || meta == "oifname")
    return negated || std::ranges::any_of(values, [&](const json::Value& name) {
             return names_card(name.text_or_empty(), card);
           });
  if (meta == "l4proto" || text_at(at(left, "payload"), "field") == "protocol")
    return negated || has("tcp") || has("udp");
  if (meta == "nfproto") return has("ipv4") != negated;
  if (meta == "pkttype") return has("host") != negated;
  if (text_at(at(left, "ct"), "key") == "state") return has("new") != negated;
  return text_at(at(left, "fib"), "result") == "type" && has("local") && !negated;
}

// Returns false if the statement is not a verdict.
bool add_verdict(const json::Value& statement, FilterRule& rule) {
  using enum FilterRule::Action;
  if (!statement.is_object() || statement.members().empty()) return false;
  const auto& [name, argument] = statement.members().front();
  if (name == "jump" || name == "goto") rule.targets.push_back(text_at(argument, "target"));
  if (name == "drop" || name == "reject")
    rule.action = deny;
  else if (name == "return" || name == "goto")
    rule.action = rule.action == deny ? deny : leave;
  else if (name == "accept" || name == "jump")
    rule.action = rule.action == log ? other : rule.action;
  else
    return false;
  return true;
}

FilterRule rule_in(const json::Value& listed, std::string_view card) {
  FilterRule rule{.handle = json::integer_at(listed, "handle")};
  if (text_at(listed, "comment") == admit_comment) {
    rule.action = FilterRule::Action::admit;
    return rule;
  }
  for (const auto& statement : json::list_at(listed, "expr")) {
    if (const auto* match = statement.find("match")) {
      const bool negated = text_at(*match, "op") == "!=";
      rule.general &= is_general_match(at(*match, "left"), at(*match, "right"), negated, card);
    } else if (const auto* map = statement.find("vmap")) {
      for (const auto& pair : values_in(at(*map, "data")))
        if (pair.is_array() && pair.elements().size() == 2 &&
            is_general_match(at(*map, "key"), pair.elements()[0], false, card))
          add_verdict(pair.elements()[1], rule);
    } else if (statement.find("log")) {
      rule.action = FilterRule::Action::log;
    } else if (!add_verdict(statement, rule) && !statement.find("counter")) {
      rule.general = false;
    }
  }
  return rule;
}

// Names become a part of scripts.
bool is_plain_name(std::string_view name) {
  return std::ranges::all_of(name, [](unsigned char c) {
    return std::isalnum(c) || c == '_' || c == '-' || c == '.' || c == '/';
  });
}

}  // namespace

Result<Filter> parse_nftables(std::string_view listed, std::string_view card) {
  SHOAL_ASSIGN(const auto document, json::parse(listed));
  Filter filter{.tool = "nft"};
  for (const auto& item : json::list_at(document, "nftables")) {
    if (const auto* table = item.find("table")) {
      filter.table = text_at(*table, "family") + " " + text_at(*table, "name");
      filter.locked |= !is_plain_name(text_at(*table, "name"));
    } else if (const auto* described = item.find("chain")) {
      const std::string name = text_at(*described, "name"), hook = text_at(*described, "hook");
      FilterChain& chain = filter.chains[name];
      chain.hooked = text_at(*described, "type") != "nat" &&
                     (hook == "input" || hook == "forward" || hook == "output");
      chain.drops = text_at(*described, "policy") == "drop";
      filter.locked |= chain.hooked && !is_plain_name(name);
    } else if (const auto* rule = item.find("rule")) {
      filter.chains[text_at(*rule, "chain")].rules.push_back(rule_in(*rule, card));
    }
  }
  return filter;
}

}  // namespace shoal::network
