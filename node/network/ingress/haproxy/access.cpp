#include "node/network/ingress/haproxy/access.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "node/network/ingress/haproxy/text.hpp"

namespace shoal::haproxy {
namespace {

constexpr size_t ranges_per_line = 50;   // a line has at most 64 words
constexpr int password_bytes_max = 128;  // the cost of some hashes grows with its square
// With the limits of the annotation, the rewritten path fits into one buffer of HAProxy.
constexpr int rewritten_path_bytes_max = 2048;
constexpr int tracked_clients_max = 10'000;  // for each Ingress; the oldest entry is dropped

std::string refusal(int status, const std::string& message, const std::string& condition = "") {
  return fmt::format("  http-request return status {} content-type text/plain string {}{}\n",
                     status, word(message + "\n"), condition.empty() ? "" : " " + condition);
}

std::string closed_route() {
  return refusal(503, "This route is closed; see the Events of its Ingress");
}

std::string source_acl(std::string_view name, const std::vector<std::string>& ranges) {
  std::string lines;
  for (size_t first = 0; first < ranges.size(); first += ranges_per_line) {
    lines += fmt::format("  acl {} src", name);
    for (size_t i = first; i < std::min(ranges.size(), first + ranges_per_line); ++i)
      lines += " " + word(ranges[i]);
    lines += "\n";
  }
  return lines;
}

// All rules of the Ingress share one table. Refused requests do not count, so a client that is too
// fast still gets its share.
void add_limits(const routing::Access& access, AccessConfig& out) {
  const std::string message = "Too many requests from this address";
  std::string stored = "conn_cur", refusals, counting;
  int64_t seconds = 1;
  if (access.concurrent_requests)
    refusals = refusal(503, message,
                       fmt::format("if {{ sc0_conn_cur gt {} }}", access.concurrent_requests));
  for (const int counter : {0, 1}) {
    const int64_t rate = counter == 0 ? access.requests_per_second : access.requests_per_minute;
    if (rate == 0) continue;
    seconds = access.burst * (counter == 0 ? 1 : 60);
    stored += fmt::format(",gpc{}_rate({}s)", counter, seconds);
    refusals += refusal(503, message,
                        fmt::format("if {{ sc0_gpc{}_rate ge {} }}", counter, rate * access.burst));
    counting += fmt::format("  http-request sc-inc-gpc{}(0)\n", counter);
  }
  if (refusals.empty()) return;
  const auto table = "limit_" + short_hash(access.ingress + " " + stored);
  out.sections.push_back(
      fmt::format("backend {}\n  stick-table type ipv6 size {} expire {}s store {}\n", table,
                  tracked_clients_max, 2 * seconds, stored));
  out.rules += "  http-request track-sc0 src table " + table + "\n" + refusals + counting;
}

// HAProxy remembers the credentials that were right, so that it need not hash them each time.
std::string login_lines(const routing::Access& access, const std::string& users_hash) {
  const bool by_address = access.address_or_password;
  const auto& realm = access.basic_auth->realm;
  return fmt::format(
      "  http-request set-var(txn.login) req.fhdr(authorization,1),concat({}),sha2,hex\n"
      "  acl known_login var(txn.login),in_table(logins) -m bool\n"
      "  http-request auth realm {} unless {}known_login or "
      "{{ http_auth_pass -m len le {} }} has_password\n"
      "  http-request track-sc1 var(txn.login) table logins{}\n"
      "  http-request del-header authorization\n",
      users_hash, word(realm.empty() ? "Authentication required" : realm),
      by_address ? "allowed_source or " : "", password_bytes_max,
      by_address ? " unless allowed_source" : "");
}

bool is_for_lua(std::string_view hash) {
  return hash.starts_with("$apr1$") || hash.starts_with("{SHA}");
}

// HAProxy checks the hashes that crypt(3) knows, and Lua those that only htpasswd has. HAProxy also
// computes each hash of a userlist when it starts, and has no other way to call crypt(3).
void add_passwords(const routing::Access& access, const std::vector<routing::User>& users,
                   AccessConfig& out) {
  std::string listed, for_lua;
  for (const auto& [name, hash] : users)
    if (is_for_lua(hash))
      for_lua +=
          fmt::format("  http-request set-var(txn.hash) {} if {{ http_auth_user -m str -- {} }}\n",
                      word("str(" + hash + ")"), word(name));
    else
      listed += fmt::format("  user {} password {}\n", word(name), word(hash));
  if (!for_lua.empty()) out.rules += for_lua + "  acl has_password lua.has_password -m bool\n";
  if (!listed.empty()) {
    const auto list = "users_" + short_hash(listed);
    out.sections.push_back("userlist " + list + "\n" + listed);
    out.rules += "  acl has_password http_auth(" + list + ")\n";
  }
  out.rules += login_lines(access, short_hash(listed + for_lua));
}

}  // namespace

AccessConfig render_access(const routing::Access& access, const std::vector<routing::User>& users) {
  if (access.closed || (access.basic_auth && users.empty())) return {closed_route()};
  AccessConfig out{source_acl("denied_source", access.denied) +
                   source_acl("allowed_source", access.allowed)};
  const std::string forbidden = "This address may not use this route";
  // A denied pod or neighbour could otherwise come from its link-local IPv6 address.
  if (!access.denied.empty())
    out.rules += refusal(403, forbidden, "if denied_source or { src fe80::/10 }");
  if (!access.allowed.empty() && !access.address_or_password)
    out.rules += refusal(403, forbidden, "unless allowed_source");
  add_limits(access, out);
  if (access.basic_auth) add_passwords(access, users, out);
  return out;
}

// The expression needs no limit here, because it has just matched the same path within one.
std::string render_groups(const routing::UrlChange& change, const routing::Match& match) {
  std::string target = change.path.value_or("/");
  std::ranges::replace(target, '$', '\\');
  const auto expression = fmt::format("var(txn.path),regsub('{}(?s:.*)','{}'),lua.encoded_path",
                                      match.pattern.pcre, target);
  return refusal(414, "The path is too long",
                 fmt::format("if {{ var(txn.path) -m len gt {} }}", rewritten_path_bytes_max)) +
         "  http-request set-var(txn.new_path) " + word(expression) + "\n" +
         refusal(400, "The rewritten path must not contain . or ..",
                 "unless { var(txn.new_path) -m beg / }");
}

std::string_view access_lua() {
  return R"lua(
-- The MD5 scheme of crypt(3), with the prefix that Apache uses.
local function apr1(converters, password, salt)
  local function md5(text) return converters:digest(text, "md5") end
  local text = password .. "$apr1$" .. salt
    .. md5(password .. salt .. password):rep(#password // 16 + 1):sub(1, #password)
  local bits = #password
  while bits > 0 do
    text = text .. (bits & 1 == 1 and "\0" or password:sub(1, 1))
    bits = bits >> 1
  end
  local sum = md5(text)
  for round = 0, 999 do
    local middle = (round % 3 > 0 and salt or "") .. (round % 7 > 0 and password or "")
    sum = md5(round % 2 == 1 and password .. middle .. sum or sum .. middle .. password)
  end
  local digits = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
  local hash = "$apr1$" .. salt .. "$"
  for _, places in ipairs({{1, 7, 13}, {2, 8, 14}, {3, 9, 15}, {4, 10, 16}, {5, 11, 6}, {12}}) do
    local number = 0
    for _, place in ipairs(places) do number = number << 8 | sum:byte(place) end
    for _ = 0, #places do
      hash = hash .. digits:sub(number % 64 + 1, number % 64 + 1)
      number = number >> 6
    end
  end
  return hash
end

core.register_fetches("has_password", function(txn)
  local hash, password = txn:get_var("txn.hash"), txn.f:http_auth_pass()
  if not hash or not password then return 0 end
  local salt = hash:match("^%$apr1%$([^$]+)")
  local given = salt and apr1(txn.c, password, salt)
    or "{SHA}" .. txn.c:base64(txn.c:sha1(password))
  return given == hash and 1 or 0
end)

-- Returns an empty text if a group has produced a segment that leaves the target's folder.
core.register_converters("encoded_path", function(path)
  if path:sub(1, 1) ~= "/" then path = "/" .. path end
  if (path .. "/"):find("[/\\;]%.%.?[/\\;]") then return "" end
  return (path:gsub("[^%w/!$&'()*+,.:;=@_~-]", function(c) return ("%%%02X"):format(c:byte()) end))
end)
)lua";
}

}  // namespace shoal::haproxy
