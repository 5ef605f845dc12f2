#include "schema/cel/opaque.hpp"

#include <algorithm>

#include "schema/base/escaping.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/cel/chars.hpp"

namespace shoal::cel {
namespace {

std::string shown_in(std::string_view words, std::string_view text) {
  return std::string(words) + json::print(json::Value(text));
}

// Returns the error of the first % that is not followed by two hexadecimal digits.
std::string escape_error(std::string_view text) {
  for (size_t i = 0; i < text.size(); ++i)
    if (text[i] == '%' && (i + 2 >= text.size() || !is_hex(text[i + 1]) || !is_hex(text[i + 2])))
      return shown_in("invalid URL escape ", text.substr(i, 3));
  return {};
}

// Returns the length of the scheme before a colon; 0 if there is none.
size_t scheme_length(std::string_view text) {
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] == ':') return i;
    const bool later = is_digit(text[i]) || text[i] == '+' || text[i] == '-' || text[i] == '.';
    if (!is_letter(text[i]) && !(i > 0 && later)) return 0;
  }
  return 0;
}

bool is_port(std::string_view text) {
  return text.empty() || (text[0] == ':' && std::all_of(text.begin() + 1, text.end(), is_digit));
}

std::string host_error(std::string_view host) {
  const auto bad_port = [](std::string_view port) {
    return shown_in("invalid port ", port) + " after host";
  };
  if (host.starts_with('[')) {
    const size_t end = host.rfind(']');
    if (end == std::string_view::npos) return "missing ']' in host";
    return is_port(host.substr(end + 1)) ? "" : bad_port(host.substr(end + 1));
  }
  const size_t colon = host.rfind(':');
  if (colon != std::string_view::npos && !is_port(host.substr(colon)))
    return bad_port(host.substr(colon));
  constexpr std::string_view others = "-_.~!$&'()*+,;=:[]<>\"%";
  for (char c : host)
    if (!(c & 0x80) && !is_digit(c) && !is_letter(c) && others.find(c) == std::string_view::npos)
      return shown_in("invalid character ", std::string_view(&c, 1)) + " in host name";
  return escape_error(host);
}

std::string user_error(std::string_view user) {
  constexpr std::string_view others = "-._:~!$&'()*+,;=%@";
  const bool valid = std::ranges::all_of(user, [&](char c) {
    return is_digit(c) || is_letter(c) || others.find(c) != std::string_view::npos;
  });
  return valid ? escape_error(user) : "net/url: invalid userinfo";
}

void read_query(std::string_view text, Url& url) {
  while (!text.empty()) {
    const std::string_view pair = text.substr(0, text.find('&'));
    text.remove_prefix(std::min(pair.size() + 1, text.size()));
    const size_t equals = std::min(pair.find('='), pair.size());
    if (pair.empty() || pair.find(';') != std::string_view::npos) continue;
    const auto key = percent_decode(pair.substr(0, equals), /*plus_is_space=*/true);
    const auto value =
        percent_decode(pair.substr(std::min(equals + 1, pair.size())), /*plus_is_space=*/true);
    if (key.ok() && value.ok()) url.query.emplace_back(*key, *value);
  }
}

std::string parse_parts(std::string_view text, Url& url) {
  const auto is_control = [](unsigned char c) { return c < ' ' || c == 0x7f; };
  if (std::ranges::any_of(text, is_control)) return "net/url: invalid control character in URL";
  if (text.empty()) return "empty url";
  if (text == "*") return {};
  if (text[0] == ':') return "missing protocol scheme";
  const size_t scheme = scheme_length(text);
  url.scheme = text.substr(0, scheme);
  std::string_view rest = scheme ? text.substr(scheme + 1) : text;
  if (const size_t query = rest.find('?'); query != std::string_view::npos) {
    read_query(rest.substr(query + 1), url);
    rest = rest.substr(0, query);
  }
  if (!rest.starts_with('/')) return scheme > 0 ? "" : "invalid URI for request";
  if (rest.starts_with("//") && (scheme > 0 || !rest.starts_with("///"))) {
    rest.remove_prefix(2);
    std::string_view host = rest.substr(0, rest.find('/'));
    rest.remove_prefix(host.size());
    if (const size_t at = host.rfind('@'); at != std::string_view::npos) {
      if (std::string error = user_error(host.substr(0, at)); !error.empty()) return error;
      host.remove_prefix(at + 1);
    }
    if (std::string error = host_error(host); !error.empty()) return error;
    url.host = host;
  }
  url.path = rest;
  return escape_error(rest);
}

}  // namespace

std::string parse_url(std::string_view text, Url* url) {
  Url parsed;
  parsed.text = text;
  const std::string error = parse_parts(text, parsed);
  if (url) *url = std::move(parsed);
  return error.empty() ? error : shown_in("parse ", text) + ": " + error;
}

std::string_view hostname_of(const Url& url) {
  const std::string_view host = url.host;
  if (host.starts_with('[')) return host.substr(1, host.find(']') - 1);
  return host.substr(0, host.rfind(':'));
}

std::string_view port_of(const Url& url) {
  const std::string_view host = url.host;
  const size_t colon = host.rfind(':');
  if (colon == std::string_view::npos || host.find(']', colon) != std::string_view::npos) return {};
  return host.substr(colon + 1);
}

}  // namespace shoal::cel
