#include "node/ingress/config/pacing.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::haproxy {
namespace {

std::string namespace_of_object(const std::string& object) {
  return object.substr(0, object.find('/'));
}

bool is_exact_host(const std::string& host) {
  return !host.empty() && host[0] != '*';
}

// Returns true if in doubt.
bool may_overlap(const std::set<std::string>& a, const std::set<std::string>& b) {
  if (a.empty() || b.empty()) return false;
  // Wildcards and the empty host come first.
  return !is_exact_host(*a.begin()) || !is_exact_host(*b.begin()) ||
         std::ranges::any_of(a, [&](const std::string& host) { return b.contains(host); });
}

}  // namespace

RouteChanges compare_routes(const Outlines& installed, const Outlines& wanted) {
  RouteChanges changes;
  // A new rule that restricts access takes requests away from more general rules of its hosts.
  std::map<std::string, std::set<std::string>> newly_guarded;  // hosts, by namespace
  for (const auto& [object, outline] : wanted) {
    const auto before = installed.find(object);
    if (before != installed.end() && before->second == outline) continue;
    changes.namespaces.insert(namespace_of_object(object));
    changes.examples.try_emplace(namespace_of_object(object), object);
    for (const auto& [entry, host] : outline.guarded)
      if (before == installed.end() || !before->second.guarded.contains(entry))
        newly_guarded[namespace_of_object(object)].insert(host);
  }
  for (const auto& [object, outline] : installed) {
    const auto after = wanted.find(object);
    if (after != wanted.end() && std::ranges::includes(after->second.entries, outline.entries) &&
        !may_overlap(outline.hosts, newly_guarded[namespace_of_object(object)]))
      continue;
    changes.namespaces.insert(namespace_of_object(object));
    changes.examples.try_emplace(namespace_of_object(object), object);
    changes.closing.insert(object);
  }
  return changes;
}

std::vector<std::string> hold_commands(const std::set<std::string>& before,
                                       const std::set<std::string>& after) {
  std::vector<std::string> commands;
  for (const auto& object : after)
    if (!before.contains(object))
      commands.push_back(fmt::format("add map {} {} 1", held_file, object));
  for (const auto& object : before)
    if (!after.contains(object))
      commands.push_back(fmt::format("del map {} {}", held_file, object));
  return commands;
}

void ReloadPacer::set_draining(std::set<uint64_t> processes, MonoTime now) {
  draining_ = std::move(processes);
  for (auto& [name, account] : accounts_)
    std::erase_if(account.processes, [&](const auto& each) {
      return !draining_.contains(each.first) || now >= each.second + drain_min;
    });
  std::erase_if(accounts_, [](const auto& each) { return each.second.processes.empty(); });
}

std::optional<std::string> ReloadPacer::payer(const RouteChanges& changes, MonoTime now) const {
  if (now >= next_free_) return "";
  const auto count_of = [&](const std::string& name) {
    const auto account = accounts_.find(name);
    return account == accounts_.end() ? 0 : account->second.processes.size();
  };
  // A share grows only while it is smaller than what is left.
  size_t left = charged_max;
  for (const auto& [name, account] : accounts_) left -= std::min(left, account.processes.size());
  // A delay makes the routes that must close answer 503, so the first such change has a reserve.
  constexpr size_t reserved_for_closing = 8;
  const size_t unreserved = left - std::min(left, reserved_for_closing);
  std::optional<std::string> found;
  if (changes.namespaces.empty() && count_of("") < std::min(of_no_namespace_max, unreserved))
    found = "";
  for (const auto& name : changes.namespaces) {
    const size_t count = count_of(name);
    const auto closing = changes.closing.lower_bound(name + "/");
    const bool closes = closing != changes.closing.end() && closing->starts_with(name + "/");
    if (count >= std::min(share_max_, closes && count == 0 ? left : unreserved)) continue;
    if (!closes && count >= unpaced_max &&
        now < accounts_.at(name).last_reload + 1s * (1 << (count - unpaced_max)))
      continue;
    // A namespace that changes all the time must not use up the shares of others.
    if (!found || count > count_of(*found)) found = name;
  }
  return found;
}

void ReloadPacer::charge(const std::string& payer, std::set<uint64_t> processes, MonoTime now) {
  if (now >= next_free_) {
    next_free_ = now + free_every;
  } else {
    Account& account = accounts_[payer];
    account.last_reload = now;
    for (const uint64_t each : processes)
      if (!draining_.contains(each)) account.processes.emplace(each, now);
  }
  set_draining(std::move(processes), now);
}

}  // namespace shoal::haproxy
