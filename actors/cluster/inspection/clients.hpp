#pragma once
// Handles requests that programs of this node send over their client links
// (actors/net/link/client_link.hpp), and that administrators send through the API. Thread safe;
// nothing blocks. For this folder only.

#include "actors/cluster/context/cluster_context.hpp"

namespace shoal::cluster {

// How long a client's transaction waits for its outcome. The number of waiting transactions is
// limited by the flow control of the link, and by the proposer's mailbox.
inline constexpr Duration client_timeout = std::chrono::seconds(30);

// `client` identifies the sender, so that nobody else can read the snapshots that it has opened.
// If the audit log has recorded a `name`, the request must have this request_name().
void serve_request(const ClusterContextPtr& cluster, const std::string& client,
                   std::optional<std::string_view> name, const Bytes& payload,
                   const Reply<Bytes>& reply);
void serve_client(const ClusterContextPtr& cluster, const NodeName& client, Frame frame);

}  // namespace shoal::cluster
