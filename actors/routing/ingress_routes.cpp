#include "actors/routing/ingress_routes.hpp"

#include <algorithm>

#include "actors/routing/annotations.hpp"
#include "actors/routing/reuse.hpp"
#include "schema/kinds/networking/networking.hpp"

namespace shoal::routing {
namespace {

using networking::Ingress;

constexpr size_t messages_max = 16;  // each becomes an Event

// As in ingress-nginx, some annotations of one Ingress affect the other Ingresses of its hosts.
struct HostSettings {
  bool regular_expressions = false;
  std::shared_ptr<const Access> closed;
};
using Settings = std::map<std::pair<std::string, std::string>, HostSettings>;  // namespace, host

std::shared_ptr<const Access> closed_access(const meta::ObjectMeta& ingress) {
  return std::make_shared<const Access>(Access{ingress.namespace_ + "/" + ingress.name, true});
}

Rule rule_of(const meta::ObjectMeta& ingress, Rule rule, Match match) {
  rule.matches = {std::move(match)};
  rule.namespace_ = ingress.namespace_;
  rule.object = ingress.namespace_ + "/" + ingress.name;
  rule.kind = "Ingress";
  rule.uid = ingress.uid;
  return rule;
}

// Returns a route that refuses all requests.
std::shared_ptr<const Route> closed_route(const meta::ObjectMeta& ingress) {
  return std::make_shared<const Route>(
      Route{rule_of(ingress, {.access = closed_access(ingress)}, {Match::Type::prefix})});
}

bool may_serve(const Hosts& hosts, const std::string& namespace_, const std::string& name) {
  const auto host = hosts.all.find(name);
  return host != hosts.all.end() && (name.empty() || host->second.namespace_ == namespace_);
}

// ingress-nginx does not rewrite a path that equals the target.
bool rewrites(const Annotations& annotations, const std::string& path) {
  return !annotations.rewrite_target.empty() && annotations.rewrite_target != path;
}

void add_settings(const Ingress& ingress, const Annotations& annotations, Settings& all) {
  if (annotations.canary) return;
  for (const auto& rule : ingress.spec.rules) {
    if (!annotations.closes_hosts && !annotations.regular_expressions &&
        annotations.rewrite_target.empty())
      return;
    auto& host = all[{ingress.metadata.namespace_, rule.host}];
    if (annotations.closes_hosts) host.closed = closed_access(ingress.metadata);
    host.regular_expressions |= annotations.regular_expressions;
    if (rule.http)
      for (const auto& path : rule.http->paths)
        host.regular_expressions |= rewrites(annotations, path.path);
  }
}

class RuleReader {
 public:
  RuleReader(const Ingress& ingress, const Annotations& annotations, PatternCompiler patterns)
      : ingress_(ingress), annotations_(annotations), patterns_(patterns) {
    for (const auto& key : annotations.ignored)
      report.ignored.push_back("The annotation " + key + " has no effect");
    const std::string what = annotations.closes_hosts ? "its hosts" : "this Ingress";
    for (const auto& [key, why] : annotations.closed_because)
      report.closed.push_back("All requests for " + what +
                              " get status 503, because the annotation " + key + " " + why +
                              ". Correct or remove it");
    if (annotations.rule.access) report.basic_auth = annotations.rule.access->basic_auth;
  }

  // `paths` may be null.
  Route read(const networking::HTTPIngressRuleValue* paths, const HostSettings& host) {
    Route route;
    if (const auto& backend = ingress_.spec.defaultBackend)
      add(rule_for({Match::Type::fallback}), *backend, route);
    if (paths)
      for (const auto& path : paths->paths)
        add(host.regular_expressions ? pattern_rule(path.path) : plain_rule(path), path.backend,
            route);
    if (!annotations_.app_root.empty()) {
      route.insert(route.begin(), rule_for({Match::Type::exact, "/"}));
      route[0].url = {.redirect_status = 302, .path = annotations_.app_root};
    }
    for (auto& rule : route) {
      if (host.closed) rule.access = host.closed;
      if (rule.access && rule.access->closed) rule = without_actions(std::move(rule));
    }
    return route;
  }

  IngressReport report;

 private:
  static Rule without_actions(Rule rule) {
    return {.matches = std::move(rule.matches),
            .access = rule.access,
            .namespace_ = rule.namespace_,
            .object = rule.object,
            .kind = rule.kind,
            .uid = rule.uid};
  }

  Rule rule_for(Match match) const {
    return rule_of(ingress_.metadata, annotations_.rule, std::move(match));
  }

  Rule plain_rule(const networking::HTTPIngressPath& from) const {
    Match match{from.pathType == "Exact" ? Match::Type::exact : Match::Type::prefix, from.path};
    // The paths of requests have no repeated slashes either.
    const auto are_slashes = [](char a, char b) { return a == '/' && b == '/'; };
    match.path.erase(std::ranges::unique(match.path, are_slashes).begin(), match.path.end());
    if (match.type == Match::Type::exact) return rule_for(std::move(match));
    // For ingress-nginx, this type makes /admin protect /admin.php as well.
    if (match.path.ends_with('/'))
      match.path.pop_back();
    else if (annotations_.rule.access && from.pathType != "Prefix" && !match.path.empty())
      match.pattern = starting_with(match.path);
    return rule_for(std::move(match));
  }

