#include "node/network/ingress/haproxy/sites.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/controllers/load_balancer/load_balancer.hpp"
#include "node/network/ingress/haproxy/text.hpp"
#include "schema/base/text.hpp"

namespace shoal::haproxy {
namespace {

using routing::Match;

constexpr std::string_view target_backend = "var(txn.target),word(1,|),concat(,txn.kind)";
constexpr size_t tests_per_match_max = 44;  // a line has at most 64 words
// A test takes up to 20 µs, and HAProxy ends itself if a request takes 2 s.
constexpr size_t site_tests_max = 4000;
// A route with a wildcard or without a host name counts again for each site that it is a part of.
constexpr size_t object_tests_max = 64'000;
// An expression gets 10,000 steps and at most 4,096 bytes.
constexpr const char* pattern_limits = "(*LIMIT_MATCH=10000)^(?=(?s:.{0,4096}+)\\z)";
// HAProxy reads the rest of a long line of a map as another entry, which could name another site.
constexpr size_t path_bytes_max = 4096;
// Those of an HTTP token, except for the quote. They have no meaning in an argument of a fetch.
constexpr std::string_view name_characters = "!#$%&*+-.^_`|~";
constexpr std::string_view path_characters = "!\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~";

bool is_plain_path(const std::string& path) {
  return path.size() <= path_bytes_max &&
         (path.empty() || (path[0] == '/' && is_plain(path, path_characters)));
}

// Every match of a GRPCRoute has this test, which the lookup in the maps includes.
bool tests_only_for_grpc(const std::vector<routing::FieldMatch>& headers) {
  return headers.size() == 1 && headers[0].name == "content-type" && !headers[0].value &&
         headers[0].pattern.pcre == routing::starting_with("application/grpc").pcre;
}

bool fits_maps(const Match& match) {
  return !match.pattern && match.method.empty() && match.query.empty() &&
         (match.headers.empty() || tests_only_for_grpc(match.headers)) && is_plain_path(match.path);
}

// The path of the result covers at least the requests that the match accepts.
SiteMatch path_of(const Match& match) {
  if (const auto& pattern = match.pattern) {
    const std::string folder = pattern.start.substr(0, pattern.start.rfind('/'));
    return {.path = !pattern.ignores_case && is_plain_path(folder) ? folder : ""};
  }
  if (!is_plain_path(match.path)) return {};
  return {.path = match.path,
          .exact = match.type == Match::Type::exact,
          .only_grpc = tests_only_for_grpc(match.headers)};
}

size_t tests_of(const Match& match) {
  size_t count = 1;
  for (const auto* fields : {&match.headers, &match.query})
    for (const auto& field : *fields) count += field.pattern ? 2 : 1;
  return count;
}

bool can_render(const Match& match) {
  const auto is_token = [](const auto& field) { return is_plain(field.name, name_characters); };
  return std::ranges::all_of(match.headers, is_token) &&
         std::ranges::all_of(match.query, is_token) && tests_of(match) <= tests_per_match_max;
}

std::string equals(const std::string& fetch, const std::string& value) {
  if (value.empty()) return word(fetch) + " -m len 0";
  if (is_plain(value, "/._-") && value[0] != '-') return word(fetch) + " -m str " + value;
  return word(fetch) + " -m bin " + to_hex(value);
}

// Describes the requests that a match accepts.
std::string reach_of(const Match& match) {
  std::string text = fmt::format("{} {} {} {}", int(match.type), word(match.path), match.method,
                                 match.pattern.pcre);
  for (const auto* fields : {&match.headers, &match.query})
    for (const auto& field : *fields)
      text += fmt::format(" {} {} {} {}", fields == &match.query, word(field.name),
                          field.value ? word(*field.value) : "", field.pattern.pcre);
  return text;
}

// The tests of one match, as the names of ACLs.
struct Conditions {
  std::string certain;
  // For expressions that backtrack: all have matched, or none has been found not to match.
  std::string matched, not_refuted;
};

class SiteRenderer {
 public:
  SiteRenderer(const routing::Table& table, const Settings& settings,
               const std::set<std::string>& closed, Actions& actions, Config& config)
      : table_(table), closed_(closed), actions_(actions), config_(config) {
    if (const auto https = settings.ports.find({.secure = true}); https != settings.ports.end())
      to_https_ = {{actions_.redirect_to_https(https->second.port)}};
  }

  void add_host(const routing::ListenerPort& port, const std::string& host) {
    const bool is_deep = host.starts_with("*.*.");
    // No request has another host.
    if (!host.empty() && !is_host_or_wildcard(host.substr(is_deep ? 2 : 0))) return;
    Redirect redirect = Redirect::impossible;
    if (port == routing::ListenerPort{.secure = false} && !to_https_.empty())
      redirect = table_.redirects_to_https(host) ? Redirect::by_default : Redirect::by_rule;
    const auto [entry, is_new] =
        site_ids_.try_emplace({redirect, table_.layers(port, host)}, config_.sites.size());
    if (is_new) add_site(routing::Table::matches_of(entry->first.second), redirect);
    config_.hosts[{host, port}] = entry->second;
  }

