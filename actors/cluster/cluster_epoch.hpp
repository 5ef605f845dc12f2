#pragma once
// Checks the cluster epoch of this node's disk. `shoal recover` and `shoal snapshot restore` start
// a new cluster epoch from a single disk, and the new cluster refuses all other old members. These
// must not continue as a separate cluster, either. Therefore, a node asks the members it knows
// before it takes part.

#include "actors/cluster/identity.hpp"
#include "storage/log/log_store.hpp"
#include "storage/store/store.hpp"

namespace shoal::cluster {

inline constexpr Duration cluster_epoch_timeout = std::chrono::milliseconds(500);
inline constexpr Duration cluster_epoch_late_timeout = std::chrono::seconds(30);

// Returns the newest cluster epoch in the state and the log; 0 if they are empty.
[[nodiscard]] ClusterEpoch cluster_epoch_of(const log::LogStore& log, const store::Store& store);

// Asks all members that this node knows, simultaneously. Blocks until all have answered, at most
// for cluster_epoch_timeout. Returns gone if a member reports that this cluster epoch has ended.
// Otherwise returns ok. If a slow member reports the end within cluster_epoch_late_timeout,
// `ended_later` is called on another thread, which may outlive the caller.
[[nodiscard]] Status check_cluster_epoch(const Identity& identity, const Member& self,
                                         ClusterEpoch epoch, void (*ended_later)(const Status&));

}  // namespace shoal::cluster
