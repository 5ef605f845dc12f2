// The services of the ports of a worker, and of the replicas that issue their certificates.

#include <unistd.h>

#include "actors/cluster/context/peer_comparison.hpp"
#include "actors/cluster/rules/node_liveness.hpp"
#include "actors/net/http/client/forwarder.hpp"
#include "node/api/health.hpp"
#include "node/api/worker_listener.hpp"
#include "node/daemon/hosting/streams/worker_responder.hpp"
#include "node/daemon/services/services.hpp"
#include "node/identity/kubelet_port/caller_checks.hpp"
#include "node/identity/kubelet_port/issuer_actor.hpp"
#include "node/identity/kubelet_port/renewal_actor.hpp"
#include "node/workers/relay/relay_actor.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/kinds/core/node.hpp"

namespace shoal::daemon {
namespace {

identity::AskIssuer issuer_of(Parts& node) {
  return
      [cluster = node.cluster.get()](const identity::CredentialsMail& request, Duration deadline) {
        cluster->ask_upstream(identity::credentials_target, to_remote(request), deadline);
      };
}

Status check_node_ready(const Parts& node) {
  const auto members = node.cluster->members();
  if (const auto self = members.find(node.options.name);
      self != members.end() && self->second.clock == cluster::ClockVerdict::wrong)
    return {Code::unavailable, cluster::clock_problem(self->second.clock)};
  const auto own = node.state->view().get<core::Node>("", node.options.name);
  if (own)
    for (const auto& condition : own->status.conditions)
      if (condition.type == "Ready")
        return condition.status == "True" ? Status() : Status(Code::unavailable, condition.message);
  return {Code::unavailable, "it has not reported its state"};
}

// Whether the replicas can reach the kubelet port, if there is one.
bool is_reachable(const Parts& node) {
  if (!node.kubelet_port) return true;
  if (!node.kubelet_port->serves()) return false;
  const auto own = node.state->view().get<core::Node>("", node.options.name);
  return own && own->status.daemonEndpoints.kubeletEndpoint.Port == node.kubelet_port->port();
}

ActorSpec renewal_actor(Parts& node) {
  const auto checks = std::make_shared<identity::CallerChecks>(issuer_of(node), node.clock);
  const auto responder = std::make_shared<WorkerResponder>(WorkerResponderSetup{
      .node = node.options.name,
      .streams = node.streams.get(),
      .view = node.view(),
      .catch_up = node.catch_up(),
      .later = node.later(),
      .health = api::worker_health({.catch_up = node.catch_up(),
                                    .stopping = [&node] { return node.stopping.load(); },
                                    .later = node.later()},
                                   std::bind_front(check_node_ready, std::cref(node))),
      .check_caller = std::bind_front(&identity::CallerChecks::check, checks)});
  node.kubelet_port->set_responder(responder, node.api_actors.supervisor);
  return worker<identity::RenewalActor>(
      "certificates", make_ref<identity::RenewalActor>(),
      identity::RenewalSetup{issuer_of(node),
                             std::bind_front(&api::WorkerListener::install, node.kubelet_port)});
}

Result<ActorSpec> relay_actor(Parts& node) {
  SHOAL_ASSIGN(node.api_relay, http::Forwarder::start(workers::relay_options(
                                   node.options.listen_api, node.proxy->loop())));
  const auto actor = make_ref<workers::RelayActor>();
  node.state->on_changed([actor, members = store::ResourceFilter::of(cluster::members_prefix)](
                             const store::ResourceFilter& changed, Revision) {
    if (members.meet(changed)) (void)actor.send(workers::ChooseReplicas{});
  });
  return worker<workers::RelayActor>(
      "relay", actor,
      workers::RelaySetup{node.state->self(), node.api_relay.get(),
                          [&node] { return node.cluster->members(); },
                          std::bind_front(is_reachable, std::cref(node))});
}

}  // namespace

Status adapt_options_to_worker(Parts& node) {
  options::Options& options = node.options;
  for (const auto& [flag, reason] : options.replica_flags)
    log_warning("flag_ignored_on_worker", {{"flag", "--" + flag}, {"reason", reason}});
  options.listen_http = options.listen_https = {};
  options.gateway_ports.clear();
  return {};
}

// The agent publishes the port, and the firewall admits it, so it must be known before they open.
Status open_kubelet_port(Parts& node) {
  if (node.options.no_kubelet_port || node.options.api_only) return {};
  options::Endpoint& endpoint = node.options.listen_kubelet;
  if (endpoint.host.empty()) endpoint.host = node.options.listen_api.host;
  SHOAL_ASSIGN(node.kubelet_port, api::WorkerListener::open(endpoint));
  endpoint.port = node.kubelet_port->port();
  return {};
}

Status add_credentials_issuer(Parts& node) {
  const auto actor = make_ref<identity::IssuerActor>(identity::issuer_messages_max);
  node.add(worker<identity::IssuerActor>(
      "worker-credentials", actor,
      identity::IssuerSetup{&node.options, node.state.get(), node.keys.get(),
                            node.api->external_tokens, node.catch_up(), node.comparison.get()}));
  node.cluster->serve_workers(identity::credentials_target, identity::credentials_service(actor));
  node.state->on_object_changed(keys::record_key,
                                [actor] { (void)actor.send(identity::AuthoritiesChanged{}); });
  return {};
}

Status add_worker_ports(Parts& node) {
  SHOAL_ASSIGN(ActorSpec relay, relay_actor(node));
  node.add(supervisor("api", {}, {std::move(relay)}, node.api_actors.supervisor)
               .on(Scheduler::requests));
  if (node.kubelet_port) node.add(renewal_actor(node));
  return {};
}

}  // namespace shoal::daemon
