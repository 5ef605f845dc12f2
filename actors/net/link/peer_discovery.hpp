#pragma once
// PeerDiscovery: finds out which member listens at an address, by the key it proves. Tries until
// somebody known answers. On the io thread; keeps itself alive until then or until end().

#include <memory>

#include "actors/net/link/peer.hpp"

namespace shoal::link {

class PeerDiscovery : public std::enable_shared_from_this<PeerDiscovery> {
 public:
  // Tells context.on_found.
  PeerDiscovery(PeerContext context, PeerAddress place)
      : context_(std::move(context)), place_(std::move(place)), retry_(context_.io) {}
  void look();
  void end();

 private:
  void met(Connection& connection);
  void failed(const std::string& why);

  PeerContext context_;
  const PeerAddress place_;
  asio::steady_timer retry_;
  std::shared_ptr<Connection> connection_;
  Duration wait_{};
  std::string last_failure_;  // logged once
  bool ended_ = false;
};

}  // namespace shoal::link
