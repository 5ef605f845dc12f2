#include "schema/custom/limits.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <chrono>
#include <string>

#include "schema/base/characters.hpp"
#include "schema/cel/opaque.hpp"
#include "schema/cel/time_text.hpp"
#include "schema/model/walk/names.hpp"

namespace shoal::custom {
namespace {

bool fits(std::string_view text, const re2::RE2& regex) {
  return re2::RE2::FullMatch(re2::StringPiece(text.data(), text.size()), regex);
}

bool is_date(std::string_view text) {
  static const re2::RE2 shape(R"((\d{4})-(\d{2})-(\d{2}))");
  int year = 0;
  unsigned month = 0, day = 0;
  const re2::StringPiece piece(text.data(), text.size());
  return re2::RE2::FullMatch(piece, shape, &year, &month, &day) &&
         std::chrono::year_month_day(std::chrono::year(year), std::chrono::month(month),
                                     std::chrono::day(day))
             .ok();
}

bool is_date_time(std::string_view text) {
  static const re2::RE2 time(R"(([01]\d|2[0-3]):[0-5]\d:[0-5]\d(.\d+)?([zZ]|[+-]\d{2}:\d{2}))");
  return text.size() > 11 && (text[10] == 'T' || text[10] == 't') && is_date(text.substr(0, 10)) &&
         fits(text.substr(11), time);
}

bool is_duration(std::string_view text) {
  return cel::parse_worded_duration(text).has_value();
}

// These formats accept the ambiguous notations that built-in fields refuse ("must not …").
bool is_readable(const schema::FieldErrors& errors) {
  return errors.empty() || errors[0].starts_with("must not");
}
bool is_ip(std::string_view text) {
  return is_readable(schema::check_ip(text));
}
bool is_ipv4(std::string_view text) {
  return text.find('.') != std::string_view::npos && is_ip(text);
}
bool is_ipv6(std::string_view text) {
  return text.find(':') != std::string_view::npos && is_ip(text);
}
bool is_cidr(std::string_view text) {
  return is_readable(schema::check_cidr(text));
}

// 6, 8 or 20 bytes, as 01:23:45:67:89:ab, 01-23-45-67-89-ab, 0123.4567.89ab or 0123456789ab.
bool is_mac(std::string_view text) {
  static const re2::RE2 shape(
      R"((?i)[\da-f]{2}((:[\da-f]{2}){5}|(:[\da-f]{2}){7}|(:[\da-f]{2}){19}|(-[\da-f]{2}){5}|(-[\da-f]{2}){7}|(-[\da-f]{2}){19})|[\da-f]{4}((\.[\da-f]{4}){2}|(\.[\da-f]{4}){3}|(\.[\da-f]{4}){9})|[\da-f]{12}|[\da-f]{16}|[\da-f]{40})");
  return fits(text, shape);
}

// One label, or several that end with a top-level domain. Letters and symbols of all scripts count.
bool is_hostname(std::string_view text) {
  static const re2::RE2 single(R"([\pL\pS0-9]-?[\pL\pS0-9]*)");
  static const re2::RE2 label(R"([\pL\pS0-9]([\pL\pS0-9-]*[\pL\pS0-9])?)");
  static const re2::RE2 top_level(R"(\pL{2,})");
  constexpr size_t name_max = 255, label_max = 63;
  if (text.size() > name_max) return false;
  if (text.find('.') == std::string_view::npos)
    return text.size() <= label_max && fits(text, single);
  for (size_t dot; (dot = text.find('.')) != std::string_view::npos; text.remove_prefix(dot + 1))
    if (dot > label_max || !fits(text.substr(0, dot), label)) return false;
  return text.size() <= label_max && fits(text, top_level);
}

// An address such as a@example.com, also with a name: "Ann <a@example.com>".
bool is_email(std::string_view text) {
  static const re2::RE2 shape(
      R"(\s*([^<>@,;:\\"\[\]()]*<)?([^\s<>@,;:\\"\[\]().]+(\.[^\s<>@,;:\\"\[\]().]+)*|"([^"\\]|\\.)*")@([^\s<>@,;:\\"\[\]().]+(\.[^\s<>@,;:\\"\[\]().]+)*|\[[^\[\]\s]*\])(>?)\s*)");
  const bool opened = text.find('<') != std::string_view::npos;
  return opened == (text.find('>') != std::string_view::npos) && fits(text, shape);
}

// `version` is 0 for any version. Versions 4 and 5 also restrict the variant.
bool is_uuid_of(std::string_view text, char version) {
  std::string digits;
  for (size_t i = 0, part = 0; i < text.size(); ++i) {
    if (is_hex(text[i])) {
      digits += text[i];
      continue;
    }
    constexpr size_t ends[] = {8, 12, 16, 20};
    if (text[i] != '-' || i == 0 || text[i - 1] == '-') return false;
    while (part < 4 && ends[part] < digits.size()) ++part;
    if (part == 4 || ends[part] != digits.size()) return false;
  }
  if (digits.size() != 32 || text.back() == '-') return false;
  if (version && digits[12] != version) return false;
  return version < '4' || std::string_view("89abAB").find(digits[16]) != std::string_view::npos;
}
bool is_uuid(std::string_view text) {
  return is_uuid_of(text, 0);
}
bool is_uuid3(std::string_view text) {
  return is_uuid_of(text, '3');
}
bool is_uuid4(std::string_view text) {
  return is_uuid_of(text, '4');
}
bool is_uuid5(std::string_view text) {
  return is_uuid_of(text, '5');
}

