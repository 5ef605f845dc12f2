#include "node/daemon/hosting/streams/pod_streams.hpp"

#include "actors/api/access/auth/token_claims.hpp"
#include "actors/api/access/request/errors.hpp"
#include "actors/api/server/answer.hpp"
#include "actors/api/streams/sessions.hpp"
#include "actors/cluster/rules/dead_node.hpp"
#include "actors/net/http/client/proxy.hpp"
#include "actors/net/http/exchange.hpp"
#include "node/agent/logs/log_query.hpp"
#include "node/daemon/hosting/streams/to_worker.hpp"
#include "node/identity/credentials.hpp"
#include "node/identity/worker_names.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::daemon {
namespace {

constexpr Duration log_stream_max = std::chrono::hours(4);
constexpr const char* tenant_parameter = "shoalTenant";

// The response starts with the first chunk, so that earlier errors can still be reported with a
// status code.
struct LogStream : agent::LogSink {
  explicit LogStream(std::shared_ptr<http::Exchange> to) : exchange(std::move(to)) {}
  std::shared_ptr<http::Exchange> exchange;
  bool started = false;
  void start() {
    if (!started) {
      started = true;
      exchange->start(200, {{"content-type", "text/plain"}});
    }
  }
  bool ready() const override { return exchange->buffered() < 256 * 1024; }
  bool write(std::string text) override {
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

// Returns the member whose process runs the agent of a node, or null. Simulated nodes have no
// process of their own. Each node writes its own annotations, so they cannot redirect a member.
const cluster::Member* host_of(const objects::View& view, const cluster::Members& members,
                               const std::string& node) {
  if (const auto own = members.find(node); own != members.end()) return &own->second;
  const auto object = view.get<core::Node>("", node);
  if (!object) return nullptr;
  const auto* name = object->metadata.annotations.get(std::string(cluster::hosted_by_annotation));
  const auto host = name ? members.find(*name) : members.end();
  if (host == members.end()) return nullptr;
  return !host->second.worker || cluster::represents(host->second, node) ? &host->second : nullptr;
}

// Returns the API port of a replica, or the kubelet port of a worker. A worker chooses its address
// and its port, so only the name in the certificate tells whether the server is that worker.
Result<http::ClientOptions> server_of(const objects::View& view, const cluster::Member& member) {
  if (!member.worker) {
    SHOAL_ASSIGN(const auto api, options::parse_endpoint(member.api));
    return http::ClientOptions{
        .host = api.host, .port = api.port, .server_name = identity::internal_server_name};
  }
  const auto node = view.get<core::Node>("", member.name);
  const int32_t port = node ? node->status.daemonEndpoints.kubeletEndpoint.Port : 0;
  const auto kubelet = options::parse_endpoint(member.host + ":" + std::to_string(port));
  if (port == 0 || !kubelet.ok())
    return Status(Code::unavailable, "the worker publishes no kubelet port; see --listen-kubelet");
  return http::ClientOptions{.host = kubelet->host,
                             .port = kubelet->port,
                             .server_name = identity::worker_server_name(member.pin)};
}

}  // namespace

void read_local_log(const agent::AgentRef& agent, const api::Call& call, WallTime now,
                    const std::shared_ptr<http::SharedLimit>& readers,
                    std::shared_ptr<http::Exchange> exchange) {
  auto options = agent::log_options(call.query, now);
  if (!options.ok()) return api::respond(*exchange, api::status_answer(options.status(), {}));
  const auto stream = std::make_shared<LogStream>(std::move(exchange));
  const std::string tenant = tenant_of_stream(call);
  if (!readers->take(tenant, 1))
    return stream->end({Code::unavailable, "too many readers of logs on this node"});
  const Reply<Done> done([stream, readers, tenant](Result<Done> result) {
    readers->give_back(tenant, 1);
    stream->end(result.status());
  });
  const std::string container(api::query_value(call.query, "container"));
  const agent::ReadLog ask{
      call.target.namespace_, call.target.name, container, *options, stream, done};
  if (agent.send(ask) != Delivery::accepted)
    done.answer(Status(Code::too_many_requests, "this node's agent is busy; try again"));
}

std::string tenant_of_stream(const api::Call& call) {
  const bool is_replica =
      call.caller.in_group(api::group_masters) && call.caller.in_group(api::group_nodes);
  const std::string named(api::query_value(call.query, tenant_parameter));
  return is_replica && !named.empty() ? named : to_hex(api::tenant_of(call.caller.user));
}

// The parameter comes first, so it overrides one that the client has sent.
std::string with_tenant(std::string target, const std::string& tenant) {
  const std::string parameter = std::string(tenant_parameter) + "=" + tenant;
  const size_t query = target.find('?');
  if (query == target.npos) return target + "?" + parameter;
  return target.insert(query + 1, parameter + "&");
}

Status PodStreams::stream_log(const api::Call& call,
                              std::shared_ptr<http::Exchange> exchange) const {
  auto view = setup_.state.view();
  auto pod = view.get<core::Pod>(call.target.namespace_, call.target.name);
  if (!pod) return api::not_found({"", "pods", "Pod"}, call.target.name);
  SHOAL_TRY(agent::check_log_query(*pod, call.query));
  const auto& node = pod->spec.nodeName;
  if (node.empty())  // there is no log yet
    exchange->respond({204, {}, {}});
  else if (const auto* agent = setup_.agents.find(node))
    read_local_log(*agent, call, setup_.clock.wall(), log_readers_, std::move(exchange));
  else if (!view.get<core::Node>("", node))  // Kubernetes reports it under the request's resource
    return api::not_found({"", "pods", "Pod"}, node);
  else
    pass_on(node, tenant_of_stream(call), {.target = call.url, .timeout = log_stream_max},
            "the log cannot be read", std::move(exchange));
  return {};
}

void PodStreams::pass_on(const std::string& node, const std::string& tenant,
                         http::ClientRequest request, const std::string& failure,
                         std::shared_ptr<http::Exchange> exchange) const {
  const auto refuse = streams::report_unreachable(failure + ": node " + node, exchange);
  const auto members = setup_.cluster.members();
  const objects::View view = setup_.state.view();
  const cluster::Member* host = host_of(view, members, node);
  if (!host) return refuse({Code::not_found, "it is not a member of the cluster"});
  // Otherwise, this node would send the request to itself again and again.
  if (host->name == setup_.options.name || !setup_.keys)
    return refuse({Code::not_found, "its agent does not run here"});
  auto server = server_of(view, *host);
  if (!server.ok()) return refuse(server.status());
  server->ca_pem = setup_.keys->trusted_pem();
  server->certificate = setup_.certificates->client_certificate();
  if (host->worker) {
    request.headers = stream_headers(request.headers);
    request.body = {};
    exchange = answered_by_worker(std::move(exchange), refuse);
  }
  if (!tenant.empty()) request.target = with_tenant(std::move(request.target), tenant);
  setup_.proxy->forward(tenant, std::move(*server), std::move(request), std::move(exchange),
                        refuse);
}

void PodStreams::answer_kubelet(const api::KubeletRequest& request,
                                std::shared_ptr<http::Exchange> exchange) const {
  if (setup_.options.api_only || !setup_.agents.find(request.node))
    return pass_on(request.node, "", {.target = request.forwarded_url(), .repeatable = true},
                   "error trying to reach service", std::move(exchange));
  const auto reply = api::reply_to(std::move(exchange));
  if (setup_.kubelet.send(kubelet::ReadPage{request.page, request.node, reply}) !=
      Delivery::accepted)
    reply.answer(Status(Code::too_many_requests, "the kubelet API is busy; try again"));
}

void PodStreams::connect(const api::Call& call, const api::Connection& connection,
                         std::shared_ptr<http::Exchange> exchange) const {
  if (const auto* target = std::get_if<api::ProxyTarget>(&connection.to))
    return streams::proxy_to_pod(*setup_.proxy, tenant_of_stream(call), *target, *call.request,
                                 std::move(exchange));
  if (const auto* request = std::get_if<api::KubeletRequest>(&connection.to))
    return answer_kubelet(*request, std::move(exchange));
  const auto& session = std::get<api::PodSession>(connection.to);
  const auto node = setup_.agents.setup_of(session.node);
  if (!node)
    return pass_on(session.node, tenant_of_stream(call),
                   streams::request_for_node(*call.request, session), "error dialing backend",
                   std::move(exchange));
  const auto stream = stream_request(session, setup_.agents.runtime_uid(session.pod_uid));
  const Reply<std::string> reply([proxy = setup_.proxy, request = call.request, session,
                                  tenant = tenant_of_stream(call),
                                  exchange](const Result<std::string>& url) {
    if (!url.ok()) return api::respond(*exchange, api::status_answer(url.status(), {}));
    streams::connect_to_runtime(*proxy, tenant, *url, *request, session, exchange);
  });
  ask(node->runtime.ref, runtime::PrepareStream{stream, reply});
}

}  // namespace shoal::daemon
