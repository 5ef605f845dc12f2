#pragma once
// ApiResponder receives all requests from the HTTP server, on an I/O thread. It directly answers
// requests for discovery and health, and reads if this node is the only voter. All other requests
// are sent to actors. It must be owned by a shared_ptr, because an actor may call it back.

#include <atomic>
#include <memory>
#include <vector>

#include "actors/apiserver/http/exchange.hpp"
#include "actors/apiserver/server/request_actor.hpp"
#include "actors/apiserver/server/request_id.hpp"
#include "actors/apiserver/server/setup.hpp"
#include "actors/apiserver/server/watch_actor.hpp"

namespace shoal::api {

struct ApiActors {
  std::vector<RequestRef> requests;
  WatchRef watches;
};

class ApiResponder final : public http::Responder,
                           public std::enable_shared_from_this<ApiResponder> {
 public:
  ApiResponder(std::shared_ptr<const ApiSetup> setup, ApiActors actors)
      : setup_(std::move(setup)), actors_(std::move(actors)), ids_(setup_->id_seed) {}
  void handle(http::Request&& request, std::shared_ptr<http::Exchange> exchange) override;

 private:
  Authentication identify(const http::Request& request) const;
  void handle_known(Authentication who, http::Request&& request,
                    std::shared_ptr<http::Exchange> exchange);
  void handle_from(Authentication who, const http::Request& request,
                   std::shared_ptr<http::Exchange> exchange);
  void take_seats(Call call, Status served, const http::Request& request,
                  std::shared_ptr<http::Exchange> exchange);
  void route(Call call, Status served, const Status& permission, const http::Request& request,
             std::shared_ptr<http::Exchange> exchange);
  void serve(Call call, std::shared_ptr<http::Exchange> exchange);
  void stream_log(Call call, const std::shared_ptr<http::Exchange>& exchange);
  void read(Call call, std::shared_ptr<http::Exchange> exchange);
  void to_actor(RequestActor::Mail mail, const ResponseFormat& response_format,
                const std::shared_ptr<http::Exchange>& exchange);

  std::shared_ptr<const ApiSetup> setup_;
  ApiActors actors_;
  RequestIds ids_;
  std::atomic<uint64_t> next_{0};
};

}  // namespace shoal::api
