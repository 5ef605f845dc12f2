// Carries out requests for exec, attach, portforward and proxy: with this node's container runtime,
// through the node that runs the pod, or directly with the pod. See docs/streams.md.

#include "actors/apiserver/server/answer.hpp"
#include "actors/apiserver/streams/sessions.hpp"
#include "node/assembly/node.hpp"

namespace shoal::node {

void Node::connect(const api::Call& call, const api::Connection& connection,
                   std::shared_ptr<http::Exchange> exchange) {
  if (const auto* target = std::get_if<api::ProxyTarget>(&connection.to))
    return streams::proxy_to_pod(*proxy_, *target, *call.request, std::move(exchange));
  const auto& session = std::get<api::PodSession>(connection.to);
  const auto runtime = agents_->runtime_of(session.node);
  if (!runtime)
    return pass_on(session.node, streams::request_for_node(*call.request, session),
                   "error dialing backend", std::move(exchange));
  const Status refused{Code::method_not_allowed,
                       "the " + runtime->capabilities().name +
                           " runtime does not support exec, attach and port-forward"};
  api::respond(*exchange, api::status_answer(refused, {}));
}

}  // namespace shoal::node
