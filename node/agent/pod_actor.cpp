#include "node/agent/pod_actor.hpp"

#include <algorithm>

#include "actors/access/auth/tokens.hpp"
#include "actors/cluster/rules/dead_node.hpp"
#include "node/agent/certificates/trust_bundles.hpp"
#include "node/agent/lifecycle/pod_phase.hpp"
#include "node/agent/lifecycle/removed_pod.hpp"
#include "node/agent/lifecycle/status.hpp"
#include "node/agent/pod_measures.hpp"
#include "node/agent/volumes/mounts.hpp"
#include "node/agent/volumes/persistent_folder.hpp"
#include "node/agent/volumes/volume_writer.hpp"
#include "schema/kinds/core/lease_bound.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/pod_move.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::agent {
namespace {

constexpr Duration report_timeout = 10s;
constexpr Duration outdated_volume_retry = 30s;
constexpr int64_t default_token_seconds = 3600;

// Whether the status contains a problem that users should see without delay.
bool has_trouble(const core::PodStatus& status) {
  for (const auto* list : {&status.initContainerStatuses, &status.containerStatuses})
    for (const auto& each : *list)
      if (each.state.waiting && !each.state.waiting->message.empty()) return true;
  return false;
}

// Creates nothing and stays outside of the pod's folder, so it may overlap with the pod's cleanup.
Status change_groups(const std::vector<VolumePlan>& plans, const std::weak_ptr<void>& wanted) {
  for (const auto& plan : plans) {
    const Status status = prepare_persistent_folder(plan, [&] { return wanted.expired(); });
    if (!status.ok()) return {status.code(), "volume \"" + plan.name + "\": " + status.message()};
  }
  return {};
}

}  // namespace

PodActor::PodActor(Context& context, std::shared_ptr<const NodeParts> parts,
                   std::shared_ptr<const PodName> name,
                   std::shared_ptr<const runtime::SandboxStatus> runtime_status)
    : Actor(context), parts_(std::move(parts)), name_(std::move(name)) {
  // The state that was known when the pod was found is valid only for the first incarnation.
  if (context.generation() == 1) {
    known_ = true;
    if (runtime_status) runtime_status_ = *runtime_status;
  }
  report_after_ = context.now() + first_report_delay;
}

Status PodActor::start() {
  if (known_)
    requeue_in(Duration::zero());
  else
    ask_runtime();
  return {};
}

void PodActor::ask_runtime() {
  auto answer = reply_here<std::vector<runtime::SandboxStatus>>(
      runtime_timeout, [this](Result<std::vector<runtime::SandboxStatus>> all) {
        if (!all.ok())
          return (void)context().later(
              1s, [this] { ask_runtime(); }, "ask_runtime");
        known_ = true;
        runtime_status_.reset();
        for (auto& each : *all)
          if (each.uid == name_->uid) runtime_status_ = std::move(each);
        reconcile();
      });
  runtime().list([answer](Result<std::vector<runtime::SandboxStatus>> all) { answer.answer(all); });
}

void PodActor::on(const ReconcilePod& m) {
  volumes_stale_ = volumes_stale_ || m.configuration;
  reconcile();
}

void PodActor::on(const PodExit& m) {
  if (!runtime_status_ || m.exited.key.pod_uid != name_->uid) return;
  note_exit(*runtime_status_, m.exited);
  happened();
}

void PodActor::on(const PodRuntimeStatus& m) {
  bool busy = memory_.sandbox_starting || memory_.sandbox_removing;
  for (const auto& each : memory_.containers) busy = busy || each.starting;
  // The runtime's list may be older than its last answer. If so, ignore it.
  if (!known_ || busy || last_act_ >= m.asked) return;
  sandbox_limits_.reset();  // another program may have changed them
  if (m.runtime_status)
    runtime_status_ = *m.runtime_status;
  else
    runtime_status_.reset();
  reconcile();
}

