#include "node/network/ingress/haproxy/actions.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "node/network/ingress/haproxy/text.hpp"
#include "schema/base/text.hpp"

namespace shoal::haproxy {
namespace {

constexpr size_t actions_per_object_max = 1000, bytes_per_object_max = 4 << 20;
// Each change renders all rules.
constexpr size_t rendered_bytes_per_object_max = 16 << 20;
constexpr int64_t timeout_ms_max = 2'000'000'000;  // HAProxy counts in 31 bits
constexpr std::string_view no_backend = "The route has no valid backend";
constexpr Refusal too_many_rules{503, "This route or its host has too many rules"},
    refused_namespace{503, "HAProxy has refused the routes of this namespace"},
    must_wait{503, "This route has changed, and HAProxy could not be reloaded"};
constexpr std::string_view shared_route_line =
    "  http-request set-var(txn.route) var(txn.target),word(2,|)\n";

// HAProxy 2.4 lacks set-var-fmt. In hexadecimal, no character can end the argument of the fetch.
std::string set_text(std::string_view variable, std::string_view text) {
  const bool is_safe = text.empty() || is_plain(text, "/:._-");
  return fmt::format("  http-request set-var(txn.{}) {}\n", variable,
                     is_safe ? fmt::format("str({})", text) : "bin(" + to_hex(text) + "),concat()");
}

std::string refusal_line(int status, std::string_view reason) {
  return fmt::format("  http-request return status {} content-type text/plain string {}\n", status,
                     word(std::string(reason) + "\n"));
}

// Also matches X_User for X-User, because CGI and its successors do not tell them apart.
std::string pattern_of_header(std::string_view name) {
  std::string pattern = "^";
  for (const char& c : name) {
    const std::string_view one(&c, 1);
    pattern += c == '-' ? "[-_]" : is_plain(one, "_") ? std::string(one) : "\\x" + to_hex(one);
  }
  return pattern + "$";
}

std::string header_lines(std::string_view phase, const routing::HeaderChanges& changes) {
  std::string out;
  for (const auto& name : changes.remove)
    // Without these, the other side would find the end of the message elsewhere than HAProxy.
    if (name != "content-length" && name != "transfer-encoding")
      out += fmt::format("  {} del-header {} -m reg\n", phase, word(pattern_of_header(name)));
  for (const auto& [name, value] : changes.add)
    out += fmt::format("  {} add-header {} {}\n", phase, word(name),
                       value.empty() ? "%[str()]" : word(in_format(value)));
  return out;
}

// Returns lines that store the path after a change in txn.new_path.
std::string path_lines(const routing::UrlChange& change, const routing::Match& match) {
  if (!change.path) return "  http-request set-var(txn.new_path) path\n";
  if (change.with_groups) return render_groups(change, match);
  std::string path = *change.path;
  if (change.only_prefix && path.ends_with('/')) path.pop_back();
  if (!path.starts_with('/') && !(change.only_prefix && path.empty())) path.insert(0, "/");
  if (!change.only_prefix) return set_text("new_path", path);
  return set_text("new_path", path) +
         fmt::format(
             "  http-request set-var(txn.rest) path,lua.without_prefix({})\n"
             "  http-request set-var(txn.new_path) var(txn.new_path),concat(,txn.rest)\n"
             "  http-request set-var(txn.new_path) str(/) if {{ var(txn.new_path) -m len 0 }}\n",
             match.path.size());
}

std::string redirect_lines(const routing::UrlChange& change, const routing::Match& match) {
  const auto answer = [&](const std::string& location) {
    return fmt::format("  http-request return status {} hdr location {}\n", change.redirect_status,
                       word(location));
  };
  if (!change.location.empty()) return answer(in_format(change.location));
  std::string out = path_lines(change, match);
  if (!change.scheme.empty()) out += set_text("scheme", change.scheme);
  if (change.port != 0)
    out += set_text("port", fmt::format(":{}", change.port));
  else if (change.scheme.empty())
    out += "  http-request set-var(txn.port) 'req.fhdr(host),regsub(\"^.*?(?=:[0-9]+$|$)\",)'\n";
  out +=
      "  http-request unset-var(txn.port) if "
      "{ var(txn.scheme),concat(,txn.port) -m str http:80 https:443 }\n"
      "  http-request set-var(txn.query) 'pathq,regsub(\"^[^?]*\",)'\n";
  return out + answer(fmt::format(
                   "%[var(txn.scheme)]://{}%[var(txn.port)]%[var(txn.new_path)]%[var(txn.query)]",
                   change.host.empty() ? "%[var(txn.host)]" : in_format(change.host)));
}

const ServicePort* find_port(const Services& services, const routing::Backend& backend) {
  const auto service = services.find(backend.service);
  if (service == services.end()) return nullptr;
  for (const auto& port : service->second)
    if (backend.port ? backend.port == port.number : backend.port_name == port.name) return &port;
  return nullptr;
}

// Returns true if the rule passes all requests unchanged to at most one backend.
bool is_plain_rule(const routing::Rule& rule) {
  const auto is_empty = [](const routing::HeaderChanges& changes) {
    return changes.remove.empty() && changes.add.empty();
  };
  size_t backends = 0;
  for (const auto& backend : rule.backends)
    if (backend.weight > 0 && (++backends > 1 || backend.tls || !is_empty(backend.request) ||
                               !is_empty(backend.response)))
      return false;
  return !rule.access && rule.url.redirect_status == 0 && !rule.url.path && rule.url.host.empty() &&
         rule.timeout <= 0s && is_empty(rule.request) && is_empty(rule.response);
}

std::string server_options_of(const routing::Backend& backend, const ServicePort& port) {
  std::string options = backend.tls ? " ssl verify none sni var(txn.host)" : "";
  if (backend.http2 || port.http2) options += backend.tls ? " alpn h2" : " proto h2";
  return options;
}

ClosedObject closed_object_of(const routing::Rule& rule, bool is_refused) {
  return {rule.namespace_, rule.object.substr(rule.object.find('/') + 1), std::string(rule.kind),
          rule.uid, is_refused};
}

}  // namespace

Actions::Actions(const objects::View& view, const Services& services, Config& config)
    : view_(view), services_(services), config_(config) {
  for (const auto& each : {no_match, invalid_match, too_complex, refused_namespace}) refusal(each);
  too_many_rules_ = refusal(too_many_rules);
  for (const int status : {500, 503}) shared_refusal(status);
  config_.waiting_action = refusal(must_wait);
  config_.shared_lines =
      std::string(shared_route_line) +
      "  http-request set-var(txn.service) var(txn.target),word(3,|)\n"
      "  use-server fallback if { stopping } { var(txn.target),word(4,|) -m str 1 }\n";
}

const std::vector<WeightedAction>& Actions::of(const routing::Rule& rule,
                                               const routing::Match& match, bool fits_maps) {
  auto& found = by_match_[&match];
  if (!found.empty()) return found;
  if (usage_of(rule).bytes > bytes_per_object_max)
    found = {{over_limit(rule)}};
  else if (fits_maps && is_plain_rule(rule))
    found = {shared(rule)};
  else
    found = render(rule, match);
  return found;
}

// The API server has checked the names of the object and of a Service that exists.
WeightedAction Actions::shared(const routing::Rule& rule) {
  const std::string route = "|" + rule.object;
  const auto backend =
      std::ranges::find_if(rule.backends, [](const auto& each) { return each.weight > 0; });
  if (backend == rule.backends.end())
    return {shared_refusal(rule.status_without_backend), 1, route};
  config_.services.insert(backend->service);
  const auto* port = find_port(services_, *backend);
  if (!port) return {shared_refusal(backend->status_if_missing), 1, route};
  Action action{rule.object,
                config_.shared_lines,
                backend->service,
                port->number,
                server_options_of(*backend, *port),
                true};
  return {
      add(std::move(action), &rule), 1,
      fmt::format("{}|{}:{}|{:d}", route, backend->service, port->number, port->cluster_ip != 0)};
}

std::string Actions::shared_refusal(int status) {
  return add({.lines = std::string(shared_route_line) + refusal_line(status, no_backend)});
}

std::vector<WeightedAction> Actions::render(const routing::Rule& rule,
                                            const routing::Match& match) {
  const auto is_exhausted = [&usage = usage_of(rule)] {
    return usage.rendered_bytes > rendered_bytes_per_object_max;
  };
  if (is_exhausted()) return {{over_limit(rule)}};
  const auto of_rule = [&](Action action) {
    action.object = rule.object;
    action.lines += header_lines("http-after-response", rule.response);
    return add(std::move(action), &rule, set_text("route", rule.object), &access_of(rule));
  };
  if (rule.url.redirect_status != 0) return {{of_rule({.lines = redirect_lines(rule.url, match)})}};
  std::vector<WeightedAction> all;
  for (const auto& backend : rule.backends) {
    if (backend.weight == 0) continue;
    if (is_exhausted()) return {{over_limit(rule)}};
    all.push_back({of_rule(forwarding(rule, match, backend)), backend.weight});
  }
  if (all.empty())
    all.push_back({of_rule({.lines = refusal_line(rule.status_without_backend, no_backend)})});
  return all;
}

Actions::RenderedAccess& Actions::access_of(const routing::Rule& rule) {
  const auto [entry, is_new] = access_.try_emplace(rule.access.get());
  RenderedAccess& access = entry->second;
  if (!is_new || !rule.access) return access;
  std::vector<routing::User> users;
  if (const auto& auth = rule.access->basic_auth)
    if (auto read = routing::read_users(view_, *auth); read.ok()) users = std::move(*read);
  access.config = render_access(*rule.access, users);
  access.hash = short_hash(access.config.rules);
  Usage& usage = usage_of(rule);
  usage.rendered_bytes += access.config.rules.size();
  for (const auto& section : access.config.sections) usage.rendered_bytes += section.size();
  return access;
}

Action Actions::forwarding(const routing::Rule& rule, const routing::Match& match,
                           const routing::Backend& backend) {
  config_.services.insert(backend.service);
  const auto* port = find_port(services_, backend);
  if (!port) return {.lines = refusal_line(backend.status_if_missing, no_backend)};
  Action action{.service = backend.service, .port = port->number};
  auto& out = action.lines;
  out = set_text("service", fmt::format("{}:{}", backend.service, port->number));
  if (rule.url.path)
    out += path_lines(rule.url, match) + "  http-request set-path %[var(txn.new_path)]\n";
  if (!rule.url.host.empty())
    out += fmt::format("  http-request set-header host {}\n", word(in_format(rule.url.host)));
  out += header_lines("http-request", rule.request) +
         header_lines("http-request", backend.request) +
         header_lines("http-after-response", backend.response);
  if (rule.timeout > 0s)
    out += fmt::format("  timeout server {}ms\n",
                       std::clamp<int64_t>(rule.timeout / 1ms, 1, timeout_ms_max));
  // A replaced process gets no new endpoints, but the kernel's rules for the ClusterIP do.
  if (port->cluster_ip != 0) out += "  use-server fallback if { stopping }\n";
  action.server_options = server_options_of(backend, *port);
  return action;
}

std::string Actions::add(Action action, const routing::Rule* rule, const std::string& start,
                         RenderedAccess* access) {
  const std::string text =
      fmt::format("{} {} {}\n{}{}{}", action.service, action.port, action.server_options, start,
                  access ? access->hash : "", action.lines);
  const std::string name = short_hash(text);
  Usage of_refusal;
  Usage& usage = rule ? usage_of(*rule) : of_refusal;
  if (!action.shared) usage.rendered_bytes += text.size();
  if (config_.actions.contains(name)) return name;
  const std::string_view guard = access ? std::string_view(access->config.rules) : "";
  if (rule) {
    usage.bytes += start.size() + guard.size() + action.lines.size();
    if (++usage.actions > actions_per_object_max || usage.bytes > bytes_per_object_max)
      return over_limit(*rule);
  }
  if (access)
    for (const auto& section : std::exchange(access->config.sections, {}))
      if (sections_.insert(section).second) usage.bytes += section.size();
  action.lines.insert(0, guard).insert(0, start);
  config_.actions.emplace(name, std::move(action));
  return name;
}

std::string Actions::refusal(const Refusal& refusal) {
  return add({.lines = refusal_line(refusal.status, refusal.reason)});
}

std::string Actions::redirect_to_https(uint16_t port) {
  return add(
      {.lines = redirect_lines({.redirect_status = 308, .scheme = "https", .port = port}, {})});
}

std::string Actions::over_limit(const routing::Rule& rule) {
  config_.closed.insert(closed_object_of(rule, false));
  return too_many_rules_;
}

std::string Actions::refused(const routing::Rule& rule) {
  config_.closed.insert(closed_object_of(rule, true));
  return refusal(refused_namespace);
}

}  // namespace shoal::haproxy
