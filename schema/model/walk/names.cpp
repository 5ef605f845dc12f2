#include "schema/model/walk/names.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <charconv>
#include <optional>

#include "schema/base/characters.hpp"

namespace shoal::schema {
namespace {

bool lower(char c) {
  return c >= 'a' && c <= 'z';
}

// True if the text is not empty, all characters match `inside`, and the first and last match
// `edge`.
template <class Inside, class Edge>
bool shaped(std::string_view text, Inside inside, Edge edge) {
  return !text.empty() && edge(text.front()) && edge(text.back()) &&
         std::all_of(text.begin(), text.end(), inside);
}

bool is_label(std::string_view text) {
  return shaped(text, [](char c) { return is_lower_or_digit(c) || c == '-'; }, is_lower_or_digit);
}

bool is_subdomain(std::string_view text) {
  for (size_t dot; (dot = text.find('.')) != std::string_view::npos; text.remove_prefix(dot + 1))
    if (!is_label(text.substr(0, dot))) return false;
  return is_label(text);
}

bool is_name_part(std::string_view text) {
  const auto inside = [](char c) {
    return is_letter_or_digit(c) || c == '-' || c == '_' || c == '.';
  };
  return shaped(text, inside, is_letter_or_digit);
}

constexpr std::string_view mapped_prefix("\0\0\0\0\0\0\0\0\0\0\xff\xff", 12);

// Returns the 4 or 16 bytes of an IP address.
std::optional<std::string> address_bytes(std::string_view text) {
  const std::string terminated(text);
  const bool v6 = text.find(':') != text.npos;
  std::string bytes(v6 ? 16 : 4, '\0');
  if (text.find('\0') != text.npos ||
      inet_pton(v6 ? AF_INET6 : AF_INET, terminated.c_str(), bytes.data()) != 1)
    return std::nullopt;
  return bytes;
}

// Only for IPv4, where programs disagree on whether such numbers are octal.
std::string without_leading_zeros(std::string_view text) {
  if (text.find(':') != text.npos) return std::string(text);
  std::string plain;
  for (size_t i = 0; i < text.size(); ++i) {
    const bool begins_number = plain.empty() || !is_digit(plain.back());
    if (!begins_number || text[i] != '0' || i + 1 == text.size() || !is_digit(text[i + 1]))
      plain += text[i];
  }
  return plain;
}

std::string longer_than(size_t limit) {
  return "must be no more than " + std::to_string(limit) + " characters";
}

constexpr const char* label_words =
    "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and "
    "must "
    "start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for "
    "validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')";
constexpr const char* subdomain_words =
    "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or "
    "'.', "
    "and must start and end with an alphanumeric character (e.g. 'example.com', regex used for "
    "validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')";
constexpr const char* dns1035_words =
    "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an "
    "alphabetic character, and end with an alphanumeric character (e.g. 'my-name',  or 'abc-123', "
    "regex used for validation is '[a-z]([-a-z0-9]*[a-z0-9])?')";
constexpr const char* name_part_words =
    " must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an "
    "alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for "
    "validation "
    "is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]')";
constexpr const char* label_value_words =
    "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', "
    "and must start and end with an alphanumeric character (e.g. 'MyValue',  or 'my_value',  or "
    "'12345', regex used for validation is '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')";
constexpr const char* config_key_words =
    "a valid config key must consist of alphanumeric characters, '-', '_' or '.' (e.g. 'key.name', "
    " "
    "or 'KEY_NAME',  or 'key-name', regex used for validation is '[-._a-zA-Z0-9]+')";

// `whole` is the beginning of Kubernetes' message for a name with more than one slash.
FieldErrors qualified(std::string_view name, const char* whole) {
  FieldErrors errors;
  const size_t slash = name.find('/');
  if (slash != std::string_view::npos && name.find('/', slash + 1) != std::string_view::npos)
    return {std::string(whole) + name_part_words +
            " with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')"};
  if (slash != std::string_view::npos) {
    const std::string_view prefix = name.substr(0, slash);
    if (prefix.empty())
      errors.push_back("prefix part must be non-empty");
    else
      for (const std::string& error : check_dns1123_subdomain(prefix))
        errors.push_back("prefix part " + error);
    name.remove_prefix(slash + 1);
  }
  if (name.empty())
    errors.push_back("name part must be non-empty");
  else if (name.size() > 63)
    errors.push_back("name part must be no more than 63 bytes");
  if (!is_name_part(name)) errors.push_back(std::string("name part") + name_part_words);
  return errors;
}

}  // namespace

FieldErrors check_dns1123_label(std::string_view name) {
  FieldErrors errors;
  if (name.size() > 63) errors.push_back(longer_than(63));
  if (!is_label(name)) errors.push_back(is_subdomain(name) ? "must not contain dots" : label_words);
  return errors;
}

FieldErrors check_dns1123_subdomain(std::string_view name) {
  FieldErrors errors;
  if (name.size() > 253) errors.push_back(longer_than(253));
  if (!is_subdomain(name)) errors.push_back(subdomain_words);
  return errors;
}

FieldErrors check_dns1035_label(std::string_view name) {
  FieldErrors errors;
  if (name.size() > 63) errors.push_back(longer_than(63));
  if (!is_label(name) || !lower(name.front())) errors.push_back(dns1035_words);
  return errors;
}

FieldErrors check_qualified_name(std::string_view name) {
  return qualified(name, "a qualified name");
}
FieldErrors check_label_key(std::string_view key) {
  return qualified(key, "a valid label key");
}

FieldErrors check_label_value(std::string_view value) {
  FieldErrors errors;
  if (value.size() > 63) errors.push_back("must be no more than 63 bytes");
  if (!value.empty() && !is_name_part(value)) errors.push_back(label_value_words);
  return errors;
}

FieldErrors check_config_key(std::string_view key) {
  FieldErrors errors;
  if (key.size() > 253) errors.push_back(longer_than(253));
  const auto inside = [](char c) {
    return is_letter_or_digit(c) || c == '-' || c == '_' || c == '.';
  };
  if (!shaped(key, inside, inside)) errors.push_back(config_key_words);
  if (key == ".") errors.push_back("must not be '.'");
  if (key == "..")
    errors.push_back("must not be '..'");
  else if (key.starts_with(".."))
    errors.push_back("must not start with '..'");
  return errors;
}

FieldErrors check_port_name(std::string_view name) {
  FieldErrors errors;
  if (name.size() > 15) errors.push_back(longer_than(15));
  const auto inside = [](char c) { return is_lower_or_digit(c) || c == '-'; };
  if (!std::all_of(name.begin(), name.end(), inside))
    errors.push_back("must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)");
  if (std::none_of(name.begin(), name.end(), lower))
    errors.push_back("must contain at least one letter (a-z)");
  if (name.find("--") != std::string_view::npos)
    errors.push_back("must not contain consecutive hyphens");
  if (!name.empty() && (name.front() == '-' || name.back() == '-'))
    errors.push_back("must not begin or end with a hyphen");
  return errors;
}

FieldErrors check_environment_name(std::string_view name) {
  const auto inside = [](char c) { return c >= ' ' && c <= '~' && c != '='; };
  if (shaped(name, inside, inside)) return {};
  return {
      "a valid environment variable name must consist only of printable ASCII characters other "
      "than '='"};
}

FieldErrors check_header_name(std::string_view name) {
  const auto inside = [](char c) { return is_letter_or_digit(c) || c == '-'; };
  if (shaped(name, inside, inside)) return {};
  return {
      "a valid HTTP header must consist of alphanumeric characters or '-' (e.g. "
      "'X-Header-Name', regex used for validation is '[-A-Za-z0-9]+')"};
}

FieldErrors check_ip(std::string_view text) {
  if (const auto bytes = address_bytes(text)) {
    if (bytes->size() == 16 && bytes->starts_with(mapped_prefix))
      return {"must not be an IPv4-mapped IPv6 address"};
    return {};
  }
  if (address_bytes(without_leading_zeros(text))) return {"must not have leading 0s"};
  return {"must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)"};
}

FieldErrors check_cidr(std::string_view text) {
  const std::string plain = without_leading_zeros(text);
  const size_t slash = plain.find('/');
  const auto bytes = slash == plain.npos ? std::nullopt : address_bytes(plain.substr(0, slash));
  size_t bits = 0;
  const char* end = plain.data() + plain.size();
  const auto parsed = std::from_chars(bytes ? plain.data() + slash + 1 : end, end, bits);
  if (!bytes || parsed.ec != std::errc() || parsed.ptr != end || bits > bytes->size() * 8)
    return {"must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)"};
  if (plain != text) return {"must not have leading 0s in IP or prefix length"};
  if (bytes->starts_with(mapped_prefix)) return {"must not have an IPv4-mapped IPv6 address"};
  for (size_t bit = bits; bit < bytes->size() * 8; ++bit)
    if ((*bytes)[bit / 8] & (0x80 >> bit % 8))
      return {"must not have bits set beyond the prefix length"};
  return {};
}

FieldErrors check_path_segment(std::string_view name) {
  FieldErrors errors;
  if (name == "." || name == "..") return {"may not be '" + std::string(name) + "'"};
  for (const char* part : {"/", "%"})
    if (name.find(part) != std::string_view::npos)
      errors.push_back("may not contain '" + std::string(part) + "'");
  return errors;
}

FieldErrors check_format(std::string_view format, std::string_view text) {
  struct Row {
    std::string_view name;
    FieldErrors (*check)(std::string_view);
  };
  static constexpr Row rows[] = {{"dns1123-label", check_dns1123_label},
                                 {"dns1123-subdomain", check_dns1123_subdomain},
                                 {"dns1035-label", check_dns1035_label},
                                 {"qualified-name", check_qualified_name},
                                 {"label-key", check_label_key},
                                 {"label-value", check_label_value},
                                 {"config-key", check_config_key},
                                 {"port-name", check_port_name},
                                 {"environment-name", check_environment_name},
                                 {"path-segment", check_path_segment},
                                 {"ip", check_ip},
                                 {"cidr", check_cidr}};
  for (const Row& row : rows)
    if (row.name == format) return row.check(text);
  return {};
}

}  // namespace shoal::schema
