#include "schema/cel/functions.hpp"

#include <limits>
#include <map>

namespace shoal::cel {
namespace {

using Kind = Value::Kind;

constexpr int64_t second_ns = 1'000'000'000;

Value no_overload(char symbol) {
  if (symbol == '%') return Value::error("no such overload: _%_");
  return Value::error("no such overload");
}

template <class Integer>
Value calculate_integers(char symbol, Integer a, Integer b) {
  Integer result = 0;
  bool overflow = false;
  if ((symbol == '/' || symbol == '%') && b == 0)
    return Value::error(symbol == '/' ? "division by zero" : "modulus by zero");
  // The lowest integer has no positive counterpart.
  const bool lowest = std::is_signed_v<Integer> && a == std::numeric_limits<Integer>::min() &&
                      b == static_cast<Integer>(-1);
  switch (symbol) {
    case '+':
      overflow = __builtin_add_overflow(a, b, &result);
      break;
    case '-':
      overflow = __builtin_sub_overflow(a, b, &result);
      break;
    case '*':
      overflow = __builtin_mul_overflow(a, b, &result);
      break;
    case '/':
      overflow = lowest;
      if (!overflow) result = a / b;
      break;
    default:
      overflow = lowest;
      if (!overflow) result = a % b;
  }
  if (!overflow) return result;
  return Value::error(std::is_signed_v<Integer> ? "integer overflow" : "unsigned integer overflow");
}

Value calculate_numbers(char symbol, double a, double b) {
  switch (symbol) {
    case '+':
      return a + b;
    case '-':
      return a - b;
    case '*':
      return a * b;
    case '/':
      return a / b;
    default:
      return no_overload(symbol);
  }
}

// Elements that a set already contains are not added. Elements of a map replace those with the same
// keys.
Value merge(const List& a, const List& b) {
  Values merged;
  std::map<std::string, size_t> places;
  for (const List* list : {&a, &b})
    for (size_t i = 0; i < list->size(); ++i) {
      Value next = list->at(i);
      const auto [at, added] = places.emplace(identity_of(next, *a.type), merged.size());
      added ? merged.push_back(std::move(next)) : void(merged[at->second] = std::move(next));
    }
  return merged;
}

Value add_lists(const List& a, const List& b) {
  if (a.type && a.type->cel_list_kind() != JsonType::ListKind::atomic) return merge(a, b);
  Values elements;
  elements.reserve(a.size() + b.size());
  for (size_t i = 0; i < a.size(); ++i) elements.push_back(a.at(i));
  for (size_t i = 0; i < b.size(); ++i) elements.push_back(b.at(i));
  return elements;
}

Value move_time(Timestamp time, int64_t nanos) {
  // The years 1 to 9999.
  constexpr int64_t begin_s = -62'135'596'800, end_s = 253'402'300'800;
  time.seconds += nanos / second_ns;
  time.nanos += static_cast<int32_t>(nanos % second_ns);
  if (time.nanos < 0) {
    --time.seconds;
    time.nanos += second_ns;
  }
  if (time.nanos >= second_ns) {
    ++time.seconds;
    time.nanos -= second_ns;
  }
  if (time.seconds < begin_s || time.seconds >= end_s) return Value::error("timestamp overflow");
  return time;
}

Value calculate_times(char symbol, const Value& a, const Value& b) {
  const bool plus = symbol == '+';
  if (symbol != '+' && symbol != '-') return no_overload(symbol);
  if (a.is(Kind::duration) && b.is(Kind::duration)) {
    const Value sum = calculate_integers(symbol, a.duration().nanos, b.duration().nanos);
    return sum.is_error() ? sum : Value(Duration{sum.integer()});
  }
  if (a.is(Kind::timestamp) && b.is(Kind::duration))
    return move_time(a.timestamp(), plus ? b.duration().nanos : -b.duration().nanos);
  if (plus && a.is(Kind::duration) && b.is(Kind::timestamp))
    return move_time(b.timestamp(), a.duration().nanos);
  if (plus || !a.is(Kind::timestamp) || !b.is(Kind::timestamp)) return no_overload(symbol);
  int64_t nanos = 0;
  const int64_t seconds = a.timestamp().seconds - b.timestamp().seconds;
  if (__builtin_mul_overflow(seconds, second_ns, &nanos) ||
      __builtin_add_overflow(nanos, int64_t{a.timestamp().nanos} - b.timestamp().nanos, &nanos))
    return Value::error("integer overflow");
  return Duration{nanos};
}

}  // namespace

Value calculate(char symbol, const Value& a, const Value& b) {
  if (a.is(Kind::timestamp) || a.is(Kind::duration)) return calculate_times(symbol, a, b);
  if (symbol == '+' && a.is(Kind::map)) return Value::error("no such overload: _+_");
  if (a.kind() != b.kind()) return no_overload(symbol);
  switch (a.kind()) {
    case Kind::integer:
      return calculate_integers(symbol, a.integer(), b.integer());
    case Kind::uinteger:
      return calculate_integers(symbol, a.uinteger(), b.uinteger());
    case Kind::number:
      return calculate_numbers(symbol, a.number(), b.number());
    case Kind::text:
      return symbol == '+' ? Value(std::string(a.text()).append(b.text())) : no_overload(symbol);
    case Kind::bytes:
      return symbol == '+' ? Value(Bytes{Text(std::string(a.bytes()).append(b.bytes()))})
                           : no_overload(symbol);
    case Kind::list:
      return symbol == '+' ? add_lists(a.list(), b.list()) : no_overload(symbol);
    default:
      return no_overload(symbol);
  }
}

Value negate(const Value& value) {
  if (value.is(Kind::number)) return -value.number();
  if (value.is(Kind::duration)) {
    const Value nanos = negate(Value(value.duration().nanos));
    return nanos.is_error() ? nanos : Value(Duration{nanos.integer()});
  }
  if (!value.is(Kind::integer)) return Value::error("no such overload");
  return calculate_integers<int64_t>('-', 0, value.integer());
}

}  // namespace shoal::cel
