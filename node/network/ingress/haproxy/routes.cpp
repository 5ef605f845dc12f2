#include "node/network/ingress/haproxy/routes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "node/network/ingress/haproxy/sites.hpp"

namespace shoal::haproxy {
namespace {

// Writes the maps that lead to the sites of a Config in a process with these servers and groups.
class MapWriter {
 public:
  MapWriter(const Config& config, const Servers& servers, const LineGroups& groups)
      : config_(config), servers_(servers), groups_(groups) {}

  MapTexts write() {
    for (const auto& [ip, service] : config_.addresses)
      texts_.addresses += print_ipv4(ip) + " |" + address_tag(service) + "\n";
    std::vector<std::string> values, suffixes;
    for (const Site& site : config_.sites) {
      values.push_back(add_site(site, false));
      if (std::ranges::any_of(site, [](const auto& match) { return match->only_grpc; }))
        values.back() += "|" + add_site(site, true);
    }
    for (const auto& [key, index] : config_.hosts) {
      const std::string entry = fmt::format("/{} {}\n", name_of(key.port), values[index]);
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

  bool lacks_lines() const { return lacks_lines_; }

 private:
  // HAProxy takes the longest prefix, so a path that an earlier prefix covers is left out.
  static bool is_covered(std::string_view path, const std::set<std::string_view>& prefixes) {
    for (size_t end = 0; end <= path.size(); ++end)
      if ((end == path.size() || path[end] == '/') && prefixes.contains(path.substr(0, end)))
        return true;
    return false;
  }

  std::string add_site(const Site& site, bool for_grpc) {
    const size_t id = ++sites_;
    LineGroup keys;
    for (const auto& match : site)
      if (match->has_lines) keys.push_back(match->key);
    const auto group = groups_.find(keys);
    const bool has_group = group != groups_.end();
    if (has_group) texts_.groups += fmt::format("{} {}\n", id, group->second);
    lacks_lines_ |= !has_group && !keys.empty();
    std::set<std::string_view> exact, prefixes;
    size_t rank = 0;
    for (const auto& match : site) {
      if (match->has_lines && has_group)
        ++rank;
      else if ((for_grpc || !match->only_grpc) && !is_covered(match->path, prefixes) &&
               (match->exact ? exact : prefixes).insert(match->path).second)
        (match->exact ? texts_.exact : texts_.prefixes) += fmt::format(
            "{}{}{} {}|{}\n", id, match->path, match->exact ? "" : "/", rank, target(*match));
    }
    return std::to_string(id);
  }

  size_t target(const SiteMatch& match) {
    const std::string* backend = match.has_lines ? nullptr : servers_.backend_of(match.actions[0]);
    const auto [known, is_new] = targets_.try_emplace(
        backend ? *backend + match.values : config_.waiting_action, targets_.size() + 1);
    if (is_new) texts_.targets += fmt::format("{} {}\n", known->second, known->first);
    return known->second;
  }

  const Config& config_;
  const Servers& servers_;
  const LineGroups& groups_;
  MapTexts texts_;
  size_t sites_ = 0;
  std::map<std::string, size_t> targets_;
  bool lacks_lines_ = false;
};

}  // namespace

Routes::Routes(const Config& config, const Services& services, uint32_t seed)
    : servers_(config, services, seed),
      groups_(config.groups),
      maps_(MapWriter(config, servers_, groups_).write()) {}

std::map<std::string, std::string> Routes::files(const Config& config,
                                                 const std::string& binds) const {
  auto files = maps_.files();
  files.insert(config.scripts.begin(), config.scripts.end());
  files[config_file] = config.head + binds + servers_.render(config);
  return files;
}

RouteChange Routes::change(const Config& config, const Services& services) {
  RouteChange change;
  const bool has_backends = servers_.place(config, services, change.server_commands);
  MapWriter writer(config, servers_, groups_);
  change.map_requests = maps_.replace(writer.write());
  change.needs_reload = !has_backends || writer.lacks_lines();
  return change;
}

}  // namespace shoal::haproxy
