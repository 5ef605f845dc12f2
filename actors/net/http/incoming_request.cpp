#include "actors/net/http/incoming_request.hpp"

namespace shoal::http {

bool IncomingRequest::reserve(size_t bytes) {
  const ServerLimits& limits = context_.limits;
  const size_t own = context_.incoming_bytes + bytes;
  if (own > limits.connection_body_bytes_max) return false;
  if (own > limits.connection_body_bytes_min &&
      *context_.server_incoming_bytes + bytes > limits.server_body_bytes_max)
    return false;
  reserved_ += bytes;
  context_.incoming_bytes = own;
  *context_.server_incoming_bytes += bytes;
  return true;
}

bool IncomingRequest::append(std::string_view piece) {
  if (!reserve(piece.size())) return false;
  body_ += piece;
  return true;
}

void IncomingRequest::clear() {
  context_.incoming_bytes -= reserved_;
  *context_.server_incoming_bytes -= std::exchange(reserved_, 0);
  std::string().swap(body_);
}

}  // namespace shoal::http
