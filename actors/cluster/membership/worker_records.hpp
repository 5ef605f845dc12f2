#pragma once
// Changes the records of workers, on a replica. Thread safe. For this folder only.

#include "actors/cluster/context/cluster_context.hpp"

namespace shoal::cluster {

inline constexpr std::string_view record_target = "member";  // of a WorkerRecordMail

// Serves a WorkerRecordMail (schema/messages/member.capnp).
void serve_record_request(const ClusterContextPtr& cluster, const Member& from,
                          RemoteMessage request);

// Serves `shoal node promote`. The worker restarts when it sees its new record.
void promote_worker(const ClusterContextPtr& cluster, const NodeName& name, Reply<Done> reply);

}  // namespace shoal::cluster
