#include "node/network/kernel/kernel.hpp"

#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <poll.h>

#include <list>
#include <map>

#include "node/network/kernel/netlink.hpp"

namespace shoal::network {
namespace {

// TCP would repeat a lost SYN only after a second, so each round sends one of its own.
constexpr int probe_rounds = 3, probe_round_ms = 200;
// The endpoints of any Service can fill this. Connections to further ones wait for a timeout.
constexpr size_t probed_peers_max = 1024;

using PeerConnections = std::map<uint32_t, std::vector<inet_diag_sockid>>;

inet_diag_req_v2 diag_request(const inet_diag_sockid& id) {
  return {.sdiag_family = AF_INET,
          .sdiag_protocol = IPPROTO_TCP,
          .idiag_states = 1 << TCP_ESTABLISHED,
          .id = id};
}

// Removes the peers that answer.
void keep_silent_peers(PeerConnections& peers) {
  std::list<Fd> sockets;
  std::vector<pollfd> probes;
  std::vector<uint32_t> probed;
  for (int round = 0; round < probe_rounds && !peers.empty(); ++round) {
    for (auto at = peers.begin(); at != peers.end();) {
      const int fd =
          sockets.emplace_back(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0))
              .get();
      const sockaddr_in to{AF_INET, at->second[0].idiag_dport, {htonl(at->first)}};
      const int error =
          connect(fd, reinterpret_cast<const sockaddr*>(&to), sizeof to) == 0 ? 0 : errno;
      if (error == EINPROGRESS) {
        probes.push_back({fd, POLLOUT, 0});
        probed.push_back(at->first);
      }
      const bool is_silent = error == EINPROGRESS || error == EHOSTUNREACH || error == ENETUNREACH;
      at = is_silent ? std::next(at) : peers.erase(at);
    }
    poll(nullptr, 0, probe_round_ms);
    poll(probes.data(), probes.size(), 0);
    for (size_t i = 0; i < probes.size(); ++i) {
      if (probes[i].revents == 0) continue;
      int error = 0;
      socklen_t size = sizeof error;
      getsockopt(std::exchange(probes[i].fd, -1), SOL_SOCKET, SO_ERROR, &error, &size);
      if (error == 0 || error == ECONNREFUSED) peers.erase(probed[i]);
    }
  }
}

}  // namespace

size_t end_connections_to_silent(const std::set<uint32_t>& ips, uid_t user) {
  if (ips.empty()) return 0;
  Netlink netlink(NETLINK_SOCK_DIAG);
  PeerConnections peers;
  netlink.begin(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, diag_request({}));
  netlink.send([&](const nlmsghdr* message) {
    const auto& found = *static_cast<const inet_diag_msg*>(mnl_nlmsg_get_payload(message));
    const uint32_t ip = ntohl(found.id.idiag_dst[0]);
    if (found.idiag_uid == user && ips.contains(ip) &&
        (peers.size() < probed_peers_max || peers.contains(ip)))
      peers[ip].push_back(found.id);
  });
  keep_silent_peers(peers);
  size_t ended = 0;
  for (const auto& [ip, connections] : peers) {
    for (const auto& id : connections) {
      netlink.begin(SOCK_DESTROY, NLM_F_ACK, diag_request(id));
      ended += netlink.send() == 0;
    }
  }
  return ended;
}

}  // namespace shoal::network