std::string without(std::string_view text, bool (*dropped)(char)) {
  std::string kept(text);
  std::erase_if(kept, dropped);
  return kept;
}

bool is_space_or_hyphen(char c) {
  return c == ' ' || (c >= '\t' && c <= '\r' && c != '\v') || c == '-';
}

bool is_isbn10(std::string_view text) {
  const std::string digits = without(text, is_space_or_hyphen);
  if (digits.size() != 10) return false;
  int sum = 0;
  for (int i = 0; i < 10; ++i) {
    const bool ten = i == 9 && digits[i] == 'X';
    if (!ten && !is_digit(digits[i])) return false;
    sum += (i + 1) * (ten ? 10 : digits[i] - '0');
  }
  return sum % 11 == 0;
}
bool is_isbn13(std::string_view text) {
  const std::string digits = without(text, is_space_or_hyphen);
  if (digits.size() != 13 || !std::ranges::all_of(digits, is_digit)) return false;
  int sum = 0;
  for (int i = 0; i < 13; ++i) sum += (i % 2 ? 3 : 1) * (digits[i] - '0');
  return sum % 10 == 0;
}
bool is_isbn(std::string_view text) {
  return is_isbn10(text) || is_isbn13(text);
}

bool is_credit_card(std::string_view text) {
  static const re2::RE2 issuers(
      R"(4\d{12}(\d{3})?|5[1-5]\d{14}|6(011|5\d\d)\d{12}|3[47]\d{13}|3(0[0-5]|[68]\d)\d{11}|(2131|1800|35\d{3})\d{11})");
  const std::string digits = without(text, [](char c) { return !is_digit(c); });
  if (!fits(digits, issuers)) return false;
  int sum = 0;
  for (size_t i = 0; i < digits.size(); ++i) {
    const int digit = digits[digits.size() - 1 - i] - '0';
    sum += i % 2 == 0 ? digit : digit * 2 % 10 + digit / 5;
  }
  return sum % 10 == 0;
}

bool is_ssn(std::string_view text) {
  static const re2::RE2 shape(R"(\d{3}[- ]\d{2}[- ]\d{4})");
  return fits(text, shape);
}
bool is_hex_color(std::string_view text) {
  if (text.starts_with('#')) text.remove_prefix(1);
  return (text.size() == 3 || text.size() == 6) && std::ranges::all_of(text, is_hex);
}
bool is_rgb_color(std::string_view text) {
  static const re2::RE2 shape(
      R"(rgb\(\s*(\d|[1-9]\d|1\d\d|2[0-4]\d|25[0-5])\s*,\s*(\d|[1-9]\d|1\d\d|2[0-4]\d|25[0-5])\s*,\s*(\d|[1-9]\d|1\d\d|2[0-4]\d|25[0-5])\s*\))");
  return fits(text, shape);
}
bool is_base64(std::string_view text) {
  if (text.empty() || text.size() % 4 != 0) return false;
  for (int i = 0; i < 2 && text.ends_with('='); ++i) text.remove_suffix(1);
  return std::ranges::all_of(
      text, [](char c) { return is_digit(c) || is_letter(c) || c == '+' || c == '/'; });
}
bool is_object_id(std::string_view text) {
  return text.size() == 24 && std::ranges::all_of(text, is_hex);
}
bool is_uri(std::string_view text) {
  return cel::parse_url(text).empty();
}
bool is_anything(std::string_view) {
  return true;
}
bool is_short_name(std::string_view text) {
  return schema::check_dns1123_label(text).empty();
}
bool is_long_name(std::string_view text) {
  return schema::check_dns1123_subdomain(text).empty();
}

struct Row {
  std::string_view name;
  TextFormat check;
};
constexpr Row rows[] = {{"bsonobjectid", is_object_id},
                        {"byte", is_base64},
                        {"cidr", is_cidr},
                        {"creditcard", is_credit_card},
                        {"date", is_date},
                        {"datetime", is_date_time},
                        {"duration", is_duration},
                        {"email", is_email},
                        {"hexcolor", is_hex_color},
                        {"hostname", is_hostname},
                        {"ipv4", is_ipv4},
                        {"ipv6", is_ipv6},
                        {"isbn", is_isbn},
                        {"isbn10", is_isbn10},
                        {"isbn13", is_isbn13},
                        {"k8slongname", is_long_name},
                        {"k8sshortname", is_short_name},
                        {"mac", is_mac},
                        {"password", is_anything},
                        {"rgbcolor", is_rgb_color},
                        {"ssn", is_ssn},
                        {"uri", is_uri},
                        {"uuid", is_uuid},
                        {"uuid3", is_uuid3},
                        {"uuid4", is_uuid4},
                        {"uuid5", is_uuid5}};

}  // namespace

TextFormat text_format(std::string_view name) {
  const std::string plain = without(name, [](char c) { return c == '-'; });
  const auto at = std::ranges::find(rows, plain, &Row::name);
  return at == std::end(rows) ? nullptr : at->check;
}

}  // namespace shoal::custom
