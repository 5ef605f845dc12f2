#include "node/ingress/config/sites.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "node/ingress/config/text.hpp"
#include "schema/base/text.hpp"

namespace shoal::haproxy {
namespace {

using routing::Match;
using Candidates = std::vector<routing::Table::Found>;

constexpr size_t matches_per_owner_max = 500'000;  // a match counts for each of its hosts and ports
constexpr size_t tests_per_namespace_max = 4000, test_bytes_per_namespace_max = 4 << 20;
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

// The tests of one match, as the names of ACLs.
struct Conditions {
  std::string certain;
  // For expressions that backtrack: all have matched, or none has been found not to match.
  std::string matched, not_refuted;
};

// Limits the matches for the hosts of one owner. The listeners of a Gateway may serve different
// tenants, so each has a share that the others cannot use. Beyond it, they use a common reserve.
class MatchBudget {
 public:
  void add_listener() { ++shares_; }
  size_t left(const std::string& listener) { return share_left(listener) + reserve_; }
  void spend(const std::string& listener, size_t count) {
    const size_t of_share = std::min(count, share_left(listener));
    spent_[listener] += of_share;
    reserve_ -= std::min(reserve_, count - of_share);
  }

 private:
  size_t share_left(const std::string& listener) {
    return matches_per_owner_max / shares_ - spent_[listener];
  }

  size_t shares_ = 2;  // for the Ingresses, and for the listeners without a host name
  size_t reserve_ = matches_per_owner_max;
  std::map<std::string, size_t> spent_;
};

class SiteRenderer {
 public:
  SiteRenderer(const routing::Table& table, const Settings& settings,
               const std::set<std::string>& closed, Actions& actions, Config& config)
      : table_(table), closed_(closed), actions_(actions), config_(config) {
    if (const auto https = settings.ports.find({.secure = true}); https != settings.ports.end())
      https_port_ = https->second.port;
    for (const auto& [name, host] : table.hosts().all)
      if (!name.empty() && host.has_listener()) budgets_[host.namespace_].add_listener();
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
    size_t tests = 0, bytes = 0;
    size_t inherited_tests = 0;  // see tests_account()
  };
  enum class Redirect : uint8_t { impossible, by_rule, by_default };

  size_t site_of(routing::ListenerPort port, const std::string& host) {
    const auto* served_by = table_.serving_entry(port, host);
    const bool listens = served_by && served_by->second.listeners.contains(port);
    const std::string listener = listens ? served_by->first : "/ingresses";
    MatchBudget& budget = budgets_[table_.hosts().owner_of(host)];
    const size_t left = budget.left(listener);
    const Candidates candidates = table_.candidates(port, host, left);
    budget.spend(listener, candidates.size());
    if (candidates.size() > left) {
      const std::string refusal = actions_.over_limit(*candidates.front().rule);
      if (!site_over_limit_) site_over_limit_ = add_site({}, Redirect::impossible, refusal);
      return *site_over_limit_;
    }
    const Redirect redirect = port != routing::ListenerPort{.secure = false} || https_port_ == 0
                                  ? Redirect::impossible
                              : table_.redirects_to_https(host) ? Redirect::by_default
                                                                : Redirect::by_rule;
    std::pair<Redirect, std::vector<const Match*>> key{redirect, {}};
    for (const auto& each : candidates) key.second.push_back(each.match);
    const auto [entry, is_new] = site_ids_.try_emplace(std::move(key));
    if (is_new)
      entry->second =
          add_site(candidates, redirect,
                   redirect == Redirect::by_default
                       ? actions_.redirect_to_https(https_port_)
                       : actions_.refusal(404, "No Ingress or route matches this request"));
    return entry->second;
  }

  size_t add_site(const Candidates& candidates, Redirect redirect, const std::string& otherwise) {
    Site site{.id = ++sites_, .steps = steps_for(candidates)};
    if (!candidates.empty()) site.author = candidates.front().rule->namespace_;
    for (const auto& [rule, match] : candidates) {
      config_.namespaces.insert(rule->namespace_);
      if (closed_.contains(rule->namespace_))
        close(site, *match, actions_.refused(*rule));
      else if (redirect != Redirect::impossible &&
               rule->redirects_to_https.value_or(redirect == Redirect::by_default))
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
    auto& usage = usage_[rule.namespace_];
    size_t& tests = tests_account(site, rule, match);
    if ((tests += actions.size() * tests_of(match)) > tests_per_namespace_max ||
        usage.bytes > test_bytes_per_namespace_max)
      return close(site, match, actions_.over_limit(rule));
    const size_t bytes_before = acl_lines_.size();
    const Conditions conditions = conditions_of(match, site.steps);
    usage.bytes += acl_lines_.size() - bytes_before;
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

  // A route without a host name is repeated in the site of each host of its listener. A tenant who
  // adds such hosts pays for these copies, or else could use up the limit of another namespace.
  size_t& tests_account(const Site& site, const routing::Rule& rule, const Match& match) {
    const bool is_copy = !with_lines_.insert(&match).second;
    return is_copy && site.author != rule.namespace_ ? usage_[site.author].inherited_tests
                                                     : usage_[rule.namespace_].tests;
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
  std::optional<size_t> site_over_limit_;
  std::map<std::pair<Redirect, std::vector<const Match*>>, size_t> site_ids_;
  std::map<std::string, size_t> acl_ids_;
  std::map<std::string, Usage> usage_;          // by namespace
  std::map<std::string, MatchBudget> budgets_;  // by the owner of the hosts
  std::set<const Match*> with_lines_;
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
  for (const auto& host : table.distinct_hosts())
    for (const auto& [port, address] : settings.ports) renderer.add_host(port, host);
  return renderer.finish();
}

}  // namespace shoal::haproxy
