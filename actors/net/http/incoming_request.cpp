#include "actors/net/http/incoming_request.hpp"

#include <algorithm>

namespace shoal::http {

void ConnectionContext::identify(Request& head) {
  head.peer = peer;
  head.peer_error = peer_error;
  head.remote_address = remote_address;
  head.remote_port = remote_port;
  if (!lacks_credentials() || identifying) return;
  identifying = true;
  identifier->identify(head, [weak = weak_from_this(), own_loop = loop](std::string found) {
    const auto note = [weak, found] {
      const auto self = weak.lock();
      if (!self) return;
      self->identifying = false;
      self->user = found;
      if (!found.empty()) self->on_identified();
      self->wake();
    };
    own_loop->here() ? note() : own_loop->post(note);
  });
}

// Returns how many of the connection's last `bytes` exceed its minimum.
size_t IncomingRequest::shared_part(size_t total, size_t bytes) const {
  return std::min(bytes, total - std::min(total, context_.limits.connection_bytes_min));
}

bool IncomingRequest::reserve(size_t bytes) {
  const size_t total = context_.incoming_bytes + bytes;
  if (total > context_.limits.connection_body_bytes_max) return false;
  const size_t shared = shared_part(total, bytes);
  if (shared > 0 && (context_.lacks_credentials() ||
                     !context_.server_incoming_bytes->take(context_.user, shared)))
    return false;
  reserved_ += bytes;
  context_.incoming_bytes = total;
  return true;
}

int IncomingRequest::append(std::string_view piece) {
  if (!reserve(piece.size()))
    return context_.lacks_credentials() && !context_.identifying ? 401 : 429;
  body_ += piece;
  return 0;
}

void IncomingRequest::clear() {
  if (const size_t shared = shared_part(context_.incoming_bytes, reserved_))
    context_.server_incoming_bytes->give_back(context_.user, shared);
  context_.incoming_bytes -= std::exchange(reserved_, 0);
  std::string().swap(body_);
}

}  // namespace shoal::http
