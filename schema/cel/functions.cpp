#include "schema/cel/functions.hpp"

#include <algorithm>
#include <array>

#include "schema/cel/chars.hpp"
#include "schema/cel/opaque.hpp"
#include "schema/cel/regex.hpp"

namespace shoal::cel {
namespace {

using Kind = Value::Kind;

// Letters for the types of arguments.
bool is_type(const Value& value, char letter) {
  switch (letter) {
    case '*':
      return true;
    case 'b':
      return value.is(Kind::boolean);
    case 'i':
      return value.is(Kind::integer);
    case 'u':
      return value.is(Kind::uinteger);
    case 'd':
      return value.is(Kind::number);
    case 's':
      return value.is(Kind::text);
    case 'y':
      return value.is(Kind::bytes);
    case 'l':
      return value.is(Kind::list);
    case 'm':
      return value.is(Kind::map);
    case 't':
      return value.is(Kind::timestamp);
    case 'D':
      return value.is(Kind::duration);
    case 'T':
      return value.is(Kind::type);
    case 'o':
      return value.is(Kind::optional);
    case 'q':
      return as<api::Quantity>(value);
    case 'I':
      return as<Ip>(value);
    case 'C':
      return as<Cidr>(value);
    case 'U':
      return as<Url>(value);
    case 'V':
      return as<Semver>(value);
    case 'F':
      return as<Format>(value);
    case 'A':
    case 'P':
    case 'G':
    case 'R':
      return as<Access>(value) && as<Access>(value)->stage == Access::Stage{letter};
    case 'Z':
      return as<AccessAnswer>(value);
    default:
      return false;
  }
}

bool fits(const Function& function, std::string_view name, bool member, Args args) {
  if (function.member != member || function.name != name || function.types.size() != args.size())
    return false;
  for (size_t i = 0; i < args.size(); ++i)
    if (!is_type(args[i], function.types[i])) return false;
  return true;
}

Value no_overload(std::string_view name, Args args) {
  // The standard functions for text have shorter error messages than all others.
  for (std::string_view brief : {"startsWith", "endsWith", "contains", "matches"})
    if (name == brief) return Value::error("no such overload");
  std::string words = "no such overload: " + std::string(name);
  if (name == "size") return Value::error(std::move(words));
  words += '(';
  for (const Value& arg : args) {
    if (&arg != args.data()) words += ", ";
    words += arg.type_name();
  }
  return Value::error(words + ")");
}

}  // namespace

std::array<std::span<const Function>, 11> function_tables() {
  return {conversion_functions(), text_functions(),     time_functions(),    list_functions(),
          optional_functions(),   quantity_functions(), address_functions(), url_functions(),
          version_functions(),    format_functions(),   access_functions()};
}

const Regex& RegexCache::get(std::string_view pattern) {
  constexpr size_t known_max = 100;
  if (const auto at = known_.find(pattern); at != known_.end()) return *at->second;
  if (known_.size() >= known_max) known_.clear();
  const auto regex = std::make_shared<const Regex>(pattern);
  cost_ += regex->cost();
  return *known_.emplace(pattern, regex).first->second;
}

Value call_function(std::string_view name, bool member, Args args, RegexCache& regexes) {
  for (std::span<const Function> table : function_tables())
    for (const Function& function : table) {
      if (!fits(function, name, member, args)) continue;
      if (!function.match) return function.call(args);
      const Regex& regex = regexes.get(args[1].text());
      return regex.error().empty() ? function.match(args, regex) : Value::error(regex.error());
    }
  return no_overload(name, args);
}

bool is_function(std::string_view name) {
  if (name.find('.') == std::string_view::npos) return false;
  for (std::span<const Function> table : function_tables())
    for (const Function& function : table)
      if (!function.member && function.name == name) return true;
  return false;
}

bool has_function(std::string_view name, bool member) {
  if (member && (name == "or" || name == "orValue")) return true;
  const bool is_operator = !name.empty() && !is_letter(name[0]) && name[0] != '_';
  if (!member && (is_operator || name == "in")) return true;
  for (std::span<const Function> table : function_tables())
    for (const Function& function : table)
      if (function.member == member && function.name == name) return true;
  return false;
}

std::string_view type_named(std::string_view name) {
  constexpr std::string_view names[] = {"int",
                                        "uint",
                                        "double",
                                        "bool",
                                        "string",
                                        "bytes",
                                        "list",
                                        "map",
                                        "null_type",
                                        "type",
                                        "optional_type",
                                        "google.protobuf.Timestamp",
                                        "google.protobuf.Duration",
                                        "net.IP",
                                        "net.CIDR",
                                        "kubernetes.Quantity",
                                        "kubernetes.URL",
                                        "kubernetes.Semver",
                                        "kubernetes.NamedFormat"};
  const auto at = std::ranges::find(names, name);
  return at == std::end(names) ? std::string_view() : *at;
}

}  // namespace shoal::cel