void PodActor::happened() {
  last_act_ = context().now();
  reconcile();
}

void PodActor::requeue_in(Duration delay) {
  if (timer_ && timer_->first <= context().now() + delay) return;
  if (timer_) context().cancel(*timer_);
  timer_ = context().later(
      delay,
      [this] {
        timer_.reset();
        reconcile();
      },
      "look");
}

PodActor::PodPtr PodActor::own_pod(const objects::View& view) const {
  if (is_static_uid(name_->uid)) return {setup().static_pods->find(name_->uid)};
  auto pod = view.get<core::Pod>(name_->namespace_, name_->name);
  if (!pod || pod->metadata.uid != name_->uid || pod->spec.nodeName != setup().node) return {};
  return pod;
}

Places PodActor::places() const {
  return {.pods_dir = setup().pods_dir,
          .cgroup_parent = setup().cgroup_parent,
          .node_ip = setup().facts.internal_ip,
          .pod_ip = runtime_status_ ? runtime_status_->ip : std::string(),
          .cluster_domain = setup().cluster_domain,
          .node_user = setup().facts.user,
          .cluster_dns = setup().cluster_dns,
          .node_resolver = setup().node_resolver,
          .node_memory_bytes = setup().facts.memory.value()};
}

Sources PodActor::sources(const objects::View& view) const {
  Sources s;
  s.plan_claim = [&view, this](const core::Pod& pod, const core::Volume& volume, VolumePlan& plan) {
    return plan_claim(pod, volume, view, plan);
  };
  s.config_map = [&view, this](const std::string& name) {
    return view.get<core::ConfigMap>(name_->namespace_, name).value;
  };
  s.secret = [&view, this](const std::string& name) {
    return view.get<core::Secret>(name_->namespace_, name).value;
  };
  s.services = [&view](const std::string& namespace_) {
    std::vector<std::shared_ptr<const core::Service>> all;
    for (auto& service : view.list<core::Service>(namespace_))
      all.push_back(std::move(service.value));
    return all;
  };
  const auto& facts = setup().facts;
  s.routes_services = setup().routes_services;
  s.node_ip = facts.internal_ip;
  s.pod_ip = runtime_status_ ? runtime_status_->ip : "";
  s.node_cpu = facts.cpu - facts.reserved_cpu;
  s.node_memory = facts.memory - facts.reserved_memory;
  s.node_storage = facts.ephemeral_storage - facts.reserved_storage;
  return s;
}

PodInput PodActor::input(const core::Pod* pod) const {
  PodInput in;
  in.pod = pod;
  in.runtime_status = runtime_status();
  in.memory = &memory_;
  in.now = context().wall();
  in.mono = context().now();
  if (auto entry = parts_->table->find(name_->id()); entry && entry->uid == name_->uid)
    in.rejection = entry->rejection, in.allocation = entry->allocation;
  in.node_ip = setup().facts.internal_ip;
  in.runtime_name = parts_->runtime_name;
  in.volumes_error = volumes_error_;
  in.config_errors = config_errors_;
  return in;
}

// Returns the pod to stop in order, if the object was removed while the node was away. Returns null
// if a user removed it by force, or if it is lease-bound, because its replacement may run already.
std::unique_ptr<const core::Pod> PodActor::removed_in_absence(const objects::View& view) const {
  const auto entry = parts_->table->find(name_->id());
  if (!runtime_status_ || is_static_uid(name_->uid) || !entry || entry->uid != name_->uid)
    return nullptr;
  const auto& [object, epoch] = entry->last_seen;
  std::optional<core::Pod> last;
  if (object)
    if (auto box = objects::decode(objects::View::kind_of<core::Pod>(), *object); box.ok())
      last = box->as<core::Pod>();
  const auto node = view.get<core::Node>("", setup().node);
  const bool away = epoch != view.snapshot().node_epoch(setup().node) || !node ||
                    cluster::is_declared_dead(*node) || (last && is_abandoned(*last));
  if (!away || (last && core::is_lease_bound(*last))) return nullptr;
  return std::make_unique<const core::Pod>(
      removed_pod(std::move(last), *runtime_status_, context().wall()));
}

