#include "node/agent/pod/pod_sandbox.hpp"

#include <set>

#include "node/agent/parts/agent_metrics.hpp"
#include "node/agent/parts/policy_gate.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/kinds/core/lease_bound.hpp"
#include "schema/kinds/node/runtime_class.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::agent {
namespace {

constexpr Duration quiet_policy_wait = 5s;  // a longer wait becomes an Event
constexpr std::string_view policy_keys = "networking.k8s.io/networkpolicies/";

// Whether a pod whose object is gone is still being stopped, and may use a volume of this pod.
bool volume_is_in_use(const core::Pod& pod, const PodTable& table, const objects::View& view) {
  std::set<std::string> claims;
  for (const auto& volume : pod.spec.volumes)
    if (volume.persistentVolumeClaim) claims.insert(volume.persistentVolumeClaim->claimName);
  if (claims.empty()) return false;
  const auto is_shared = [&](const core::Volume& volume) {
    return volume.persistentVolumeClaim && claims.contains(volume.persistentVolumeClaim->claimName);
  };
  for (const auto& [id, entry] : table.all()) {
    if (!id.starts_with(pod.metadata.namespace_ + "/")) continue;
    const auto& last = entry.last_seen.object;
    if (!last) return true;  // its volumes are unknown
    if (const auto now = view.snapshot().get(last->key); now && now->uid == entry.uid) continue;
    const auto other = objects::decode(objects::View::kind_of<core::Pod>(), *last);
    if (!other.ok() || std::ranges::any_of(other->as<core::Pod>().spec.volumes, is_shared))
      return true;
  }
  return false;
}

}  // namespace

bool PodSandbox::may_start(const core::Pod& pod) {
  if (!pod_.runtime_status && volume_is_in_use(pod, *pod_.node.table, pod_.setup().view())) {
    pod_.requeue_in(runtime_retry);
    return false;
  }
  if (!pod_.setup().check_lease || !core::is_lease_bound(pod)) return true;
  const Status lease = pod_.setup().check_lease(pod_.name.uid);
  if (lease.ok()) return true;
  const bool soon = lease.code() == Code::unavailable;
  if (!soon) pod_.events.record_problem("FailedFencing", lease.message());
  pod_.requeue_in(soon ? 100ms : 5000ms);
  return false;
}

// The rules come from the address in the pod's status. Other nodes apply the same write at about
// the same time. A static pod does not wait, because it must start without the API.
void PodSandbox::check_policies(const core::Pod& pod, const objects::View& view) {
  const bool concerned = pod_.setup().policy_gate && pod_.runtime_status &&
                         pod_.runtime_status->ready && pod_.runtime_status->containers.empty() &&
                         !pod.spec.hostNetwork && !is_static_uid(pod_.name.uid) &&
                         pod.metadata.deletionTimestamp.is_zero();
  if (!concerned ||
      pod_.setup().policy_gate->is_open(pod_.name.uid, pod_.runtime_status->ip,
                                        view.snapshot().count(policy_keys) > 0, actor_))
    return waiting_since_.reset();
  if (!waiting_since_) waiting_since_ = pod_.context.now();
  if (pod_.context.now() - *waiting_since_ >= quiet_policy_wait)
    pod_.events.record_problem("NetworkNotReady",
                               "The containers wait until node " + pod_.setup().node +
                                   " has applied the NetworkPolicies for this pod");
  pod_.requeue_in(quiet_policy_wait);
}

void PodSandbox::run(const core::Pod& pod) {
  pod_.tracked.sandbox_starting = true;
  SpecContext where = pod_.spec_context();
  if (const auto entry = pod_.node.table->find(pod_.name.id()); entry && !pod_.node.runs_images)
    where.pod_ip = entry->address;
  const auto answer = pod_.self.reply_as(SandboxCreated{});
  runtime::SandboxSpec spec = sandbox_spec(pod, where);
  for (const auto& init : pod.spec.initContainers)
    if (pod_.setup().simulated && init.restartPolicy != "Always")
      spec.annotations.emplace_back("shoal.dev/simulated-ends." + init.name, "true");
  if (const auto name = pod.spec.runtimeClassName.value_or("");
      pod_.node.runs_images && name != "") {
    const auto found = pod_.setup().view().get<runtime_class::RuntimeClass>("", name);
    if (!found)
      return answer.answer({Code::invalid, "runtimeclass.node.k8s.io \"" + name + "\" not found"});
    spec.handler = found->handler;
  }
  ask(pod_.runtime(),
      runtime::RunSandbox{std::make_shared<runtime::SandboxSpec>(std::move(spec)), answer});
}

void PodSandbox::on(const SandboxCreated& m) {
  if (!m.status.ok()) return failed(m.status);
  pod_.needs_images = m.value.needs_images;
  runtime::SandboxStatus made;
  made.uid = pod_.name.uid;
  made.pod_namespace = pod_.name.namespace_;
  made.name = pod_.name.name;
  made.ip = m.value.ip;
  made.ready = true;
  made.created = pod_.context.wall();
  pod_.runtime_status = std::move(made);
  if (pod_.setup().metrics) pod_.setup().metrics->sandboxes.add();
  pod_.tracked.sandbox_starting = false;
  pod_.tracked.sandbox_failures = 0;
  pod_.tracked.sandbox_failed.reset();
  pod_.tracked.sandbox_error.clear();
  pod_.operation_completed();
}

void PodSandbox::failed(const Status& why) {
  pod_.tracked.sandbox_error = "Failed to create pod sandbox: " + why.message();
  pod_.events.record_problem("FailedCreatePodSandBox", pod_.tracked.sandbox_error);
  if (pod_.setup().logs_pods())
    log_warning("sandbox_failed", {{"pod", pod_.name.text()}, {"error", why.message()}});
  if (pod_.setup().metrics) pod_.setup().metrics->sandbox_errors.add();
  if (why.code() == Code::unavailable) {
    // The pod is not at fault, so there is no backoff.
    pod_.self.send_later(runtime_retry, PodTimer{PodWait::sandbox});
  } else {
    pod_.tracked.sandbox_starting = false;
    ++pod_.tracked.sandbox_failures;
    pod_.tracked.sandbox_failed = pod_.context.now();
  }
  pod_.operation_completed();
}

void PodSandbox::end_pause() {
  pod_.tracked.sandbox_starting = false;
  pod_.reconcile();
}

void PodSandbox::remove() {
  pod_.tracked.sandbox_removing = true;
  ask(pod_.runtime(),
      runtime::RemoveSandbox{pod_.name.uid, pod_.self.reply_as(SandboxRemoved{pod_.name.uid})});
}

void PodSandbox::on(const SandboxRemoved& m) {
  pod_.tracked.sandbox_removing = false;
  if (!m.status.ok() && m.status.code() != Code::not_found) return pod_.requeue_in(runtime_retry);
  if (pod_.setup().logs_pods()) log_info("pod_stopped", {{"pod", pod_.name.text()}});
  pod_.runtime_status.reset();
  pod_.operation_completed();
}

// The host ports are open while the pod has its sandbox, also after a restart of this process.
void PodSandbox::keep_host_ports(const core::Pod* pod) {
  const auto& ports = pod_.setup().host_ports;
  if (!ports) return;
  if (!pod || !pod_.runtime_status || !pod_.runtime_status->ready)
    return ports->close(pod_.name.uid);
  Status open = ports->open(pod_.name.uid, host_ports_of(pod->spec), pod_.runtime_status->ip);
  if (open.ok()) return;
  pod_.events.record_problem("HostPortConflict", open.message());
  pod_.requeue_in(5s);
}

}  // namespace shoal::agent
