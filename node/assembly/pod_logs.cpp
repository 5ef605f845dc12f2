// Answers requests for pods/log with this node's agent, or forwards them to the node that runs the
// pod.

#include "actors/access/request/errors.hpp"
#include "actors/apiserver/server/answer.hpp"
#include "actors/apiserver/streams/sessions.hpp"
#include "actors/cluster/rules/dead_node.hpp"
#include "actors/net/client/proxy.hpp"
#include "actors/net/http/exchange.hpp"
#include "node/agent/log_query.hpp"
#include "node/agent/log_reader.hpp"
#include "node/assembly/node.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/kinds.hpp"

namespace shoal::node {
namespace {

constexpr Duration log_stream_max = std::chrono::hours(4);

// The response starts with the first chunk, so that earlier errors can still be reported with a
// status code.
struct LogStream {
  std::shared_ptr<http::Exchange> exchange;
  bool started = false;
  void start() {
    if (!std::exchange(started, true)) exchange->start(200, {{"content-type", "text/plain"}});
  }
  bool write(std::string text) {
    start();
    return text.empty() ? !exchange->closed() : exchange->write(Bytes::copy(text));
  }
  void end(const Status& status) {
    if (!status.ok() && !started) return api::respond(*exchange, api::status_answer(status, {}));
    if (!status.ok()) return exchange->abort();  // so that the client does not take it for complete
    start();
    exchange->finish();
  }
};

void read_here(const agent::AgentRef& agent, const api::Call& call, WallTime now,
               std::shared_ptr<http::Exchange> exchange) {
  auto options = agent::log_options(call.query, now);
  if (!options.ok()) return api::respond(*exchange, api::status_answer(options.status(), {}));
  auto stream = std::make_shared<LogStream>(LogStream{std::move(exchange)});
  auto ask = std::make_shared<agent::ReadLog>();
  ask->namespace_ = call.target.namespace_;
  ask->pod = call.target.name;
  ask->container = api::query_value(call.query, "container");
  ask->options = std::move(*options);
  ask->sink = [stream](std::string text) { return stream->write(std::move(text)); };
  ask->ready = [stream] { return stream->exchange->buffered() < 256 * 1024; };
  ask->done = Reply<Done>([stream](Result<Done> result) { stream->end(result.status()); });
  if (agent.send(std::shared_ptr<const agent::ReadLog>(ask)) != Delivery::accepted)
    ask->done.answer(Status(Code::too_many_requests, "this node's agent is busy; try again"));
}

}  // namespace

Status Node::stream_log(const api::Call& call, std::shared_ptr<http::Exchange> exchange) {
  auto view = state_->view();
  auto pod = view.get<core::Pod>(call.target.namespace_, call.target.name);
  if (!pod) return api::not_found({"", "pods", "Pod"}, call.target.name);
  SHOAL_TRY(agent::check_log_query(*pod, call.query));
  const auto& node = pod->spec.nodeName;
  if (node.empty())  // there is no log yet
    exchange->respond({204, {}, {}});
  else if (const auto* agent = agents_->find(node))
    read_here(*agent, call, clock_.wall(), std::move(exchange));
  else
    pass_on(node, {.target = call.url, .timeout = log_stream_max}, "the log cannot be read",
            std::move(exchange));
  return {};
}

// Returns the member whose process runs the agent of a node. Simulated nodes have no process of
// their own.
static NodeName host_of(const objects::View& view, const std::string& node) {
  auto object = view.get<core::Node>("", node);
  if (!object) return node;
  const auto* host = object->metadata.annotations.get(std::string(cluster::hosted_by_annotation));
  return host ? *host : node;
}

void Node::pass_on(const std::string& node, http::ClientRequest request, const std::string& failure,
                   std::shared_ptr<http::Exchange> exchange) {
  const auto refuse = streams::report_unreachable(failure + ": node " + node, exchange);
  auto members = cluster_->members();
  auto found = members.find(host_of(state_->view(), node));
  if (found == members.end()) return refuse({Code::not_found, "it is not a member of the cluster"});
  // Otherwise, this node would send the request to itself again and again.
  if (found->first == options_.name)
    return refuse({Code::not_found, "its agent does not run here"});
  auto endpoint = parse_endpoint(found->second.api);
  if (!endpoint.ok()) return refuse(endpoint.status());
  http::ClientOptions options;
  options.host = endpoint->host;
  options.port = endpoint->port;
  options.ca_pem = trusted_pem();
  options.server_name = internal_server_name;
  options.certificate = *inner_client_.load();
  proxy_->forward(std::move(options), std::move(request), std::move(exchange), refuse);
}

}  // namespace shoal::node
