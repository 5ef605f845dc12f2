#pragma once
// The requests of the shoal command that administrators can also send through the API, as POST to
// admin_path + NAME. The bodies of request and response are the payloads of the frames. Pure.

#include <string_view>

#include "schema/base/peer_frame.hpp"

namespace shoal::cluster {

inline constexpr std::string_view admin_path = "/shoal/admin/";
// Has no frame, because a link knows the answer from its handshake: the id of the cluster.
inline constexpr std::string_view cluster_id_request = "cluster-id";

struct AdminRequest {
  std::string_view name;
  PeerFrame frame;
};
inline constexpr AdminRequest admin_requests[] = {
    {"join-tokens", PeerFrame::join_tokens}, {"kill-process", PeerFrame::kill_process},
    {"kubeconfig", PeerFrame::kubeconfig},   {"propose", PeerFrame::propose},
    {"raft-status", PeerFrame::raft_status}, {"remove-member", PeerFrame::remove_member},
    {"rotate", PeerFrame::rotate},           {"skip", PeerFrame::skip},
    {"snapshot", PeerFrame::snapshot_read},
};

}  // namespace shoal::cluster
