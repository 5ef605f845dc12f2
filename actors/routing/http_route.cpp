#include "actors/routing/http_route.hpp"

#include <algorithm>

#include "schema/base/text.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::routing {
namespace {

constexpr int64_t weight_max = 1'000'000;
// The published definitions of the Gateway API have these limits, but others may be installed.
constexpr size_t route_parents_max = 32, route_hosts_max = 16, route_matches_max = 128,
                 rule_backends_max = 16;

Status unsupported(const std::string& what) {
  return {Code::invalid, what + " is not supported"};
}

bool is_printable(std::string_view text, std::string_view forbidden = "") {
  return text.find_first_of(forbidden) == text.npos &&
         std::ranges::all_of(text, [](uint8_t c) { return c >= ' ' && c != 0x7f; });
}

Status compile_pattern(const std::string& type, const std::string& text, PatternCompiler& patterns,
                       Pattern& pattern) {
  if (type != "RegularExpression") return unsupported("the match type " + type);
  SHOAL_ASSIGN(pattern, patterns.compile(text, text));
  return {};
}

Status read_path(const json::Value& from, PatternCompiler& patterns, Match& match) {
  const auto type = text_at(from, "type", "PathPrefix"), value = text_at(from, "value", "/");
  if (type == "Exact" || type == "PathPrefix") {
    match.type = type == "Exact" ? Match::Type::exact : Match::Type::prefix;
    match.path = decoded_path(value);
    if (type != "Exact" && match.path.ends_with('/')) match.path.pop_back();
    return {};
  }
  match.type = Match::Type::pattern;
  match.pattern = possible_paths(value);
  return compile_pattern(type, value, patterns, match.pattern);
}

// The path of a gRPC request is /SERVICE/METHOD.
Status read_grpc_method(const json::Value& from, PatternCompiler& patterns, Match& match) {
  // A GRPCRoute must not take the other requests of a host from its HTTPRoutes.
  match.headers.push_back({.name = "content-type", .pattern = starting_with("application/grpc")});
  const auto type = text_at(from, "type", "Exact");
  const auto service = text_at(from, "service"), method = text_at(from, "method");
  if (service.empty() && method.empty()) return {};
  if (type == "Exact" && !service.empty()) {
    match.type = method.empty() ? Match::Type::prefix : Match::Type::exact;
    match.path = "/" + service + (method.empty() ? "" : "/" + method);
    return {};
  }
  match.path = "/" + service;  // a longer service ranks higher
  const auto part = [&](const std::string& text) -> std::string {
    return text.empty() ? "[^/]+"
                        : "(?:" + (type == "Exact" ? quoted_for_pattern(text) : text) + ")";
  };
  match.pattern = possible_paths("/" + service);
  if (type != "Exact" && type != "RegularExpression") return unsupported("the match type " + type);
  SHOAL_ASSIGN(match.pattern, patterns.compile("/" + part(service) + "/" + part(method),
                                               type == "Exact" ? "" : service + "/" + method));
  return {};
}

Status read_fields(const json::Array& from, bool headers, PatternCompiler& patterns,
                   std::vector<FieldMatch>& fields) {
  Status status;
  std::set<std::string> seen;
  for (const auto& each : from) {
    const auto name = headers ? to_lower(text_at(each, "name")) : text_at(each, "name");
    if (!seen.insert(name).second) continue;
    auto& field = fields.emplace_back(FieldMatch{name});
    const auto type = text_at(each, "type", "Exact"), value = text_at(each, "value");
    if (type == "Exact")
      field.value = value;
    else if (Status compiled = compile_pattern(type, value, patterns, field.pattern);
             !compiled.ok())
      status = compiled;
  }
  return status;
}

Status add_match(const json::Value& from, bool grpc, PatternCompiler& patterns, Rule& rule) {
  Match& match = rule.matches.emplace_back();
  if (!grpc) match.method = text_at(from, "method");
  const Status parts[] = {grpc ? read_grpc_method(at(from, "method"), patterns, match)
                               : read_path(at(from, "path"), patterns, match),
                          read_fields(list_at(from, "headers"), true, patterns, match.headers),
                          read_fields(list_at(from, "queryParams"), false, patterns, match.query)};
  for (const auto& part : parts) SHOAL_TRY(part);
  if (rule.url.only_prefix && match.pattern)
    return unsupported("ReplacePrefixMatch with a regular expression");
  return {};
}

Status read_header_changes(const json::Value& from, HeaderChanges& changes) {
  for (const auto& name : list_at(from, "remove"))
    changes.remove.push_back(to_lower(std::string(name.text_or_empty())));
  for (const std::string_view verb : {"set", "add"}) {
    for (const auto& each : list_at(from, verb)) {
      const auto name = to_lower(text_at(each, "name")), value = text_at(each, "value");
      // These would let a route forge further messages on a connection that others share.
      if (name.empty() || !is_printable(name, " :") || !is_printable(value))
        return unsupported("a header with special characters");
      for (const auto* framing : {"connection", "content-length", "transfer-encoding", "upgrade"})
        if (name == framing) return unsupported("setting the header " + name);
      if (verb == "set") changes.remove.push_back(name);
      changes.add.emplace_back(name, value);
    }
  }
  // The definitions of the Gateway API have this limit only for names in `set` and `add`.
  constexpr size_t name_bytes_max = 256;
  for (const auto& name : changes.remove)
    if (name.size() > name_bytes_max) return unsupported("a header name of more than 256 bytes");
  return {};
}

Status read_url_change(const json::Value& from, bool redirect, UrlChange& url) {
  const int64_t status = integer_at(from, "statusCode", 302);
  if (status / 100 != 3) return unsupported("the status code " + std::to_string(status));
  url = {redirect ? int(status) : 0, text_at(from, "scheme"), text_at(from, "hostname"),
         integer_at(from, "port")};
  if (const auto* path = from.find("path")) {
    const auto type = text_at(*path, "type");
    url.only_prefix = type == "ReplacePrefixMatch";
    if (!url.only_prefix && type != "ReplaceFullPath") return unsupported("the path type " + type);
    url.path = text_at(*path, url.only_prefix ? "replacePrefixMatch" : "replaceFullPath");
  }
  if (is_printable(url.scheme + url.host + url.path.value_or(""), " ?#")) return {};
  return unsupported("a URL with special characters");
}

// `url` is null for the filters of a backend.
Status read_filters(const json::Value& owner, HeaderChanges& request, HeaderChanges& response,
                    UrlChange* url) {
  for (const auto& filter : list_at(owner, "filters")) {
    const auto type = text_at(filter, "type");
    if (type == "RequestHeaderModifier")
      SHOAL_TRY(read_header_changes(at(filter, "requestHeaderModifier"), request));
    else if (type == "ResponseHeaderModifier")
      SHOAL_TRY(read_header_changes(at(filter, "responseHeaderModifier"), response));
    else if (url && type == "RequestRedirect")
      SHOAL_TRY(read_url_change(at(filter, "requestRedirect"), true, *url));
    else if (url && type == "URLRewrite")
      SHOAL_TRY(read_url_change(at(filter, "urlRewrite"), false, *url));
    else
      return unsupported("the filter " + type + (url ? "" : " of a backend"));
  }
  return {};
}

// Reads everything except the matches.
Result<Rule> read_action(const objects::View& view, const json::Value& from,
                         const std::string& namespace_, const RouteKind& kind,
                         Problem& unresolved) {
  const auto other =
      unknown_member(from, {"name", "matches", "filters", "backendRefs", "timeouts"});
  if (!other.empty()) return unsupported("the field " + other);
  Rule rule;
  SHOAL_TRY(read_filters(from, rule.request, rule.response, &rule.url));
  for (const auto* key : {"request", "backendRequest"}) {
    SHOAL_ASSIGN(const auto given, api::Duration::parse(text_at(at(from, "timeouts"), key, "0")));
    const Duration limit(given.ns());
    if (limit > 0s && (rule.timeout == 0s || limit < rule.timeout)) rule.timeout = limit;
  }
  for (const auto& each : list_at(from, "backendRefs")) {
    const auto service = resolve(view, each, "Service", std::string(kind.name), namespace_);
    if (!unresolved) unresolved = service.problem;
    auto& backend = rule.backends.emplace_back();
    if (!service.problem) backend.service = service.namespace_ + "/" + service.name;
    backend.port = integer_at(each, "port", -1);
    backend.weight = uint32_t(std::clamp<int64_t>(integer_at(each, "weight", 1), 0, weight_max));
    SHOAL_TRY(read_filters(each, backend.request, backend.response, nullptr));
  }
  return rule;
}

// Clients see status 503 as UNAVAILABLE, which the Gateway API prescribes for invalid backends.
void use_grpc(Rule& rule) {
  rule.status_without_backend = 503;
  for (auto& backend : rule.backends) {
    backend.http2 = true;
    backend.status_if_missing = 503;
  }
}

bool allows(const objects::View& view, const Gateway& gateway, const Listener& listener,
            const std::string& namespace_, const RouteKind& kind) {
  const auto& from = listener.routes_from;
  if (listener.rejected || !listener.kinds.contains(kind.name)) return false;
  if (from != "Selector")
    return from == "All" || (from == "Same" && namespace_ == gateway.namespace_);
  const auto object = view.get<core::Namespace>("", namespace_);
  return object && listener.namespaces.matches(object->metadata.labels);
}

bool covers(std::string_view pattern, std::string_view name) {
  return pattern.empty() || pattern == name ||
         (pattern.starts_with("*.") && name.ends_with(pattern.substr(1)));
}

std::vector<std::string> common_hosts(const Listener& listener, const json::Array& names) {
  if (names.empty()) return {""};
  std::vector<std::string> common;
  for (const auto& each : names)
    if (const auto name = each.text_or_empty();
        covers(listener.host, name) || covers(name, listener.host))
      common.emplace_back(name);
  return common;
}

bool is_oversized_route(const json::Value& spec) {
  size_t matches = 0;
  for (const auto& rule : list_at(spec, "rules")) {
    if (list_at(rule, "backendRefs").size() > rule_backends_max) return true;
    matches += std::max<size_t>(list_at(rule, "matches").size(), 1);
  }
  return matches > route_matches_max || list_at(spec, "hostnames").size() > route_hosts_max ||
         list_at(spec, "parentRefs").size() > route_parents_max;
}

}  // namespace

