#pragma once
// Finds out whether this node is still a member. `shoal recover` and `shoal snapshot restore` start
// a new cluster epoch from a single disk, and the new cluster refuses all other old members. These
// must not continue as a separate cluster, either. Therefore, a node asks the members it knows
// before it takes part, and later those that it has no link to (membership_check.hpp).
//
// An answer can stop the node, so it counts only from the key of a member with a replica, or from a
// node that proves that it has the newest data key. Old members ask; a restored node never tells
// them on its own, because a rehearsal of a restore would then stop the real cluster.

#include "actors/cluster/identity/identity.hpp"
#include "actors/cluster/rules/join.hpp"
#include "schema/actor/actor_spec.hpp"
#include "storage/log/log_store.hpp"
#include "storage/store/store.hpp"

namespace shoal::cluster {

inline constexpr Duration cluster_epoch_timeout = std::chrono::milliseconds(500);
inline constexpr Duration cluster_epoch_late_timeout = std::chrono::seconds(30);

// Returns the newest cluster epoch in the state and the log; 0 if they are empty.
[[nodiscard]] ClusterEpoch cluster_epoch_of(const log::LogStore& log, const store::Store& store);

struct MembershipQuestion {
  Member self;  // with its pin
  ClusterEpoch epoch;
  std::string cluster;
  std::string issuer;  // of the newest join key; empty on a witness, which has none
  // Like Links::join(). It is called again from `done`.
  std::function<void(const PeerAddress&, const KeyPin&, Bytes,
                     std::function<void(Result<Bytes>)> done)>
      send;
};
// Asks the node at this address. `pin` is the key that is expected there, and may be empty. `done`
// gets gone if the membership has ended, and unauthorized if the node there is a stranger. Other
// errors allow no conclusion.
void ask_membership(const MembershipQuestion& question, const PeerAddress& at, const KeyPin& pin,
                    std::function<void(Status)> done);

// Asks all replicas that this node knows, simultaneously. Blocks until all have answered, at most
// for cluster_epoch_timeout. Returns gone if one reports that this membership has ended.
// Otherwise returns the actor "epoch-check", which asks the members that have not answered again.
// It calls `ended_later` if one reports the end within cluster_epoch_late_timeout. A worker passes
// no data key.
[[nodiscard]] Result<ActorSpec> check_cluster_epoch(const Identity& identity,
                                                    std::string_view newest_data_key,
                                                    const Member& self, ClusterEpoch epoch,
                                                    std::function<void(const Status&)> ended_later);

}  // namespace shoal::cluster
