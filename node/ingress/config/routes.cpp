#include "node/ingress/config/routes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "node/ingress/config/certificate_list.hpp"
#include "node/ingress/config/pacing.hpp"
#include "node/ingress/config/sites.hpp"
#include "node/ingress/config/text.hpp"

namespace shoal::haproxy {

// The versions of the rules that existed when a process started. They tell who has caused a change.
class KnownRules {
 public:
  explicit KnownRules(const Config& config)
      : guests_(config.guest_versions), limited_(config.limited_versions) {
    for (const auto& site : config.sites)
      for (const auto& match : site) served_.insert(match->version);
  }

  bool is_edited(const SiteMatch& match) const {
    return !served_.contains(match.version) && !guests_.contains(match.version) &&
           !limited_.contains(match.version);
  }

  // Returns the payer for a line or a backend that the process lacks. The owner of a Gateway or of
  // a Service can change the effect of the rules of other namespaces, and so can a shared limit.
  std::string payer_of(const SiteMatch& match) const {
    const bool is_own =
        is_edited(match) || (served_.contains(match.version) && !match.depends_on_others &&
                             !limited_.contains(match.version));
    return is_own ? match.object.namespace_ : unknown_payer;
  }

  // The process has the lines of a match, but not together with the others of this site. The match
  // that waits does not show who has caused that, so the namespaces with edited rules pay.
  std::set<std::string> payers_of_combination(const Site& site) const {
    std::set<std::string> edited, all;
    for (const auto& match : site) {
      if (!match->has_lines) continue;
      if (is_edited(*match)) edited.insert(match->object.namespace_);
      all.insert(guests_.contains(match->version) ? unknown_payer : match->object.namespace_);
    }
    if (!edited.empty()) return edited;
    return all.size() == 1 ? all : std::set<std::string>{unknown_payer};
  }

 private:
  std::set<std::string> guests_, limited_, served_;
};

// An index of Config::groups.
struct LineGroups {
  explicit LineGroups(const std::vector<LineGroup>& groups) {
    for (size_t group = 0; group < groups.size(); ++group) {
      by_keys.emplace(groups[group], group);
      for (size_t i = 0; i < groups[group].size(); ++i) {
        positions.emplace(group, groups[group][i], i + 1);
        first_with_key.emplace(groups[group][i], group);
      }
    }
  }

  // Returns the first position of a match after `last`, or 0. Positions begin at 1.
  size_t find(size_t group, const std::string& key, size_t last) const {
    const auto found = positions.upper_bound({group, key, last});
    return found != positions.end() && get<0>(*found) == group && get<1>(*found) == key
               ? get<2>(*found)
               : 0;
  }

  // Returns a group that has these matches in this order.
  std::optional<size_t> containing(const LineGroup& keys) const {
    if (const auto equal = by_keys.find(keys); equal != by_keys.end()) return equal->second;
    const auto first = keys.empty() ? first_with_key.end() : first_with_key.find(keys[0]);
    if (first == first_with_key.end()) return std::nullopt;
    size_t last = 0;
    for (const auto& key : keys)
      if ((last = find(first->second, key, last)) == 0) return std::nullopt;
    return first->second;
  }

  std::map<LineGroup, size_t> by_keys;
  std::map<std::string, size_t> first_with_key;
  std::set<std::tuple<size_t, std::string, size_t>> positions;  // group, key, position
};

// A site as the process serves it.
struct ServedSite {
  struct Entry {
    std::shared_ptr<const SiteMatch> match;  // may be an earlier version
    size_t position = 0;                     // in the group; 0: the maps lead to it
    bool closed = false;                     // its path answers 503 until a reload
  };
  size_t group = 0;
  std::vector<Entry> entries;
};

namespace {

// Compares the wanted matches of a host with those that it had.
class SiteHistory {
 public:
  SiteHistory(const ServedSite& before, const Site& wanted) {
    std::set<std::string_view> wanted_ids;
    for (const auto& match : wanted) wanted_ids.insert(match->id);
    for (const auto& entry : before.entries) {
      entries_.try_emplace(entry.match->id, &entry);
      if (!wanted_ids.contains(entry.match->id)) have_lost_.insert(entry.match->object);
    }
  }