  // The expression must match the start of a path, in any case. Longer ones come first.
  Rule pattern_rule(const std::string& path) {
    Rule rule = rule_for({Match::Type::prefix, path});
    if (rewrites(annotations_, path) && rule.url.redirect_status == 0) {
      rule.url.path = annotations_.rewrite_target;
      rule.url.with_groups = rule.url.path->find('$') != std::string::npos;
    }
    auto& pattern = rule.matches[0].pattern = possible_paths(path, true);
    if (path.find_first_of(pattern_operators) == path.npos) return rule;
    if (const auto compiled = patterns_.compile("(?i:" + path + ").*", path); compiled.ok()) {
      pattern = *compiled;
    } else {
      rule.access = closed_access(ingress_.metadata);
      report.closed.push_back("Requests that may match the path " + path +
                              " get status 503, because " + compiled.status().message());
    }
    return rule;
  }

  void add(Rule rule, const networking::IngressBackend& backend, Route& route) {
    if (const auto& service = backend.service) {
      rule.backends = {{.service = ingress_.metadata.namespace_ + "/" + service->name,
                        .port_name = service->port.name,
                        .port = service->port.number,
                        .status_if_missing = 503,
                        .http2 = annotations_.http2,
                        .tls = annotations_.tls}};
    } else {
      report.ignored.push_back("Only Services are supported as backends");
      if (!rule.access) return;  // otherwise, a public rule would get its requests
    }
    route.push_back(std::move(rule));
  }

  const Ingress& ingress_;
  const Annotations& annotations_;
  PatternCompiler patterns_;
};

void add_routes(const Ingress& ingress, const Hosts& hosts, const Settings& settings,
                RuleReader& reader, std::map<std::string, Routes>& by_host) {
  const auto& namespace_ = ingress.metadata.namespace_;
  const auto add = [&](const std::string& name, const networking::HTTPIngressRuleValue* paths) {
    if (!may_serve(hosts, namespace_, name)) return;
    const auto found = settings.find({namespace_, name});
    Route route = reader.read(paths, found == settings.end() ? HostSettings() : found->second);
    if (!route.empty())
      by_host[name].emplace_back(namespace_, std::make_shared<const Route>(std::move(route)));
  };
  if (ingress.spec.rules.empty()) add("", nullptr);
  for (const auto& rule : ingress.spec.rules) add(rule.host, rule.http ? &*rule.http : nullptr);
}

// Closes the hosts of an Ingress whose rules are not read. The other rules of these hosts would get
// the requests for its restricted paths.
void close_hosts(const Ingress& ingress, const Hosts& hosts, IngressRoutes& out) {
  const auto& namespace_ = ingress.metadata.namespace_;
  const auto route = closed_route(ingress.metadata);
  for (const auto& rule : ingress.spec.rules) {
    if (!may_serve(hosts, namespace_, rule.host)) continue;
    if (!out.closed_by_host[rule.host].insert(namespace_).second) continue;
    Routes& routes = out.by_host[rule.host];
    std::erase_if(routes, [&](const auto& each) { return each.first == namespace_; });
    routes.emplace_back(namespace_, route);
  }
}

}  // namespace

IngressRoutes read_ingress_routes(const objects::View& view, const Hosts& hosts,
                                  Patterns& patterns) {
  const objects::Quarantine quarantine(view, routes_component);
  std::vector<std::pair<const Ingress*, Annotations>> readable;
  Settings settings;
  std::vector<const Ingress*> unread;
  IngressRoutes out;
  for (const auto& box : hosts.ingresses_by_age) {
    const auto& ingress = box->as<Ingress>();
    const std::string key = routing_key("ingresses", ingress.metadata);
    if (quarantine.skips(key)) {
      if (has_controller_annotations(ingress.metadata)) unread.push_back(&ingress);
    } else if (const std::string why = exceeded_limit(ingress.spec); !why.empty()) {
      unread.push_back(&ingress);
      out.reports[ingress.metadata.namespace_ + "/" + ingress.metadata.name].closed = {
          "All requests for the hosts of this Ingress get status 503, because " + why +
          ". Split it into several Ingresses"};
    } else {
      const WorkMark mark = quarantine.mark(key);
      readable.emplace_back(&ingress, read_annotations(ingress.metadata));
      add_settings(ingress, readable.back().second, settings);
    }
  }
  for (const auto& [ingress, annotations] : readable) {
    const std::string key = routing_key("ingresses", ingress->metadata);
    const WorkMark mark = quarantine.mark(key);
    RuleReader reader(*ingress, annotations,
                      {patterns, may_use_any_pattern(view, ingress->metadata.namespace_)});
    auto& report = reader.report;
    // A canary inherits the restrictions of another Ingress, so it must not be served on its own.
    if (annotations.canary)
      report = {{"A canary Ingress gets no requests; use the weights of an HTTPRoute instead"}};
    else
      add_routes(*ingress, hosts, settings, reader, out.by_host);
    for (auto* messages : {&report.ignored, &report.closed})
      messages->resize(std::min(messages->size(), messages_max));
    if (!report.ignored.empty() || !report.closed.empty() || report.basic_auth)
      out.reports[ingress->metadata.namespace_ + "/" + ingress->metadata.name] = std::move(report);
  }
  for (const auto* ingress : unread) close_hosts(*ingress, hosts, out);
  return out;
}

}  // namespace shoal::routing
