#include "node/network/ingress/haproxy/config.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/routing/hosts.hpp"
#include "node/network/ingress/haproxy/access.hpp"
#include "node/network/ingress/haproxy/maps.hpp"
#include "node/network/ingress/haproxy/sites.hpp"
#include "node/network/ingress/haproxy/text.hpp"

namespace shoal::haproxy {
namespace {

// The clients of any site can fill this. Further connections wait in the kernel's queue.
constexpr uint64_t connections_max = 50'000;

// A connection that is idle needs no second descriptor, so `maxconn` exceeds half of the limit.
// With Diffie-Hellman or DSA, a backend could choose numbers that stall a thread.
constexpr std::string_view global_section = R"(global
  stats socket fd@{control_fd} level admin
  log fd@1 len 4000 format raw local0 info
  nbthread {threads}
  maxconn {connections}
  no strict-limits
  tune.bufsize 40960
  tune.maxrewrite 8192
  tune.http.maxhdr 256
  ssl-default-bind-options ssl-min-ver TLSv1.2
  ssl-default-server-ciphers DEFAULT:!kDHE:!aDSS
  ssl-load-extra-files none
.if version_atleast(3.2)
  tune.lua.bool-sample-conversion normal
.endif
  lua-load-per-thread requests.lua
  lua-load-per-thread access.lua
)";

constexpr std::string_view defaults_section = R"(
defaults
  mode http
  timeout http-request 1m
  timeout http-keep-alive 5m
  timeout client 1h
  timeout client-fin 30s
  timeout server 1h
  timeout tunnel 24h
  timeout connect 300ms
  retries 3
  option redispatch 1
  balance roundrobin
  http-reuse safe
  option clitcpka
  clitcpka-idle 1m
  clitcpka-intvl 10s
  clitcpka-cnt 6
  option srvtcpka
  srvtcpka-idle 5s
  srvtcpka-intvl 1s

backend logins
  stick-table type string len 65 size 100k expire 10m
)";

// The metrics come from the fields before "client" (access_log.hpp).
constexpr std::string_view logging_lines =
    "  log global\n"
    "  option dontlognull\n"
    "  option http-ignore-probes\n"
    ".if version_atleast(2.4.14)\n"
    "  option idle-close-on-response\n"
    ".endif\n"
    "  log-format '{\"time\":\"%[date,utime(%Y-%m-%dT%H:%M:%SZ)]\","
    "\"status\":%ST,\"duration_ms\":%Ta,\"route\":\"%[var(txn.route)]\",\"client\":\"%ci\","
    "\"method\":\"%[var(txn.method),bytes(0,32),json(utf8s)]\","
    "\"scheme\":\"%[ssl_fc,iif(https,http)]\",\"host\":\"%[var(txn.host),json(utf8s)]\","
    "\"path\":\"%[var(txn.logged_path),json(utf8s)]\",\"service\":\"%[var(txn.service)]\","
    "\"endpoint\":\"%si:%sp\",\"retries\":\"%rc\","
    "\"received_bytes\":%U,\"sent_bytes\":%B,\"end\":\"%ts\","
    "\"user_agent\":\"%[var(txn.agent),json(utf8s)]\"}'\n"
    ".if version_atleast(2.6)\n"
    "  error-log-format '{\"time\":\"%[date,utime(%Y-%m-%dT%H:%M:%SZ)]\",\"client\":\"%ci\","
    "\"end\":\"%ts\",\"error\":\"%[fc_err_str,json(utf8s)]\"}'\n"
    ".endif\n"
    "  http-request set-var(txn.method) method,concat()\n"
    "  http-request set-var(txn.logged_path) path,bytes(0,1024)\n"
    "  http-request set-var(txn.agent) req.fhdr(user-agent),bytes(0,256)\n";

// A backend may resolve a path with dot segments to one that its route does not publish. Backends
// and redirects build URLs from the host, where "a.test:@b.test" would lead to b.test.
constexpr std::string_view checking_lines =
    "  http-request set-var(txn.path) path,url_dec,regsub(//+,/,g)\n"
    "  acl valid_path var(txn.path) -m beg /\n"
    "  acl invalid_path path -m sub %00 '#'\n"
    "  acl invalid_path var(txn.path) -m reg '[/\\\\;]\\.\\.?([/\\\\;]|$)'\n"
    "  http-request return status 400 content-type text/plain string \"The path must start with "
    "/ and must not contain . or .. or an invalid escape\\n\" if !valid_path || invalid_path\n"
    "  acl invalid_host req.fhdr(host) -i -m reg '^(?=.{261}|(?!([a-z0-9._-]*|"
    "\\[[0-9a-f:.]*\\])(:[0-9]*)?$))'\n"
    "  http-request return status 400 content-type text/plain string \"The header Host is not "
    "valid\\n\" if invalid_host\n"
    "  http-request set-var(txn.host) 'req.fhdr(host),lower,regsub(\"\\.?(:[0-9]*)?$\",)'\n"
    "  http-request set-var(txn.scheme) ssl_fc,iif(https,http)\n"
    "  acl challenge path -m reg '^/\\.well-known/acme-challenge/[A-Za-z0-9_-]+$'\n"
    "  http-request set-var(txn.account) var(txn.host),map_str(challenges.map) if challenge\n"
    "  http-request return status 200 content-type text/plain lf-string "
    "'%[path,word(3,/)].%[var(txn.account)]' if { var(txn.account) -m found }\n";

