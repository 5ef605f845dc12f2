#include "actors/routing/http_route.hpp"

#include <re2/re2.h>

#include <algorithm>

#include "schema/base/text.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::routing {
namespace {

constexpr int64_t weight_max = 1'000'000;
constexpr size_t route_patterns_max = 128, pattern_length_max = 4096, pattern_bytes_max = 64 << 10;
constexpr size_t namespace_patterns_max = 512;

Status unsupported(const std::string& what) {
  return {Code::invalid, what + " is not supported"};
}

bool is_printable(std::string_view text, std::string_view forbidden = "") {
  return text.find_first_of(forbidden) == text.npos &&
         std::ranges::all_of(text, [](uint8_t c) { return c >= ' ' && c != 0x7f; });
}

Pattern compile(const std::string& text) {
  // Unicode classes are slow to parse, and have no use for bytes.
  if (text.find("\\p") != text.npos || text.find("\\P") != text.npos) return nullptr;
  RE2::Options options(RE2::Quiet);
  options.set_max_mem(pattern_bytes_max);
  // A dot matches any byte. Otherwise, %0a or %ff would let a request bypass the rule.
  options.set_encoding(RE2::Options::EncodingLatin1);
  options.set_dot_nl(true);
  const auto regex = std::make_shared<const RE2>(text, options);
  if (!regex->ok()) return nullptr;
  return [regex](std::string_view given) {
    return RE2::FullMatch({given.data(), given.size()}, *regex);
  };
}

// Stands in for a regular expression that cannot be compiled. It accepts every path that begins
// with the literal start of the expression: "/admin/" for "/admin/(?!login).*".
Pattern possible_paths(std::string text) {
  if (text.starts_with('^')) text.erase(0, 1);
  size_t end = std::min(text.find_first_of("\\.[]()|^$+*?{"), text.size());
  if (end > 0 && std::string_view("*?{").find(text[end]) != text.npos) --end;  // it is optional
  int depth = 0;
  for (size_t i = 0; i < text.size(); i += text[i] == '\\' ? 2 : 1) {
    depth += (text[i] == '(') - (text[i] == ')');
    if (text[i] == '|' && depth <= 0) end = 0;  // an alternative may begin with anything
  }
  return [start = text.substr(0, end)](std::string_view path) { return path.starts_with(start); };
}

struct PatternUse {
  Patterns& all;
  size_t& in_namespace;
  size_t in_route = 0;
};

Status compile_pattern(const json::Value& match, PatternUse& use, Pattern& pattern) {
  const auto type = text_at(match, "type"), text = text_at(match, "value");
  if (type != "RegularExpression") return unsupported("the match type " + type);
  if (++use.in_route > route_patterns_max || text.size() > pattern_length_max)
    return {Code::invalid, "the regular expressions are too many or too long"};
  if (++use.in_namespace > namespace_patterns_max)
    return {Code::invalid, "the routes of this namespace have too many regular expressions"};
  auto& compiled = use.all.compiled;
  compiled.insert(use.all.reusable.extract(text));
  if (!compiled.contains(text)) compiled[text] = compile(text);
  pattern = compiled[text];
  if (pattern) return {};
  return {Code::invalid, "the regular expression " + text + " is too large or not valid for RE2"};
}

Status add_match(const json::Value& from, PatternUse& patterns, Rule& rule) {
  const auto type = text_at(at(from, "path"), "type", "PathPrefix");
  Match match{.type = Match::Type::pattern, .method = text_at(from, "method")};
  Status status;
  if (type == "Exact" || type == "PathPrefix") {
    match.type = type == "Exact" ? Match::Type::exact : Match::Type::prefix;
    match.path = decoded_path(text_at(at(from, "path"), "value", "/"));
    if (type != "Exact" && match.path.ends_with('/')) match.path.pop_back();
  } else {
    status = compile_pattern(at(from, "path"), patterns, match.pattern);
    if (!status.ok()) match.pattern = possible_paths(text_at(at(from, "path"), "value"));
    if (rule.url.only_prefix) status = unsupported("ReplacePrefixMatch with a regular expression");
  }
  for (const bool headers : {true, false}) {
    auto& fields = headers ? match.headers : match.query;
    for (const auto& each : list_at(from, headers ? "headers" : "queryParams")) {
      const auto name = headers ? to_lower(text_at(each, "name")) : text_at(each, "name");
      if (std::ranges::count(fields, name, &FieldMatch::name) > 0) continue;
      auto& field = fields.emplace_back(FieldMatch{name});
      if (text_at(each, "type", "Exact") == "Exact")
        field.value = text_at(each, "value");
      else if (Status compiled = compile_pattern(each, patterns, field.pattern); !compiled.ok())
        status = compiled;
    }
  }
  rule.matches.push_back(std::move(match));
  return status;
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
                         const std::string& namespace_, Problem& unresolved) {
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
    const auto service = resolve(view, each, "Service", "HTTPRoute", namespace_);
    if (!unresolved) unresolved = service.problem;
    auto& backend = rule.backends.emplace_back();
    if (!service.problem) backend.service = service.namespace_ + "/" + service.name;
    backend.port = integer_at(each, "port", -1);
    backend.weight = uint32_t(std::clamp<int64_t>(integer_at(each, "weight", 1), 0, weight_max));
    SHOAL_TRY(read_filters(each, backend.request, backend.response, nullptr));
  }
  return rule;
}

