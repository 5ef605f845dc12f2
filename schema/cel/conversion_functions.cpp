// Conversions between types: int(), string(), timestamp() and others.

#include <charconv>

#include "schema/base/json/parse.hpp"
#include "schema/cel/functions.hpp"
#include "schema/cel/time_text.hpp"

namespace shoal::cel {
namespace {

using Kind = Value::Kind;

constexpr double int64_end = 9223372036854775808.0;
constexpr double uint64_end = 18446744073709551616.0;

Value unconvertible(std::string_view from, std::string_view to) {
  return Value::error("type conversion error from '" + std::string(from) + "' to '" +
                      std::string(to) + "'");
}

// Reads all of the text as a number.
template <class Number>
bool read(std::string_view text, Number& number) {
  if (text.starts_with('+') && text.size() > 1 && text[1] != '-') text.remove_prefix(1);
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), number);
  return parsed.ec == std::errc() && parsed.ptr == text.data() + text.size() && !text.empty();
}

Value same(Args args) {
  return args[0];
}

Value to_int(Args args) {
  const Value& value = args[0];
  switch (value.kind()) {
    case Kind::uinteger:
      if (value.uinteger() > static_cast<uint64_t>(INT64_MAX))
        return Value::error("integer overflow");
      return static_cast<int64_t>(value.uinteger());
    case Kind::number:
      if (!(value.number() > -int64_end && value.number() < int64_end))
        return Value::error("integer overflow");
      return static_cast<int64_t>(value.number());
    case Kind::timestamp:
      return value.timestamp().seconds;
    case Kind::duration:
      return value.duration().nanos;
    default: {
      int64_t number = 0;
      return read(value.text(), number) ? Value(number) : unconvertible("string", "int");
    }
  }
}

Value to_uint(Args args) {
  const Value& value = args[0];
  if (value.is(Kind::text)) {
    uint64_t number = 0;
    return read(value.text(), number) ? Value(number) : unconvertible("string", "uint");
  }
  const bool fits = value.is(Kind::integer) ? value.integer() >= 0
                                            : value.number() >= 0 && value.number() < uint64_end;
  if (!fits) return Value::error("unsigned integer overflow");
  return value.is(Kind::integer) ? static_cast<uint64_t>(value.integer())
                                 : static_cast<uint64_t>(value.number());
}

Value number_to_double(Args args) {
  return to_double(args[0]);
}
Value text_to_double(Args args) {
  double number = 0;
  return read(args[0].text(), number) ? Value(number) : unconvertible("string", "double");
}

Value to_bool(Args args) {
  for (std::string_view yes : {"1", "t", "T", "true", "TRUE", "True"})
    if (args[0].text() == yes) return true;
  for (std::string_view no : {"0", "f", "F", "false", "FALSE", "False"})
    if (args[0].text() == no) return false;
  return unconvertible("string", "bool");
}

Value to_string(Args args) {
  return go_text(args[0]);
}
Value bytes_to_string(Args args) {
  if (json::repair_utf8(args[0].bytes()) != args[0].bytes())
    return Value::error("invalid UTF-8 in bytes, cannot convert to string");
  return args[0].bytes();
}
Value to_bytes(Args args) {
  return Bytes{Text(std::string(args[0].text()))};
}

Value to_timestamp(Args args) {
  if (args[0].is(Kind::integer)) return Timestamp{args[0].integer(), 0};
  const auto time = parse_timestamp(args[0].text());
  return time ? Value(*time) : unconvertible("string", "google.protobuf.Timestamp");
}
Value to_duration(Args args) {
  const auto duration = parse_duration(args[0].text());
  return duration ? Value(*duration) : unconvertible("string", "google.protobuf.Duration");
}

Value type_of(Args args) {
  return TypeName{args[0].type_name()};
}

constexpr Function conversion_table[] = {{"int", false, "i", same, "i"},
                                         {"int", false, "u", to_int, "i"},
                                         {"int", false, "d", to_int, "i"},
                                         {"int", false, "s", to_int, "i"},
                                         {"int", false, "t", to_int, "i"},
                                         {"int", false, "D", to_int, "i"},
                                         {"uint", false, "u", same, "u"},
                                         {"uint", false, "i", to_uint, "u"},
                                         {"uint", false, "d", to_uint, "u"},
                                         {"uint", false, "s", to_uint, "u"},
                                         {"double", false, "d", same, "d"},
                                         {"double", false, "i", number_to_double, "d"},
                                         {"double", false, "u", number_to_double, "d"},
                                         {"double", false, "s", text_to_double, "d"},
                                         {"bool", false, "b", same, "b"},
                                         {"bool", false, "s", to_bool, "b"},
                                         {"string", false, "s", same, "s"},
                                         {"string", false, "b", to_string, "s"},
                                         {"string", false, "i", to_string, "s"},
                                         {"string", false, "u", to_string, "s"},
                                         {"string", false, "d", to_string, "s"},
                                         {"string", false, "y", bytes_to_string, "s"},
                                         {"string", false, "t", to_string, "s"},
                                         {"string", false, "D", to_string, "s"},
                                         {"string", false, "I", to_string, "s"},
                                         {"string", false, "C", to_string, "s"},
                                         {"bytes", false, "y", same, "y"},
                                         {"bytes", false, "s", to_bytes, "y"},
                                         {"timestamp", false, "t", same, "t"},
                                         {"timestamp", false, "i", to_timestamp, "t"},
                                         {"timestamp", false, "s", to_timestamp, "t"},
                                         {"duration", false, "D", same, "D"},
                                         {"duration", false, "s", to_duration, "D"},
                                         {"dyn", false, "*", same, "*"},
                                         {"type", false, "*", type_of, "T"}};

}  // namespace

std::span<const Function> conversion_functions() {
  return conversion_table;
}

}  // namespace shoal::cel
