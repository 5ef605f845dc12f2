// Carries out requests for exec, attach, portforward and proxy: with this node's container runtime,
// through the node that runs the pod, or directly with the pod. See docs/reference/streams.md.

#include <netinet/in.h>
#include <sys/socket.h>

#include "actors/apiserver/server/answer.hpp"
#include "actors/apiserver/server/kubelet_responder.hpp"
#include "actors/apiserver/streams/sessions.hpp"
#include "node/assembly/node.hpp"
#include "node/runtime/host/files.hpp"
#include "schema/base/ipv4.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::node {
namespace {

// The kubelet API has only a few clients, and they send no bodies.
constexpr http::ServerLimits kubelet_limits{.body_bytes_max = 64 * 1024,
                                            .connections_max = 256,
                                            .streams_max = 25,
                                            .server_body_bytes_max = 16 << 20};

bool is_taken(const Endpoint& endpoint) {
  const auto ip = parse_ipv4(endpoint.host);
  const shim::Fd probe(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (!ip || !probe) return false;
  const int on = 1;
  setsockopt(probe.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  const sockaddr_in address{AF_INET, htons(endpoint.port), {htonl(*ip)}};
  return bind(probe.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 &&
         errno == EADDRINUSE;
}

runtime::StreamRequest stream_request(const api::PodSession& session, const Uid& uid) {
  using Type = api::PodSession::Type;
  using Verb = runtime::StreamRequest::Verb;
  return {.verb = session.type == Type::exec     ? Verb::exec
                  : session.type == Type::attach ? Verb::attach
                                                 : Verb::port_forward,
          .container = {uid, session.container, session.attempt},
          .command = session.command,
          .in = session.input,
          .out = session.output,
          .err = session.errors,
          .tty = session.terminal,
          .ports = {session.ports.begin(), session.ports.end()}};
}

}  // namespace

// The port may belong to a pod, which only a running node can remove. It is not published then,
// because clients would send their tokens there.
void Node::give_up_taken_kubelet_port() {
  Endpoint& endpoint = options_.listen_kubelet;
  if (endpoint.port == 0 || !is_taken(endpoint)) return;
  log_event(Severity::warning,
            "event=kubelet_port_taken port=" + std::to_string(endpoint.port) +
                " remedy=" + quoted_text("free it or set --listen-kubelet, and restart shoald"));
  endpoint.port = 0;
}

// Starts the server, or replaces its certificate.
Status Node::serve_kubelet_api(const tls::KeyPair& certificate, const std::string& client_ca_pem) {
  if (options_.listen_kubelet.port == 0) return {};
  if (kubelet_server_) return kubelet_server_->set_certificate(certificate, client_ca_pem);
  auto server = http::Server::start(
      {.address = options_.listen_kubelet.host,
       .port = options_.listen_kubelet.port,
       .certificate = certificate,
       .client_ca_pem = client_ca_pem,
       .limits = kubelet_limits},
      std::make_shared<api::KubeletResponder>(api_, refs_.api, options_.name,
                                              std::bind_front(&Node::answer_kubelet, this)));
  if (!server.ok())
    return {server.status().code(), server.status().message() + "; see --listen-kubelet"};
  kubelet_server_ = std::move(*server);
  return {};
}

void Node::answer_kubelet(const api::KubeletRequest& request,
                          std::shared_ptr<http::Exchange> exchange) {
  const auto node = options_.api_only ? nullptr : agents_->setup_of(request.node);
  if (!node)
    return pass_on(request.node, {.target = request.forwarded_url(), .repeatable = true},
                   "error trying to reach service", std::move(exchange));
  const auto done = [exchange](api::Answer answer) { api::respond(*exchange, std::move(answer)); };
  if (refs_.kubelet.send(kubelet::ReadPage{request.page, node, &metrics_, done}) !=
      Delivery::accepted)
    done(api::status_answer({Code::too_many_requests, "the kubelet API is busy; try again"}, {}));
}

void Node::connect(const api::Call& call, const api::Connection& connection,
                   std::shared_ptr<http::Exchange> exchange) {
  if (const auto* target = std::get_if<api::ProxyTarget>(&connection.to))
    return streams::proxy_to_pod(*proxy_, *target, *call.request, std::move(exchange));
  if (const auto* request = std::get_if<api::KubeletRequest>(&connection.to))
    return answer_kubelet(*request, std::move(exchange));
  const auto& session = std::get<api::PodSession>(connection.to);
  const auto runtime = agents_->runtime_of(session.node);
  if (!runtime)
    return pass_on(session.node, streams::request_for_node(*call.request, session),
                   "error dialing backend", std::move(exchange));
  const auto stream = stream_request(session, agents_->runtime_uid(session.pod_uid));
  runtime->stream_url(stream, [proxy = proxy_, request = call.request, session,
                               exchange](const Result<std::string>& url) {
    if (!url.ok()) return api::respond(*exchange, api::status_answer(url.status(), {}));
    streams::connect_to_runtime(*proxy, *url, *request, session, exchange);
  });
}

}  // namespace shoal::node
