#pragma once
// A trial injects one fault into a healthy cluster, which must keep serving. The random faults
// cannot check this, because several of them together may stop a cluster. One thread.

#include "cluster-tests/sim/harness/store_clients.hpp"

namespace shoal::sim {

enum class Trial : uint8_t {
  hung_disk,              // of the leader
  broken_link,            // between the leader and a follower; the leader must stay
  everybody_reaches_one,  // all nodes reach only one follower
  chain,                  // a line of nodes
  slow_disk,              // of the leader, which must hand over
};
inline constexpr size_t trials = 5;
inline constexpr Duration trial_lasts = 6s;
inline constexpr Duration outage_max = 2500ms;

// Adds `keeps_serving` when the longest time without an acknowledged write was above outage_max, a
// healthy leader was deposed, or a leader with a slow disk has stayed.
void run_trial(Trial trial, SimCluster& cluster, StoreClients& store_clients);

// These two trials last long enough for FailoverChecker, which judges them. Each returns when its
// fault has ended.
// The leader or another node crashes, loses its power, is paused or is cut off.
void lose_a_node(SimCluster& cluster);
void hang_a_follower(SimCluster& cluster);

// The leader commits and acknowledges a write, but cannot tell the followers. A client reads the
// object from the next leader as soon as that is elected. `history_linearizable` judges the answer.
void hide_a_commit(SimCluster& cluster, StoreClients& store_clients);

}  // namespace shoal::sim
