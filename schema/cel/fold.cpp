#include "schema/cel/fold.hpp"

#include <algorithm>

#include "schema/cel/functions.hpp"

namespace shoal::cel {
namespace {

using Kind = Value::Kind;

std::string_view go_type(const Value& value) {
  constexpr std::string_view names[] = {"Null",  "Bool", "Int", "Uint",      "Double",  "String",
                                        "Bytes", "List", "Map", "Timestamp", "Duration"};
  const auto kind = static_cast<size_t>(value.kind());
  return kind < std::size(names) ? names[kind] : value.type_name();
}

}  // namespace

Value Fold::run() {
  const Value range = evaluation_.evaluate(part_.args[0], scope_);
  if (range.is_error()) return range;
  const bool pairs = !part_.second_name.empty();
  if (range.is(Kind::list)) {
    const List& list = range.list();
    for (size_t i = 0; i < list.size(); ++i) {
      const Value element = list.at(i);
      const bool more =
          pairs ? visit(Value(static_cast<int64_t>(i)), &element) : visit(element, nullptr);
      if (!more) break;
    }
  } else if (range.is(Kind::map)) {
    const Map& map = range.map();
    for (size_t i = 0; i < map.size(); ++i) {
      const Value value = pairs ? map.value(i) : Value();
      if (!visit(map.key(i), pairs ? &value : nullptr)) break;
    }
  } else {
    return Value::error("got 'types." + std::string(go_type(range)) + "', expected iterable type");
  }
  return result();
}

bool Fold::visit(const Value& first, const Value* second) {
  if (!evaluation_.charge(3)) return false;
  const Evaluation::Scope one{part_.name, &first, scope_};
  const Evaluation::Scope two{part_.second_name, second, &one};
  const Evaluation::Scope* scope = second ? &two : &one;
  const bool transforms = part_.kind == Part::Kind::transform_list ||
                          part_.kind == Part::Kind::transform_map ||
                          part_.kind == Part::Kind::transform_map_entry;
  if (transforms && part_.args.size() == 2) return add(first, scope);
  const Value condition = evaluation_.evaluate(part_.args[1], scope);
  if (part_.kind == Part::Kind::all || part_.kind == Part::Kind::exists) return test(condition);
  if (condition.is_error()) return fail(condition);
  if (!condition.is(Kind::boolean)) return fail(Value::error("no such overload"));
  if (!condition.boolean()) return true;
  if (transforms) return add(first, scope);
  ++matches_;
  if (part_.kind == Part::Kind::filter) {
    evaluation_.charge(10);
    elements_.push_back(second ? *second : first);
  }
  return true;
}

// An error matters only if no element decides the result.
bool Fold::test(const Value& result) {
  const bool deciding = part_.kind == Part::Kind::exists;
  if (result.is(Kind::boolean)) {
    decided_ = result.boolean() == deciding;
    return !decided_;
  }
  if (!error_.is_error()) error_ = result.is_error() ? result : Value::error("no such overload");
  return true;
}

bool Fold::add(const Value& key, const Evaluation::Scope* scope) {
  Value result = evaluation_.evaluate(part_.args.back(), scope);
  if (result.is_error()) return fail(std::move(result));
  if (part_.kind == Part::Kind::transform_map_entry) return add_entries(result);
  evaluation_.charge(part_.kind == Part::Kind::transform_list ? 10 : 1);
  if (part_.kind == Part::Kind::transform_list)
    elements_.push_back(std::move(result));
  else
    entries_.emplace_back(key, std::move(result));
  return true;
}

bool Fold::add_entries(const Value& result) {
  if (!result.is(Kind::map)) return fail(Value::error("no such overload"));
  const Map& map = result.map();
  for (size_t i = 0; i < map.size(); ++i) {
    const Value key = map.key(i);
    if (!evaluation_.charge(static_cast<int64_t>(entries_.size() / 10))) return false;
    if (std::ranges::any_of(entries_, [&](const auto& e) { return equal(e.first, key); }))
      return fail(Value::error("insert failed: key " + go_text(key) + " already exists"));
    entries_.emplace_back(key, map.value(i));
  }
  return true;
}

bool Fold::fail(Value error) {
  error_ = std::move(error);
  return false;
}

Value Fold::result() {
  if (part_.kind == Part::Kind::all || part_.kind == Part::Kind::exists) {
    const bool exists = part_.kind == Part::Kind::exists;
    if (decided_) return exists;
    return error_.is_error() ? error_ : Value(!exists);
  }
  if (error_.is_error()) return error_;
  switch (part_.kind) {
    case Part::Kind::exists_one:
      return matches_ == 1;
    case Part::Kind::transform_map:
    case Part::Kind::transform_map_entry:
      return std::move(entries_);
    default:
      return std::move(elements_);
  }
}

}  // namespace shoal::cel
