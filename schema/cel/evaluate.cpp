#include "schema/cel/evaluate.hpp"

#include <algorithm>
#include <cmath>

#include "schema/cel/expression.hpp"
#include "schema/cel/fold.hpp"
#include "schema/cel/functions.hpp"
#include "schema/cel/opaque.hpp"
#include "schema/cel/regex.hpp"

namespace shoal::cel {
namespace {

using Kind = Value::Kind;

Value no_overload() {
  return Value::error("no such overload");
}
Value no_key(const Value& key) {
  return Value::error("no such key: " + go_text(key));
}

// The number of values in a JSON tree, but at most `limit`.
int64_t weight_of(const json::Value& tree, int64_t limit) {
  int64_t weight = 1;
  if (tree.is_array())
    for (size_t i = 0; i < tree.elements().size() && weight < limit; ++i)
      weight += weight_of(tree.elements()[i], limit - weight);
  if (tree.is_object())
    for (size_t i = 0; i < tree.members().size() && weight < limit; ++i)
      weight += weight_of(tree.members()[i].value, limit - weight);
  if (tree.is_text()) weight += static_cast<int64_t>(tree.text().size() / 10);
  return weight;
}

int64_t weight_of(const Value& value, int64_t limit) {
  constexpr int64_t bytes_per_unit = 10;
  switch (value.kind()) {
    case Kind::text:
      return static_cast<int64_t>(value.text().size()) / bytes_per_unit;
    case Kind::bytes:
      return static_cast<int64_t>(value.bytes().size()) / bytes_per_unit;
    case Kind::list: {
      const List& list = value.list();
      if (list.tree) return weight_of(*list.tree, limit);
      int64_t weight = static_cast<int64_t>(list.size());
      for (size_t i = 0; i < list.size() && weight < limit; ++i)
        weight += weight_of((*list.owned)[i], limit - weight);
      return weight;
    }
    case Kind::map: {
      const Map& map = value.map();
      if (map.tree) return weight_of(*map.tree, limit);
      int64_t weight = static_cast<int64_t>(map.size());
      for (size_t i = 0; i < map.size() && weight < limit; ++i)
        weight += weight_of((*map.owned)[i].second, limit - weight);
      return weight;
    }
    default:
      return 0;
  }
}

// Returns the smaller weight of two values, in a time that does not depend on the larger one.
int64_t lighter_weight(const Value& a, const Value& b, int64_t limit) {
  for (int64_t bound = 16;; bound *= 4) {
    const int64_t weight = std::min(weight_of(a, bound), weight_of(b, bound));
    if (weight < bound || bound >= limit) return weight;
  }
}

// The cost of compiling the pattern of a call, if it has one, and of the slowest possible match.
int64_t pattern_cost(const std::string& name, const Values& args, RegexCache& regexes) {
  if ((name != "matches" && name != "find" && name != "findAll") || args.size() < 2 ||
      !args[0].is(Kind::text) || !args[1].is(Kind::text))
    return 0;
  const int64_t before = regexes.cost(), bytes = static_cast<int64_t>(args[0].text().size());
  const int64_t instructions = std::max(regexes.get(args[1].text()).get().ProgramSize(), 0);
  // Each search of findAll may read the rest of the text.
  const int64_t searches = name == "findAll" ? 1 + bytes / 500 : 1;
  return regexes.cost() - before + searches * bytes * instructions / 200;
}

// The cost of a call, in addition to its one step.
int64_t call_cost(const std::string& name, const Values& args, int64_t limit) {
  // Only the size of a text needs to be counted, which is fast.
  if (name == "size")
    return args.size() == 1 && args[0].is(Kind::text) ? weight_of(args[0], limit) / 100 : 0;
  int64_t weight = 0;
  for (const Value& arg : args) weight += weight_of(arg, limit);
  // These compare each element with each other.
  if (name == "distinct" || name.starts_with("sets.")) return weight * weight / 8;
  if (name == "check") return weight + access_check_cost;
  if (args.size() < 2 || !args[0].is(Kind::text) || !args[1].is(Kind::text)) return weight;
  // A search may compare each byte of the text with each byte of the pattern.
  const int64_t product = weight_of(args[0], limit) * weight_of(args[1], limit);
  const bool searches = name == "contains" || name == "indexOf" || name == "lastIndexOf" ||
                        name == "replace" || name == "split";
  return weight + (searches ? product / 100 : 0);
}

// Returns the index that a number means, or nothing.
bool is_index(const Value& key, int64_t& index) {
  if (key.is(Kind::integer)) {
    index = key.integer();
    return true;
  }
  if (key.is(Kind::uinteger) && key.uinteger() <= static_cast<uint64_t>(INT64_MAX)) {
    index = static_cast<int64_t>(key.uinteger());
    return true;
  }
  if (!key.is(Kind::number) || std::trunc(key.number()) != key.number() ||
      std::abs(key.number()) > 1e15)
    return false;
  index = static_cast<int64_t>(key.number());
  return true;
}

bool is_alternative(const Part& call) {
  return call.member && call.args.size() == 2 && (call.name == "or" || call.name == "orValue");
}

// The caller must have ruled out "-x", the negation.
bool is_binary_operator(const Part& call) {
  if (call.member) return false;
  return call.name.find_first_of("=<>+-*/%[") != std::string::npos || call.name == "in";
}

}  // namespace

Value Evaluation::run(const Expression& expression, std::span<const Variable> variables,
                      int64_t cost_max) {
  cost_ = 0;
  cost_max_ = cost_max;
  exhausted_ = false;
  std::vector<Scope> scopes;
  scopes.reserve(variables.size());
  for (const Variable& variable : variables)
    scopes.push_back({variable.name, &variable.value, scopes.empty() ? nullptr : &scopes.back()});
  Value result = evaluate(expression.root(), scopes.empty() ? nullptr : &scopes.back());
  return exhausted_ ? Value::error("operation cancelled: actual cost limit exceeded")
                    : std::move(result);
}

bool Evaluation::charge(int64_t units) {
  cost_ += units;
  exhausted_ |= cost_ > cost_max_;
  return !exhausted_;
}

Value Evaluation::evaluate(const Part& part, const Scope* scope) {
  if (exhausted_) return Value::error("");
  switch (part.kind) {
    case Part::Kind::literal:
      return part.literal;
    case Part::Kind::variable:
      return variable(part, scope);
    case Part::Kind::field:
      return field(part, scope);
    case Part::Kind::has:
      return has(part, scope);
    case Part::Kind::call:
      return call(part, scope);
    case Part::Kind::list:
      return list(part, scope);
    case Part::Kind::map:
      return map(part, scope);
    case Part::Kind::opt_map:
    case Part::Kind::opt_flat_map:
      return with_optional(part, scope);
    case Part::Kind::sort_by:
      return sort_by(part, scope);
    default:
      return Fold(*this, part, scope).run();
  }
}

Value Evaluation::variable(const Part& part, const Scope* scope) {
  charge(1);
  for (; scope; scope = scope->outer)
    if (scope->name == part.name) return *scope->value;
  return Value::error("no such attribute(s): " + part.name);
}

Value Evaluation::field(const Part& part, const Scope* scope) {
  const Value target = evaluate(part.args[0], scope);
  if (target.is_error() || !charge(1)) return target;
  if (const auto* access = as<Access>(target)) return access_field(*access, part.name);
  const Value key(part.name);
  if (target.is(Kind::optional)) {
    if (!target.optional()) return target;
    return look_up_optional(*target.optional(), key);
  }
  return part.optional ? look_up_optional(target, key) : look_up(target, key);
}

Value Evaluation::has(const Part& part, const Scope* scope) {
  Value target = evaluate(part.args[0], scope);
  if (target.is_error()) return target;
  if (target.is(Kind::optional)) {
    if (!target.optional()) return false;
    target = Value(*target.optional());
  }
  if (target.is(Kind::list)) return Value::error("unsupported index type 'string' in list");
  Value found;
  return target.is(Kind::map) && find(target.map(), Value(part.name), found);
}

bool Evaluation::find(const Map& map, const Value& key, Value& found) {
  if (!map.tree) {
    charge(static_cast<int64_t>(map.size() / 10));
    for (const auto& [known, value] : *map.owned)
      if (equal(known, key)) {
        found = value;
        return true;
      }
    return false;
  }
  if (!key.is(Kind::text) || !charge(weight_of(key, cost_max_) / 100)) return false;
  const bool escaped = map.type && map.type->cel_kind() == JsonType::Kind::object;
  const std::string name = escaped ? field_name(key.text()) : std::string(key.text());
  constexpr size_t small = 16;
  const json::Value* value =
      map.size() <= small ? map.tree->find(name)
                          : indexes_.try_emplace(map.tree, map.tree).first->second.find(name);
  // A field that is null counts as absent. A value of a map does not.
  if (!value || (escaped && value->is_null())) return false;
  found = Value::of(*value, map.type ? map.type->cel_member(name) : nullptr);
  return true;
}

Value Evaluation::look_up(const Value& range, const Value& key) {
  if (range.is(Kind::list)) {
    int64_t index = 0;
    if (!is_index(key, index))
      return Value::error("unsupported index type '" + std::string(key.type_name()) + "' in list");
    if (index < 0 || index >= static_cast<int64_t>(range.list().size()))
      return Value::error("index out of bounds: " + std::to_string(index));
    return range.list().at(static_cast<size_t>(index));
  }
  Value found;
  if (!range.is(Kind::map)) return no_key(key);
  if (find(range.map(), key, found)) return found;
  return range.map().type == &domain_map_type ? Value(Entries()) : no_key(key);
}

Value Evaluation::look_up_optional(const Value& range, const Value& key) {
  Value value = look_up(range, key);
  return value.is_error() ? Value::none() : Value::some(std::move(value));
}

Value Evaluation::contains(const Value& element, const Value& range) {
  if (range.is(Kind::map)) {
    Value found;
    return find(range.map(), element, found);
  }
  if (!range.is(Kind::list)) return no_overload();
  const List& list = range.list();
  charge(weight_of(range, cost_max_) / 10);
  for (size_t i = 0; i < list.size(); ++i)
    if (equal(element, list.at(i))) return true;
  return false;
}

Value Evaluation::operate(std::string_view symbol, const Value& a, const Value& b) {
  if (symbol == "in") return contains(a, b);
  if (symbol == "[?]" || symbol == "[]") {
    if (a.is(Kind::optional)) return a.optional() ? look_up_optional(*a.optional(), b) : a;
    return symbol == "[]" ? look_up(a, b) : look_up_optional(a, b);
  }
  if (!charge(lighter_weight(a, b, cost_max_) / 10)) return {};
  if (symbol == "==") return equal(a, b);
  if (symbol == "!=") return !equal(a, b);
  if (symbol[0] != '<' && symbol[0] != '>') {
    charge((weight_of(a, cost_max_) + weight_of(b, cost_max_)) / 10);
    return exhausted_ ? Value() : calculate(symbol[0], a, b);
  }
  const Order order = compare(a, b);
  const bool comparable = a.kind() == b.kind() || order != Order::unordered;
  if (!comparable || a.is(Kind::list) || a.is(Kind::map) || a.is(Kind::null)) return no_overload();
  if (order == Order::equal) return symbol.size() == 2;
  return order == (symbol[0] == '<' ? Order::less : Order::greater);
}

// || and && need only one operand that decides; then errors of the others do not matter.
Value Evaluation::logical(const Part& part, const Scope* scope) {
  const bool deciding = part.name == "||";
  Value failure;
  for (const Part& arg : part.args) {
    Value value = evaluate(arg, scope);
    if (exhausted_) return value;
    if (value.is(Kind::boolean) && value.boolean() == deciding) return value;
    if (!value.is(Kind::boolean) && !failure.is_error())
      failure = value.is_error() ? std::move(value) : no_overload();
  }
  return failure.is_error() ? failure : Value(!deciding);
}

Value Evaluation::conditional(const Part& part, const Scope* scope) {
  const Value condition = evaluate(part.args[0], scope);
  if (condition.is_error()) return condition;
  if (!condition.is(Kind::boolean)) return no_overload();
  return evaluate(part.args[condition.boolean() ? 1 : 2], scope);
}

// The argument of or() and orValue() is evaluated only if the receiver has no value.
Value Evaluation::alternative(const Part& part, const Scope* scope) {
  const Value receiver = evaluate(part.args[0], scope);
  if (receiver.is_error()) return receiver;
  if (!receiver.is(Kind::optional)) return no_overload();
  if (!receiver.optional()) return evaluate(part.args[1], scope);
  return part.name == "or" ? receiver : Value(*receiver.optional());
}

Value Evaluation::call(const Part& part, const Scope* scope) {
  const std::string& name = part.name;
  if (!part.member && (name == "&&" || name == "||")) return logical(part, scope);
  if (!part.member && name == "?:") return conditional(part, scope);
  if (is_alternative(part)) return alternative(part, scope);

  Values args;
  args.reserve(part.args.size());
  for (const Part& arg : part.args) {
    args.push_back(evaluate(arg, scope));
    if (args.back().is_error()) return args.back();
  }
  if (!charge(1)) return {};
  if (!part.member && args.size() == 1 && name == "!")
    return args[0].is(Kind::boolean) ? Value(!args[0].boolean()) : no_overload();
  if (!part.member && name == "-x") return negate(args[0]);
  if (is_binary_operator(part)) return operate(name, args[0], args[1]);
  if (!charge(call_cost(name, args, cost_max_)) || !charge(pattern_cost(name, args, regexes_)))
    return {};
  return call_function(name, part.member, args, regexes_);
}

Value Evaluation::list(const Part& part, const Scope* scope) {
  charge(10);
  Values elements;
  for (size_t i = 0; i < part.args.size(); ++i) {
    Value element = evaluate(part.args[i], scope);
    if (element.is_error()) return element;
    if (!part.optional_args[i]) {
      elements.push_back(std::move(element));
      continue;
    }
    if (!element.is(Kind::optional)) return no_overload();
    if (element.optional()) elements.push_back(*element.optional());
  }
  return elements;
}

Value Evaluation::map(const Part& part, const Scope* scope) {
  charge(30);
  Entries entries;
  for (size_t i = 0; i < part.args.size(); i += 2) {
    Value key = evaluate(part.args[i], scope);
    if (key.is_error()) return key;
    Value value = evaluate(part.args[i + 1], scope);
    if (value.is_error()) return value;
    if (part.optional_args[i / 2]) {
      if (!value.is(Kind::optional)) return no_overload();
      if (!value.optional()) continue;
      value = Value(*value.optional());
    }
    const auto known =
        std::ranges::find_if(entries, [&](const auto& entry) { return equal(entry.first, key); });
    if (known == entries.end())
      entries.emplace_back(std::move(key), std::move(value));
    else
      known->second = std::move(value);
  }
  return entries;
}

Value Evaluation::with_optional(const Part& part, const Scope* scope) {
  const Value target = evaluate(part.args[0], scope);
  if (target.is_error()) return target;
  if (!target.is(Kind::optional))
    return Value::error("no such overload: hasValue(" + std::string(target.type_name()) + ")");
  if (!target.optional()) return target;
  const Scope inner{part.name, target.optional(), scope};
  Value result = evaluate(part.args[1], &inner);
  return result.is_error() || part.kind == Part::Kind::opt_flat_map ? result : Value::some(result);
}

Value Evaluation::sort_by(const Part& part, const Scope* scope) {
  const Value range = evaluate(part.args[0], scope);
  if (range.is_error()) return range;
  if (!range.is(Kind::list)) return no_overload();
  Entries keyed;
  for (size_t i = 0; i < range.list().size() && charge(10); ++i) {
    Value element = range.list().at(i);
    const Scope inner{part.name, &element, scope};
    Value key = evaluate(part.args[1], &inner);
    if (key.is_error()) return key;
    keyed.emplace_back(std::move(key), std::move(element));
  }
  for (const auto& [key, element] : keyed)
    if (compare(key, keyed[0].first) == Order::unordered)
      return Value::error("list elements must be comparable");
  std::ranges::stable_sort(
      keyed, [](const auto& a, const auto& b) { return compare(a.first, b.first) == Order::less; });
  Values sorted;
  for (auto& [key, element] : keyed) sorted.push_back(std::move(element));
  return sorted;
}

}  // namespace shoal::cel