  std::string finish() {
    // A request passes the lines of the groups before its own, so large groups come last.
    std::ranges::stable_sort(lines_by_group_, {}, [](const std::string& s) { return s.size(); });
    // The rank is 0 if no line of the site ranks higher than the target from the maps.
    acl_lines_ +=
        fmt::format("  use_backend %[{}] if {{ var(txn.rank) -m int 0 }}\n", target_backend);
    for (const auto& lines : lines_by_group_) acl_lines_ += lines;
    return std::move(acl_lines_);
  }

 private:
  // The state while one site is rendered.
  struct SiteState {
    Site matches;
    LineGroup keys;
    std::vector<std::pair<std::string, std::string>> lines;  // an action and its tests
    size_t tests = 0;
  };
  // All sites share these results, because they take time in proportion to the size of the match.
  struct RenderedMatch {
    std::shared_ptr<const SiteMatch> match;
    const std::vector<WeightedAction>* actions = nullptr;
    std::optional<Conditions> conditions = {};
  };
  enum class Redirect : uint8_t { impossible, by_rule, by_default };

  void add_site(const std::vector<routing::Table::Found>& candidates, Redirect redirect) {
    SiteState site;
    for (const auto& [rule, match] : candidates) {
      config_.namespaces.insert(rule->namespace_);
      const bool redirects = redirect != Redirect::impossible &&
                             rule->redirects_to_https.value_or(redirect == Redirect::by_default);
      if (closed_.contains(rule->namespace_))
        close(site, *match, actions_.refused(*rule));
      else
        add_match(site, *rule, *match, redirects);
    }
    close(site, Match(),
          redirect == Redirect::by_default ? to_https_[0].name : actions_.refusal(no_match));
    if (!site.keys.empty() && !config_.groups.contains(site.keys)) add_group(site);
    config_.sites.push_back(std::move(site.matches));
  }

  void add_group(const SiteState& site) {
    const size_t number = config_.groups.size();
    config_.groups[site.keys] = number;
    const auto group = acl(fmt::format("var(txn.group) -m int {}", number));
    auto& out = lines_by_group_.emplace_back();
    for (const auto& [action, tests] : site.lines)
      out += fmt::format("  use_backend {}%[var(txn.kind)] if{}{}\n", action, group, tests);
    out += fmt::format("  use_backend %[{}] if{}\n", target_backend, group);
  }

  // Refuses at least the requests that the match accepts, so that no other rule gets them.
  static void close(SiteState& site, const Match& match, const std::string& refusal) {
    SiteMatch closed = path_of(match);
    closed.actions = {refusal};
    site.matches.push_back(std::make_shared<const SiteMatch>(std::move(closed)));
  }

  RenderedMatch render_match(const routing::Rule& rule, const Match& match, bool redirects) {
    const auto& actions = redirects ? to_https_ : actions_.of(rule, match, fits_maps(match));
    SiteMatch out = path_of(match);
    out.namespace_ = rule.namespace_;
    out.has_lines = actions.size() > 1 || !fits_maps(match);
    out.values = actions[0].values;
    std::string parts = rule.object + " " + reach_of(match) + "\n";
    for (const auto& each : actions) {
      out.actions.push_back(each.name);
      parts += fmt::format(" {} {}", each.name, each.weight);
    }
    out.key = short_hash(parts);
    return {std::make_shared<const SiteMatch>(std::move(out)), &actions};
  }

  void add_match(SiteState& site, const routing::Rule& rule, const Match& match, bool redirects) {
    RenderedMatch& rendered = matches_[{&match, redirects}];
    if (!rendered.match) rendered = render_match(rule, match, redirects);
    if (!rendered.match->has_lines) return site.matches.push_back(rendered.match);
    if (!can_render(match)) return close(site, match, actions_.refusal(invalid_match));
    const size_t tests = rendered.actions->size() * tests_of(match);
    size_t& of_object = tests_by_object_[{rule.kind, rule.object}];
    if (site.tests + tests > site_tests_max || of_object + tests > object_tests_max)
      return close(site, match, actions_.over_limit(rule));
    site.tests += tests;
    of_object += tests;
    if (!rendered.conditions) rendered.conditions = conditions_of(match);
    add_lines(site, rendered);
  }

