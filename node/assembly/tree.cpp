// The supervision tree of a node, and what its parts are created from.

#include <algorithm>
#include <iterator>

#include "actors/apiserver/fairness/gate/flow_gate.hpp"
#include "actors/apiserver/server/api_tree.hpp"
#include "actors/apiserver/server/catch_up.hpp"
#include "actors/apiserver/server/measures.hpp"
#include "actors/cluster/rules/disk_decision.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "actors/writes/webhook/client/webhook_client.hpp"
#include "actors/writes/webhook/hooks.hpp"
#include "node/assembly/api_files.hpp"
#include "node/assembly/cache_actor.hpp"
#include "node/assembly/certificates_actor.hpp"
#include "node/assembly/damage.hpp"
#include "node/assembly/health.hpp"
#include "node/assembly/measures.hpp"
#include "node/assembly/node.hpp"
#include "node/assembly/parts.hpp"
#include "node/assembly/pod_usage.hpp"
#include "node/guard/watchdog/watchdog.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::node {
namespace {

constexpr Duration propose_timeout = std::chrono::seconds(30);

}  // namespace

std::vector<ActorSpec> Node::tree() {
  std::vector<ActorSpec> children{
      self_.edge
          ? cluster_->upstream(refs_.raft)
          : worker<replica::RaftActor>("raft", refs_.raft, raft_setup()).on(Scheduler::consensus),
      worker<replica::ProposerActor>("proposer", refs_.proposer, proposer_setup())
          .on(Scheduler::consensus),
      supervisor("cluster", {}, cluster_->actors()),
      http::client_service("webhooks", webhook_loop_),
      api::api_tree(refs_.api, api_),
      control_plane_->bootstrap(),
      worker<CertificatesActor>("certificates", make_ref<CertificatesActor>(),
                                std::function<Status()>([this] { return renew_certificates(); })),
      keys_actor(),
      worker<CacheActor>("cache", make_ref<CacheActor>(), state_->cache()),
      worker<GuardActor>("guard", make_ref<GuardActor>()).on(Scheduler::consensus),
      worker<replica::ScrubActor>("scrub", make_ref<replica::ScrubActor>(), scrub_setup()),
  };
  for (auto& actor : std::exchange(extension_actors_, {})) children.push_back(std::move(actor));
  for (auto& acting : control_plane_->tree()) children.push_back(std::move(acting));
  if (options_.api_only) return children;
  children.push_back(supervisor("machine", {}, syncs_->actors()));
  for (auto& agent : agents_->tree()) children.push_back(std::move(agent));
  return children;
}

std::shared_ptr<const replica::RaftSetup> Node::raft_setup() {
  auto setup = std::make_shared<replica::RaftSetup>();
  setup->id = state_->member();
  setup->disk = &state_->disk();
  setup->machine = &state_->disk();
  setup->peers = &cluster_->peers();
  setup->metrics = &metrics_;
  setup->leadership = &state_->leadership();
  setup->on_leader = [this](const replica::LeaderChanged& changed) {
    refs_.proposer.send_unbounded(changed);
    cluster_->leader_changed(changed);
  };
  setup->make_entry = [this](const std::vector<Bytes>& transactions, WallTime now) {
    auto epoch = state_->store().snapshot().cluster_epoch();
    auto entry = log::encode_entry(epoch, now, transactions);
    // The size of a batch is limited when its transactions are accepted.
    return entry.ok() ? *entry : Bytes();
  };
  setup->log = log_plain;
  return setup;
}

std::shared_ptr<const replica::ProposerSetup> Node::proposer_setup() {
  auto setup = std::make_shared<replica::ProposerSetup>();
  setup->outbox = outbox_;
  setup->feature_level = [this] { return state_->store().snapshot().feature_level(); };
  setup->metrics = &metrics_;
  setup->submit = [this](std::vector<Bytes> transactions) {
    // A held replica would never see an outcome, and would repeat its transactions forever.
    return !state_->disk().held_at() && cluster_->submit(std::move(transactions));
  };
  return setup;
}

std::shared_ptr<const replica::ScrubSetup> Node::scrub_setup() {
  auto setup = scrub_of(*state_, options_);
  setup->metrics = &metrics_;
  return setup;
}

