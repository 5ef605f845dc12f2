// The services that make up a node's API server.

#include "actors/api/aggregator/availability_actor.hpp"
#include "actors/api/fairness/gate/flow_gate.hpp"
#include "actors/api/metrics_api/metrics_actor.hpp"
#include "actors/api/server/kubelet_responder.hpp"
#include "actors/api/server/request_metrics.hpp"
#include "actors/api/writes/admission/admission.hpp"
#include "actors/api/writes/webhook/client/webhook_client.hpp"
#include "actors/api/writes/webhook/hooks.hpp"
#include "actors/cluster/context/peer_comparison.hpp"
#include "actors/runtime/services/io_loop.hpp"
#include "node/api/administration.hpp"
#include "node/api/api_files.hpp"
#include "node/api/health.hpp"
#include "node/api/inspection/inspection_resources.hpp"
#include "node/api/inspection/timeline_actor.hpp"
#include "node/api/live_resources.hpp"
#include "node/api/sessions/endpoint.hpp"
#include "node/base/conditions.hpp"
#include "node/daemon/services/services.hpp"
#include "node/network/api_address/api_address.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::daemon {
namespace {

std::vector<api::HealthCheck> health_checks(Parts& node) {
  api::HealthSetup setup;
  setup.raft = node.raft;
  setup.catch_up = node.catch_up();
  setup.held_at = [&node] { return node.state->disk().held_at(); };
  setup.has_leader = [&node] { return bool(node.state->leadership().leader()); };
  setup.disk_space = std::bind_front(&Environment::disk_space, &node.environment);
  setup.disk_needed = node.options.disk_limits.critical;
  setup.bootstrapped = [&node] { return node.control_plane->bootstrapped(); };
  setup.stopping = [&node] { return node.stopping.load(); };
  setup.check_clock = std::bind_front(&cluster::PeerComparison::check_clock, node.comparison);
  setup.later = node.later();
  return api::node_health(setup);
}

void set_admission(const Parts& node, api::ApiSetup& setup) {
  setup.disabled_plugins = node.disabled_plugins;
  setup.not_ready_toleration = node.options.not_ready_toleration;
  setup.unreachable_toleration = node.options.unreachable_toleration;
  const auto runtime = node.options.api_only ? node.options.imitated_runtime : node.options.runtime;
  if (runtime == options::RuntimeChoice::simulated) setup.pod_runtime = PodRuntime::none;
  if (runtime == options::RuntimeChoice::cri) setup.pod_runtime = PodRuntime::cri;
  setup.webhooks = node.webhooks;
  setup.shortage = std::bind_front(&Parts::shortage, &node);
  setup.held_state = [&node]() -> std::optional<api::HeldState> {
    const auto held = node.cluster->held();
    if (!held.at) return std::nullopt;
    return api::HeldState{api::why_held(held.at), held.readable};
  };
}

void measure_api_services(Parts& node) {
  node.metrics.gauges_read("aggregator_unavailable_apiservice",
                           "Whether the server of an APIService is unavailable", {"name"},
                           [&node](const metrics::Registry::Emit& emit) {
                             const auto all = node.state->view().derived<aggregator::ApiServices>();
                             for (const auto& [key, service] : all->remote)
                               emit({service->metadata.name},
                                    node::has_true_condition(service->status, "Available") ? 0 : 1);
                           });
}

}  // namespace

Status choose_admission_plugins(Parts& node) {
  const options::Options& options = node.options;
  auto disabled = options.disabled_plugins;
  // Tests of the API alone expect only the warnings of kube-apiserver.
  if (options.api_only && options.imitated_runtime == options::RuntimeChoice::simulated)
    disabled.emplace_back("Obstacles");
  SHOAL_ASSIGN(node.disabled_plugins, api::choose_plugins(options.enabled_plugins, disabled));
  for (const auto& name : options.disabled_plugins)
    if (!api::has_plugin(name)) log_warning("unknown_admission_plugin", {{"name", name}});
  return {};
}

Status open_webhooks(Parts& node) {
  const auto log_failure = [](const std::string& url, const std::string& why) {
    log_warning("webhook_failed", {{"url", url}, {"reason", why}});
  };
  node.webhook_loop = std::make_shared<IoLoop>();
  node.webhooks.hooks = std::make_shared<webhook::HookTable>();
  node.sessions = std::make_shared<sessions::SessionsSetup>();
  node.webhooks.webhook_dispatcher = sessions::with_reviews(
      std::make_shared<webhook::WebhookClient>(node.view(), log_failure, node.webhook_loop),
      *node.sessions);
  return {};
}