// Begins the grace period of a pod whose object has just disappeared.
void PodActor::note_deletion(const core::Pod* pod, const objects::View& view) {
  if (pod) lease_bound_ = core::is_lease_bound(*pod);
  const bool existed = std::exchange(exists_, pod != nullptr);
  if (std::exchange(deletion_noted_, pod == nullptr) || pod) return;
  removed_ = removed_in_absence(view);
  if (removed_) return;
  memory_.stopping_since.reset();
  if (existed && !lease_bound_ && runtime_status_) memory_.stopping_since = context().now();
}

// Returns false when nothing is left to stop.
bool PodActor::stop_removed_pod(const objects::View& view) {
  if (!removed_) return false;
  if (!std::exchange(remembered_, true))
    memory_ = remember(*removed_, runtime_status(), context().wall(), context().now());
  note_ephemeral(memory_, *removed_);
  refresh(memory_, runtime_status(), context().wall(), context().now());
  PodActions actions = decide(input(removed_.get()));
  if (actions.delete_object) return removed_.reset(), false;
  actions.probes.clear();  // there is no status to report their results in
  carry_out(actions, removed_.get(), view);
  keep_host_ports(nullptr);
  if (actions.requeue_after) requeue_in(*actions.requeue_after);
  return true;
}

void PodActor::reconcile() {
  if (!known_) return;
  const MonoTime began = context().now();
  const objects::View view = setup().view();
  const objects::ReadCheck reads;
  const PodPtr pod = own_pod(view);
  if (!reads.ok()) {  // the pod is not deleted, so its containers and files stay
    record_problem("StorageReadError", reads.status().message());
    return requeue_in(5s);
  }
  if (pod && !remembered_) {
    memory_ = remember(*pod, runtime_status(), context().wall(), context().now());
    remembered_ = true;
    if (pod->status.startTime.is_zero()) starting_since_ = began;
  }
  note_deletion(pod.value.get(), view);
  if (!pod && stop_removed_pod(view)) return;
  if (pod) note_ephemeral(memory_, *pod);
  refresh(memory_, runtime_status(), context().wall(), context().now());
  if (pod) keep_resources(pod);
  config_errors_.clear();
  volumes_error_.clear();
  if (pod) ask_drivers(*pod, view);
  if (pod) finish_shutdown(*pod);
  if (pod && (!waits_for_drivers_ || runtime_status_)) write_volumes(*pod, view);
  PodActions actions = decide(input(pod.value.get()));
  carry_out(actions, pod.value.get(), view);
  keep_host_ports(pod.value.get());
  if (pod) report(input(pod.value.get()), *pod);
  Duration again = actions.requeue_after.value_or(Duration::max());
  if (!config_errors_.empty() || !volumes_error_.empty()) again = std::min<Duration>(again, 5s);
  if (again < Duration::max()) requeue_in(again);
  if (setup().measures) setup().measures->pod_sync.observe(context().now() - began);
}

