#pragma once
// Decides when a node is declared dead. The evidence comes from the state of control links. It must
// be confirmed by the leader and at least one other node, or by the leader alone if no other node
// hears it or could confirm it. A restart of shoald takes less time than grace_refused and does not
// count. Workers are observed, but do not observe.
//
// An observer that was paused or cut off has heard nobody, so what it reports counts only after it
// has been running and has heard a majority of the voters for `reconnect`. This holds for the
// leader and for the node that confirms. Pure; the time is an argument.

#include <map>
#include <set>
#include <vector>

#include "actors/cluster/rules/member.hpp"
#include "actors/cluster/rules/peer_messages.hpp"
#include "storage/raft/types.hpp"

namespace shoal::cluster {

struct ObservedHealth {
  PeerHealth health = PeerHealth::alive;
  MonoTime since{};  // by the clock of the node that decides
};
// peer -> observer -> observation
using Observations = std::map<NodeName, std::map<NodeName, ObservedHealth>>;

struct DeathRules {
  Duration grace_refused = std::chrono::milliseconds(700);  // the port refuses connections
  Duration grace_silent = std::chrono::milliseconds(1200);  // no answer, for any reason
  // The time that links need to come back after an outage, because of the backoff of TCP and of
  // LinkOptions.
  Duration reconnect = std::chrono::seconds(2);
  // Replaces grace_refused for these nodes (planned_restart.hpp). Meanwhile they are declared
  // stalled instead of dead, which moves their duties but leaves their pods in service.
  std::map<NodeName, Duration> planned_restarts = {};
  // Workers that have no Node yet. They get grace_joining, because a machine starts to listen only
  // some time after it was admitted. No pods or duties wait for a verdict about them.
  std::set<NodeName> joining = {};
  Duration grace_joining = std::chrono::minutes(1);
  // A verdict about one of these distant nodes comes that much later (storage/raft/distance.hpp).
  std::map<NodeName, Duration> allowances = {};
};

struct ObservingLeader {
  NodeName name;
  raft::Membership group;
  MonoTime running_since{};  // its start, or the end of its last pause
};

struct Verdict {
  std::vector<NodeName> dead;  // nodes to declare dead now
  std::vector<NodeName> back;  // nodes declared dead that the leader hears, or the leader itself
  std::vector<NodeName> still_dead;  // nodes declared dead whose grace period has ended again
  // Nodes that the leader does not hear, and that will be declared dead if nothing changes.
  std::set<NodeName> suspected;
  bool disputed = false;  // other nodes hear a node that the leader does not hear
  // When to call decide_deaths() again if there are no new observations: at the end of the earliest
  // grace period.
  std::optional<MonoTime> ask_again;
};

// The leader never declares itself dead.
Verdict decide_deaths(const Members& members, const Observations& seen,
                      const ObservingLeader& leader, MonoTime now, const DeathRules& rules = {});

// Whether there is a replica that `self` does not hear, but that a member of `group` hears. Only
// members that `self` hears count.
bool is_partly_cut_off(const NodeName& self, const Members& group, const Observations& seen);

// FlapDamping delays the return of a node that dies repeatedly, because each return moves duties
// and endpoints twice. A node flaps from its third death in a row, each within `stable_after` of
// its return. It then comes back only when it has not failed for that time.
class FlapDamping {
 public:
  static constexpr Duration stable_after = std::chrono::seconds(10);

  // Call this regularly on every replica, so that a new leader knows the history too.
  void follow(const Members& members, MonoTime now);
  // Removes the flapping nodes from `verdict.back`, except for the leader.
  void hold_back(Verdict& verdict, const NodeName& leader, MonoTime now);

 private:
  struct History {
    int deaths = 0;
    bool dead = false;
    MonoTime since{};  // its last failure if it is dead, otherwise its return
  };
  std::map<NodeName, History> recent_;
};

}  // namespace shoal::cluster
