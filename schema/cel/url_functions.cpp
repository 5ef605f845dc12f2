// URLs and semantic versions.

#include <algorithm>
#include <charconv>
#include <optional>

#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "schema/cel/chars.hpp"
#include "schema/cel/functions.hpp"
#include "schema/cel/opaque.hpp"

namespace shoal::cel {
namespace {

Value to_url(Args args) {
  Url url;
  const std::string failure = parse_url(args[0].text(), &url);
  if (failure.empty()) return opaque(std::move(url));
  return Value::error("URL parse error during conversion from string: " + failure);
}
Value is_url(Args args) {
  return parse_url(args[0].text()).empty();
}

const Url& url_of(const Value& value) {
  return *as<Url>(value);
}
Value scheme(Args args) {
  return url_of(args[0]).scheme;
}
Value host(Args args) {
  return url_of(args[0]).host;
}
Value hostname(Args args) {
  return hostname_of(url_of(args[0]));
}
Value port(Args args) {
  return port_of(url_of(args[0]));
}
Value escaped_path(Args args) {
  return url_of(args[0]).path;
}
// Returns a map from each key to its values.
Value query(Args args) {
  std::map<std::string, Values> values;
  for (const auto& [key, value] : url_of(args[0]).query) values[key].emplace_back(value);
  Entries entries;
  for (auto& [key, list] : values) entries.emplace_back(key, std::move(list));
  return entries;
}

constexpr Function url_table[] = {{"url", false, "s", to_url, "U"},
                                  {"isURL", false, "s", is_url, "b"},
                                  {"getScheme", true, "U", scheme, "s"},
                                  {"getHost", true, "U", host, "s"},
                                  {"getHostname", true, "U", hostname, "s"},
                                  {"getPort", true, "U", port, "s"},
                                  {"getEscapedPath", true, "U", escaped_path, "s"},
                                  {"getQuery", true, "U", query, "m"}};

bool is_numeric(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, is_digit);
}

std::optional<uint64_t> version_number(std::string_view text) {
  uint64_t number = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), number);
  if (!is_numeric(text) || (text.size() > 1 && text[0] == '0') || parsed.ec != std::errc())
    return {};
  return number;
}

std::string identifier_error(std::string_view part, std::string_view what) {
  const bool valid =
      std::ranges::all_of(part, [](char c) { return is_digit(c) || is_letter(c) || c == '-'; });
  if (part.empty()) return std::string(what) + " meta data is empty";
  return valid ? ""
               : "Invalid character(s) found in " + std::string(what) + " " +
                     json::print(json::Value(part));
}

// Accepts a leading v, missing numbers, and leading zeros, as semver(text, true) does.
std::string normalize(std::string_view text) {
  while (text.starts_with(' ')) text.remove_prefix(1);
  if (text.starts_with('v')) text.remove_prefix(1);
  const std::string_view numbers = text.substr(0, text.find_first_of("-+"));
  const std::string_view rest = text.substr(numbers.size());
  std::string normal;
  auto parts = split_at(numbers, '.');
  if (parts.size() > 3) return std::string(text);
  while (parts.size() < 3 && rest.empty()) parts.emplace_back("0");
  for (const std::string_view part : parts) {
    const size_t zeros = std::min(part.find_first_not_of('0'), part.size());
    if (!normal.empty()) normal += '.';
    normal += zeros == part.size() && zeros > 0 ? "0" : part.substr(zeros);
  }
  return normal.append(rest);
}

