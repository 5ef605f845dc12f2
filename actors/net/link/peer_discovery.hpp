#pragma once
// PeerDiscovery identifies the member that listens at an address by its key. It retries until a
// known member answers or end() is called, and keeps itself alive until then. It is used only on
// the I/O thread.

#include <memory>

#include "actors/net/link/peer.hpp"

namespace shoal::link {

class PeerDiscovery : public std::enable_shared_from_this<PeerDiscovery> {
 public:
  // The result is reported to context.on_found.
  PeerDiscovery(PeerContext context, PeerAddress place)
      : context_(std::move(context)), place_(std::move(place)), retry_(context_.io) {}
  void discover();
  void end();

 private:
  void met(Connection& connection);
  void failed(const std::string& why);

  PeerContext context_;
  const PeerAddress place_;
  asio::steady_timer retry_;
  std::shared_ptr<Connection> connection_;
  Duration wait_{};
  std::string last_failure_;  // suppresses repeated log lines
  bool ended_ = false;
};

}  // namespace shoal::link
