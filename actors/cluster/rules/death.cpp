#include "actors/cluster/rules/death.hpp"

#include <algorithm>

#include "storage/planted/marks.hpp"
#include "storage/planted/planted.hpp"
#include "storage/raft/quorum.hpp"

namespace shoal::cluster {
namespace {

const ObservedHealth* sighted(const Observations& seen, const NodeName& peer,
                              const NodeName& observer) {
  auto of = seen.find(peer);
  if (of == seen.end()) return nullptr;
  auto by = of->second.find(observer);
  return by == of->second.end() ? nullptr : &by->second;
}

bool gone(const ObservedHealth* what) {
  return what && what->health != PeerHealth::alive;
}

bool heard(const ObservedHealth* what) {
  return what && what->health == PeerHealth::alive;
}

// Returns since when the observer has heard a majority of the voters without interruption.
std::optional<MonoTime> hears_majority_since(const NodeName& observer, const Members& members,
                                             const Observations& seen,
                                             const raft::Membership& group, MonoTime now) {
  // A voter's value is 0 if it is not heard, and otherwise 1 + the time for which it was heard.
  const uint64_t value = raft::quorum_value(group, [&](MemberId id) -> uint64_t {
    const Member* voter = find_member(members, id);
    if (!voter) return 0;
    const auto* link = sighted(seen, voter->name, observer);
    if (voter->name != observer && !heard(link)) return 0;
    const MonoTime since = voter->name == observer ? MonoTime{} : link->since;
    return 1 + static_cast<uint64_t>(std::max(now - since, Duration{}).count());
  });
  if (value == 0) return std::nullopt;
  return now - Duration(static_cast<int64_t>(value - 1));
}

// Maps the leader, and each observer that it hears, to the time from which its observations count.
// There is no such time for an observer that hears no majority.
using Observers = std::map<NodeName, std::optional<MonoTime>>;

Observers observers_of(const Members& members, const Observations& seen,
                       const ObservingLeader& leader, MonoTime now, const DeathRules& rules) {
  Observers observers;
  const auto add = [&](const NodeName& name, MonoTime running_since) {
    auto& counts_from = observers[name];
    if (planted::on(planted::Bug::verdict_after_own_pause))
      counts_from = MonoTime{};
    else if (const auto since = hears_majority_since(name, members, seen, leader.group, now))
      counts_from = std::max(*since, running_since) + rules.reconnect;
  };
  add(leader.name, leader.running_since);
  for (const auto& [name, member] : members) {
    if (name == leader.name || member.dead || member.worker) continue;
    // A pause of another node shows as an interruption of its link to the leader.
    if (const auto* link = sighted(seen, name, leader.name); heard(link)) add(name, link->since);
  }
  return observers;
}

// Returns from when the death of `name` counts as confirmed; nothing if it is disputed.
std::optional<MonoTime> confirmed_at(const NodeName& name, const NodeName& leader,
                                     const Observers& observers, const Observations& seen) {
  std::optional<MonoTime> earliest;
  bool disputed = false;
  for (const auto& [observer, counts_from] : observers) {
    if (observer == leader) continue;
    if (!gone(sighted(seen, name, observer)))
      disputed = true;
    else if (counts_from)
      earliest = std::min(earliest.value_or(*counts_from), *counts_from);
  }
  if (earliest || disputed) return earliest;
  return MonoTime{};
}

Duration allowance_of(const NodeName& name, const DeathRules& rules) {
  const auto found = rules.allowances.find(name);
  return found == rules.allowances.end() ? Duration() : found->second;
}

// Returns when the grace period of this observation ends on a local network.
MonoTime ripe(const ObservedHealth& what, const DeathRules& rules) {
  return what.since +
         (what.health == PeerHealth::refused ? rules.grace_refused : rules.grace_silent);
}

// A machine whose shoald restarts refuses connections. Silence is no part of a planned restart.
bool restarts_as_planned(const NodeName& name, const ObservedHealth& what,
                         const DeathRules& rules) {
  return rules.planned_restarts.contains(name) && what.health == PeerHealth::refused;
}

// Returns until when a node that restarts or joins may take to start. For other nodes, the result
// is in the past.
MonoTime start_expected_by(const NodeName& name, const ObservedHealth& what,
                           const DeathRules& rules) {
  if (restarts_as_planned(name, what, rules)) return what.since + rules.planned_restarts.at(name);
  if (rules.joining.contains(name)) return what.since + rules.grace_joining;
  return MonoTime{};
}

// Decides whether a node that was declared dead is back, or is still dead. `mine` is what the
// leader observes of it, or null.
void review_death(const NodeName& name, const ObservingLeader& leader, const ObservedHealth* mine,
                  MonoTime now, const DeathRules& rules, Verdict& verdict) {
  if (name == leader.name || heard(mine)) verdict.back.push_back(name);
  if (gone(mine) && ripe(*mine, rules) + allowance_of(name, rules) <= now)
    verdict.still_dead.push_back(name);
}

}  // namespace

Verdict decide_deaths(const Members& members, const Observations& seen,
                      const ObservingLeader& leader, MonoTime now, const DeathRules& rules) {
  Verdict verdict;
  const Observers observers = observers_of(members, seen, leader, now, rules);
  const auto leader_counts_from = observers.at(leader.name);
  for (const auto& [name, member] : members) {
    const bool self = name == leader.name;
    if (self && planted::on(planted::Bug::verdict_after_own_pause)) continue;
    const ObservedHealth* mine = sighted(seen, name, leader.name);
    if (member.dead) review_death(name, leader, mine, now, rules, verdict);
    if (member.dead || self || !gone(mine)) continue;

    const auto confirmed = confirmed_at(name, leader.name, observers, seen);
    if (!confirmed) {
      mark(planted::Mark::death_disputed);
      verdict.disputed = true;
      continue;
    }
    if (!restarts_as_planned(name, *mine, rules)) verdict.suspected.insert(name);
    if (!leader_counts_from) continue;

    const MonoTime started = start_expected_by(name, *mine, rules);
    const MonoTime due = std::max({ripe(*mine, rules), started, *leader_counts_from, *confirmed}) +
                         allowance_of(name, rules);
    mark(planted::Mark::verdict_waits_for_leader,
         ripe(*mine, rules) <= now && now < *leader_counts_from);
    if (due <= now)
      verdict.dead.push_back(name);
    else
      verdict.ask_again = std::min(verdict.ask_again.value_or(due), due);
  }
  mark(planted::Mark::dead_node_returns, !verdict.back.empty());
  return verdict;
}

bool is_partly_cut_off(const NodeName& self, const Members& group, const Observations& seen) {
  for (const auto& [name, member] : group) {
    if (!member.has_replica() || !gone(sighted(seen, name, self))) continue;
    for (const auto& [peer, unused] : group)
      if (heard(sighted(seen, peer, self)) && heard(sighted(seen, name, peer))) return true;
  }
  return false;
}

void FlapDamping::follow(const Members& members, MonoTime now) {
  for (const auto& [name, member] : members) {
    if (!member.dead && !recent_.contains(name)) continue;
    History& history = recent_[name];
    if (history.dead != member.dead) history = {history.deaths + member.dead, member.dead, now};
  }
  std::erase_if(recent_, [&](const auto& each) {
    return !members.contains(each.first) ||
           (!each.second.dead && now - each.second.since >= stable_after);
  });
}

void FlapDamping::hold_back(Verdict& verdict, const NodeName& leader, MonoTime now) {
  constexpr int flapping_deaths = 3;
  for (const auto& name : verdict.still_dead)
    if (const auto found = recent_.find(name); found != recent_.end()) found->second.since = now;
  std::erase_if(verdict.back, [&](const NodeName& name) {
    const auto found = recent_.find(name);
    return name != leader && found != recent_.end() && found->second.deaths >= flapping_deaths &&
           now - found->second.since < stable_after;
  });
}

}  // namespace shoal::cluster
