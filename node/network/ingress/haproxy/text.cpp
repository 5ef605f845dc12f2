#include "node/network/ingress/haproxy/text.hpp"

#include <algorithm>

#include "schema/base/sha256.hpp"
#include "schema/base/text.hpp"

namespace shoal::haproxy {
namespace {

// HAProxy reads the rest of a long line of a map or a crt-list as another entry.
constexpr size_t host_bytes_max = 255;

bool is_alphanumeric(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

}  // namespace

// Between single quotes, no character has a meaning. HAProxy joins adjacent parts of a word.
std::string word(std::string_view text) {
  std::string out = "'";
  for (const char c : text)
    if (c >= ' ' && c <= '~' && c != '\'')
      out += c;
    else
      out += "'\\x" + to_hex(std::string_view(&c, 1)) + "'";
  return out + "'";
}

std::string in_format(std::string_view text) {
  std::string out;
  for (const char c : text) out.append(c == '%' ? 2 : 1, c);
  return out;
}

bool is_plain(std::string_view text, std::string_view others) {
  return !text.empty() && std::ranges::all_of(text, [&](char c) {
    return is_alphanumeric(c) || others.find(c) != others.npos;
  });
}

bool is_host_or_wildcard(std::string_view text) {
  // HAProxy ignores the case of the names of a certificate, but their owners depend on it.
  return text.size() <= host_bytes_max && to_lower(text) == text &&
         is_plain(text.substr(text.starts_with("*.") ? 2 : 0), "._-");
}

std::string short_hash(std::string_view text) {
  return sha256_hex(text).substr(0, 32);
}

}  // namespace shoal::haproxy
