// Functions of lists and sets.

#include <algorithm>

#include "schema/cel/functions.hpp"
#include "schema/cel/opaque.hpp"

namespace shoal::cel {
namespace {

using Kind = Value::Kind;

Values elements_of(const Value& list) {
  Values elements;
  elements.reserve(list.list().size());
  for (size_t i = 0; i < list.list().size(); ++i) elements.push_back(list.list().at(i));
  return elements;
}

Value is_sorted(Args args) {
  const List& list = args[0].list();
  for (size_t i = 1; i < list.size(); ++i) {
    const Order order = compare(list.at(i - 1), list.at(i));
    if (order == Order::unordered) return Value::error("no such overload");
    if (order == Order::greater) return false;
  }
  return true;
}

Value sum(Args args) {
  const List& list = args[0].list();
  if (list.size() == 0) return 0;
  Value total = list.at(0);
  for (size_t i = 1; i < list.size() && !total.is_error(); ++i)
    total = calculate('+', total, list.at(i));
  return total;
}

Value best_of(const List& list, Order wanted, std::string_view name) {
  if (list.size() == 0) return Value::error(std::string(name) + " called on empty list");
  Value best = list.at(0);
  for (size_t i = 1; i < list.size(); ++i) {
    const Value next = list.at(i);
    const Order order = compare(next, best);
    if (order == Order::unordered) return Value::error("no such overload");
    if (order == wanted) best = next;
  }
  return best;
}
Value min(Args args) {
  return best_of(args[0].list(), Order::less, "min");
}
Value max(Args args) {
  return best_of(args[0].list(), Order::greater, "max");
}

Value index_of_element(Args args) {
  const List& list = args[0].list();
  for (size_t i = 0; i < list.size(); ++i)
    if (equal(list.at(i), args[1])) return static_cast<int64_t>(i);
  return -1;
}
Value last_index_of_element(Args args) {
  const List& list = args[0].list();
  for (size_t i = list.size(); i > 0; --i)
    if (equal(list.at(i - 1), args[1])) return static_cast<int64_t>(i - 1);
  return -1;
}
Value includes(Args args) {
  return index_of_element(args).integer() >= 0;
}

Value sort(Args args) {
  Values elements = elements_of(args[0]);
  for (const Value& element : elements)
    if (compare(element, elements[0]) == Order::unordered)
      return Value::error("list elements must be comparable");
  std::ranges::stable_sort(
      elements, [](const Value& a, const Value& b) { return compare(a, b) == Order::less; });
  return elements;
}

Value distinct(Args args) {
  Values found;
  for (Value& element : elements_of(args[0]))
    if (std::ranges::none_of(found, [&](const Value& known) { return equal(known, element); }))
      found.push_back(std::move(element));
  return found;
}

Value reverse(Args args) {
  Values elements = elements_of(args[0]);
  std::ranges::reverse(elements);
  return elements;
}

Value slice(Args args) {
  const auto size = static_cast<int64_t>(args[0].list().size());
  const int64_t begin = args[1].integer(), end = args[2].integer();
  const std::string call =
      "cannot slice(" + std::to_string(begin) + ", " + std::to_string(end) + "), ";
  if (begin < 0 || end < 0) return Value::error(call + "negative indexes not supported");
  if (begin > end)
    return Value::error(call + "start index must be less than or equal to end index");
  if (end > size) return Value::error(call + "list is length " + std::to_string(size));
  Values part;
  for (int64_t i = begin; i < end; ++i) part.push_back(args[0].list().at(static_cast<size_t>(i)));
  return part;
}

void flatten_into(const List& list, int64_t depth, Values& flat) {
  for (size_t i = 0; i < list.size(); ++i) {
    Value element = list.at(i);
    if (depth > 0 && element.is(Kind::list))
      flatten_into(element.list(), depth - 1, flat);
    else
      flat.push_back(std::move(element));
  }
}
Value flatten(Args args) {
  const int64_t depth = args.size() > 1 ? args[1].integer() : 1;
  if (depth < 0) return Value::error("level must be non-negative");
  Values flat;
  flatten_into(args[0].list(), depth, flat);
  return flat;
}

Value range(Args args) {
  constexpr int64_t range_max = 100'000;
  if (args[0].integer() > range_max) return Value::error("range is too large");
  Values numbers;
  for (int64_t i = 0; i < args[0].integer(); ++i) numbers.emplace_back(i);
  return numbers;
}

Value first(Args args) {
  return args[0].list().size() == 0 ? Value::none() : Value::some(args[0].list().at(0));
}
Value last(Args args) {
  const size_t size = args[0].list().size();
  return size == 0 ? Value::none() : Value::some(args[0].list().at(size - 1));
}

bool has_all(const Value& list, const Value& wanted) {
  const Values elements = elements_of(list);
  return std::ranges::all_of(elements_of(wanted), [&](const Value& value) {
    return std::ranges::any_of(elements, [&](const Value& e) { return equal(e, value); });
  });
}
Value set_contains(Args args) {
  return has_all(args[0], args[1]);
}
Value set_equivalent(Args args) {
  return has_all(args[0], args[1]) && has_all(args[1], args[0]);
}
Value set_intersects(Args args) {
  const Values elements = elements_of(args[0]);
  return std::ranges::any_of(elements_of(args[1]), [&](const Value& value) {
    return std::ranges::any_of(elements, [&](const Value& e) { return equal(e, value); });
  });
}

constexpr Function list_table[] = {{"isSorted", true, "l", is_sorted, "b"},
                                   {"sum", true, "l", sum, "e"},
                                   {"min", true, "l", min, "e"},
                                   {"max", true, "l", max, "e"},
                                   {"indexOf", true, "l*", index_of_element, "i"},
                                   {"lastIndexOf", true, "l*", last_index_of_element, "i"},
                                   {"includes", true, "l*", includes, "b"},
                                   {"sort", true, "l", sort, "0"},
                                   {"distinct", true, "l", distinct, "0"},
                                   {"reverse", true, "l", reverse, "0"},
                                   {"slice", true, "lii", slice, "0"},
                                   {"flatten", true, "l", flatten, "l"},
                                   {"flatten", true, "li", flatten, "l"},
                                   {"lists.range", false, "i", range, "li"},
                                   {"first", true, "l", first, "oe"},
                                   {"last", true, "l", last, "oe"},
                                   {"sets.contains", false, "ll", set_contains, "b"},
                                   {"sets.equivalent", false, "ll", set_equivalent, "b"},
                                   {"sets.intersects", false, "ll", set_intersects, "b"}};

bool is_zero(const Value& value) {
  switch (value.kind()) {
    case Kind::null:
      return true;
    case Kind::boolean:
      return !value.boolean();
    case Kind::integer:
    case Kind::uinteger:
    case Kind::number:
      return to_double(value) == 0;
    case Kind::text:
      return value.text().empty();
    case Kind::bytes:
      return value.bytes().empty();
    case Kind::list:
      return value.list().size() == 0;
    case Kind::map:
      return value.map().size() == 0;
    case Kind::duration:
      return value.duration().nanos == 0;
    case Kind::optional:
      return value.optional() == nullptr;
    default:
      return false;
  }
}

Value optional_of(Args args) {
  return Value::some(args[0]);
}
Value optional_of_non_zero(Args args) {
  return is_zero(args[0]) ? Value::none() : Value::some(args[0]);
}
Value optional_none(Args) {
  return Value::none();
}
Value has_value(Args args) {
  return args[0].optional() != nullptr;
}
Value value_of(Args args) {
  const Value* value = args[0].optional();
  return value ? *value : Value::error("optional.none() dereference");
}

// or() and orValue() are parts of the evaluator, because they may skip their argument.
constexpr Function optional_table[] = {
    {"optional.of", false, "*", optional_of, "o0"},
    {"optional.ofNonZeroValue", false, "*", optional_of_non_zero, "o0"},
    {"optional.none", false, "", optional_none, "o*"},
    {"hasValue", true, "o", has_value, "b"},
    {"value", true, "o", value_of, "e"}};

}  // namespace

std::span<const Function> list_functions() {
  return list_table;
}
std::span<const Function> optional_functions() {
  return optional_table;
}

}  // namespace shoal::cel