  // Returns the version of the match that was served, or null.
  std::shared_ptr<const SiteMatch> served(const SiteMatch& match) const {
    const auto found = entries_.find(match.id);
    return found == entries_.end() || found->second->closed ? nullptr : found->second->match;
  }
  // Returns true if the match is new, and cannot be the successor of another one.
  bool is_addition(const SiteMatch& match) const {
    return !entries_.contains(match.id) && !have_lost_.contains(match.object);
  }

 private:
  std::map<std::string_view, const ServedSite::Entry*> entries_;  // by id
  std::set<ClosedObject> have_lost_;
};

// Decides how a process serves the sites of a Config.
class SiteFitter {
 public:
  SiteFitter(const LineGroups& groups, const KnownRules& rules, const Servers& servers,
             const Servers::Shortages& shortages, RouteChange& change)
      : groups_(groups), rules_(rules), servers_(servers), shortages_(shortages), change_(change) {}

  // A match that the process lacks keeps its previous version. Without one, it answers 503, so
  // that no other rule gets its requests. The exception is a public addition with lines, because
  // its path may be that of the whole site: it waits, and so do the later additions of its object.
  // A changed one does the same if it would close the rules of another namespace.
  ServedSite fit(const Site& wanted, const ServedSite& before) {
    LineGroup keys;
    for (const auto& match : wanted)
      if (match->has_lines) keys.push_back(match->key);
    const auto group = groups_.containing(keys);
    site_ = {.group = group.value_or(before.group)};
    const auto ends = group ? std::vector(wanted.size(), SIZE_MAX) : position_ends(wanted);
    last_position_ = 0;
    std::optional<SiteHistory> history;
    std::set<ClosedObject> incomplete;
    bool lacks_combination = false;
    const size_t above_others = count_above_other_tenants(wanted);
    for (const auto& match : wanted) {
      const size_t index = &match - wanted.data();
      const bool lacks_backend = note_shortages(*match);
      const bool follows = incomplete.contains(match->object) && !history->served(*match);
      if (!follows && add(match, ends[index])) continue;
      if (!follows && !lacks_backend) {
        note_waiting(*match);
        if (match->has_lines && groups_.first_with_key.contains(match->key))
          lacks_combination = true;
        else
          change_.payers.insert(rules_.payer_of(*match));
      }
      if (!history) history.emplace(before, wanted);
      if (const auto previous = history->served(*match); previous && add(previous, ends[index])) {
        outdated_actions_.insert(previous->actions.begin(), previous->actions.end());
        continue;
      }
      if (match->has_lines && !match->guarded &&
          (history->is_addition(*match) || index < above_others))
        incomplete.insert(match->object);
      else
        site_.entries.push_back({.match = match, .closed = true});
    }
    if (lacks_combination) change_.payers.merge(rules_.payers_of_combination(wanted));
    return std::move(site_);
  }

  // Returns the actions of the previous versions that fit() has kept.
  const std::set<std::string>& outdated_actions() const { return outdated_actions_; }

 private:
  // Returns for each match the first position in the group that it may not take. An edited match
  // that has risen in rank must wait, instead of displacing those that it has passed.
  std::vector<size_t> position_ends(const Site& wanted) const {
    std::vector<size_t> ends(wanted.size(), SIZE_MAX);
    size_t next = SIZE_MAX;
    for (size_t i = wanted.size(); i-- > 0;) {
      if (rules_.is_edited(*wanted[i]))
        ends[i] = next;
      else if (const size_t position = groups_.find(site_.group, wanted[i]->key, 0))
        next = position;
    }
    return ends;
  }