// Backends trust these headers, so clients must not set them, nor have the next proxy remove them
// through Connection. After an upgrade to HTTP/2, requests would bypass the rules.
constexpr std::string_view header_lines_of_all =
    "  http-request del-header '^(x[-_](forwarded|remote)[-_]|impersonate[-_]|(forwarded|"
    "x[-_]real[-_]ip|proxy|proxy-authorization|proxy-connection|keep-alive)$)' -m reg\n"
    "  http-request del-header upgrade if { req.hdr(upgrade) -i -m beg h2 } "
    "|| !{ req.hdr(connection) -i -m str upgrade }\n"
    "  acl upgrade req.fhdr(upgrade) -m found\n"
    "  http-request del-header connection\n"
    "  http-request set-header connection upgrade if upgrade\n"
    "  http-request add-header x-forwarded-for %[src]\n"
    "  http-request add-header x-forwarded-host %[req.fhdr(host)]\n"
    "  http-request add-header x-forwarded-proto %[var(txn.scheme)]\n";

// An idle event stream is not of the first kind, for which one lost keepalive probe is the end.
constexpr std::string_view choosing_lines =
    "  http-request set-var(txn.kind) str(-any)\n"
    "  http-request set-var(txn.kind) str(-get) if METH_GET !upgrade "
    "!{ req.hdr(accept) -i -m beg text/event-stream }\n";

constexpr std::string_view requests_lua = R"lua(local function byte_of(hex)
  return string.char(tonumber(hex, 16))
end

local function decoded(text)
  return text:find("%", 1, true) and text:gsub("%%(%x%x)", byte_of) or text
end

-- Returns the first value of a query parameter, or nothing. Many rules may ask about one query.
local last_query, values
core.register_converters("parameter", function(query, name)
  if query ~= last_query then
    last_query, values = nil, {}
    for key, value in query:gsub("%+", " "):gmatch("%f[^&\0]([^&=]*)=?([^&]*)") do
      key = decoded(key)
      values[key] = values[key] or decoded(value)
    end
    last_query = query
  end
  if values[name] then return values[name] end
end)

-- Removes characters from the start of an encoded path. Repeated slashes count as one.
core.register_converters("without_prefix", function(path, count)
  local at = 1
  local function after_slash() return path:match("^/()", at) or path:match("^%%2[fF]()", at) end
  for _ = 1, tonumber(count) do
    if after_slash() then
      while after_slash() do at = after_slash() end
    else
      at = path:match("^%%%x%x()", at) or at + 1
    end
  end
  return path:sub(at)
end)
)lua";

// A PROXY header also replaces the destination, by which the maps find the Gateway.
std::string connection_lines(const Settings& settings) {
  // HAProxy 2.4 lacks the action set-var at this stage, so a condition that never holds sets them.
  std::string out =
      "  tcp-request connection reject if { dst,set-var(sess.destination) -m found } "
      "{ dst_is_local,set-var(sess.is_local) -m found } FALSE\n";
  if (settings.proxies.empty()) return out;
  for (const auto& range : settings.proxies) out += "  acl from_proxy src " + word(range) + "\n";
  return out + "  tcp-request connection expect-proxy layer4 if from_proxy\n";
}

}  // namespace

std::string bind_lines(const std::vector<routing::ListenerPort>& sockets, int first_fd,
                       bool has_default_certificate) {
  std::string out;
  for (const auto& port : sockets) {
    out += fmt::format("  bind fd@{} name {}", first_fd++, name_of(port));
    if (port.secure)
      out += fmt::format(" ssl crt-list {} alpn h2,http/1.1{}", certificate_list_file,
                         has_default_certificate ? "" : " strict-sni");
    out += "\n";
  }
  return out;
}

bool same_for_config(const std::vector<ServicePort>& a, const std::vector<ServicePort>& b) {
  return std::ranges::equal(a, b, [](const ServicePort& x, const ServicePort& y) {
    return x.name == y.name && x.number == y.number && x.http2 == y.http2 &&
           (x.cluster_ip == 0) == (y.cluster_ip == 0);
  });
}

std::string Config::digest_of(const std::string& namespace_) const {
  std::set<std::string_view> keys;
  for (const auto& site : sites)
    for (const auto& match : site)
      if (match->namespace_ == namespace_) keys.insert(match->key);
  std::string parts;
  for (const auto key : keys) parts += key;
  return short_hash(parts);
}

Config render_config(const routing::Table& table, const objects::View& view,
                     const Settings& settings, const Services& services,
                     const std::set<std::string>& closed) {
  Config config;
  config.scripts = {{"requests.lua", std::string(requests_lua)},
                    {"access.lua", std::string(access_lua())}};
  Actions actions(view, services, config);
  const std::string site_lines = render_sites(table, view, settings, closed, actions, config);
  auto& out = config.head;
  out = fmt::format(
      global_section, fmt::arg("control_fd", settings.control_fd),
      fmt::arg("threads", settings.threads),
      fmt::arg("connections", std::min(connections_max, settings.open_files_max * 3 / 4)));
  out += defaults_section;
  for (const auto& section : actions.sections()) out += "\n" + section;
  out.append("\nfrontend ingress\n")
      .append(connection_lines(settings))
      .append(logging_lines)
      .append(checking_lines)
      .append(header_lines_of_all)
      .append(lookup_lines())
      .append(choosing_lines)
      .append(site_lines);
  return config;
}

std::string render_challenges(const routing::Hosts& hosts, const std::string& thumbprint) {
  std::string out;
  if (thumbprint.empty()) return out;
  for (const auto& [id, certificate] : routing::acme_hosts(hosts))
    for (const auto& name : certificate.names)
      if (certificate.problem.empty() && is_host_or_wildcard(name))
        out += name + " " + thumbprint + "\n";
  return out;
}

}  // namespace shoal::haproxy