HttpRoute read_http_route(const objects::View& view, const json::Value& spec,
                          const std::string& namespace_, Patterns& patterns,
                          const RouteKind& kind) {
  HttpRoute route;
  PatternCompiler compiler(patterns, may_use_any_pattern(view, namespace_));
  const bool grpc = &kind == &grpc_routes;
  const json::Array match_all(1);
  for (const auto& from : list_at(spec, "rules")) {
    auto action = read_action(view, from, namespace_, kind, route.unresolved);
    Status status = action.status();
    Rule rule = action.ok() ? std::move(*action) : Rule();
    const auto& matches = list_at(from, "matches");
    for (const auto& match : matches.empty() ? match_all : matches)
      if (Status added = add_match(match, grpc, compiler, rule); !added.ok()) status = added;
    route.supported_rules += status.ok();
    if (!status.ok()) rule = {std::move(rule.matches)};
    if (grpc) use_grpc(rule);
    rule.namespace_ = namespace_;
    // The Gateway API prescribes the first words.
    if (!status.ok() && !route.unsupported)
      route.unsupported = {
          "UnsupportedValue",
          "Dropped Rule " + std::to_string(route.rules.size()) + ": " + status.message()};
    route.rules.push_back(std::move(rule));
  }
  return route;
}

std::vector<Parent> parents_of(const objects::View& view, const Hosts& hosts,
                               const json::Value& spec, const std::string& namespace_,
                               const RouteKind& kind) {
  std::vector<Parent> parents;
  const bool is_oversized = is_oversized_route(spec);
  for (const auto& to : list_at(spec, "parentRefs")) {
    const auto found =
        hosts.gateways.find(text_at(to, "namespace", namespace_) + "/" + text_at(to, "name"));
    if (found == hosts.gateways.end() || text_at(to, "kind", "Gateway") != "Gateway" ||
        text_at(to, "group", gateway_group) != gateway_group)
      continue;
    Parent parent{to, &found->second};
    if (is_oversized) {
      parent.rejected = {"UnsupportedValue",
                         "A route can have 32 parents, 16 host names and 128 matches, and a rule "
                         "16 backends. Split it into several routes"};
      return {std::move(parent)};
    }
    bool named = false, allowed = false;
    for (const auto& listener : found->second.listeners) {
      if (text_at(to, "sectionName", listener.name) != listener.name ||
          integer_at(to, "port", listener.port) != listener.port)
        continue;
      named = true;
      if (!allows(view, found->second, listener, namespace_, kind)) continue;
      allowed = true;
      if (auto common = common_hosts(listener, list_at(spec, "hostnames")); !common.empty())
        parent.listeners.emplace_back(&listener, std::move(common));
    }
    if (!named)
      parent.rejected = {"NoMatchingParent", "The Gateway has no listener with this name and port"};
    else if (!allowed)
      parent.rejected = {
          "NotAllowedByListeners",
          "No accepted listener allows " + std::string(kind.name) + "s of this namespace"};
    else if (parent.listeners.empty())
      parent.rejected = {"NoMatchingListenerHostname", "No listener has a host of this route"};
    parents.push_back(std::move(parent));
  }
  return parents;
}

}  // namespace shoal::routing