  // Returns the number of matches that rank above a match of another namespace.
  static size_t count_above_other_tenants(const Site& wanted) {
    std::string_view last;
    for (size_t i = wanted.size(); i > 0; --i) {
      const std::string_view name = wanted[i - 1]->object.namespace_;
      if (name.empty()) continue;  // a rule of shoal itself
      if (!last.empty() && name != last) return i;
      last = name;
    }
    return 0;
  }

  bool add(const std::shared_ptr<const SiteMatch>& match, size_t end) {
    const size_t position =
        match->has_lines ? groups_.find(site_.group, match->key, last_position_) : 0;
    if (match->has_lines ? position == 0 : !servers_.backend_of(match->actions[0])) return false;
    if (position >= end) return false;
    last_position_ = std::max(last_position_, position);
    site_.entries.push_back({match, position});
    return true;
  }

  bool note_shortages(const SiteMatch& match) {
    bool found = false;
    for (const auto& action : match.actions)
      if (const auto shortage = shortages_.find(action); shortage != shortages_.end()) {
        note_waiting(match);
        change_.payers.insert(shortage->second ? cluster_payer : rules_.payer_of(match));
        found = true;
      }
    return found;
  }

  void note_waiting(const SiteMatch& match) {
    change_.waiting.try_emplace(match.object.namespace_, match.object);
  }

  const LineGroups& groups_;
  const KnownRules& rules_;
  const Servers& servers_;
  const Servers::Shortages& shortages_;
  RouteChange& change_;
  ServedSite site_;
  size_t last_position_ = 0;
  std::set<std::string> outdated_actions_;
};

class MapWriter {
 public:
  MapWriter(const Servers& servers, const Config& config) : servers_(servers), config_(config) {}

  MapTexts write(const ServedHosts& hosts) {
    std::map<const ServedSite*, std::string> values;
    std::vector<std::string> suffixes;
    for (const auto& [key, site] : hosts) {
      std::string& value = values[site.get()];
      if (value.empty()) {
        value = add_site(*site, false);
        if (std::ranges::any_of(site->entries, [](auto& each) { return each.match->only_grpc; }))
          value += "|" + add_site(*site, true);
      }
      const std::string entry = fmt::format("/{} {}\n", name_of(key.port), value);
      if (key.host.empty() || key.host.starts_with("*.*."))
        suffixes.push_back(key.host.substr(key.host.empty() ? 0 : 3) + entry);
      else
        texts_.hosts += key.host + entry;
    }
    const auto host_size = [](const std::string& entry) { return entry.find('/'); };
    std::ranges::stable_sort(suffixes, std::greater(), host_size);
    for (const auto& entry : suffixes) texts_.suffixes += entry;
    return std::move(texts_);
  }

 private:
  // HAProxy takes the longest prefix, so a path that an earlier prefix covers is left out.
  static bool is_covered(std::string_view path, const std::set<std::string_view>& prefixes) {
    for (size_t end = 0; end <= path.size(); ++end)
      if ((end == path.size() || path[end] == '/') && prefixes.contains(path.substr(0, end)))
        return true;
    return false;
  }

  std::string add_site(const ServedSite& site, bool for_grpc) {
    const size_t id = ++sites_;
    std::set<std::string_view> exact, prefixes, owners_of_lines;
    std::string mask;
    for (const auto& entry : site.entries) {
      const SiteMatch& match = *entry.match;
      if (entry.position != 0) {
        mask.resize(entry.position - 1, '0');
        mask += '1';
        owners_of_lines.insert(match.object.namespace_);
      } else if ((for_grpc || !match.only_grpc) && !is_covered(match.path, prefixes) &&
                 (match.exact ? exact : prefixes).insert(match.path).second) {
        (match.exact ? texts_.exact : texts_.prefixes) += fmt::format(
            "{}{}{} {}|{}\n", id, match.path, match.exact ? "" : "/", mask.size(), target(entry));
      }
    }
    // All sites of a namespace share one account, but not with the sites that have others' lines.
    if (!mask.empty())
      texts_.lines += fmt::format("{} {}|{}|{}\n", id, site.group, mask,
                                  short_hash(fmt::format("{}", fmt::join(owners_of_lines, " "))));
    return std::to_string(id);
  }

