#include "schema/cel/functions.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdio>

#include "schema/base/json/writer.hpp"
#include "schema/cel/chars.hpp"
#include "schema/cel/opaque.hpp"
#include "schema/cel/time_text.hpp"

namespace shoal::cel {
namespace {

using Kind = Value::Kind;

// Prints a number like Go's %g: with an exponent below 1e-4 and from 1e21 on.
std::string shortest(double value) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return value > 0 ? "+Inf" : "-Inf";
  const double size = std::abs(value);
  if (size == 0 || (size >= 1e-4 && size < 1e21)) return json::print_number(value);
  char text[32];
  const auto end = std::to_chars(text, text + sizeof text, value, std::chars_format::scientific);
  return {text, end.ptr};
}

std::string fixed(double value, int digits, const char* format) {
  if (!std::isfinite(value)) return shortest(value);
  std::string text(512, '\0');
  const int size = std::snprintf(text.data(), text.size(), format, digits, value);
  text.resize(std::min<size_t>(static_cast<size_t>(size), text.size() - 1));
  return text;
}

// Replaces e-04 with ×10⁻⁰⁴.
std::string with_superscript(const std::string& text) {
  const size_t at = text.find('e');
  if (at == std::string::npos) return text;
  std::string result = text.substr(0, at) + "×10";
  for (char c : text.substr(at + 1)) {
    constexpr std::string_view digits[] = {"⁰", "¹", "²", "³", "⁴", "⁵", "⁶", "⁷", "⁸", "⁹"};
    if (c == '-') result += "⁻";
    if (is_digit(c)) result += digits[c - '0'];
  }
  return result;
}

std::string in_base(int64_t value, int base, bool upper) {
  char text[72];
  const auto end = std::to_chars(text, text + sizeof text, value, base);
  std::string result(text, end.ptr);
  if (upper)
    std::ranges::transform(result, result.begin(), [](char c) {
      return c >= 'a' && c <= 'f' ? static_cast<char>(c - 'a' + 'A') : c;
    });
  return result;
}

std::string hex_of(std::string_view bytes, bool upper) {
  const std::string_view digits = upper ? "0123456789ABCDEF" : "0123456789abcdef";
  std::string text;
  for (char c : bytes) {
    text += digits[static_cast<unsigned char>(c) >> 4];
    text += digits[c & 15];
  }
  return text;
}

// Prints a part of a list or a map as %s does.
std::string nested(const Value& value) {
  if (value.is(Kind::text)) return json::print(json::Value(value.text()));
  if (value.is(Kind::number)) return fixed(value.number(), 6, "%.*f");
  if (value.is(Kind::null)) return "null";
  if (value.is(Kind::list)) {
    std::string text = "[";
    for (size_t i = 0; i < value.list().size(); ++i) {
      text += i ? ", " : "";
      text += nested(value.list().at(i));
    }
    return text + "]";
  }
  if (!value.is(Kind::map)) return go_text(value);
  std::vector<std::string> entries;
  for (size_t i = 0; i < value.map().size(); ++i)
    entries.push_back(nested(value.map().key(i)) + ":" + nested(value.map().value(i)));
  std::ranges::sort(entries);
  std::string text = "{";
  for (size_t i = 0; i < entries.size(); ++i) (text += i ? ", " : "") += entries[i];
  return text + "}";
}

Value unformattable(std::string_view clause, std::string_view wanted, const Value& value) {
  return Value::error("error during formatting: " + std::string(clause) +
                      " clause can only be used on " + std::string(wanted) + ", was given " +
                      std::string(value.type_name()));
}

int64_t whole(const Value& value) {
  return value.is(Kind::integer) ? value.integer() : static_cast<int64_t>(value.uinteger());
}

Value format_whole(const Value& value, char clause) {
  const bool integer = value.is(Kind::integer) || value.is(Kind::uinteger);
  switch (clause) {
    case 'd':
      return integer ? Value(go_text(value)) : unformattable("decimal", "integers", value);
    case 'o':
      return integer ? Value(in_base(whole(value), 8, false))
                     : unformattable("octal", "integers", value);
    case 'b':
      if (value.is(Kind::boolean)) return value.boolean() ? "1" : "0";
      return integer ? Value(in_base(whole(value), 2, false))
                     : unformattable("binary", "integers and bools", value);
    default:
      if (value.is(Kind::text)) return hex_of(value.text(), clause == 'X');
      if (value.is(Kind::bytes)) return hex_of(value.bytes(), clause == 'X');
      return integer ? Value(in_base(whole(value), 16, clause == 'X'))
                     : unformattable("hexadecimal", "integers, byte buffers, and strings", value);
  }
}

// `digits` is the precision, or -1.
Value format_one(const Value& value, char clause, int digits) {
  if (clause == 's')
    return value.is(Kind::list) || value.is(Kind::map) || value.is(Kind::null) ? nested(value)
                                                                               : go_text(value);
  if (clause != 'f' && clause != 'e') return format_whole(value, clause);
  const bool is_fixed = clause == 'f';
  if (!value.is(Kind::number))
    return unformattable(is_fixed ? "fixed-point" : "scientific", "doubles", value);
  // cel-go ignores the precision of %e.
  if (!is_fixed) return with_superscript(fixed(value.number(), 6, "%.*e"));
  return fixed(value.number(), digits < 0 ? 6 : digits, "%.*f");
}

}  // namespace

std::string go_text(const Value& value) {
  switch (value.kind()) {
    case Kind::null:
      return "null";
    case Kind::boolean:
      return value.boolean() ? "true" : "false";
    case Kind::integer:
      return std::to_string(value.integer());
    case Kind::uinteger:
      return std::to_string(value.uinteger());
    case Kind::number:
      return shortest(value.number());
    case Kind::text:
      return std::string(value.text());
    case Kind::bytes:
      return std::string(value.bytes());
    case Kind::timestamp:
      return to_text(value.timestamp());
    case Kind::duration:
      return to_text(value.duration());
    case Kind::type:
      return std::string(value.type().name);
    default:
      if (const Ip* ip = as<Ip>(value)) return to_text(*ip);
      if (const Cidr* cidr = as<Cidr>(value)) return to_text(*cidr);
      return describe(value);
  }
}

Value format_text(std::string_view format, const List& args) {
  constexpr int digits_max = 100;
  std::string result;
  size_t next = 0;
  for (size_t i = 0; i < format.size(); ++i) {
    if (format[i] != '%') {
      result += format[i];
      continue;
    }
    if (++i == format.size()) return Value::error("unexpected end of string");
    if (format[i] == '%') {
      result += '%';
      continue;
    }
    int digits = -1;
    if (format[i] == '.') {
      for (digits = 0, ++i; i < format.size() && is_digit(format[i]) && digits <= digits_max; ++i)
        digits = digits * 10 + (format[i] - '0');
      if (digits > digits_max || i == format.size())
        return Value::error("could not parse formatting clause: invalid precision");
    }
    const char clause = format[i];
    if (std::string_view("sdfebxXo").find(clause) == std::string_view::npos)
      return Value::error("could not parse formatting clause: unrecognized formatting clause \"" +
                          std::string(1, clause) + "\"");
    if (next >= args.size()) return Value::error("index " + std::to_string(next) + " out of range");
    const Value text = format_one(args.at(next++), clause, digits);
    if (text.is_error()) return text;
    result += text.text();
  }
  return result;
}

}  // namespace shoal::cel