// Volumes are written before the sandbox is created, again when their sources have changed, and
// once after a restart of this actor.
void PodActor::write_volumes(const core::Pod& pod, const objects::View& view) {
  if (!setup().files || pod.spec.volumes.empty()) {
    if (volumes_ == Volumes::ready) return;
    // Without an executor, no files are written. Mounts still need the name of their volume.
    for (const auto& volume : pod.spec.volumes) volume_plans_.emplace_back().name = volume.name;
    volumes_ = Volumes::ready;
    return;
  }
  bool ended = !pod.metadata.deletionTimestamp.is_zero() || is_terminal(pod.status.phase);
  if (ended || memory_.eviction) return wants_volumes_.reset();
  if (volumes_ == Volumes::writing) return;
  renew_certificates(pod, view);
  auto left = tokens_.until_renewal(context().wall());
  if (volumes_retry_) left = *volumes_retry_ - context().now();
  if (left) {
    if (*left > Duration::zero()) requeue_in(*left);
    if (*left <= Duration::zero()) volumes_stale_ = true;
  }
  if ((volumes_ == Volumes::ready || volumes_retry_) && !volumes_stale_) return;
  Sources given = sources(view);
  given.token = [&](const core::ServiceAccountTokenProjection& wanted) {
    return token(pod, view, wanted);
  };
  given.volumes_exist = runtime_status_ && runtime_status_->ready;
  given.runs_images = parts_->runs_images;
  given.credentials = [&](const auto& wanted) { return credentials(pod, wanted); };
  given.trust_bundle = [&](const auto& wanted) { return trust_bundle_text(view, wanted); };
  const objects::ReadCheck reads;  // an optional source that cannot be read is not missing
  auto plans = plan_volumes(pod, given);
  if (!reads.ok()) plans = reads.status();
  if (!plans.ok()) {
    volumes_error_ = plans.status().message();
    return;
  }
  volumes_ = Volumes::writing;
  volumes_stale_ = false;
  volume_plans_ = *plans;
  volumes_retry_.reset();
  for (auto& plan : volume_plans_) {
    plan.files.clear();
    if (plan.outdated.empty()) continue;
    record_problem("FailedMount", plan.outdated);
    volumes_retry_ = context().now() + outdated_volume_retry;
  }
  send_volumes(std::move(*plans));
}

void PodActor::send_volumes(std::vector<VolumePlan> plans) {
  auto done = here<Status>(
      [this, began = context().now()](Status status) {
        if (setup().measures)
          setup().measures->volumes_written(context().now() - began, status.ok());
        volumes_ = status.ok() ? Volumes::ready : Volumes::missing;
        if (status.ok()) volumes_backoff_ = {};
        if (status.ok() || !wants_volumes_) return reconcile();
        volumes_error_ = status.message();
        record_problem("FailedMount", volumes_error_);
        volumes_backoff_ = std::clamp<Duration>(2 * volumes_backoff_, 1s, outdated_volume_retry);
        volumes_retry_ = context().now() + volumes_backoff_;
        requeue_in(volumes_backoff_);
      },
      "volumes");
  wants_volumes_ = std::make_shared<bool>();
  setup().files->post([plans = std::move(plans), done, wanted = std::weak_ptr(wants_volumes_),
                       executor = setup().changing_groups, tmpfs = parts_->runs_images,
                       folder = pod_folder(setup().pods_dir, name_->uid)]() mutable {
    const auto changes = split_off_group_changes(plans);
    Status status = tmpfs ? mount_memory_volumes(plans, folder) : Status();
    if (status.ok()) status = agent::write_volumes(plans, folder);
    if (!status.ok() || changes.empty()) return done(status);
    executor->post([changes, wanted, done] { done(change_groups(changes, wanted)); });
  });
}

Result<std::string> PodActor::token(const core::Pod& pod, const objects::View& view,
                                    const core::ServiceAccountTokenProjection& wanted) {
  const WallTime now = context().wall();
  const int64_t seconds = wanted.expirationSeconds.value_or(default_token_seconds);
  if (setup().tokens) tokens_.see_signing_key(setup().tokens->signing_key_id());
  return tokens_.get(wanted.audience, seconds, now, [&]() -> Result<VolumeToken> {
    if (!setup().tokens) return Status(Code::unavailable, "this node issues no tokens");
    SHOAL_ASSIGN(auto issued, api::issue_pod_token(*setup().tokens, view, pod, wanted.audience,
                                                   seconds, now, context().random().next()));
    return VolumeToken{std::move(issued.token), issued.expires};
  });
}

