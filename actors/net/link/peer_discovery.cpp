#include "actors/net/link/peer_discovery.hpp"

#include "schema/base/backoff.hpp"

namespace shoal::link {
namespace {

// The retries slow down to this interval, because the address may be obsolete.
constexpr Duration scout_wait_max = std::chrono::seconds(10);

}  // namespace

void PeerDiscovery::discover() {
  if (ended_) return;
  boost::system::error_code error;
  const auto host = asio::ip::make_address(place_.host, error);
  if (error) return context_.log("link: " + place_.host + " is not an address");
  connection_ = std::make_shared<Connection>(context_.io, context_.client_tls,
                                             context_.options.handshake_max);
  Connection::Events events;
  events.on_ready = [self = shared_from_this(), raw = connection_.get()] { self->met(*raw); };
  events.on_message = [](Wire, const Bytes&) {};
  events.on_closed = [self = shared_from_this()](Connection::CloseReason, const std::string& text) {
    self->failed(text);
  };
  connection_->set_events(std::move(events));
  connection_->connect({host, place_.port});
}

void PeerDiscovery::end() {
  ended_ = true;
  retry_.cancel();
  auto connection = std::exchange(connection_, nullptr);
  if (connection) connection->close(Connection::CloseReason::local, "ended");
}

void PeerDiscovery::met(Connection& connection) {
  const KeyPin pin = connection.pin();
  const bool own = pin == context_.options.key.pin;
  const NodeName owner = own ? NodeName() : context_.callbacks.is_pinned(pin);
  ended_ = own || !owner.empty();
  connection.close(Connection::CloseReason::local, "it is not a known member of this cluster");
  if (!owner.empty()) context_.on_found({owner, place_.host, place_.port});
}

void PeerDiscovery::failed(const std::string& why) {
  connection_ = nullptr;
  if (ended_) return;
  if (last_failure_ != why) {
    last_failure_ = why;
    context_.log("link: looking for a member at " + place_.host + ":" +
                 std::to_string(place_.port) + ": " + why + "; trying again");
  }
  wait_ = next_backoff(context_.options.reconnect_first, scout_wait_max, wait_);
  retry_.expires_after(wait_);
  retry_.async_wait([self = shared_from_this()](boost::system::error_code error) {
    if (!error) self->discover();
  });
}

}  // namespace shoal::link