std::string parse_version(std::string_view text, Semver& version) {
  version.text = text;
  const size_t plus = text.find('+');
  if (plus != std::string_view::npos)
    for (const std::string_view part : split_at(text.substr(plus + 1), '.'))
      if (std::string failure = identifier_error(part, "build"); !failure.empty()) return failure;
  text = text.substr(0, plus);
  const size_t hyphen = text.find('-');
  const auto numbers = split_at(text.substr(0, hyphen), '.');
  if (text.empty()) return "Version string empty";
  if (numbers.size() != 3) return "No Major.Minor.Patch elements found";
  uint64_t* const places[] = {&version.major, &version.minor, &version.patch};
  constexpr std::string_view names[] = {"major", "minor", "patch"};
  for (size_t i = 0; i < 3; ++i) {
    const auto number = version_number(numbers[i]);
    const std::string shown = json::print(json::Value(numbers[i]));
    if (!is_numeric(numbers[i]))
      return "Invalid character(s) found in " + std::string(names[i]) + " number " + shown;
    if (!number)
      return std::string(1, static_cast<char>(names[i][0] - 32)) + std::string(names[i].substr(1)) +
             " number must not contain leading zeroes " + shown;
    *places[i] = *number;
  }
  if (hyphen == std::string_view::npos) return {};
  for (const std::string_view part : split_at(text.substr(hyphen + 1), '.')) {
    version.prerelease.emplace_back(part);
    if (std::string failure = identifier_error(part, "prerelease"); !failure.empty())
      return failure;
    if (is_numeric(part) && !version_number(part))
      return "Numeric PreRelease version must not contain leading zeroes " +
             json::print(json::Value(part));
  }
  return {};
}

Value to_version(Args args) {
  const bool lenient = args.size() > 1 && args[1].boolean();
  Semver version;
  const std::string failure =
      parse_version(lenient ? normalize(args[0].text()) : std::string(args[0].text()), version);
  return failure.empty() ? opaque(std::move(version)) : Value::error(failure);
}
Value is_version(Args args) {
  return !to_version(args).is_error();
}

const Semver& version_of(const Value& value) {
  return *as<Semver>(value);
}
template <uint64_t Semver::* Member>
Value version_part(Args args) {
  return static_cast<int64_t>(version_of(args[0]).*Member);
}
Value compare_version(Args args) {
  const int order = compare_versions(version_of(args[0]), version_of(args[1]));
  return order < 0 ? -1 : order > 0 ? 1 : 0;
}
Value is_newer(Args args) {
  return compare_version(args).integer() > 0;
}
Value is_older(Args args) {
  return compare_version(args).integer() < 0;
}

constexpr Function version_table[] = {{"semver", false, "s", to_version, "V"},
                                      {"semver", false, "sb", to_version, "V"},
                                      {"isSemver", false, "s", is_version, "b"},
                                      {"isSemver", false, "sb", is_version, "b"},
                                      {"major", true, "V", version_part<&Semver::major>, "i"},
                                      {"minor", true, "V", version_part<&Semver::minor>, "i"},
                                      {"patch", true, "V", version_part<&Semver::patch>, "i"},
                                      {"compareTo", true, "VV", compare_version, "i"},
                                      {"isGreaterThan", true, "VV", is_newer, "b"},
                                      {"isLessThan", true, "VV", is_older, "b"}};

// Numbers come before text, and are compared as numbers.
int compare_identifiers(const std::string& a, const std::string& b) {
  const auto x = version_number(a), y = version_number(b);
  if (x && y) return *x < *y ? -1 : *x > *y;
  if (x || y) return x ? -1 : 1;
  return a.compare(b);
}

}  // namespace

int compare_versions(const Semver& a, const Semver& b) {
  for (const auto member : {&Semver::major, &Semver::minor, &Semver::patch})
    if (a.*member != b.*member) return a.*member < b.*member ? -1 : 1;
  if (a.prerelease.empty() || b.prerelease.empty())
    return static_cast<int>(a.prerelease.empty()) - static_cast<int>(b.prerelease.empty());
  for (size_t i = 0; i < std::min(a.prerelease.size(), b.prerelease.size()); ++i)
    if (const int order = compare_identifiers(a.prerelease[i], b.prerelease[i])) return order;
  return static_cast<int>(a.prerelease.size()) - static_cast<int>(b.prerelease.size());
}

bool Semver::operator==(const Semver& other) const {
  return compare_versions(*this, other) == 0;
}

std::span<const Function> url_functions() {
  return url_table;
}
std::span<const Function> version_functions() {
  return version_table;
}

}  // namespace shoal::cel