  size_t target(const ServedSite::Entry& entry) {
    const auto [known, is_new] = targets_.try_emplace(
        entry.closed ? fmt::format("{}|{}/{}", config_.waiting_action,
                                   entry.match->object.namespace_, entry.match->object.name)
                     : *servers_.backend_of(entry.match->actions[0]) + entry.match->values,
        targets_.size() + 1);
    if (is_new) texts_.targets += fmt::format("{} {}\n", known->second, known->first);
    return known->second;
  }

  const Servers& servers_;
  const Config& config_;
  MapTexts texts_;
  size_t sites_ = 0;
  std::map<std::string, size_t> targets_;
};

// Returns the site that has got the requests for a host.
const ServedSite& previous_site(const ServedHosts& hosts, const HostKey& key) {
  static const ServedSite none;
  std::vector<std::string> names{key.host};
  for (size_t dot = key.host.find('.'); dot != key.host.npos; dot = key.host.find('.', dot + 1)) {
    if (names.size() == 1) names.push_back("*" + key.host.substr(dot));
    names.push_back("*.*" + key.host.substr(dot));
  }
  names.emplace_back();
  for (const auto& name : names)
    if (const auto found = hosts.find({name, key.port}); found != hosts.end())
      return *found->second;
  return none;
}

ServedHosts fit_hosts(const Config& config, const ServedHosts& before, SiteFitter& fitter) {
  ServedHosts hosts;
  // Hosts that had different sites may share a new one, unless some of its matches wait.
  std::map<std::pair<size_t, const ServedSite*>, std::shared_ptr<const ServedSite>> fitted;
  for (const auto& [key, index] : config.hosts) {
    const Site& wanted = config.sites[index];
    auto& complete = fitted[{index, nullptr}];
    if (complete) {
      hosts[key] = complete;
      continue;
    }
    const ServedSite& previous = previous_site(before, key);
    auto& site = fitted[{index, &previous}];
    if (!site) site = std::make_shared<const ServedSite>(fitter.fit(wanted, previous));
    if (std::ranges::equal(site->entries, wanted, [](const auto& entry, const auto& match) {
          return !entry.closed && entry.match == match;
        }))
      complete = site;
    hosts[key] = site;
  }
  return hosts;
}

}  // namespace

Routes::Routes(const Config& config, const Services& services, uint32_t seed, const Spares& spares)
    : servers_(config, services, seed, config.namespaces.empty() ? Spares() : spares.refilled()),
      groups_(std::make_shared<const LineGroups>(config.groups)),
      rules_(std::make_shared<const KnownRules>(config)) {
  RouteChange none;
  const Servers::Shortages no_shortages;
  SiteFitter fitter(*groups_, *rules_, servers_, no_shortages, none);
  hosts_ = fit_hosts(config, {}, fitter);
  maps_ = Maps(MapWriter(servers_, config).write(hosts_));
}

std::map<std::string, std::string> Routes::files(const Config& config) const {
  auto files = maps_.files();
  files.insert(config.scripts.begin(), config.scripts.end());
  files[challenges_copy_file] = "";
  files[config_file] = config.head + servers_.render(config);
  return files;
}

RouteChange Routes::change(const Config& config, const Services& services) {
  RouteChange change;
  const auto shortages = servers_.place(config, services, change.server_commands);
  SiteFitter fitter(*groups_, *rules_, servers_, shortages, change);
  hosts_ = fit_hosts(config, hosts_, fitter);
  servers_.revoke(config, services, fitter.outdated_actions(), change.server_commands);
  change.map_requests = maps_.replace(MapWriter(servers_, config).write(hosts_));
  return change;
}

}  // namespace shoal::haproxy
