#include "actors/api/server/authenticating_responder.hpp"

#include "actors/api/access/auth/caller.hpp"
#include "actors/api/access/auth/client_trust.hpp"
#include "actors/api/access/auth/external_tokens.hpp"
#include "actors/api/access/auth/token_claims.hpp"
#include "actors/api/server/answer.hpp"
#include "actors/api/streams/websocket_reads.hpp"
#include "actors/runtime/services/skewed_clock.hpp"

namespace shoal::api {
namespace {

// Returns the user whom a front proxy names. Removes the headers of front proxies, so that they are
// never forwarded, and a certificate that does not identify a user.
std::optional<Caller> apply_trust(const ClientTrust& trust, http::Request& request) {
  std::optional<Caller> proxied;
  if (request.peer) proxied = trust.proxied_user(*request.peer, request.headers.fields());
  if (request.peer && !trust.is_user(*request.peer)) {
    request.peer_error = "its authority is not trusted";
    request.peer.reset();
  }
  if (trust.proxy_authorities.empty()) return proxied;
  http::Headers kept;
  for (const auto& [name, value] : request.headers.fields())
    if (!trust.is_proxy_header(name)) kept.add(name, value);
  request.headers = std::move(kept);
  return proxied;
}

}  // namespace

Credentials credentials_of(const http::Request& request) {
  Credentials credentials;
  if (request.peer) {
    credentials.certificate_user = request.peer->common_name;
    credentials.certificate_groups = request.peer->organizations;
  }
  credentials.authorization = request.headers.find("authorization");
  credentials.wrong_certificate = !request.peer_error.empty();
  return credentials;
}

Authentication AuthenticatingResponder::check_credentials(const http::Request& request) const {
  return authenticate(credentials_of(request), [this](std::string_view token) {
    if (!setup_->tokens) return TokenAnswer();
    const Clock& clock = setup_->token_clock ? *setup_->token_clock : true_clock_of(*setup_->clock);
    return check_token(*setup_->tokens, setup_->view(), clock.wall(), token);
  });
}

void AuthenticatingResponder::handle(http::Request&& request,
                                     std::shared_ptr<http::Exchange> exchange) {
  find_caller(std::move(request), [self = shared_from_this(), exchange = std::move(exchange)](
                                      Authentication who, const http::Request& checked) {
    self->handle_from(std::move(who), checked, exchange);
  });
}

void AuthenticatingResponder::identify(const http::Request& head, Identified done) {
  find_caller(head, [done = std::move(done)](const Authentication& who, const http::Request&) {
    const bool known = who.status.ok() && who.caller.in_group(group_authenticated);
    done(known ? tenant_of(who.caller.user) : "");
  });
}

void AuthenticatingResponder::find_caller(http::Request request, Authenticated done) {
  streams::move_token_to_header(request);
  if (auto proxied =
          setup_->client_trust ? apply_trust(*setup_->client_trust(), request) : std::nullopt)
    return done({{}, std::move(*proxied)}, request);
  auto who = check_credentials(request);
  if (!who.from_state || setup_->leadership->sole_replica())
    return ask_issuers(std::move(who), std::move(request), done);
  // The service account of the token may be newer than this replica.
  const Reply<Done> check_again(
      [self = shared_from_this(), done = std::move(done),
       waiting = std::make_shared<http::Request>(std::move(request))](const Result<Done>& current) {
        auto known =
            current.ok() ? self->check_credentials(*waiting) : Authentication{current.status(), {}};
        self->ask_issuers(std::move(known), std::move(*waiting), done);
      });
  if (Status sent = send_to_actor(AwaitCurrent{check_again}); !sent.ok())
    check_again.answer(std::move(sent));
}

// A token that this cluster has not issued may be that of another issuer.
void AuthenticatingResponder::ask_issuers(Authentication who, http::Request&& request,
                                          const Authenticated& done) {
  if (who.status.code() != Code::unauthorized || !setup_->external_tokens)
    return done(std::move(who), request);
  const std::string token(bearer_token(request.headers.find("authorization")));
  if (token.empty()) return done(std::move(who), request);
  auto waiting = std::make_shared<const http::Request>(std::move(request));
  const std::string& client = waiting->remote_address;
  setup_->external_tokens->check(token, client, [waiting, done](const TokenAnswer& answer) {
    done(authenticate(credentials_of(*waiting), [&](std::string_view) { return answer; }),
         *waiting);
  });
}

void AuthenticatingResponder::to_actor(RequestActor::Mail mail,
                                       const ResponseFormat& response_format,
                                       const std::shared_ptr<http::Exchange>& exchange,
                                       bool is_long) {
  if (const Status sent = send_to_actor(std::move(mail), is_long); !sent.ok())
    respond(*exchange, status_answer(sent, response_format));
}

Status AuthenticatingResponder::send_to_actor(RequestActor::Mail mail, bool is_long) {
  const auto& group = is_long ? actors_.long_requests : actors_.requests;
  auto& actor = group[next_.fetch_add(1) % group.size()];
  if (actor.send(std::move(mail)) == Delivery::accepted) return {};
  return {Code::too_many_requests, "this node has too many requests under way; try again"};
}

}  // namespace shoal::api
