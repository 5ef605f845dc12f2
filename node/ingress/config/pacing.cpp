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
  charged_ = 0;
  for (auto& [name, account] : accounts_) {
    std::erase_if(account.lingering, [&](uint64_t each) { return !draining_.contains(each); });
    std::erase_if(account.charged, [&](const auto& each) {
      return !draining_.contains(each.first) || now >= each.second + drain_min;
    });
    charged_ += account.charged.size();
  }
  std::erase_if(accounts_, [](const auto& each) { return each.second.lingering.empty(); });
}

const ReloadPacer::Account& ReloadPacer::account_of(const std::string& name) const {
  static const Account none;
  const auto account = accounts_.find(name);
  return account == accounts_.end() ? none : account->second;
}

bool ReloadPacer::may_reload(const std::string& name, const RouteChanges& changes,
                             MonoTime now) const {
  const Account& account = account_of(name);
  if (account.lingering.size() >= lingering_max && now < account.last_reload + slow_every)
    return false;
  if (now >= next_free_) return true;
  // A share grows only while it is smaller than what is left.
  const size_t count = account.charged.size(), left = charged_max - std::min(charged_max, charged_);
  // A delay makes the routes that must close answer 503, so the first such change has a reserve.
  constexpr size_t reserved_for_closing = 8;
  const size_t unreserved = left - std::min(left, reserved_for_closing);
  if (name.empty()) return count < std::min(of_no_namespace_max, unreserved);
  const auto closing = changes.closing.lower_bound(name + "/");
  const bool closes = closing != changes.closing.end() && closing->starts_with(name + "/");
  if (count >= std::min(share_max_, closes && count == 0 ? left : unreserved)) return false;
  return closes || count < unpaced_max ||
         now >= account.last_reload + 1s * (1 << (count - unpaced_max));
}

std::optional<std::string> ReloadPacer::payer(const RouteChanges& changes, MonoTime now) const {
  if (changes.namespaces.empty() && may_reload("", changes, now)) return "";
  std::optional<std::string> found;
  // A namespace that changes all the time must not use up the shares of others.
  for (const auto& name : changes.namespaces)
    if (may_reload(name, changes, now) &&
        (!found || account_of(name).lingering.size() > account_of(*found).lingering.size()))
      found = name;
  return found;
}

void ReloadPacer::charge(const std::string& payer, std::set<uint64_t> processes, MonoTime now) {
  const bool is_free = now >= next_free_;
  if (is_free) next_free_ = now + free_every;
  Account& account = accounts_[payer];
  account.last_reload = now;
  for (const uint64_t each : processes) {
    if (draining_.contains(each)) continue;
    account.lingering.insert(each);
    if (!is_free) account.charged.emplace(each, now);
  }
  set_draining(std::move(processes), now);
}

}  // namespace shoal::haproxy
