#include "node/ingress/config/sites.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "node/ingress/config/request_work.hpp"
#include "node/ingress/config/text.hpp"
#include "schema/base/text.hpp"

namespace shoal::haproxy {
namespace {

using routing::Match;
using Candidates = std::vector<routing::Table::Found>;

constexpr std::string_view target_backend = "var(txn.target),word(1,|),concat(,txn.kind)";
constexpr size_t tests_per_match_max = 44;  // a line has at most 64 words
constexpr size_t group_size_max = 16'000;   // the mask of a site must fit into a line of a map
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
  size_t compiled_bytes = 0;  // of these expressions, which can be far more than their text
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

// A match counts for each of its hosts and ports, and again for each so many bytes of its path.
constexpr size_t path_bytes_per_match = 64;
constexpr Allowance::Limits match_limits{500'000, 250'000, 1'000'000};
constexpr Allowance::Limits test_limits{4000, 4000, 64'000};
constexpr Allowance::Limits test_byte_limits{4 << 20, 2 << 20, 8 << 20};

// Finds the matches of hosts within the limits of their namespaces. The time for a host does not
// depend on the number of routes that are left out.
class MatchBudget {
 public:
  struct Selection {
    Candidates candidates;
    std::vector<const routing::Route*> routes;  // of the candidates; in each layer, oldest first
    std::vector<const routing::Rule*> closed;   // one of each namespace that is left out
  };

  // Call this for all hosts before the first select(). A host that `has_listener` was added by the
  // owner of that listener, whichever routes name it.
  void note_authors(const std::string& host, const std::vector<routing::Table::Layer>& layers,
                    bool has_listener) {
    for (const auto& layer : layers) {
      authors_.insert(layer.owner);
      if (!layer.names_host) continue;
      for (const auto& [namespace_, part] : parts_of(layer)) {
        authors_.insert(namespace_);
        if (!has_listener) named_by_[host].insert(namespace_);
      }
    }
  }
  size_t authors() const { return authors_.size(); }

  // A host gets all matches of a namespace, or none. The requests for a route that is left out must
  // not reach routes with a wider host name, so these are left out too.
  Selection select(const std::string& host, const std::vector<routing::Table::Layer>& layers) {
    Selection out;
    const std::set<std::string> refused = charge(host, layers);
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
      out.routes.insert(out.routes.end(), routes.begin(), routes.end());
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
  std::set<std::string> charge(const std::string& host,
                               const std::vector<routing::Table::Layer>& layers) {
    std::map<std::string, size_t> matches;
    std::set<std::string> authors, refused;
    for (const auto& layer : layers)
      for (const auto& [namespace_, part] : parts_of(layer)) {
        matches[namespace_] += part.matches;
        if (layer.names_host) authors.insert(namespace_);
      }
    if (const auto named = named_by_.find(host); authors.empty() && named != named_by_.end())
      authors = named->second;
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
        for (const auto& rule : *route)
          for (const auto& match : rule.matches)
            size->second += 1 + match.path.size() / path_bytes_per_match;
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
  std::map<std::string, std::set<std::string>> named_by_;  // namespaces by host, at any port
};

class SiteRenderer {
 public:
  SiteRenderer(const routing::Table& table, const Settings& settings,
               const std::set<std::string>& closed, Actions& actions, Config& config)
      : table_(table), closed_(closed), actions_(actions), config_(config) {
    if (const auto https = settings.ports.find({.secure = true}); https != settings.ports.end())
      https_port_ = https->second.port;
    if (https_port_ != 0) to_https_ = {{actions_.redirect_to_https(https_port_)}};
  }

  void note_host(routing::ListenerPort port, const std::string& host) {
    const auto& all = table_.hosts().all;
    const auto entry = all.find(host.substr(host.starts_with("*.*.") ? 2 : 0));
    budget_.note_authors(host, table_.layers(port, host),
                         entry != all.end() && entry->second.has_listener());
  }

  void add_host(routing::ListenerPort port, const std::string& host) {
    const bool is_deep = host.starts_with("*.*.");
    // No request has another host.
    if (!host.empty() && !is_host_or_wildcard(host.substr(is_deep ? 2 : 0))) return;
    config_.hosts[{host, port}] = site_of(port, host);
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
  struct Draft {
    std::string author;  // the namespace whose routes make this site differ from others
    SiteWork work;
    Site matches = {};
    LineGroup keys = {};
    std::vector<std::pair<std::string, std::string>> lines = {};  // an action and its tests
  };
  // All sites share these results, because they take time in proportion to the size of the match.
  struct Described {
    std::shared_ptr<const SiteMatch> match;
    const std::vector<WeightedAction>* actions = nullptr;
    MatchWork work;
    bool can_render = false;
    std::map<size_t, Conditions> conditions = {};  // by the share of its expressions
  };
  // Refuses the paths that begin like the expression of a match, which maps often cannot express.
  struct StandIn {
    Match match;
    std::vector<WeightedAction> actions;
    Described described;
  };
  struct Usage {
    explicit Usage(size_t authors)
        : tests(test_limits, authors), bytes(test_byte_limits, authors) {}
    Allowance tests, bytes;
    std::set<std::string> out_of_bytes;  // the namespace itself, or authors of hosts
  };
  enum class Redirect : uint8_t { impossible, by_rule, by_default };

  size_t site_of(routing::ListenerPort port, const std::string& host) {
    const auto [candidates, routes, over_limit] = budget_.select(host, table_.layers(port, host));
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
      entry->second = add_site(
          candidates, {author_of(candidates, over_limit, redirect), divide_work(routes, redirect)},
          redirect,
          !refusal.empty()                   ? refusal
          : redirect == Redirect::by_default ? to_https_[0].name
                                             : actions_.refusal(no_match));
    return entry->second;
  }

  // Returns the namespace of the most specific route, unless another site has the same matches of
  // that namespace. Other tenants could otherwise make it pay for them once for each of its hosts.
  std::string author_of(const Candidates& candidates,
                        const std::vector<const routing::Rule*>& over_limit, Redirect redirect) {
    if (candidates.empty()) return "";
    const std::string& first = candidates.front().rule->namespace_;
    const routing::Rule* other = nullptr;
    std::vector<const Match*> own;
    for (const auto& [rule, match] : candidates) {
      if (rule->namespace_ == first)
        own.push_back(match);
      else if (!other)
        other = rule;
    }
    if (!over_limit.empty()) other = over_limit.front();
    const bool is_new = own_matches_.emplace(redirect, std::move(own)).second;
    return is_new || !other ? first : other->namespace_;
  }

  static bool redirects_to_https(const routing::Rule& rule, Redirect redirect) {
    return redirect != Redirect::impossible &&
           rule.redirects_to_https.value_or(redirect == Redirect::by_default);
  }

  // Older routes come first, so that a new one does not take their work.
  SiteWork divide_work(const std::vector<const routing::Route*>& routes, Redirect redirect) {
    std::vector<SiteWork::Claim> claims;
    for (const auto* route : routes) {
      if (closed_.contains(route->front().namespace_)) continue;
      for (const auto& rule : *route)
        for (const auto& match : rule.matches) {
          const bool redirects = redirects_to_https(rule, redirect);
          Described& described = matches_[{&match, redirects}];
          if (!described.match) described = describe(rule, match, redirects);
          if (described.match->has_lines && described.can_render)
            claims.push_back({&rule, &match, described.work});
        }
    }
    return SiteWork(claims);
  }

  size_t add_site(const Candidates& candidates, Draft site, Redirect redirect,
                  const std::string& otherwise) {
    for (const auto& [rule, match] : candidates) {
      config_.namespaces.insert(rule->namespace_);
      if (closed_.contains(rule->namespace_))
        close(site, *match, actions_.refused(*rule));
      else
        add_match(site, *rule, *match, redirects_to_https(*rule, redirect));
    }
    site.matches.push_back(std::make_shared<const SiteMatch>(SiteMatch{.actions = {otherwise}}));
    if (!site.keys.empty() && groups_.insert(site.keys).second) add_group(site);
    config_.sites.push_back(std::move(site.matches));
    return config_.sites.size() - 1;
  }

  void add_group(const Draft& site) {
    const auto group = acl(fmt::format("var(txn.group) -m int {}", config_.groups.size()));
    config_.groups.push_back(site.keys);
    auto& out = lines_by_group_.emplace_back(fmt::format(
        "  use_backend {}%[var(txn.kind)] if{} {{ var(txn.work),lua.begin_lines -m str refuse }}\n",
        actions_.refusal(too_slow), group));
    for (const auto& [action, tests] : site.lines)
      out += fmt::format("  use_backend {}%[var(txn.kind),lua.end_lines] if{}{}\n", action, group,
                         tests);
    // Otherwise, the request would pass the later groups, and its account would pay for them.
    out += fmt::format("  use_backend %[{},lua.end_lines] if{}\n", target_backend, group);
  }

  // Refuses at least the requests that the match accepts, so that no other rule gets them.
  void close(Draft& site, const Match& match, const std::string& refusal) {
    auto& known = closed_matches_[{&match, refusal}];
    if (!known) {
      SiteMatch closed = path_of(match);
      closed.actions = {refusal};
      known = std::make_shared<const SiteMatch>(std::move(closed));
    }
    site.matches.push_back(known);
  }

  Described describe(const routing::Rule& rule, const Match& match, bool redirects) {
    const auto& actions = redirects ? to_https_ : actions_.of(rule, match, fits_maps(match));
    SiteMatch out = path_of(match);
    out.object = object_of(rule);
    out.version = rule.version;
    out.depends_on_others =
        rule.has_foreign_backend || config_.limited_versions.contains(rule.version);
    out.id = short_hash(fmt::format("{} {} {} {}\n{}", rule.kind, rule.object, redirects,
                                    reach_of(match), redirects ? "" : actions_.access_hash(rule)));
    out.has_lines = actions.size() > 1 || !fits_maps(match);
    out.guarded = rule.access != nullptr;
    out.values = actions[0].values;
    std::string parts = out.id;
    for (const auto& each : actions) {
      out.actions.push_back(each.name);
      parts += fmt::format(" {} {}", each.name, each.weight);
    }
    out.key = short_hash(parts);
    return {std::make_shared<const SiteMatch>(std::move(out)), &actions, work_of(rule, match),
            can_render(match)};
  }

  void add_match(Draft& site, const routing::Rule& rule, const Match& match, bool redirects) {
    Described& described = matches_.at({&match, redirects});
    if (!described.match->has_lines) return site.matches.push_back(described.match);
    if (!described.can_render) return close(site, match, actions_.refusal(invalid_match));
    const auto grant = site.work.take(match);
    if (grant == SiteWork::Grant::lines) return add_lines(site, rule, match, described);
    const std::string refusal = actions_.over_limit(rule, ClosedObject::Cause::request_work);
    if (grant == SiteWork::Grant::nothing) return close(site, match, refusal);
    StandIn& stand_in = stand_ins_[&described];
    if (!stand_in.described.match) {
      SiteMatch closed = *described.match;
      closed.depends_on_others = true;
      closed.actions = {refusal};
      closed.key = short_hash(closed.id + refusal + " for its start");
      stand_in.match.pattern =
          routing::starting_with(match.pattern.start, match.pattern.ignores_case);
      stand_in.actions = {{refusal}};
      stand_in.described.match = std::make_shared<const SiteMatch>(std::move(closed));
      stand_in.described.actions = &stand_in.actions;
    }
    add_lines(site, rule, stand_in.match, stand_in.described);
  }

  void add_lines(Draft& site, const routing::Rule& rule, const Match& match, Described& described) {
    const auto& actions = *described.actions;
    auto& usage = usage_.try_emplace(rule.namespace_, budget_.authors()).first->second;
    const bool is_copy = !with_lines_.insert(&match).second && site.author != rule.namespace_;
    const std::string& payer = is_copy ? site.author : rule.namespace_;
    const std::string* author = is_copy ? &payer : nullptr;
    if (site.keys.size() == group_size_max || usage.out_of_bytes.contains(payer) ||
        !usage.tests.spend(author, actions.size() * tests_of(match)))
      return close(site, match, actions_.over_limit(rule));
    // A copy needs new lines if its namespace has other expressions in this site.
    const size_t bytes_before = acl_lines_.size();
    const size_t share = described.work.shares > 0 ? site.work.share_of(rule.namespace_) : 0;
    const auto [known, is_new] = described.conditions.try_emplace(share);
    if (is_new) known->second = conditions_of(match, share);
    const Conditions& conditions = known->second;
    const size_t new_bytes = acl_lines_.size() - bytes_before;
    if (!usage.bytes.spend(author,
                           new_bytes + (is_new && new_bytes > 0 ? conditions.compiled_bytes : 0)))
      usage.out_of_bytes.insert(payer);
    const auto in_mask = acl(fmt::format("var(txn.mask),bytes({},1) -m str 1", site.keys.size()));
    site.keys.push_back(described.match->key);
    site.matches.push_back(described.match);
    // The mask comes before the tests, because another site may use only a part of this group.
    const auto start = fmt::format(" {{ var(txn.rank) -m int ge {} }}{}{}", site.keys.size(),
                                   in_mask, conditions.certain);
    uint64_t left = 0;
    for (const auto& each : actions) left += each.weight;
    for (const auto& each : actions) {
      const auto chance = fmt::format(" {{ rand(1000000) lt {} }}", each.weight * 1'000'000 / left);
      left -= each.weight;
      site.lines.emplace_back(each.name, start + (left > 0 ? chance : "") + conditions.matched);
    }
    if (!conditions.matched.empty())
      site.lines.emplace_back(actions_.refusal(too_complex), start + conditions.not_refuted);
  }

  Conditions conditions_of(const Match& match, size_t share) {
    Conditions out;
    const auto add_pattern = [&](const std::string& fetch, const routing::Pattern& pattern) {
      const std::string test = word(fetch) + " -m reg";
      if (!pattern.backtracks) return void(out.certain += acl(test + " " + word(pattern.pcre)));
      // Both tests fail if the text is too long, or if PCRE2 gives up.
      std::string matches = test, differs = test;
      for (const auto& limits : limits_for(pattern, share)) {
        matches += " " + word(limits + "(?:" + pattern.pcre + ")");
        differs += " " + word(limits + "(?!" + pattern.pcre + ")");
        out.compiled_bytes += 2 * pattern.compiled_bytes;
      }
      out.matched += acl(matches);
      out.not_refuted += " !" + acl(differs).substr(1);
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
  std::vector<WeightedAction> to_https_;
  std::map<std::tuple<Redirect, bool, std::vector<const Match*>>, size_t> site_ids_;
  std::set<std::pair<Redirect, std::vector<const Match*>>> own_matches_;  // see author_of()
  std::map<std::string, size_t> acl_ids_;
  std::map<std::string, Usage> usage_;  // by namespace
  MatchBudget budget_;
  std::set<const Match*> with_lines_;
  // By the match and whether it redirects to HTTPS, or by the match and its refusal.
  std::map<std::pair<const Match*, bool>, Described> matches_;
  std::map<std::pair<const Match*, std::string>, std::shared_ptr<const SiteMatch>> closed_matches_;
  std::map<const Described*, StandIn> stand_ins_;
  std::set<LineGroup> groups_;
  std::vector<std::string> lines_by_group_;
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
