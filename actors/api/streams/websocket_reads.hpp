#pragma once
// Watches and pod logs over WebSocket, as browsers use them.

#include <memory>

#include "actors/api/rest/call.hpp"
#include "actors/net/http/exchange.hpp"

namespace shoal::streams {

// Browsers cannot set the headers of a WebSocket request, so they send their token as a
// subprotocol. Removes it from the offered subprotocols, so that it is never echoed or forwarded,
// and sets the Authorization header if there is none. A malformed token fails authentication.
void move_token_to_header(http::Request& request);

// If the call is a watch or reads a log, and the client asks for a WebSocket, returns an exchange
// that sends the response as messages. Otherwise returns `client`.
std::shared_ptr<http::Exchange> read_over_websocket(const api::Call& call,
                                                    const http::Request& request,
                                                    std::shared_ptr<http::Exchange> client);

}  // namespace shoal::streams
