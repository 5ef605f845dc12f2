#pragma once
// Decides when a node is declared dead. The evidence comes from the state of control links. It must
// be confirmed by the leader and at least one other node, or by the leader alone if no other node
// is left to observe it. A restart of shoald takes less time than grace_refused and does not count.
// Edge nodes are observed, but do not observe. Pure; the time is an argument.

#include <map>
#include <vector>

#include "actors/cluster/rules/member.hpp"
#include "actors/cluster/rules/node_messages.hpp"

namespace shoal::cluster {

struct ObservedHealth {
  PeerHealth health = PeerHealth::alive;
  MonoTime since{};
};
// peer -> observer -> observation
using Observations = std::map<NodeName, std::map<NodeName, ObservedHealth>>;

struct DeathRules {
  Duration grace_refused = std::chrono::milliseconds(700);  // the port refuses connections
  Duration grace_silent = std::chrono::milliseconds(1200);  // no answer, for any reason
};

struct Verdict {
  std::vector<NodeName> dead;  // nodes to declare dead now
  std::vector<NodeName> back;  // nodes declared dead earlier that the leader can reach again
  // When to call decide_deaths() again if there are no new observations: at the end of the earliest
  // grace period.
  std::optional<MonoTime> ask_again;
};

// `self` must be the leader. It never declares itself dead.
Verdict decide_deaths(const Members& members, const Observations& seen, const NodeName& self,
                      MonoTime now, const DeathRules& rules = {});

}  // namespace shoal::cluster
