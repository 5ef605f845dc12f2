#include "node/ingress/config/sites.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "node/ingress/config/text.hpp"
#include "schema/base/text.hpp"

namespace shoal::haproxy {
namespace {

using routing::Match;
using Candidates = std::vector<routing::Table::Found>;

constexpr size_t tests_per_match_max = 44;  // a line has at most 64 words
// PCRE2 backtracks. The expressions of a site share a number of steps for each request.
constexpr size_t steps_per_site = 100'000, steps_min = 200, steps_max = 10'000;
constexpr size_t subject_bytes_max = 4096;
// HAProxy reads the rest of a long line of a map as another entry, which could name another site.
constexpr size_t path_bytes_max = 4096;
// Those of an HTTP token, except for the quote. They have no meaning in an argument of a fetch.
constexpr std::string_view name_characters = "!#$%&*+-.^_`|~";
constexpr std::string_view path_characters = "!\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~";

bool has_only_plain_path(const Match& match) {
  return !match.pattern && match.method.empty() && match.headers.empty() && match.query.empty() &&
         match.path.size() <= path_bytes_max &&
         (match.path.empty() || (match.path[0] == '/' && is_plain(match.path, path_characters)));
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

size_t steps_for(const Candidates& candidates) {
  size_t count = 1;
  for (const auto& [rule, match] : candidates) {
    count += match->pattern.backtracks;
    for (const auto* fields : {&match->headers, &match->query})
      for (const auto& field : *fields) count += field.pattern.backtracks;
  }
  return std::clamp(steps_per_site / count, steps_min, steps_max);
}

std::string equals(const std::string& fetch, const std::string& value) {
  if (value.empty()) return word(fetch) + " -m len 0";
  if (is_plain(value, "/._-") && value[0] != '-') return word(fetch) + " -m str " + value;
  return word(fetch) + " -m bin " + to_hex(value);
}

// Describes the requests that a match accepts, and the other namespaces that it sends them to.
std::string reach_of(const routing::Rule& rule, const Match& match) {
  std::string text = fmt::format("{} {} {} {}", int(match.type), word(match.path), match.method,
                                 match.pattern.pcre);
  for (const auto* fields : {&match.headers, &match.query})
    for (const auto& field : *fields)
      text += fmt::format(" {} {} {} {}", fields == &match.query, word(field.name),
                          field.value ? word(*field.value) : "", field.pattern.pcre);
  for (const auto& backend : rule.backends)
    if (!backend.service.starts_with(rule.namespace_ + "/")) text += " " + backend.service;
  return text;
}

// The tests of one match, as the names of ACLs.
struct Conditions {
  std::string certain;
  // For expressions that backtrack: all have matched, or none has been found not to match.
  std::string matched, not_refuted;
};

// Limits the matches or the tests of one namespace. A route with a wildcard or without a host name
// is copied for each host that it covers. Any tenant of a listener can add such hosts, so the
// copies for the hosts of each other namespace are counted apart. Half of all copies are reserved
// in equal shares, and the other half goes to those who come first.
class Allowance {
 public:
  struct Limits {
    size_t own, copies_per_author, copies;
  };

  Allowance(const Limits& limits, size_t authors)
      : limits_(limits), share_(limits.copies / 2 / std::max<size_t>(authors, 1)) {}

  // `author` has added the host; null: the namespace itself. Spends nothing if it returns false.
  bool spend(const std::string* author, size_t count) {
    size_t& spent = author ? copies_by_author_[*author] : own_;
    if (spent + count > (author ? limits_.copies_per_author : limits_.own)) return false;
    const size_t beyond = author ? std::max(spent + count, share_) - std::max(spent, share_) : 0;
    if (beyond_shares_ + beyond > limits_.copies / 2) return false;
    spent += count;
    beyond_shares_ += beyond;
    return true;
  }

 private:
  const Limits limits_;
  const size_t share_;
  size_t own_ = 0, beyond_shares_ = 0;
  std::map<std::string, size_t> copies_by_author_;
};

// A match counts for each of its hosts and ports.
constexpr Allowance::Limits match_limits{500'000, 250'000, 1'000'000};
constexpr Allowance::Limits test_limits{4000, 4000, 64'000};
constexpr Allowance::Limits test_byte_limits{4 << 20, 2 << 20, 8 << 20};

// Finds the matches of hosts within the limits of their namespaces. The time for a host does not
// depend on the number of routes that are left out.
class MatchBudget {
 public:
  struct Selection {
    Candidates candidates;
    std::vector<const routing::Rule*> closed;  // one of each namespace that is left out
  };

  // Call this for all hosts before the first select().
  void note_authors(const std::vector<routing::Table::Layer>& layers) {
    for (const auto& layer : layers) {
      authors_.insert(layer.owner);
      if (!layer.names_host) continue;
      for (const auto& [namespace_, part] : parts_of(layer)) authors_.insert(namespace_);
    }
  }
  size_t authors() const { return authors_.size(); }

  // A host gets all matches of a namespace, or none. The requests for a route that is left out must
  // not reach routes with a wider host name, so these are left out too.
  Selection select(const std::vector<routing::Table::Layer>& layers) {
    Selection out;
    const std::set<std::string> refused = charge(layers);
    for (const auto& layer : layers) {
      std::map<size_t, const routing::Route*> ordered;
      for (const auto& [namespace_, part] : parts_of(layer)) {
        if (refused.contains(namespace_))
          out.closed.push_back(&part.routes.front().second->front());
        else
          ordered.insert(part.routes.begin(), part.routes.end());
      }
      std::vector<const routing::Route*> routes;
      for (const auto& [position, route] : ordered) routes.push_back(route);
      routing::Table::append_matches(routes, out.candidates);
      if (!out.closed.empty()) break;
    }
    return out;
  }

 private:
  // The routes of one namespace in a layer.
  struct Part {
    size_t matches = 0;
    std::vector<std::pair<size_t, const routing::Route*>> routes;  // with their positions
  };
  using Parts = std::map<std::string, Part>;

  // Returns the namespaces that cannot afford this host.
  std::set<std::string> charge(const std::vector<routing::Table::Layer>& layers) {
    std::map<std::string, size_t> matches;
    std::set<std::string> authors, refused;
    for (const auto& layer : layers)
      for (const auto& [namespace_, part] : parts_of(layer)) {
        matches[namespace_] += part.matches;
        if (layer.names_host) authors.insert(namespace_);
      }
    if (authors.empty() && !layers.empty()) authors.insert(layers.front().owner);
    for (const auto& [namespace_, count] : matches) {
      const std::string* author = authors.contains(namespace_) ? nullptr : &*authors.begin();
      auto& allowance =
          allowances_.try_emplace(namespace_, match_limits, authors_.size()).first->second;
      if (!allowance.spend(author, count)) refused.insert(namespace_);
    }
    return refused;
  }

  const Parts& parts_of(const routing::Table::Layer& layer) {
    const auto [entry, is_new] = parts_.try_emplace({layer.attached, layer.ingresses, layer.owner});
    if (!is_new) return entry->second;
    size_t position = 0;
    for (const routing::Route* route : layer.routes()) {
      const auto [size, is_unknown] = sizes_.try_emplace(route, 0);
      if (is_unknown)
        for (const auto& rule : *route) size->second += rule.matches.size();
      if (size->second == 0) continue;
      Part& part = entry->second[route->front().namespace_];
      part.matches += size->second;
      part.routes.emplace_back(position++, route);
    }
    return entry->second;
  }

  std::map<std::tuple<const routing::Routes*, const routing::Routes*, std::string>, Parts> parts_;
  std::map<const routing::Route*, size_t> sizes_;
  std::map<std::string, Allowance> allowances_;  // by namespace
  std::set<std::string> authors_;
};

class SiteRenderer {
 public:
  SiteRenderer(const routing::Table& table, const Settings& settings,
               const std::set<std::string>& closed, Actions& actions, Config& config)
      : table_(table), closed_(closed), actions_(actions), config_(config) {
    if (const auto https = settings.ports.find({.secure = true}); https != settings.ports.end())
      https_port_ = https->second.port;
  }

  void note_host(routing::ListenerPort port, const std::string& host) {
    budget_.note_authors(table_.layers(port, host));
  }

  void add_host(routing::ListenerPort port, const std::string& host) {
    const bool is_deep = host.starts_with("*.*.");
    // No request has another host.
    if (!host.empty() && !is_host_or_wildcard(host.substr(is_deep ? 2 : 0))) return;
    const std::string entry = fmt::format("/{} {}\n", name_of(port), site_of(port, host));
    if (host.empty() || is_deep)
      suffixes_.push_back(host.substr(is_deep ? 3 : 0) + entry);
    else
      config_.files["hosts.map"] += host + entry;
  }

  std::string finish() {
    const auto key_size = [](const std::string& entry) { return entry.find('/'); };
    std::ranges::stable_sort(suffixes_, std::greater(), key_size);  // the first one that fits wins
    for (const auto& entry : suffixes_) config_.files["suffixes.map"] += entry;
    for (const auto* name : {"hosts.map", "exact.map", "prefixes.map"}) config_.files[name];
    // A request passes the lines of the sites before its own, so large sites come last.
    std::ranges::stable_sort(lines_by_site_, {}, [](const std::string& s) { return s.size(); });
    for (const auto& lines : lines_by_site_) acl_lines_ += lines;
    return std::move(acl_lines_);
  }

 private:
  // The state while one site is rendered.
  struct Site {
    size_t id = 0, steps = 0;
    std::string author;  // the namespace of the most specific route
    size_t rank = 0;     // the number of matches so far that have lines
    std::set<std::string, std::less<>> exact, prefixes;
    std::string lines;
  };
  struct Usage {
    explicit Usage(size_t authors)
        : tests(test_limits, authors), bytes(test_byte_limits, authors) {}
    Allowance tests, bytes;
    std::set<std::string> out_of_bytes;  // the namespace itself, or authors of hosts
  };
  // The hashes of a match for the Outline of its object.
  struct Outlined {
    size_t reach = 0, actions = 0;
    std::set<std::pair<routing::ListenerPort, std::string>> wildcards;  // the ends of their names
  };
  enum class Redirect : uint8_t { impossible, by_rule, by_default };

  size_t site_of(routing::ListenerPort port, const std::string& host) {
    const auto [candidates, over_limit] = budget_.select(table_.layers(port, host));
    std::string refusal;
    for (const auto* rule : over_limit) refusal = actions_.over_limit(*rule);
    const Redirect redirect = port != routing::ListenerPort{.secure = false} || https_port_ == 0
                                  ? Redirect::impossible
                              : table_.redirects_to_https(host) ? Redirect::by_default
                                                                : Redirect::by_rule;
    std::vector<const Match*> matches;
    for (const auto& each : candidates) matches.push_back(each.match);
    const auto [entry, is_new] =
        site_ids_.try_emplace({redirect, refusal.empty(), std::move(matches)});
    if (is_new)
      entry->second =
          add_site(candidates, redirect,
                   !refusal.empty() ? refusal
                   : redirect == Redirect::by_default
                       ? actions_.redirect_to_https(https_port_)
                       : actions_.refusal(404, "No Ingress or route matches this request"));
    for (const auto& [rule, match] : candidates) outline(port, host, redirect, *rule, *match);
    return entry->second;
  }

  // Leaves out a host that a wildcard of the match covers, because any namespace can add that.
  void outline(routing::ListenerPort port, const std::string& host, Redirect redirect,
               const routing::Rule& rule, const Match& match) {
    if (closed_.contains(rule.namespace_)) return;
    const std::hash<std::string> hash;
    const auto [entry, is_new] = outlined_.try_emplace(&match);
    Outlined& known = entry->second;
    for (size_t at = 0; at <= host.size(); ++at)
      if ((at == host.size() || host[at] == '.') &&
          known.wildcards.contains({port, host.substr(at)}))
        return;
    if (host.empty() || host.starts_with("*.*."))
      known.wildcards.insert({port, host.substr(host.empty() ? 0 : 3)});
    else if (host.starts_with('*'))
      known.wildcards.insert({port, host.substr(1)});
    if (is_new) known.reach = hash(reach_of(rule, match) + actions_.access_lines(rule));
    const bool redirects = redirects_to_https(rule, redirect);
    if (!redirects && known.actions == 0)
      for (const auto& [name, weight] : actions_.of(rule, match))
        known.actions = hash(fmt::format("{} {} {}", known.actions, name, weight));
    const size_t id = hash(fmt::format("{} {} {} {}", name_of(port), host, redirects, known.reach));
    Outline& out = config_.outlines[rule.object];
    if (out.entries.empty()) out.kind = rule.kind, out.uid = rule.uid;
    out.entries.insert(id);
    if (rule.access) out.guarded[id] = host;
    out.hosts.insert(host);
    out.actions = hash(fmt::format("{} {} {}", out.actions, id, redirects ? 0 : known.actions));
  }

  static bool redirects_to_https(const routing::Rule& rule, Redirect redirect) {
    return redirect != Redirect::impossible &&
           rule.redirects_to_https.value_or(redirect == Redirect::by_default);
  }

  size_t add_site(const Candidates& candidates, Redirect redirect, const std::string& otherwise) {
    Site site{.id = ++sites_, .steps = steps_for(candidates)};
    if (!candidates.empty()) site.author = candidates.front().rule->namespace_;
    for (const auto& [rule, match] : candidates) {
      config_.namespaces.insert(rule->namespace_);
      if (closed_.contains(rule->namespace_))
        close(site, *match, actions_.refused(*rule));
      else if (redirects_to_https(*rule, redirect))
        add_match(site, *rule, *match, {{actions_.redirect_to_https(https_port_)}});
      else
        add_match(site, *rule, *match, actions_.of(*rule, *match));
    }
    add_path(site, false, "", otherwise);
    lines_by_site_.push_back(std::move(site.lines));
    return site.id;
  }

  // Refuses at least the requests that the match accepts, so that no other rule gets them.
  void close(Site& site, const Match& match, const std::string& refusal) {
    const bool plain = has_only_plain_path({.path = match.path}) && !match.pattern;
    add_path(site, plain && match.type == Match::Type::exact, plain ? match.path : "", refusal);
  }

  // HAProxy takes the longest prefix, so a path that an earlier prefix covers is left out.
  void add_path(Site& site, bool exact, const std::string& path, const std::string& action) {
    for (size_t end = 0; end <= path.size(); ++end)
      if ((end == path.size() || path[end] == '/') &&
          site.prefixes.contains(std::string_view(path).substr(0, end)))
        return;
    if (!(exact ? site.exact : site.prefixes).insert(path).second) return;
    config_.files[exact ? "exact.map" : "prefixes.map"] +=
        fmt::format("{}{}{} {}/{}\n", site.id, path, exact ? "" : "/", site.rank, action);
  }

  void add_match(Site& site, const routing::Rule& rule, const Match& match,
                 const std::vector<WeightedAction>& actions) {
    if (actions.size() == 1 && has_only_plain_path(match))
      return add_path(site, match.type == Match::Type::exact, match.path, actions[0].name);
    if (!can_render(match))
      return close(site, match, actions_.refusal(500, "The route has an invalid match"));
    auto& usage = usage_.try_emplace(rule.namespace_, budget_.authors()).first->second;
    const bool is_copy = !with_lines_.insert(&match).second && site.author != rule.namespace_;
    const std::string& payer = is_copy ? site.author : rule.namespace_;
    const std::string* author = is_copy ? &payer : nullptr;
    if (usage.out_of_bytes.contains(payer) ||
        !usage.tests.spend(author, actions.size() * tests_of(match)))
      return close(site, match, actions_.over_limit(rule));
    // A copy needs new lines if other routes of its site change the steps of its expressions.
    const size_t bytes_before = acl_lines_.size();
    const Conditions conditions = conditions_of(match, site.steps);
    if (!usage.bytes.spend(author, acl_lines_.size() - bytes_before))
      usage.out_of_bytes.insert(payer);
    const auto start = fmt::format("{} {{ var(txn.rank) -m int ge {} }}{}",
                                   acl(fmt::format("var(txn.site) -m int {}", site.id)),
                                   ++site.rank, conditions.certain);
    const auto add_line = [&](const std::string& action, const std::string& tests) {
      site.lines += fmt::format("  use_backend {}%[var(txn.kind)] if{}{}\n", action, start, tests);
    };
    uint64_t left = 0;
    for (const auto& each : actions) left += each.weight;
    for (const auto& [name, weight] : actions) {
      const auto chance = fmt::format(" {{ rand(1000000) lt {} }}", weight * 1'000'000 / left);
      add_line(name, ((left -= weight) > 0 ? chance : "") + conditions.matched);
    }
    if (!conditions.matched.empty())
      add_line(actions_.refusal(500, "The request is too complex for a regular expression"),
               conditions.not_refuted);
  }

  Conditions conditions_of(const Match& match, size_t steps) {
    Conditions out;
    const auto add_pattern = [&](const std::string& fetch, const routing::Pattern& pattern) {
      const auto test = [&](const std::string& pcre) {
        return acl(fmt::format("{} -m reg {}", word(fetch), word(pcre)));
      };
      if (!pattern.backtracks) return void(out.certain += test(pattern.pcre));
      // Both tests fail if the text is too long, or if PCRE2 gives up.
      const auto limits =
          fmt::format("(*LIMIT_MATCH={})^(?!(?s:.){{{}}})", steps, subject_bytes_max + 1);
      out.matched += test(limits + "(?:" + pattern.pcre + ")");
      out.not_refuted += " !" + test(limits + "(?!" + pattern.pcre + ")").substr(1);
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
  uint16_t https_port_ = 0;
  size_t sites_ = 0;
  std::map<std::tuple<Redirect, bool, std::vector<const Match*>>, size_t> site_ids_;
  std::map<std::string, size_t> acl_ids_;
  std::map<std::string, Usage> usage_;  // by namespace
  MatchBudget budget_;
  std::set<const Match*> with_lines_;
  std::map<const Match*, Outlined> outlined_;
  std::vector<std::string> suffixes_, lines_by_site_;
  std::string acl_lines_;
};

}  // namespace

std::string name_of(routing::ListenerPort port) {
  return fmt::format("{}-{}", port.secure ? "https" : "http", port.number);
}

std::string render_sites(const routing::Table& table, const Settings& settings,
                         const std::set<std::string>& closed, Actions& actions, Config& config) {
  SiteRenderer renderer(table, settings, closed, actions, config);
  const auto distinct = table.distinct_hosts();
  std::vector<std::string> hosts(distinct.begin(), distinct.end());
  // A wildcard comes before the hosts that it covers.
  std::ranges::stable_sort(hosts, {}, [](const std::string& host) {
    return host.empty() || host[0] == '*' ? host.size() : SIZE_MAX;
  });
  for (const auto& host : hosts)
    for (const auto& [port, address] : settings.ports) renderer.note_host(port, host);
  for (const auto& host : hosts)
    for (const auto& [port, address] : settings.ports) renderer.add_host(port, host);
  return renderer.finish();
}

}  // namespace shoal::haproxy
