#include "actors/cluster/rules/death.hpp"

#include <algorithm>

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

// Returns when the grace period of this observation ends.
MonoTime ripe(const ObservedHealth& what, const DeathRules& rules) {
  return what.since +
         (what.health == PeerHealth::refused ? rules.grace_refused : rules.grace_silent);
}

}  // namespace

Verdict decide_deaths(const Members& members, const Observations& seen, const NodeName& self,
                      MonoTime now, const DeathRules& rules) {
  Verdict verdict;
  for (const auto& [name, member] : members) {
    if (name == self) continue;
    const ObservedHealth* mine = sighted(seen, name, self);
    if (member.dead) {
      if (mine && mine->health == PeerHealth::alive) verdict.back.push_back(name);
      continue;
    }
    if (!gone(mine)) continue;
    // Other members can only confirm it if this leader can reach them.
    bool anybody = false, agreed = false;
    MonoTime due = ripe(*mine, rules);
    for (const auto& [observer, record] : members) {
      if (observer == self || observer == name || record.dead || record.edge) continue;
      const ObservedHealth* link = sighted(seen, observer, self);
      if (!link || link->health != PeerHealth::alive) continue;
      anybody = true;
      agreed = agreed || gone(sighted(seen, name, observer));
    }
    if (anybody && !agreed) continue;
    if (due <= now)
      verdict.dead.push_back(name);
    else
      verdict.ask_again = std::min(verdict.ask_again.value_or(due), due);
  }
  return verdict;
}

}  // namespace shoal::cluster
