#include "actors/api/rest/continue_token.hpp"

#include <algorithm>

#include "actors/api/access/request/errors.hpp"
#include "actors/api/access/request/options.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal::api {
namespace {

constexpr std::string_view version = "meta.k8s.io/v1";
constexpr int64_t newest = -1;

Result<std::string> decode_url_base64(std::string_view text) {
  std::string standard(text);
  size_t foreign = text.find_first_of("+/=");
  if (foreign == std::string_view::npos && text.size() % 4 == 1) foreign = text.size() - 1;
  if (foreign != std::string_view::npos)
    return bad_request("illegal base64 data at input byte " + std::to_string(foreign));
  std::ranges::replace(standard, '-', '+');
  std::ranges::replace(standard, '_', '/');
  standard.append((4 - standard.size() % 4) % 4, '=');
  return decode_base64(standard);
}

Status invalid_token(std::string_view why) {
  return bad_request("invalid continue token: continue key is not valid: " + std::string(why));
}

// Whether the text names an object, and not something outside of the list.
bool is_clean(std::string_view start) {
  if (start.starts_with('/')) start.remove_prefix(1);
  for (size_t end = 0; end < start.size(); start.remove_prefix(std::min(end + 1, start.size()))) {
    end = std::min(start.find('/'), start.size());
    const std::string_view part = start.substr(0, end);
    if (part.empty() || part == "." || part == ".." || end + 1 == start.size()) return false;
  }
  return true;
}

// `start` is the first text that may follow. Returns the last one that may not.
std::string before(std::string_view start) {
  std::string text(start);
  if (text.empty()) return text;  // the list starts from its beginning
  if (text.back() == '\0') {
    text.pop_back();
    return text;
  }
  --text.back();
  return text + '\xff';
}

}  // namespace

std::string print_continue(const ContinueToken& token) {
  json::Writer out;
  out.begin_object();
  out.plain_key("v");
  out.text(version);
  out.plain_key("rv");
  out.integer(token.revision ? static_cast<int64_t>(token.revision.value) : newest);
  out.plain_key("start");
  out.text(token.after + '\0');
  out.end_object();
  return encode_base64url(out.view());
}

Result<ContinueToken> parse_continue(std::string_view text) {
  const auto raw = decode_url_base64(text);
  if (!raw.ok()) return invalid_token(raw.status().message());
  const auto tree = json::parse(*raw);
  if (!tree.ok()) return invalid_token(tree.status().message());
  const auto* given = tree->find("v");
  if (!given || given->text_or_empty() != version)
    return invalid_token("server does not recognize this encoded version \"" +
                         std::string(given ? given->text_or_empty() : "") + "\"");
  const auto* revision = tree->find("rv");
  if (!revision || !revision->is_integer() || revision->integer() == 0)
    return invalid_token("incorrect encoded start resourceVersion (version meta.k8s.io/v1)");
  const auto* start = tree->find("start");
  if (!start || start->text_or_empty().empty())
    return invalid_token("encoded start key empty (version meta.k8s.io/v1)");
  const std::string_view key = start->text_or_empty();
  if (!is_clean(key)) return invalid_token(key);
  const int64_t at = revision->integer();
  return ContinueToken{{at < 0 ? 0 : static_cast<uint64_t>(at)},
                       before(key.starts_with('/') ? key.substr(1) : key)};
}

Result<ListStart> start_of(const ListOptions& options, Revision now, const std::string& prefix) {
  if (!options.continue_token.empty()) {
    SHOAL_ASSIGN(auto token, parse_continue(options.continue_token));
    return ListStart{token.revision ? token.revision : now, prefix + token.after};
  }
  SHOAL_ASSIGN(auto asked, parse_version(options.resource_version));
  return ListStart{options.match == VersionMatch::exact && asked ? Revision{asked} : now, ""};
}

}  // namespace shoal::api
