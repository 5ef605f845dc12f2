#include "schema/cel/value.hpp"

#include <algorithm>
#include <cmath>
#include <compare>

#include "schema/base/base64.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/cel/chars.hpp"
#include "schema/cel/opaque.hpp"
#include "schema/cel/time_text.hpp"

namespace shoal::cel {

using Kind = Value::Kind;

size_t List::size() const {
  return tree ? tree->elements().size() : owned->size();
}
Value List::at(size_t i) const {
  return tree ? Value::of(tree->elements()[i], type ? type->cel_element() : nullptr) : (*owned)[i];
}
size_t Map::size() const {
  return tree ? tree->members().size() : owned->size();
}
Value Map::key(size_t i) const {
  return tree ? Value(Text::borrowed(tree->members()[i].key)) : (*owned)[i].first;
}
Value Map::value(size_t i) const {
  if (!tree) return (*owned)[i].second;
  const json::Member& member = tree->members()[i];
  return Value::of(member.value, type ? type->cel_member(member.key) : nullptr);
}

namespace {

// Accepts both alphabets, and ignores everything from the first other character on.
std::string decode_any_base64(std::string_view text) {
  std::string digits(text.begin(), std::ranges::find_if_not(text, [](char c) {
                       return is_letter(c) || is_digit(c) || c == '+' || c == '/' || c == '-' ||
                              c == '_';
                     }));
  std::ranges::replace(digits, '-', '+');
  std::ranges::replace(digits, '_', '/');
  if (digits.size() % 4 == 1) digits.pop_back();  // six bits are not a byte
  digits.append((4 - digits.size() % 4) % 4, '=');
  return decode_base64(digits).value();
}

Value of_text(std::string_view text, JsonType::Kind kind) {
  const auto invalid = [&](const std::string& what) {
    return Value::error("Invalid " + what + " " + std::string(text));
  };
  switch (kind) {
    case JsonType::Kind::bytes:
      return Bytes{Text(decode_any_base64(text))};
    case JsonType::Kind::date: {
      const auto date = parse_date(text);
      return date ? Value(*date) : invalid("date formatted string");
    }
    case JsonType::Kind::date_time: {
      const auto time = parse_timestamp(text);
      return time ? Value(*time) : invalid("date-time formatted string");
    }
    case JsonType::Kind::duration: {
      const auto duration = parse_worded_duration(text);
      return duration ? Value(*duration) : invalid("duration");
    }
    default:
      return Text::borrowed(text);
  }
}

bool is_number(const Value& value) {
  return value.is(Kind::integer) || value.is(Kind::uinteger) || value.is(Kind::number);
}

Order order_of(std::partial_ordering order) {
  return order < 0    ? Order::less
         : order > 0  ? Order::greater
         : order == 0 ? Order::equal
                      : Order::unordered;
}

// Compares an integer with a floating-point number without losing digits.
template <class Integer>
Order compare_mixed(Integer a, double b) {
  constexpr double end = std::is_signed_v<Integer> ? 9223372036854775808.0 : 18446744073709551616.0;
  constexpr double begin = std::is_signed_v<Integer> ? -end : 0;
  if (std::isnan(b)) return Order::unordered;
  if (b >= end) return Order::less;
  if (b < begin) return Order::greater;
  const double whole = std::floor(b);
  const auto integer = static_cast<Integer>(whole);
  if (a != integer) return a < integer ? Order::less : Order::greater;
  return b > whole ? Order::less : Order::equal;
}

Order reversed(Order order) {
  return order == Order::unordered ? order : static_cast<Order>(-static_cast<int>(order));
}

Order compare_numbers(const Value& a, const Value& b) {
  if (b.is(Kind::number) && !a.is(Kind::number))
    return a.is(Kind::integer) ? compare_mixed(a.integer(), b.number())
                               : compare_mixed(a.uinteger(), b.number());
  if (a.is(Kind::number))
    return b.is(Kind::number) ? order_of(a.number() <=> b.number())
                              : reversed(compare_numbers(b, a));
  if (a.kind() == b.kind())
    return order_of(a.is(Kind::integer) ? a.integer() <=> b.integer()
                                        : a.uinteger() <=> b.uinteger());
  if (a.is(Kind::uinteger)) return reversed(compare_numbers(b, a));
  if (a.integer() < 0) return Order::less;
  return order_of(static_cast<uint64_t>(a.integer()) <=> b.uinteger());
}

JsonType::ListKind list_kind(const List& list) {
  return list.type ? list.type->cel_list_kind() : JsonType::ListKind::atomic;
}

}  // namespace

std::string identity_of(const Value& element, const JsonType& list) {
  if (list.cel_list_kind() == JsonType::ListKind::set || !element.is(Kind::map))
    return describe(element);
  std::string identity;
  for (const std::string& name : list.cel_list_keys()) {
    const json::Value* tree = element.map().tree;
    const json::Value* key = tree ? tree->find(name) : nullptr;
    identity += key ? json::print(*key) + "," : ",";
  }
  return identity;
}

namespace {

// Elements of sets and maps are found by their identity, in any order.
bool equal_unordered(const List& a, const List& b) {
  std::vector<std::pair<std::string, Value>> known, other;
  for (size_t i = 0; i < a.size(); ++i) known.emplace_back(identity_of(a.at(i), *a.type), a.at(i));
  for (size_t i = 0; i < b.size(); ++i) other.emplace_back(identity_of(b.at(i), *a.type), b.at(i));
  const auto identity = &std::pair<std::string, Value>::first;
  std::ranges::sort(known, {}, identity);
  std::ranges::sort(other, {}, identity);
  return std::ranges::equal(known, other, [](const auto& x, const auto& y) {
    return x.first == y.first && equal(x.second, y.second);
  });
}

bool equal_lists(const List& a, const List& b) {
  if (a.tree && b.tree && *a.tree == *b.tree) return true;
  if (a.size() != b.size()) return false;
  if (list_kind(a) != JsonType::ListKind::atomic) return equal_unordered(a, b);
  if (list_kind(b) != JsonType::ListKind::atomic) return equal_unordered(b, a);
  for (size_t i = 0; i < a.size(); ++i)
    if (!equal(a.at(i), b.at(i))) return false;
  return true;
}

bool equal_maps(const Map& a, const Map& b) {
  if (a.tree && b.tree && *a.tree == *b.tree) return true;
  if (a.size() != b.size()) return false;
  // Sorting by the printed key makes the comparison independent of the order of entries.
  const auto sorted = [](const Map& map) {
    std::vector<std::pair<std::string, size_t>> keys;
    for (size_t i = 0; i < map.size(); ++i) {
      const Value key = map.key(i);
      keys.emplace_back(is_number(key) ? json::print_number(to_double(key)) : describe(key), i);
    }
    std::ranges::sort(keys);
    return keys;
  };
  const auto keys_a = sorted(a), keys_b = sorted(b);
  for (size_t i = 0; i < keys_a.size(); ++i)
    if (keys_a[i].first != keys_b[i].first ||
        !equal(a.value(keys_a[i].second), b.value(keys_b[i].second)))
      return false;
  return true;
}

}  // namespace

double to_double(const Value& number) {
  if (number.is(Kind::integer)) return static_cast<double>(number.integer());
  if (number.is(Kind::uinteger)) return static_cast<double>(number.uinteger());
  return number.number();
}

Value Value::of(const json::Value& tree, const JsonType* type) {
  const JsonType::Kind wanted = type ? type->cel_kind() : JsonType::Kind::dynamic;
  switch (tree.kind()) {
    case json::Kind::null:
      return {};
    case json::Kind::boolean:
      return tree.boolean();
    case json::Kind::integer:
      if (wanted == JsonType::Kind::number) return static_cast<double>(tree.integer());
      return tree.integer();
    case json::Kind::number:
      return tree.number();
    case json::Kind::text:
      return of_text(tree.text(), wanted);
    case json::Kind::array:
      return List{.tree = &tree, .type = type};
    case json::Kind::object:
      return Map{.tree = &tree, .type = type};
  }
  return {};
}

std::string_view Value::type_name() const {
  constexpr std::string_view opaque_names[] = {"kubernetes.Quantity",
                                               "net.IP",
                                               "net.CIDR",
                                               "kubernetes.URL",
                                               "kubernetes.Semver",
                                               "kubernetes.NamedFormat",
                                               "kubernetes.authorization.Authorizer",
                                               "kubernetes.authorization.Decision"};
  constexpr std::string_view names[] = {"null_type",
                                        "bool",
                                        "int",
                                        "uint",
                                        "double",
                                        "string",
                                        "bytes",
                                        "list",
                                        "map",
                                        "google.protobuf.Timestamp",
                                        "google.protobuf.Duration",
                                        "type",
                                        "optional_type",
                                        "",
                                        "error"};
  return is(Kind::opaque) ? opaque_names[opaque().state.index()]
                          : names[static_cast<size_t>(kind())];
}

bool equal(const Value& a, const Value& b) {
  if (is_number(a) && is_number(b)) return compare_numbers(a, b) == Order::equal;
  if (a.kind() != b.kind()) return false;
  switch (a.kind()) {
    case Kind::list:
      return equal_lists(a.list(), b.list());
    case Kind::map:
      return equal_maps(a.map(), b.map());
    case Kind::null:
      return true;
    case Kind::type:
      return a.type().name == b.type().name;
    case Kind::optional:
      if (!a.optional() || !b.optional()) return a.optional() == b.optional();
      return equal(*a.optional(), *b.optional());
    case Kind::opaque:
      return a.opaque().state == b.opaque().state;
    default:
      return compare(a, b) == Order::equal;
  }
}

Order compare(const Value& a, const Value& b) {
  if (is_number(a) && is_number(b)) return compare_numbers(a, b);
  if (a.kind() != b.kind()) return Order::unordered;
  switch (a.kind()) {
    case Kind::boolean:
      return order_of(a.boolean() <=> b.boolean());
    case Kind::text:
      return order_of(a.text() <=> b.text());
    case Kind::bytes:
      return order_of(a.bytes() <=> b.bytes());
    case Kind::timestamp:
      return order_of(a.timestamp() <=> b.timestamp());
    case Kind::duration:
      return order_of(a.duration() <=> b.duration());
    default:
      return Order::unordered;
  }
}

namespace {

std::string describe_opaque(const Value& value) {
  std::string text;
  if (const auto* quantity = as<api::Quantity>(value)) text = quantity->to_string();
  if (const auto* ip = as<Ip>(value)) text = to_text(*ip);
  if (const auto* cidr = as<Cidr>(value)) text = to_text(*cidr);
  if (const auto* url = as<Url>(value)) text = url->text;
  if (const auto* version = as<Semver>(value)) text = version->text;
  if (const auto* format = as<Format>(value)) text = format->name;
  return std::string(value.type_name()) + "(" + text + ")";
}

std::string describe_number(double value) {
  if (!std::isfinite(value)) return std::isnan(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf";
  std::string text = json::print_number(value);
  if (text.find_first_of(".e") == std::string::npos) text += ".0";
  return text;
}

template <class Part>
std::string joined(char open, size_t count, char close, Part part) {
  std::string text(1, open);
  for (size_t i = 0; i < count; ++i) (text += i ? ", " : "") += part(i);
  return text += close;
}

}  // namespace

std::string describe(const Value& value) {
  switch (value.kind()) {
    case Kind::null:
      return "null";
    case Kind::boolean:
      return value.boolean() ? "true" : "false";
    case Kind::integer:
      return std::to_string(value.integer());
    case Kind::uinteger:
      return std::to_string(value.uinteger()) + "u";
    case Kind::number:
      return describe_number(value.number());
    case Kind::text:
      return json::print(json::Value(value.text()));
    case Kind::bytes:
      return "b" + json::print(json::Value(value.bytes()));
    case Kind::list:
      return joined('[', value.list().size(), ']',
                    [&](size_t i) { return describe(value.list().at(i)); });
    case Kind::map:
      return joined('{', value.map().size(), '}', [&](size_t i) {
        return describe(value.map().key(i)) + ": " + describe(value.map().value(i));
      });
    case Kind::timestamp:
      return "timestamp(" + to_text(value.timestamp()) + ")";
    case Kind::duration:
      return "duration(" + to_text(value.duration()) + ")";
    case Kind::type:
      return "type(" + std::string(value.type().name) + ")";
    case Kind::optional:
      return value.optional() ? "optional.of(" + describe(*value.optional()) + ")"
                              : "optional.none()";
    case Kind::opaque:
      return describe_opaque(value);
    case Kind::error:
      return "error: " + value.message();
  }
  return {};
}

}  // namespace shoal::cel