bool allows(const objects::View& view, const Gateway& gateway, const Listener& listener,
            const std::string& namespace_) {
  const auto& from = listener.routes_from;
  if (listener.rejected || !listener.allows_http_routes) return false;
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

}  // namespace

HttpRoute read_http_route(const objects::View& view, const json::Value& spec,
                          const std::string& namespace_, Patterns& patterns) {
  HttpRoute route;
  PatternUse use{patterns, patterns.count_by_namespace[namespace_]};
  for (const auto& from : list_at(spec, "rules")) {
    auto action = read_action(view, from, namespace_, route.unresolved);
    Status status = action.status();
    Rule rule = action.ok() ? std::move(*action) : Rule();
    for (const auto& match : list_at(from, "matches"))
      if (Status added = add_match(match, use, rule); !added.ok()) status = added;
    if (list_at(from, "matches").empty()) rule.matches.emplace_back();
    route.supported_rules += status.ok();
    if (!status.ok()) rule = {std::move(rule.matches)};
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
                               const json::Value& spec, const std::string& namespace_) {
  std::vector<Parent> parents;
  for (const auto& to : list_at(spec, "parentRefs")) {
    const auto found =
        hosts.gateways.find(text_at(to, "namespace", namespace_) + "/" + text_at(to, "name"));
    if (found == hosts.gateways.end() || text_at(to, "kind", "Gateway") != "Gateway" ||
        text_at(to, "group", gateway_group) != gateway_group)
      continue;
    Parent parent{to, &found->second};
    bool named = false, allowed = false;
    for (const auto& listener : found->second.listeners) {
      if (text_at(to, "sectionName", listener.name) != listener.name ||
          integer_at(to, "port", listener.port) != listener.port)
        continue;
      named = true;
      if (!allows(view, found->second, listener, namespace_)) continue;
      allowed = true;
      if (auto common = common_hosts(listener, list_at(spec, "hostnames")); !common.empty())
        parent.listeners.emplace_back(&listener, std::move(common));
    }
    if (!named)
      parent.rejected = {"NoMatchingParent", "The Gateway has no listener with this name and port"};
    else if (!allowed)
      parent.rejected = {"NotAllowedByListeners",
                         "No accepted listener allows HTTPRoutes of this namespace"};
    else if (parent.listeners.empty())
      parent.rejected = {"NoMatchingListenerHostname", "No listener has a host of this route"};
    parents.push_back(std::move(parent));
  }
  return parents;
}

}  // namespace shoal::routing
