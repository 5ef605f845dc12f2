#include "actors/api/server/responder.hpp"

#include "actors/api/access/auth/caller.hpp"
#include "actors/api/access/authorization/impersonation.hpp"
#include "actors/api/access/request/errors.hpp"
#include "actors/api/audit/log/audit_log.hpp"
#include "actors/api/fairness/cost.hpp"
#include "actors/api/fairness/gate/flow_gate.hpp"
#include "actors/api/rest/connect.hpp"
#include "actors/api/rest/print.hpp"
#include "actors/api/rest/read.hpp"
#include "actors/api/server/answer.hpp"
#include "actors/api/server/request_metrics.hpp"
#include "actors/api/server/resolve.hpp"
#include "actors/api/server/unstored.hpp"
#include "actors/api/streams/websocket_reads.hpp"
#include "actors/net/http/forwarding_exchange.hpp"
#include "actors/net/tls/jwt.hpp"
#include "actors/runtime/services/skewed_clock.hpp"
#include "schema/actor/trace.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/model/api/time.hpp"

namespace shoal::api {
namespace {

// Estimates the bytes that a waiting request keeps. The target exists in several parsed forms.
size_t memory_of(const http::Request& request) {
  size_t bytes = sizeof request + sizeof(Call) + request.body.size() + 5 * request.target.size() +
                 2 * request.query.parameters().size() * sizeof(http::Query::Parameter);
  for (const auto& field : request.headers.fields())
    bytes += sizeof field + field.first.size() + field.second.size();
  return bytes;
}

// Explains in the audit log why the user of a request is not known.
std::string failure_of(const http::Request& request) {
  std::string attempted;
  if (!bearer_token(request.headers.find("authorization")).empty()) attempted = "bearer";
  if (!request.peer_error.empty()) attempted += attempted.empty() ? "x509" : ", x509";
  return "Authentication failed, " +
         (attempted.empty() ? "no credentials provided" : "attempted: " + attempted);
}

// Returns an empty text if there is nothing to explain. The claims of a token need no verification
// here, because its holder learns only what it says itself.
std::string explain_refusal(const http::Request& request, WallTime now) {
  const std::string claims =
      tls::unverified_claims(bearer_token(request.headers.find("authorization")));
  const int64_t end_s = json::integer_at(json::parse_or_null(claims), "exp");
  if (end_s > 0 && end_s <= unix_seconds(now))
    return "the token has expired at " + Time::from_unix_s(end_s).to_string() +
           ". Get a new one from its issuer, or ask your administrator";
  if (request.peer_error.empty()) return "";
  return request.peer_error +
         ". To get a new kubeconfig, run `shoal kubeconfig` on a node, or ask your administrator";
}

// When discovery fails, kubectl drops the message of the error, but it prints warnings.
Answer answer_to_stranger(const Status& status, const http::Request& request,
                          const ResponseFormat& format, const ApiSetup& setup) {
  const Clock& clock = setup.token_clock ? *setup.token_clock : true_clock_of(*setup.clock);
  const std::string cause = explain_refusal(request, clock.wall());
  if (status.code() != Code::unauthorized || cause.empty()) return status_answer(status, format);
  const std::string why = "the client's credentials were refused: " + cause;
  Answer answer = status_answer({Code::unauthorized, "Unauthorized: " + why}, format);
  answer.warnings.push_back(why);
  return answer;
}

// Custom resources have no protobuf form, but their errors have one.
class ProtobufErrors final : public http::ForwardingExchange {
 public:
  using ForwardingExchange::ForwardingExchange;
  void respond(http::Response response) override {
    constexpr int error_min = 400;
    if (response.status >= error_min && response.body.view().starts_with('{')) {
      response.body = Bytes::copy(status_message(std::string(response.body.view())));
      response.headers.set("content-type", std::string(content_type({Media::protobuf}, false)));
    }
    ForwardingExchange::respond(std::move(response));
  }
};

}  // namespace

Call call_of(const http::Request& request) {
  Call call;
  call.method = request.method;
  call.url = request.target;
  call.query = request.query.parameters();
  call.target = parse_target(request.method, request.path, call.query);
  call.content_type = request.headers.find("content-type");
  call.user_agent = request.headers.find("user-agent");
  call.body = request.body;
  // For errors that occur before the kind is known.
  if (const auto format = negotiate_accept(request.headers.find("accept"), false))
    call.response_format = *format;
  call.upgrades = !request.headers.find("upgrade").empty();
  return call;
}

void ApiResponder::handle_from(Authentication who, const http::Request& request,
                               std::shared_ptr<http::Exchange> exchange) {
  Call call = call_of(request);
  call.trace = ids_.next();
  const TraceScope scope({call.trace, 0});
  exchange = with_request_id(call, pretty(call, std::move(exchange)));
  auto served = call.target.resource ? resolve(call, [this] { return setup_->view(); }) : Status();
  if (setup_->request_metrics)
    exchange = setup_->request_metrics->measured(call, std::move(exchange));
  call.caller = std::move(who.caller);
  if (setup_->audit)
    exchange = setup_->audit->observe(
        call, request, {print(call.trace), who.status.ok() ? "" : failure_of(request)},
        std::move(exchange));
  if (!who.status.ok())
    return respond(*exchange,
                   answer_to_stranger(who.status, request, call.response_format, *setup_));
  if (!call.kind || is_connect(call) || is_controller_session(call.target))
    call.request = std::make_shared<http::Request>(request);
  if (call.upgrades) exchange = streams::read_over_websocket(call, request, std::move(exchange));
  if (call.kind && custom::as_custom(*call.kind) && !call.upgrades &&
      call.response_format.media == Media::protobuf && call.response_format.as == As::object)
    exchange = std::make_shared<ProtobufErrors>(std::move(exchange));
  auto acts_as = impersonation_of(request.headers.fields());
  if (!acts_as.ok()) return respond(*exchange, status_answer(acts_as.status(), {}));
  call.acts_as = std::move(*acts_as);
  take_seats(std::move(call), std::move(served), request, std::move(exchange));
}

// Authorization comes first, because a request is classified by the user that it impersonates.
// Requests without a permission need seats, too.
void ApiResponder::take_seats(Call&& call, Status served, const http::Request& request,
                              std::shared_ptr<http::Exchange> exchange) {
  const objects::View view = setup_->view();
  const auto permission = authorize(call, [&] { return view; });
  const int64_t seats = fairness::seats_for(view, call);
  const bool is_long = seats > 1;
  const auto& gate = setup_->flow_gate;
  if (auto seated = gate ? gate->try_start(view, call, seats, exchange) : exchange)
    return route(std::move(call), std::move(served), permission, request, std::move(seated),
                 is_long);
  auto resume = [weak = weak_from_this(), call, served, request, is_long](auto seated) mutable {
    const auto self = std::static_pointer_cast<ApiResponder>(weak.lock());
    if (!self) return;
    const TraceScope scope({call.trace, 0});
    // The permission may have been revoked while the request waited.
    const auto current = authorize(call, [&] { return self->setup_->view(); });
    self->route(std::move(call), served, current, request, std::move(seated), is_long);
  };
  gate->wait(view, call, seats, std::move(exchange), memory_of(request), std::move(resume));
}

void ApiResponder::route(Call&& call, Status served, const Status& permission,
                         const http::Request& request, std::shared_ptr<http::Exchange> exchange,
                         bool is_long) {
  const auto accept = request.headers.find("accept");
  const auto if_none_match = request.headers.find("if-none-match");
  const auto later = [&] {
    to_actor(
        DoUnresolved{std::move(call), std::string(accept), std::string(if_none_match), exchange},
        {}, exchange);
  };
  // The permission may be newer than this replica.
  if (!permission.ok() && !setup_->leadership->sole_replica()) return later();
  if (!permission.ok()) return respond(*exchange, status_answer(permission, call.response_format));
  // These documents have megabytes, which are compressed for each client.
  if (!call.kind && !call.target.resource && call.target.path.starts_with("/openapi/"))
    return to_actor(DoRead{std::move(call), exchange}, {}, exchange, true);
  if (answer_unstored(*setup_, call, {accept, if_none_match}, exchange)) return;
  // The definition of the kind may be newer than this replica.
  if (!call.kind && !setup_->leadership->sole_replica()) return later();
  if (served.ok()) served = negotiate(call, accept);
  if (!served.ok()) return respond(*exchange, not_served(call, served));
  serve(std::move(call), std::move(exchange), is_long);
}

void ApiResponder::serve(Call&& call, std::shared_ptr<http::Exchange> exchange, bool is_long) {
  if (call.subresource && call.subresource->name == "log" && !setup_->streams)
    return respond(*exchange, status_answer(no_such_resource(), call.response_format));
  if (call.subresource && call.subresource->name == "log")
    return stream_log(std::move(call), exchange);
  if (is_connect(call)) return to_actor(DoRead{std::move(call), exchange}, {}, exchange);
  if (is_write(call.target.verb)) {
    auto response_format = call.response_format;
    auto step = std::make_shared<WriteStep>(std::move(call));
    return to_actor(DoWrite{std::move(step), exchange}, response_format, exchange, is_long);
  }
  read(std::move(call), std::move(exchange), is_long);
}

// A pod that this replica does not know, or not on a node, may be newer than the replica.
void ApiResponder::stream_log(Call&& call, const std::shared_ptr<http::Exchange>& exchange) {
  const bool current = setup_->leadership->sole_replica();
  const auto status = setup_->streams->stream_log(call, exchange);
  if (status.ok()) return;
  if (current) return respond(*exchange, status_answer(status, call.response_format));
  const auto response_format = call.response_format;
  to_actor(DoRead{std::move(call), exchange}, response_format, exchange);
}

void ApiResponder::read(Call&& call, std::shared_ptr<http::Exchange> exchange, bool is_long) {
  // Answer directly if no other node has to be asked: sending the request to an actor costs several
  // times as much as the read.
  bool version_free = query_value(call.query, "resourceVersion").empty() ||
                      query_value(call.query, "resourceVersion") == "0";
  if (call.target.verb == Verb::get && !is_long && version_free &&
      setup_->leadership->sole_replica() && !needs_conversion(*setup_, call))
    return respond(*exchange, read_answer(*setup_, call, setup_->view()));
  auto response_format = call.response_format;
  to_actor(DoRead{std::move(call), exchange}, response_format, exchange, is_long);
}

}  // namespace shoal::api
