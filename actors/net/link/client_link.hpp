#pragma once
// ClientLink connects a program on a node to that node's shoald. It uses the same protocol as links
// between nodes (TLS 1.3, flow control, heartbeats) and authenticates with the node's own key. Only
// the operator of the node can read this key. The link works without the API, without a quorum, and
// with expired certificates.
//
// Thread safe. Callbacks run on the link's thread and must return quickly. When the link breaks,
// all pending requests fail at once; they may have been carried out nevertheless.

#include <functional>
#include <memory>
#include <string>

#include "actors/net/link/node_key.hpp"
#include "schema/base/bytes.hpp"
#include "schema/base/ids.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::link {

inline constexpr std::string_view admin_target = "admin";  // the Frame::target of all requests

struct ClientLinkOptions {
  NodeName node;
  std::string cluster;  // the ID of the cluster
  NodeKey key;          // the key of the node
  std::string host;     // the address at which the node listens for other nodes
  uint16_t port = 0;
};

// Reads the options from a node's data directory. The name and the address are empty if no process
// has listened yet. Returns not_found if the directory belongs to no node.
[[nodiscard]] Result<ClientLinkOptions> client_of(const std::string& data_directory);

class ClientLink {
 public:
  // Blocks until the link is connected. Returns unavailable if nobody answers within `timeout`,
  // and forbidden if shoald refuses the key, the cluster or the protocol version.
  [[nodiscard]] static Result<std::unique_ptr<ClientLink>> open(const ClientLinkOptions& options,
                                                                Duration timeout);
  virtual ~ClientLink() = default;
  virtual const std::string& cluster() const = 0;  // the id of the cluster
  // Sends an encoded request (actors/cluster/admin/requests.hpp). `name` is for the audit log.
  virtual void request(std::string_view name, Bytes payload, Duration deadline,
                       std::function<void(Result<Bytes>)> done) = 0;
};

}  // namespace shoal::link