// Open while the pod has its sandbox; also after this process has started again.
void PodActor::keep_host_ports(const core::Pod* pod) {
  if (!pod || !runtime_status_ || !runtime_status_->ready)
    return parts_->host_ports->close(name_->uid);
  Status open = parts_->host_ports->open(setup().open_port, name_->uid, host_ports_of(pod->spec),
                                         runtime_status_->ip);
  if (open.ok()) return;
  record_problem("HostPortConflict", open.message());
  requeue_in(5s);
}

// A controller marks the pods of a node that is not ready. Overwriting that would make their
// endpoints flap, and would cancel their early replacement.
void PodActor::wait_for_ready_node(const core::Pod& pod, core::PodStatus& status) {
  const auto stored = std::ranges::find(pod.status.conditions, "Ready", &core::PodCondition::type);
  if (stored == pod.status.conditions.end() || stored->reason != objects::node_not_ready_reason)
    return;
  const auto next = std::ranges::find(status.conditions, "Ready", &core::PodCondition::type);
  if (next == status.conditions.end() || is_terminal(status.phase)) return;
  const auto node = setup().view().get<core::Node>("", setup().node);
  const auto fails = [](const auto& one) { return one.type == "Ready" && one.status != "True"; };
  if (!node || std::ranges::none_of(node->status.conditions, fails)) return;
  *next = *stored;
  requeue_in(status_write_gap);
}

void PodActor::report(const PodInput& in, const core::Pod& pod) {
  if (reporting_) return;
  core::PodStatus status = status_of(in);
  wait_for_ready_node(pod, status);
  if (in.rejection && !is_terminal(pod.status.phase))
    record_problem(in.rejection->reason.c_str(), in.rejection->message);
  report_problems(pod, status);
  if (starting_since_ && status.phase == "Running" && setup().measures)
    setup().measures->pod_start.observe(context().now() - *std::exchange(starting_since_, {}));
  if (status == pod.status) return;
  bool starting =
      pod.status.startTime.is_zero() && status.phase == "Pending" && !has_trouble(status);
  bool often = reported_ && !is_terminal(status.phase);
  const bool urgent = waits_for_policies_ && status.podIP != pod.status.podIP;
  if ((starting || often) && !urgent && context().now() < report_after_)
    return requeue_in(report_after_ - context().now());
  send_report(false, std::move(status), pod.metadata.resourceVersion);
}

void PodActor::report_locally(bool remove, core::PodStatus status) {
  if (remove)
    setup().static_pods->erase(name_->uid);
  else
    setup().static_pods->set_status(name_->uid, std::move(status));
  (void)parts_->static_pods.send(StaticPodsChanged{});
  reported_ = true;
  report_after_ = context().now() + status_write_gap;
  requeue_in(Duration::zero());
}

void PodActor::send_report(bool remove, core::PodStatus status, std::string based_on) {
  if (is_static_uid(name_->uid)) return report_locally(remove, std::move(status));
  if (reporting_ && !remove) return;
  reporting_ = true;
  reported_ = true;
  auto report = std::make_shared<PodStatusReport>();
  report->namespace_ = name_->namespace_, report->name = name_->name, report->uid = name_->uid;
  report->status = std::move(status);
  report->based_on = std::move(based_on);
  report->remove = remove;
  report->reply = reply_here<Done>(report_timeout, [this, remove](Result<Done> result) {
    reporting_ = false;
    report_after_ = context().now() + status_write_gap;
    memory_.report_failed = !result.ok() && result.status().code() != Code::conflict;
    // The pause prevents a busy loop if the deletion has changed nothing.
    if (result.ok()) return remove ? requeue_in(status_write_gap) : reconcile();
    // The write failed because the object has changed or there is no leader. The next check uses
    // the current state.
    requeue_in(result.status().code() == Code::conflict ? Duration(10ms) : Duration(500ms));
  });
  (void)parts_->agent.send(std::shared_ptr<const PodStatusReport>(std::move(report)));
}

}  // namespace shoal::agent
