#include "node/daemon/hosting/streams/worker_responder.hpp"

#include "actors/api/access/request/errors.hpp"
#include "actors/api/rest/connect.hpp"
#include "actors/api/server/answer.hpp"
#include "actors/api/server/resolve.hpp"
#include "actors/api/server/responder.hpp"
#include "schema/base/actor_path.hpp"

namespace shoal::daemon {
namespace {

// After this time, a stream begins with the state that the worker has: logs need no leader.
constexpr Duration stream_catch_up_max = 2s;

bool is_health_path(std::string_view path) {
  return is_at_or_below(path, "/readyz") || is_at_or_below(path, "/livez");
}

void respond_with_error(http::Exchange& exchange, const Status& status) {
  api::respond(exchange, api::status_answer(status, {}));
}

// Only the client certificates of replicas have both groups. Tokens are ignored here.
Result<api::Caller> replica_of(const http::Request& request) {
  if (!request.peer) return api::unauthorized();
  api::Caller caller{request.peer->common_name, "", request.peer->organizations};
  if (caller.in_group(api::group_masters) && caller.in_group(api::group_nodes)) return caller;
  return Status(Code::forbidden, "a worker serves this path only to replicas; send it to the API");
}

// Admission needs objects that a worker does not have.
bool is_admitted_stream(const api::Call& call) {
  const api::Target& target = call.target;
  if (target.plural == "pods" && target.subresource == "log") return true;
  return api::is_connect(call) && api::query_has(call.query, api::admitted_parameter) &&
         target.plural == (target.subresource == "proxy" ? "nodes" : "pods");
}

}  // namespace

void WorkerResponder::handle(http::Request&& request, std::shared_ptr<http::Exchange> exchange) {
  if (is_health_path(request.path))
    return api::answer_health(
        setup_.health, request.path, request.query.parameters(),
        [exchange](api::Answer answer) { api::respond(*exchange, std::move(answer)); });
  if (is_at_or_below(request.path, "/api"))
    return serve_replica(std::move(request), std::move(exchange));
  serve_kubelet_api(request, std::move(exchange));
}

// A replica says only whether a caller may use the kubelet API, so all of these count as one user.
void WorkerResponder::identify(const http::Request& head, Identified done) {
  if (const auto replica = replica_of(head); replica.ok()) return done(replica->user);
  if (is_health_path(head.path) || is_at_or_below(head.path, "/api")) return done("");
  const Reply<Done> checked([done = std::move(done)](const Result<Done>& allowed) {
    done(allowed.ok() ? "clients of the kubelet API" : "");
  });
  setup_.check_caller(api::credentials_of(head), head.method, head.path, checked);
}

void WorkerResponder::serve_kubelet_api(const http::Request& request,
                                        std::shared_ptr<http::Exchange> exchange) {
  const auto page = api::kubelet_request(setup_.node, request.method, request.path);
  const Reply<Done> checked(
      [streams = setup_.streams, page, exchange](const Result<Done>& allowed) {
        if (!allowed.ok()) return respond_with_error(*exchange, allowed.status());
        if (!page.ok()) return respond_with_error(*exchange, page.status());
        streams->answer_kubelet(*page, exchange);
      });
  setup_.check_caller(api::credentials_of(request), request.method, request.path, checked);
}

void WorkerResponder::serve_replica(http::Request request,
                                    std::shared_ptr<http::Exchange> exchange) {
  auto caller = replica_of(request);
  if (!caller.ok()) return respond_with_error(*exchange, caller.status());
  api::Call call = api::call_of(request);
  const bool is_known = call.target.plural == "pods" || call.target.plural == "nodes";
  if (!is_known || call.target.version != "v1" || !api::resolve(call, setup_.view).ok() ||
      !is_admitted_stream(call))
    return respond_with_error(*exchange, api::no_such_resource());
  call.caller = std::move(*caller);
  call.request = std::make_shared<const http::Request>(std::move(request));
  // The replica may know a newer state of the pod than this worker.
  const Reply<Done> current([self = shared_from_this(), call, exchange](const Result<Done>&) {
    if (exchange->closed()) return;
    if (const Status opened = self->open_stream(call, exchange); !opened.ok())
      respond_with_error(*exchange, opened);
  });
  setup_.later(stream_catch_up_max, [current] { current.answer(Done{}); });
  setup_.catch_up(current);
}

Status WorkerResponder::open_stream(const api::Call& call,
                                    const std::shared_ptr<http::Exchange>& exchange) const {
  if (!api::is_connect(call)) return setup_.streams->stream_log(call, exchange);
  SHOAL_ASSIGN(const auto connection, api::plan_connect(call, setup_.view(), {call.caller}));
  setup_.streams->connect(call, connection, exchange);
  return {};
}

}  // namespace shoal::daemon
