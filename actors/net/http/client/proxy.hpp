#pragma once
// Proxy is a reverse proxy: it sends a request to another server and streams the response to a
// client of this one. If the other server switches protocols (status 101), bytes flow in both
// directions. A side that does not read stops the other side, so a session uses bounded memory. A
// response that breaks on the way ends in a failure, never in a complete body.
//
// Thread safe. Reuses connections. Owns one I/O thread, which starts with actor() or else with the
// first request.

#include <functional>
#include <memory>

#include "actors/net/http/client/client.hpp"
#include "actors/net/http/exchange.hpp"

namespace shoal::http {

// Further requests fail with too_many_requests. This is half of ServerLimits::connections_max.
inline constexpr size_t proxy_sessions_max = 2048;
// For a response without an upgrade, such as a watch or a log.
inline constexpr Duration proxy_response_timeout = std::chrono::hours(4);

// Returns the request as it is passed on. It has no headers that belong to the client's connection,
// except those of an upgrade, and none that state an identity: Authorization, Impersonate-* and
// X-Remote-*. The client's address is appended to X-Forwarded-For.
ClientRequest forwarded_request(const Request& request);

class Proxy {
 public:
  Proxy();
  ~Proxy();  // closes
  // Returns the actor that supervises the thread (client_service()). Call it before any request.
  ActorSpec actor(std::string id);
  // Other sockets may use this loop too. Its thread runs from the call of actor() until close().
  const std::shared_ptr<IoLoop>& loop() const;

  // If the server gives no answer, `on_unreachable` is called and must answer the exchange. If the
  // client disconnects, the request is cancelled.
  // Tenants share the sessions through a SharedLimit. A request beyond that limit fails with
  // too_many_requests.
  void forward(std::string tenant, ClientOptions server, ClientRequest request,
               std::shared_ptr<Exchange> client, std::function<void(const Status&)> on_unreachable);
  // Like Client::send, with the connections of the proxy. `done` must not block.
  void send(ClientOptions server, ClientRequest request,
            std::function<void(Result<Response>)> done);
  // Ends all requests and waits for their callbacks. Later requests fail at once. Must not be
  // called from a callback.
  void close();

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace shoal::http
