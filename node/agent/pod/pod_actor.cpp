#include "node/agent/pod/pod_actor.hpp"

#include "actors/cluster/rules/dead_node.hpp"
#include "node/agent/lifecycle/pod_phase.hpp"
#include "node/agent/lifecycle/removed_pod.hpp"
#include "node/agent/parts/agent_metrics.hpp"
#include "node/agent/parts/static_pods.hpp"
#include "node/agent/volumes/volume_writer.hpp"
#include "schema/kinds/core/lease_bound.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/quarantine.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::agent {

PodActor::PodActor(Context& context, std::shared_ptr<PodActorState> state,
                   std::shared_ptr<const runtime::SandboxStatus> runtime_status)
    : Actor(context),
      WorksOnObject(work_on(*state->name)),
      state_(std::move(state)),
      pod_(context, *state_->node, *state_->name, [this] { reconcile(); }) {
  // The state that was known when the pod was found is valid only for the first incarnation.
  if (context.generation() == 1 && runtime_status) pod_.runtime_status = *runtime_status;
}

Status PodActor::start() {
  if (context().generation() > 1) pod_.ask_runtime();
  return {};
}

void PodActor::on(const ReconcilePod& m) {
  if (m.configuration) volumes_.mark_stale();
  reconcile();
}

void PodActor::on(const PodRuntimeStatus& m) {
  bool busy = pod_.tracked.sandbox_starting || pod_.tracked.sandbox_removing;
  for (const auto& each : pod_.tracked.containers) busy = busy || each.starting;
  // The runtime's list may be older than its last answer. If so, ignore it.
  if (pod_.asks_runtime() || busy || pod_.has_changed_since(m.asked)) return;
  limits_.forget_applied();  // another program may have changed them
  if (m.runtime_status)
    pod_.runtime_status = *m.runtime_status;
  else
    pod_.runtime_status.reset();
  reconcile();
}

void PodActor::on(const StopFailed&) {
  if (pod_.runtime_status) pod_.ask_runtime();
}

void PodActor::on(const ProbeRestarted& m) {
  children_.probe_restarted(m);
  reconcile();
}

void PodActor::on(const PodTimer& m) {
  switch (m.wait) {
    case PodWait::reconcile:
      return pod_.requeued();
    case PodWait::report:
      return reporter_.end_delay();
    case PodWait::runtime:
      return pod_.list_sandboxes();
    case PodWait::sandbox:
      return sandbox_.end_pause();
    case PodWait::start:
      return containers_.retry_start(m.container);
    case PodWait::resize:
      return containers_.end_resize(m.container);
    case PodWait::certificate:
      return certificates_.end_pause();
  }
}

PodPtr PodActor::own_pod(const objects::View& view) const {
  if (is_static_uid(pod_.name.uid)) return {pod_.setup().static_pods->find(pod_.name.uid)};
  auto pod = view.get<core::Pod>(pod_.name.namespace_, pod_.name.name);
  if (!pod || pod->metadata.uid != pod_.name.uid || pod->spec.nodeName != pod_.setup().node)
    return {};
  return pod;
}

// Returns the pod to stop gracefully, if the object was removed while the node was away. Returns
// null if a user removed it by force, or if it is lease-bound, because its replacement may run
// already.
std::unique_ptr<const core::Pod> PodActor::removed_in_absence(const objects::View& view) const {
  const auto entry = pod_.node.table->find(pod_.name.id());
  if (!pod_.runtime_status || is_static_uid(pod_.name.uid) || !entry || entry->uid != pod_.name.uid)
    return nullptr;
  const auto& [object, epoch] = entry->last_seen;
  std::optional<core::Pod> last;
  if (object)
    if (auto box = objects::decode(objects::View::kind_of<core::Pod>(), *object); box.ok())
      last = box->as<core::Pod>();
  const auto node = view.get<core::Node>("", pod_.setup().node);
  const bool away = epoch != view.snapshot().node_epoch(pod_.setup().node) || !node ||
                    cluster::is_declared_dead(*node) || (last && is_abandoned(*last));
  if (!away || (last && core::is_lease_bound(*last))) return nullptr;
  return std::make_unique<const core::Pod>(
      removed_pod(std::move(last), *pod_.runtime_status, context().wall()));
}

// Begins the grace period of a pod whose object has just disappeared.
void PodActor::note_deletion(const core::Pod* pod, const objects::View& view) {
  if (pod) lease_bound_ = core::is_lease_bound(*pod);
  const bool existed = std::exchange(exists_, pod != nullptr);
  const bool was_noted = deletion_noted_;
  deletion_noted_ = pod == nullptr;
  if (was_noted || pod) return;
  removed_ = removed_in_absence(view);
  if (removed_) return;
  pod_.tracked.stopping_since.reset();
  if (existed && !lease_bound_ && pod_.runtime_status)
    pod_.tracked.stopping_since = context().now();
}

// Returns false when nothing is left to stop.
bool PodActor::stop_removed_pod(const objects::View& view) {
  if (!removed_) return false;
  if (!tracking_) {
    tracking_ = true;
    pod_.begin_tracking(*removed_);
  }
  note_ephemeral(pod_.tracked, *removed_);
  pod_.refresh_tracked();
  reporter_.log_exits(removed_.get());
  PodActions actions = decide(pod_.input(removed_.get()));
  if (actions.delete_object) {
    removed_.reset();
    return false;
  }
  actions.probes.clear();  // there is no status to report their results in
  carry_out(actions, removed_.get(), view);
  sandbox_.keep_host_ports(nullptr);
  if (actions.requeue_after) pod_.requeue_in(*actions.requeue_after);
  return true;
}

