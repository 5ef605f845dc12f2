#pragma once
// ApiResponder receives all requests from the HTTP server, on an I/O thread. It directly answers
// requests for discovery and health, and short GETs if this node is the only voter. All other
// requests are sent to actors. It must be owned by a shared_ptr, because an actor may call it back.

#include "actors/api/server/authenticating_responder.hpp"
#include "actors/api/server/request_id.hpp"

namespace shoal::api {

// Returns the call that the request describes, without its caller and its kind.
Call call_of(const http::Request& request);

class ApiResponder final : public AuthenticatingResponder {
 public:
  ApiResponder(std::shared_ptr<const ApiSetup> setup, ApiActors actors)
      : AuthenticatingResponder(std::move(setup), std::move(actors)), ids_(setup_->id_seed) {}

 private:
  void handle_from(Authentication who, const http::Request& request,
                   std::shared_ptr<http::Exchange> exchange) override;
  void take_seats(Call&& call, Status served, const http::Request& request,
                  std::shared_ptr<http::Exchange> exchange);
  void route(Call&& call, Status served, const Status& permission, const http::Request& request,
             std::shared_ptr<http::Exchange> exchange, bool is_long);
  void serve(Call&& call, std::shared_ptr<http::Exchange> exchange, bool is_long);
  void stream_log(Call&& call, const std::shared_ptr<http::Exchange>& exchange);
  void read(Call&& call, std::shared_ptr<http::Exchange> exchange, bool is_long);

  RequestIds ids_;
};

}  // namespace shoal::api