Status add_webhooks(Parts& node) {
  node.add(http::client_service("webhooks", node.webhook_loop));
  return {};
}

Status add_api(Parts& node) {
  const options::Options& options = node.options;
  node::State& state = *node.state;
  const auto setup = node.api = std::make_shared<api::ApiSetup>();
  setup->store = &state.store();
  setup->cache = state.cache();
  setup->encodings = std::make_shared<api::EncodingCache>(options.list_cache_bytes);
  api::measure_encodings(node.metrics, setup->encodings);
  setup->leadership = &state.leadership();
  setup->raft = node.raft;
  setup->proposer = node.proposer;
  setup->writes = &node.writes;
  setup->applied = &state.gate();
  setup->clock = &node.clock;
  setup->token_clock = node.comparison.get();
  setup->advertise = options.advertise + ":" + std::to_string(options.listen_api.port);
  setup->version = std::string(version);
  setup->id_seed = node.environment.seed();
  setup->metrics = &node.metrics;
  setup->request_metrics = std::make_shared<api::RequestMetrics>(node.metrics, node.clock);
  setup->flow_gate = fairness::FlowGate::create(
      options.max_requests_inflight + options.max_mutating_requests_inflight, node.clock,
      node.metrics);
  setup->health = health_checks(node);
  SHOAL_ASSIGN(setup->audit, api::open_audit_log(options, node.clock, node.metrics));
  set_admission(node, *setup);
  setup->live = api::make_live_resources(*node.cluster, node.raft, options.name);
  node.responder = std::make_shared<api::ApiResponder>(setup, node.api_actors);
  node.add(api::api_tree(node.api_actors, setup));
  state.on_changed([open = setup->watches, watches = node.api_actors.watches](
                       const store::ResourceFilter&, Revision revision) {
    if (open->load() > 0) (void)watches.send(api::Changed{revision});
  });
  return {};
}

// `shoal trace` and `shoal timeline`.
Status add_inspection(Parts& node) {
  node.api->live = api::with_inspection(node.api->live, *node.cluster, node.timeline);
  node.add(worker<api::TimelineActor>(
      "timeline", node.timeline,
      api::TimelineSetup{node.options.name, node.cluster.get(), &node.writes, node.view()}));
  return {};
}

Status add_streams(Parts& node) {
  const auto kubelet = make_ref<kubelet::KubeletActor>();
  node.proxy = std::make_shared<http::Proxy>();
  node.add(node.proxy->actor("proxy"));
  node.streams = std::make_unique<PodStreams>(
      StreamsSetup{node.options, *node.state, *node.cluster, *node.agents, node.keys.get(),
                   node.certificates.get(), node.clock, node.proxy, kubelet});
  if (node.api) node.api->streams = node.streams.get();
  if (!node.options.api_only)
    node.add(worker<kubelet::KubeletActor>("kubelet-api", kubelet, node.agents->setups(),
                                           &node.metrics));
  return {};
}

// Aggregated APIs, the metrics API, and the requests of the shoal command.
Status add_extensions(Parts& node) {
  aggregator::AggregatorSetup setup{
      node.state.get(), node.comparison.get(), node.proxy, node.keys->front_proxy(), {}};
  if (!node.options.api_only) {
    const auto actor = make_ref<metrics_api::MetricsActor>();
    node.add(worker<metrics_api::MetricsActor>(
        "metrics-api", actor, metrics_api::MetricsSetup{setup.replica, node.sampler}));
    for (const auto* served : metrics_api::metrics_versions)
      setup.built_in.push_back(
          {metrics_api::metrics_group, served, metrics_api::metrics_resources(served), actor});
  }
  const auto made = std::make_shared<aggregator::Aggregator>(std::move(setup));
  measure_api_services(node);
  using aggregator::AvailabilityActor;
  const auto leads = std::bind_front(&node::State::leads, node.state.get());
  node.add(worker<AvailabilityActor>("api-services", node.api_services,
                                     aggregator::AvailabilitySetup{made, leads, node.propose()}));
  node.api->extensions = api::with_admin_api(made, *node.cluster, *node.state);
  return {};
}

Status open_api_ports(Parts& node) {
  const auto kubelet =
      std::make_shared<api::KubeletResponder>(node.api, node.api_actors, node.options.name);
  node.listeners = std::make_unique<api::ApiListeners>(
      node.options, *node.comparison, node.responder, kubelet, node.api_actors.supervisor);
  SHOAL_TRY(node.certificates->open(*node.listeners));
  if (node.api_address) node.api_address->begin_serving();
  return {};
}

}  // namespace shoal::daemon