  void add_lines(SiteState& site, const RenderedMatch& rendered) {
    const Conditions& conditions = *rendered.conditions;
    site.keys.push_back(rendered.match->key);
    site.matches.push_back(rendered.match);
    const auto start =
        fmt::format(" {{ var(txn.rank) -m int ge {} }}{}", site.keys.size(), conditions.certain);
    uint64_t left = 0;
    for (const auto& each : *rendered.actions) left += each.weight;
    for (const auto& each : *rendered.actions) {
      const auto chance = fmt::format(" {{ rand(1000000) lt {} }}", each.weight * 1'000'000 / left);
      left -= each.weight;
      site.lines.emplace_back(each.name, start + (left > 0 ? chance : "") + conditions.matched);
    }
    if (!conditions.matched.empty())
      site.lines.emplace_back(actions_.refusal(too_complex), start + conditions.not_refuted);
  }

  Conditions conditions_of(const Match& match) {
    Conditions out;
    const auto add_pattern = [&](const std::string& fetch, const routing::Pattern& pattern) {
      const std::string test = word(fetch) + " -m reg ";
      if (!pattern.backtracks) return void(out.certain += acl(test + word(pattern.pcre)));
      // Both tests fail if the text is too long, or if PCRE2 gives up.
      out.matched += acl(test + word(pattern_limits + ("(?:" + pattern.pcre + ")")));
      out.not_refuted +=
          " !" + acl(test + word(pattern_limits + ("(?!" + pattern.pcre + ")"))).substr(1);
    };
    if (match.pattern)
      add_pattern("var(txn.path)", match.pattern);
    else if (match.path.size() > path_bytes_max)  // no request begins like this by accident
      out.certain += acl(equals(fmt::format("var(txn.path),bytes(0,{})", path_bytes_max),
                                match.path.substr(0, path_bytes_max)));
    else if (match.type == Match::Type::exact)
      out.certain += acl(equals("var(txn.path)", match.path));
    else if (!match.path.empty())
      out.certain +=
          acl(equals(fmt::format("var(txn.path),concat(/),bytes(0,{})", match.path.size() + 1),
                     match.path + "/"));
    if (!match.method.empty()) out.certain += acl(equals("var(txn.method)", match.method));
    for (const auto* fields : {&match.headers, &match.query}) {
      for (const auto& field : *fields) {
        const std::string fetch = fields == &match.headers
                                      ? "req.fhdr(" + field.name + ",1)"
                                      : "query,lua.parameter(" + field.name + ")";
        out.certain += acl(field.value ? equals(fetch, *field.value) : word(fetch) + " -m found");
        if (field.pattern) add_pattern(fetch, field.pattern);
      }
    }
    return out;
  }

  // Returns a space and the name of the ACL.
  std::string acl(const std::string& test) {
    const auto [entry, is_new] = acl_ids_.try_emplace(test, acl_ids_.size());
    if (is_new) acl_lines_ += fmt::format("  acl a{} {}\n", entry->second, test);
    return fmt::format(" a{}", entry->second);
  }

  const routing::Table& table_;
  const std::set<std::string>& closed_;
  Actions& actions_;
  Config& config_;
  std::vector<WeightedAction> to_https_;  // empty if the node has no port for HTTPS
  std::map<std::pair<Redirect, std::vector<routing::Table::Layer>>, size_t> site_ids_;
  std::map<std::string, size_t> acl_ids_;
  std::map<std::pair<std::string_view, std::string_view>, size_t> tests_by_object_;
  std::map<std::pair<const Match*, bool>, RenderedMatch> matches_;  // true: it redirects to HTTPS
  std::vector<std::string> lines_by_group_;
  std::string acl_lines_;
};

}  // namespace

std::string name_of(const routing::ListenerPort& port) {
  return fmt::format("{}-{}{}", port.secure ? "https" : "http", port.number,
                     address_tag(port.service));
}

std::string address_tag(const std::string& service) {
  return service.empty() ? "" : "@" + short_hash(service);
}

std::string render_sites(const routing::Table& table, const objects::View& view,
                         const Settings& settings, const std::set<std::string>& closed,
                         Actions& actions, Config& config) {
  // A tenant could claim any address in the status of a Service, so this does not read that.
  const auto assigned = view.derived<controllers::LoadBalancerAddresses>();
  std::set<std::string> services{""};
  // The Service of a deleted Gateway may remain. Its address must not lead to the shared routes.
  for (const auto& [id, ip] : assigned->by_service)
    if (id.substr(id.find('/') + 1).starts_with(routing::gateway_service_prefix) &&
        config.addresses.emplace(ip, id).second)
      services.insert(id);
  SiteRenderer renderer(table, settings, closed, actions, config);
  const auto distinct = table.distinct_hosts();
  std::vector<std::string> hosts(distinct.begin(), distinct.end());
  // A wildcard comes before the hosts that it covers.
  std::ranges::stable_sort(hosts, {}, [](const std::string& host) {
    return host.empty() || host[0] == '*' ? host.size() : SIZE_MAX;
  });
  for (const auto& host : hosts)
    for (const auto& service : services)
      for (const auto& [port, address] : settings.ports)
        renderer.add_host({port.secure, port.number, service}, host);
  return renderer.finish();
}

}  // namespace shoal::haproxy
