#pragma once
// AuthenticatingResponder finds out who has sent a request, and passes it on to its subclass. It
// must be owned by a shared_ptr, because an actor may call it back.

#include <atomic>
#include <memory>
#include <vector>

#include "actors/api/server/request_actor.hpp"
#include "actors/api/server/setup.hpp"
#include "actors/api/server/watch_actor.hpp"
#include "actors/net/http/exchange.hpp"
#include "actors/runtime/supervision/supervisor.hpp"

namespace shoal::api {

struct ApiActors {
  std::vector<RequestRef> requests;
  std::vector<RequestRef> long_requests;
  WatchRef watches;
  SupervisorRef supervisor = make_supervisor_ref();  // of these actors and of the listeners
};

Credentials credentials_of(const http::Request& request);

class AuthenticatingResponder : public http::IdentifyingResponder,
                                public std::enable_shared_from_this<AuthenticatingResponder> {
 public:
  void handle(http::Request&& request, std::shared_ptr<http::Exchange> exchange) final;
  void identify(const http::Request& head, Identified done) final;

 protected:
  AuthenticatingResponder(std::shared_ptr<const ApiSetup> setup, ApiActors actors)
      : setup_(std::move(setup)), actors_(std::move(actors)) {}
  // Also called if authentication has failed. May run on any thread, and must not block.
  virtual void handle_from(Authentication who, const http::Request& request,
                           std::shared_ptr<http::Exchange> exchange) = 0;
  Status send_to_actor(RequestActor::Mail mail, bool is_long = false);
  void to_actor(RequestActor::Mail mail, const ResponseFormat& response_format,
                const std::shared_ptr<http::Exchange>& exchange, bool is_long = false);

  const std::shared_ptr<const ApiSetup> setup_;

 private:
  using Authenticated = std::function<void(Authentication, const http::Request&)>;
  void find_caller(http::Request request, Authenticated done);
  Authentication check_credentials(const http::Request& request) const;
  void ask_issuers(Authentication who, http::Request&& request, const Authenticated& done);

  ApiActors actors_;
  std::atomic<uint64_t> next_{0};
};

}  // namespace shoal::api
