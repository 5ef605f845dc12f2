#include "actors/net/http/uri.hpp"

#include <algorithm>

namespace shoal::http {
namespace {

Status bad(std::string why) {
  return Status(Code::bad_request, std::move(why));
}

// Removes scheme and host from the absolute form, which proxies use.
std::string_view without_origin(std::string_view target) {
  for (std::string_view scheme : {"http://", "https://"}) {
    if (!target.starts_with(scheme)) continue;
    size_t slash = target.find_first_of("/?", scheme.size());
    return slash == std::string_view::npos ? std::string_view("/") : target.substr(slash);
  }
  return target;
}

}  // namespace

Result<Query> parse_query(std::string_view raw) {
  Query query;
  while (!raw.empty()) {
    size_t end = std::min(raw.find('&'), raw.size());
    std::string_view part = raw.substr(0, end);
    raw.remove_prefix(std::min(end + 1, raw.size()));
    if (part.empty()) continue;
    if (query.parameters().size() >= query_parameters_max) return bad("too many query parameters");
    size_t equals = part.find('=');
    SHOAL_ASSIGN(std::string name, percent_decode(part.substr(0, equals), true));
    std::string value;
    if (equals != std::string_view::npos) {
      SHOAL_ASSIGN(value, percent_decode(part.substr(equals + 1), true));
    }
    query.add(std::move(name), std::move(value));
  }
  return query;
}

Status parse_target(std::string_view target, Request& request) {
  if (target.size() > target_bytes_max) return bad("the request target is too long");
  for (unsigned char c : target) {
    if (c <= 0x20 || c == 0x7f) return bad("the request target has a control character or space");
  }
  std::string_view rest = without_origin(target);
  rest = rest.substr(0, rest.find('#'));
  size_t question = rest.find('?');
  std::string_view path = rest.substr(0, question);
  if (path.empty() || path[0] != '/') return bad("the request target has no path");
  SHOAL_ASSIGN(request.path, percent_decode(path, false));
  if (request.path.find('\0') != std::string::npos) return bad("the path has a NUL");
  request.target = rest;
  if (question != std::string_view::npos) {
    request.raw_query = rest.substr(question + 1);
    SHOAL_ASSIGN(request.query, parse_query(request.raw_query));
  }
  return Status();
}

}  // namespace shoal::http