std::function<void(log::Transaction, Reply<store::Outcome>)> Node::propose() {
  return
      [this, proposer = refs_.proposer](log::Transaction transaction, Reply<store::Outcome> reply) {
        if (auto short_of = cluster::creates_objects(transaction) ? shortage() : "";
            !short_of.empty()) {
          growth_refused_->add();
          return reply.answer(Status(Code::too_many_requests, disk_pressure::refusal(short_of)));
        }
        replica::Propose propose{std::move(transaction), propose_timeout, reply};
        if (proposer.send(std::move(propose)) != Delivery::accepted)
          reply.answer(Status(Code::too_many_requests, "this node has too many writes under way"));
      };
}

Status Node::make_control_plane() {
  ControlPlaneSetup setup;
  SHOAL_ASSIGN(setup.scheduler_profiles, open_profiles(options_));
  setup.api_only = options_.api_only;
  setup.node = options_.name;
  setup.self = state_->member();
  setup.view = [this] { return state_->view(); };
  setup.cache = state_->cache();
  setup.store = &state_->store();
  setup.leadership = &state_->leadership();
  setup.propose = propose();
  setup.members = [this] { return cluster_->members(); };
  setup.ask_adapter = [this](const auto& path, auto reply) { ask_adapter_(path, reply); };
  setup.collect_samples = [this](const auto& namespaces, auto reply) {
    collect_samples(*cluster_, namespaces, std::move(reply));
  };
  setup.api_port = options_.listen_api.port;
  setup.root_certificate = [this] { return trusted_pem(); };
  setup.serves_dns = options_.manage_network;
  setup.service_range = options_.service_range;
  setup.disabled_plugins = disabled_plugins_;
  setup.not_ready_toleration = options_.not_ready_toleration;
  setup.unreachable_toleration = options_.unreachable_toleration;
  setup.early_replacement = options_.early_replacement;
  setup.lease_bound_statefulsets = options_.lease_bound_statefulsets;
  setup.tokens = tokens_;
  setup.metrics = &metrics_;
  webhooks_.hooks = std::make_shared<webhook::HookTable>();
  webhooks_.webhook_dispatcher = std::make_shared<webhook::WebhookClient>(
      [this] { return state_->view(); }, log_failed_webhook, webhook_loop_);
  setup.warn = [](const std::string& line) { log_event(Severity::warning, line); };
  setup.extension_authentication = std::bind_front(&Node::extension_authentication, this);
  setup.webhooks = webhooks_;
  control_plane_ = std::make_unique<ControlPlane>(std::move(setup));
  return {};
}

Result<std::shared_ptr<const api::ApiSetup>> Node::api_setup() {
  auto setup = std::make_shared<api::ApiSetup>();
  setup->store = &state_->store();
  setup->cache = state_->cache();
  setup->encodings = std::make_shared<api::Encodings>(options_.list_cache_bytes);
  api::measure_encodings(metrics_, setup->encodings);
  setup->leadership = &state_->leadership();
  setup->raft = refs_.raft;
  setup->proposer = refs_.proposer;
  setup->applied = &state_->gate();
  setup->clock = &clock_;
  setup->advertise = options_.advertise + ":" + std::to_string(options_.listen_api.port);
  setup->version = std::string(version);
  setup->id_seed = entropy();
  setup->on_failed = log_failed_request;
  setup->disabled_plugins = disabled_plugins_;
  setup->not_ready_toleration = options_.not_ready_toleration;
  setup->unreachable_toleration = options_.unreachable_toleration;
  if (options_.runtime == RuntimeChoice::simulated) setup->pod_runtime = PodRuntime::none;
  if (options_.runtime == RuntimeChoice::cri) setup->pod_runtime = PodRuntime::cri;
  setup->actors = [this](const api::Call& call, auto done) { answer_actors(call, done); };
  setup->peers = [this](const api::Call& call, auto done) { answer_peers(call, done); };
  setup->webhooks = webhooks_;
  setup->metrics = &metrics_;
  setup->measures = std::make_shared<api::Measures>(metrics_, clock_);
  setup->flow_gate = fairness::FlowGate::create(
      options_.max_requests_inflight + options_.max_mutating_requests_inflight, clock_, metrics_);
  setup->health = health_checks();
  setup->shortage = [this] { return shortage(); };
  setup->held_state = [this]() -> std::optional<api::HeldState> {
    const auto held = cluster_->held();
    if (!held.at) return std::nullopt;
    return api::HeldState{why_held(held.at), held.readable};
  };
  setup->why_no_leader = [this](Reply<std::string> reply) { explain_no_leader(std::move(reply)); };
  setup->raft_statuses = [this](const api::Call& call, auto done) { answer_raft(call, done); };
  setup->connect = std::bind_front(&Node::connect, this);
  setup->extensions = with_admin_api(make_extensions());
  setup->log = [this](const api::Call& call, auto exchange) { return stream_log(call, exchange); };
  setup->tokens = tokens_;
  setup->client_trust = [this] { return client_trust_.load(); };
  SHOAL_ASSIGN(setup->external_tokens, open_external_tokens(options_, *tokens_, clock_));
  SHOAL_ASSIGN(setup->audit, open_audit_log(options_, clock_, metrics_));
  return std::shared_ptr<const api::ApiSetup>(std::move(setup));
}

