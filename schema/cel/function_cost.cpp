#include "schema/cel/function_cost.hpp"

#include <algorithm>

#include "schema/base/contains.hpp"

namespace shoal::cel {
namespace {

bool may_be(const StaticType& type, char kind) {
  return type.is_any() || type.kind == kind;
}

FunctionCost reads(const CostRange& size, double times = 1) {
  return {size * (text_cost * times), std::nullopt};
}

// Each element of a list, or each character of a text, is compared once.
FunctionCost search_cost(const CostArgument& target) {
  if (target.type.kind != 'l') return reads(target.size);
  const char element = target.type.content().kind;
  const bool texts = element == 's' || element == 'y';
  const CostRange each =
      CostRange::fixed(1) + (texts ? target.element_size * text_cost : CostRange());
  return {target.size * each, std::nullopt};
}

CostRange regex_match(const CostRange& text, const CostRange& regex) {
  return (text + CostRange::fixed(1)) * text_cost * (regex * regex_cost);
}

// The longest text that replace() can return. Its shortest one does not matter for the limit.
FunctionCost replace_cost(const std::vector<CostArgument>& args) {
  const uint64_t size = args[0].size.max, from = args[1].size.min, to = args[2].size.max;
  uint64_t times = 0, kept = 0;
  if (from == 0) {
    times = CostRange::sum(size, 1);
    kept = size;
  } else if (to <= from) {
    kept = size;
  } else {
    times = CostRange::scaled(size, 1.0 / static_cast<double>(from));
  }
  const uint64_t longest = CostRange::sum(CostRange::product(times, to), kept);
  return {args[0].size * (2 * text_cost), CostRange{0, longest}};
}

FunctionCost split_cost(const std::vector<CostArgument>& args) {
  uint64_t parts = args[0].size.max;
  if (args.size() > 2 && args[2].number) parts = static_cast<uint64_t>(*args[2].number);
  return {args[0].size * (2 * text_cost), CostRange{0, parts}};
}

FunctionCost join_cost(const std::vector<CostArgument>& args) {
  const CostRange count = args[0].size;
  CostRange size = count * args[0].element_size;
  if (args.size() > 1) {
    const CostRange separators{count.min - (count.min > 0), count.max - (count.max > 0)};
    size = size + args[1].size * separators;
  }
  return {size * text_cost, size};
}

// Comparisons of addresses have few bytes to read.
FunctionCost containment_cost(std::string_view name, const CostArgument& arg) {
  const CostRange address{4, 16};
  CostRange cost = (address + address) * text_cost;
  if (name == "containsCIDR") cost = cost + address * text_cost + CostRange::fixed(1);
  if (may_be(arg.type, 's')) cost = cost + arg.size * text_cost;
  return {cost, std::nullopt};
}

// A call that makes a new list, with `factor` steps for each element.
FunctionCost makes_list(const CostRange& size, double factor = 1) {
  constexpr CostRange call_and_list = CostRange::fixed(11);
  return {size * factor + call_and_list, size};
}

uint64_t literal_or(const CostArgument& arg, uint64_t otherwise) {
  return arg.number ? static_cast<uint64_t>(std::max<int64_t>(*arg.number, 0)) : otherwise;
}

std::optional<FunctionCost> list_cost(std::string_view name,
                                      const std::vector<CostArgument>& args) {
  const CostRange size = args[0].size;
  if (name == "reverse") return makes_list(size);
  if (name == "distinct") return makes_list(size * size, 2);
  if (name == "sort") return sort_cost(size, args[0].type.content());
  if (name == "flatten")
    return makes_list(
        size, args.size() > 1 ? static_cast<double>(literal_or(args[1], CostRange::unlimited)) : 1);
  if (name == "slice" && args.size() == 3)
    return makes_list(CostRange::fixed(literal_or(args[2], size.max) - literal_or(args[1], 0)));
  return std::nullopt;
}

FunctionCost member_cost(std::string_view name, const std::vector<CostArgument>& args) {
  const CostArgument& target = args[0];
  if (const auto cost = list_cost(name, args)) return *cost;
  if (is_among(name, {"isSorted", "sum", "max", "min", "indexOf", "lastIndexOf", "includes"}))
    return search_cost(target);
  if (is_among(name, {"lowerAscii", "upperAscii", "substring", "trim"}))
    return {target.size * text_cost, target.size};
  if (name == "replace" && args.size() >= 3) return replace_cost(args);
  if (name == "split") return split_cost(args);
  if (name == "join") return join_cost(args);
  if (name == "format") return reads(target.size);
  if (args.size() < 2) return {};
  if (name == "startsWith" || name == "endsWith") return reads(args[1].size);
  if (name == "contains")
    return {target.size * text_cost * (args[1].size * text_cost), std::nullopt};
  if (name == "matches") return {regex_match(target.size, args[1].size), std::nullopt};
  if (name == "find" || name == "findAll")
    return {regex_match(target.size, args[1].size), CostRange{0, target.size.max}};
  if (name == "containsIP" || name == "containsCIDR") return containment_cost(name, args[1]);
  constexpr double format_regex_size = 128;  // the longest one of a named format
  if (name == "validate")
    return {args[1].size * text_cost * (format_regex_size * regex_cost), std::nullopt};
  return {};
}

FunctionCost membership_cost(const CostArgument& range) {
  const FunctionCost step;
  if (range.type.kind == 'l') return {range.size, std::nullopt};
  return range.type.is_any() ? FunctionCost{range.size | step.cost, std::nullopt} : step;
}

FunctionCost addition_cost(const CostArgument& a, const CostArgument& b) {
  const FunctionCost step;
  const CostRange size = a.size + b.size;
  const StaticType& type = a.type.is_any() ? b.type : a.type;
  if (type.kind == 'l') return {step.cost, size};
  if (type.kind == 's' || type.kind == 'y') return {size * text_cost, size};
  return type.is_any() ? FunctionCost{size * text_cost | step.cost, size} : step;
}

}  // namespace

FunctionCost function_cost(std::string_view name, bool member,
                           const std::vector<CostArgument>& args) {
  if (args.empty()) return {};
  if (member) return member_cost(name, args);
  const CostRange size = args[0].size;
  if (name == "lists.range")
    return makes_list(CostRange::fixed(literal_or(args[0], CostRange::unlimited)));
  if (name.starts_with("sets.") && args.size() == 2)
    return {size * args[1].size * (name == "sets.equivalent" ? 2.0 : 1.0) + CostRange::fixed(1),
            std::nullopt};
  if (name == "url") return {size * text_cost, size};
  if (is_among(name,
               {"ip", "cidr", "isIP", "isCIDR", "quantity", "isQuantity", "semver", "isSemver"}))
    return reads(size);
  if (name == "ip.isCanonical") return reads(size, 2);
  if (name == "matches" && args.size() == 2) return {regex_match(size, args[1].size), std::nullopt};
  if (name == "bytes" && may_be(args[0].type, 's'))
    return {size * text_cost, CostRange{size.min, CostRange::product(size.max, 4)}};
  if (name == "string" && may_be(args[0].type, 'y'))
    return {size * text_cost | CostRange::fixed(1), CostRange{size.min / 4, size.max}};
  if (name == "strings.quote") return {size * text_cost, size * 2.0 + CostRange::fixed(2)};
  return {};
}

// Kubernetes counts the comparisons as the size of the result, too.
FunctionCost sort_cost(const CostRange& count, const StaticType& key) {
  return makes_list(count * count, may_be(key, 's') || may_be(key, 'y') ? 2 + text_cost : 2);
}

FunctionCost operator_cost(std::string_view symbol, const CostArgument& a, const CostArgument& b) {
  const FunctionCost step;
  if (symbol == "in") return membership_cost(b);
  if (symbol == "+") return addition_cost(a, b);

  const bool equality = symbol == "==" || symbol == "!=";
  const bool order = symbol[0] == '<' || symbol[0] == '>';
  if (!equality && !order) return step;
  constexpr std::string_view opaque = "qICUVF";
  if (equality && opaque.find(a.type.kind) != std::string_view::npos) return step;
  const bool texts = may_be(a.type, 's') || may_be(a.type, 'y');
  if (order && !texts) return step;
  // The comparison ends with the shorter value.
  const uint64_t shorter = std::min(a.size.max, b.size.max);
  const CostRange read = CostRange{shorter > 0, shorter} * text_cost;
  return {order && a.type.is_any() ? read | step.cost : read, std::nullopt};
}

}  // namespace shoal::cel