// The containers of a quarantined pod stay as they are. If it is deleted, they are killed at the
// end of its grace period, without reading its spec.
void PodActor::wait_for_release(const core::Pod* pod) {
  pod_.requeue_in(1s);
  const auto deadline = pod ? pod->metadata.deletionTimestamp : api::Time();
  const auto now = api::Time::from_unix_ns(to_unix_ns(context().wall()));
  if (pod && (deadline.is_zero() || now < deadline)) return;
  if (pod_.runtime_status && !pod_.tracked.sandbox_removing) sandbox_.remove();
  if (pod && !pod_.may_have_sandbox()) reporter_.request_deletion();
}

void PodActor::reconcile() {
  if (pod_.asks_runtime() || (children_.retiring() && !children_.retire())) return;
  const MonoTime began = context().now();
  const objects::View view = pod_.setup().view();
  const objects::ReadCheck reads;
  const PodPtr pod = own_pod(view);
  if (!reads.ok()) {  // the pod is not deleted, so its containers and files stay
    pod_.events.record_problem("StorageReadError", reads.status().message());
    return pod_.requeue_in(5s);
  }
  const objects::Quarantine quarantine(view, std::string(work_component));
  if (quarantine.skips(work_key)) return wait_for_release(pod.value.get());
  const WorkMark mark = quarantine.mark(work_key);
  if (pod && !tracking_) {
    tracking_ = true;
    pod_.begin_tracking(*pod);
    children_.recall_hooks();
    reporter_.begin(*pod);
  }
  note_deletion(pod.value.get(), view);
  if (!pod && stop_removed_pod(view)) return;
  if (pod) note_ephemeral(pod_.tracked, *pod);
  pod_.refresh_tracked();
  reporter_.log_exits(pod.value.get());
  pod_.config_errors.clear();
  pod_.volumes_error.clear();
  if (pod) prepare(pod, view);
  const PodActions actions = decide(pod_.input(pod.value.get()));
  carry_out(actions, pod.value.get(), view);
  sandbox_.keep_host_ports(pod.value.get());
  if (pod) reporter_.report(*pod, sandbox_.waits_for_policies());
  if (actions.requeue_after) pod_.requeue_in(*actions.requeue_after);
  if (!pod_.config_errors.empty() || !pod_.volumes_error.empty()) pod_.requeue_in(5s);
  if (const auto& metrics = pod_.setup().metrics)
    metrics->pod_sync.observe(context().now() - began);
}

// Does the work whose results decide() needs.
void PodActor::prepare(const PodPtr& pod, const objects::View& view) {
  limits_.enforce(pod);
  if (drivers_.ask(*pod, view)) volumes_.forget_plans();
  limits_.finish_shutdown(*pod, drivers_.waiting());
  if (!drivers_.waiting() || pod_.runtime_status) volumes_.write(*pod, view);
  const bool is_routine =
      volumes_.awaits_mount() &&
      unix_seconds(context().wall()) - pod->metadata.creationTimestamp.unix_s() < 15;
  if (!pod_.volumes_error.empty() && !drivers_.waiting() && !is_routine)
    pod_.events.record_problem("FailedMount", pod_.volumes_error);
}

void PodActor::carry_out(const PodActions& actions, const core::Pod* pod,
                         const objects::View& view) {
  if (pod && pod_.runtime_status) children_.start(*pod);
  for (const auto& stop : actions.stop) containers_.stop(stop, pod);
  for (const auto& remove : actions.remove) containers_.remove(remove);
  if (pod) start_what_may_start(actions, *pod, view);
  for (const auto& resize : actions.resize) containers_.resize(resize, *pod);
  children_.run_probes(actions.probes, pod);
  if (actions.remove_sandbox) sandbox_.remove();
  if (actions.delete_object && !drivers_.waiting()) reporter_.request_deletion();
  if (pod && is_terminal(pod->status.phase) && !pod_.may_have_sandbox()) children_.retire();
  if (actions.gone && children_.retire() && !gone_) {
    gone_ = true;
    report_gone();
  }
}

void PodActor::start_what_may_start(const PodActions& actions, const core::Pod& pod,
                                    const objects::View& view) {
  sandbox_.check_policies(pod, view);
  const bool run_sandbox = actions.run_sandbox && volumes_.ready();
  if (!run_sandbox && actions.start.empty()) return;
  if (drivers_.waiting() || !sandbox_.may_start(pod)) return;
  for (const auto& start : actions.start)
    if (containers_.prepare(start, pod, view) && !sandbox_.waits_for_policies())
      containers_.start(start, pod, view);
  if (!run_sandbox) return;
  children_.forget_attempts();
  sandbox_.run(pod);
  children_.start(pod);  // they start while the runtime creates the sandbox
}

void PodActor::report_gone() {
  const AgentSetup& setup = pod_.setup();
  if (setup.metrics) setup.metrics->forget(pod_.name.uid);
  if (setup.files)
    setup.files->post(pod_.name.namespace_, pod_.name.uid,
                      [folder = pod_.folder()] { remove_pod_folder(folder); });
  pod_.node.agent.send_unbounded(PodGone{pod_.name.id(), pod_.name.uid});
}

}  // namespace shoal::agent