// Checks this node's disk now. For other members, uses their last reports.
std::string Node::shortage() const {
  const auto space = disk_space_of(options_.data_dir);
  const auto& limits = options_.disk_limits;
  if (self_.edge || disk_pressure::state_of(space, limits) == disk_pressure::DiskState::ok)
    return cluster_->full_disks();
  return "This node " + disk_pressure::shortage(space);
}

std::vector<api::HealthCheck> Node::health_checks() {
  HealthSetup setup;
  setup.raft_status = [raft = refs_.raft](Reply<raft::RaftStatus> reply) {
    (void)raft.send(replica::GetStatus{std::move(reply)});
  };
  setup.catch_up = [this,
                    ask = api::catch_up(refs_.raft, state_->gate(), clock_)](Reply<Done> reply) {
    state_->gate().expire(clock_.mono());
    ask(std::move(reply));
  };
  setup.held_at = [this] { return state_->disk().held_at(); };
  setup.has_leader = [this] { return bool(state_->leadership().leader()); };
  setup.disk_space = [this] { return disk_space_of(options_.data_dir); };
  setup.disk_needed = options_.disk_limits.critical;
  setup.bootstrapped = [this] { return control_plane_->bootstrapped(); };
  setup.stopping = [this] { return stopping_.load(); };
  // Timers still fire while system_ is being destroyed, when it is already null.
  setup.later = [this, timers = &system_->timers()](Duration delay, std::function<void()> job) {
    timers->schedule(clock_.mono() + delay, std::move(job));
  };
  return node_health(setup);
}

// Everything that is notified about changes of the state. The callbacks run on the thread that
// applies entries, so they must return quickly.
void Node::listen_to_state() {
  state_->on_applied([measures = std::make_shared<ApplyMeasures>(metrics_)](
                         const store::Applied& applied) { measures->count(applied); });
  state_->on_applied([this](const store::Applied& applied) { cluster_->applied(applied); });
  // The proposer only needs the outcomes of its own node.
  state_->on_applied([this, own = log::node_origin(options_.name)](const store::Applied& applied) {
    std::vector<store::TransactionOutcome> outcomes;
    std::copy_if(applied.outcomes.begin(), applied.outcomes.end(), std::back_inserter(outcomes),
                 [&](const auto& outcome) { return outcome.origin.name == own; });
    if (outcomes.empty()) return;
    refs_.proposer.send_unbounded(replica::Outcomes{
        std::make_shared<const std::vector<store::TransactionOutcome>>(std::move(outcomes))});
  });
  auto notify_all = [this](const store::Resources& of, Revision revision) {
    if (api_->watches->load() > 0) (void)refs_.api.watches.send(api::Changed{revision});
    control_plane_->changed(of);
    agents_->changed(of, revision);
    syncs_->changed(of);
  };
  state_->on_applied([this, notify_all](const store::Applied& applied) {
    if (applied.changes.empty()) return;
    store::Resources touched;
    for (const auto& change : applied.changes) touched.add(store::Resources::of(change.key()));
    notify_all(touched, applied.revision);
    agents_->notify_simulated(applied.changes);
  });
  state_->on_replaced([this, notify_all] {
    cluster_->replaced();
    notify_all(store::Resources::all(), state_->store().snapshot().revision());
    agents_->notify_all_simulated(state_->store().snapshot().revision());
  });
}

}  // namespace shoal::node
