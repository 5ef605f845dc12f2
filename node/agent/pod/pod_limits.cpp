#include "node/agent/pod/pod_limits.hpp"

#include "node/agent/lifecycle/pod_phase.hpp"
#include "node/agent/lifecycle/qos.hpp"
#include "node/agent/parts/agent_metrics.hpp"
#include "node/agent/resources/machine/machine.hpp"
#include "node/agent/resources/resource_state.hpp"
#include "node/agent/resources/resources.capnp.hpp"
#include "node/agent/volumes/volume_writer.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::agent {

void PodLimits::enforce(const PodPtr& pod) {
  if (!pod_.setup().cgroup_parent.empty()) limit_sandbox(*pod);
  if (!pod_.setup().machine) return;
  if (pod_.runtime_status && !rank_recorded_) {
    rank_recorded_ = true;
    pod_.setup().files->post(pod_.name.namespace_, pod_.name.uid,
                             [machine = pod_.setup().machine, pod] { machine->record_rank(*pod); });
  }
  const bool ended = is_terminal(pod->status.phase);
  if (const auto evicted = pod_.node.resources->evicted(pod_.name.uid); evicted && !ended) {
    if (!pod_.tracked.eviction) begin_eviction(evicted->eviction);
    pod_.tracked.eviction = evicted->eviction;
  }
  if (!ended && !pod_.tracked.eviction) return check_storage(pod);
  if (pod_.tracked.eviction && pod_.tracked.eviction->for_shutdown()) return;
  if (pod_.may_have_sandbox() || released_) return;
  released_ = true;
  pod_.setup().files->post(
      pod_.name.namespace_, pod_.name.uid,
      [pod, resources = pod_.node.resources_actor,
       logs = pod_.tracked.eviction || pod->status.reason == "Evicted", folder = pod_.folder()] {
        release_storage(folder, logs);
        resources.send_unbounded(PodReleased{pod->metadata.uid});
      });
}

void PodLimits::begin_eviction(const Eviction& eviction) {
  log_info("pod_evicted", {{"pod", pod_.name.text()}, {"reason", eviction.message}});
  // A shutdown is not recorded: if the API has not learned of it, the pod starts again.
  if (eviction.for_shutdown()) return;
  pod_.setup().measuring->post([machine = pod_.setup().machine, uid = pod_.name.uid, eviction] {
    machine->record_eviction(uid, eviction);
  });
  pod_.events.record(true, "Evicted", eviction.message);
}

// Without a leader, the pod's status cannot be written, and the machine must not wait for that.
void PodLimits::finish_shutdown(const core::Pod& pod, bool waits_for_drivers) {
  if (!pod_.tracked.eviction || !pod_.tracked.eviction->for_shutdown()) return;
  const PodInput in = pod_.input(&pod);
  const bool done =
      is_terminal(pod.status.phase)
          ? !pod_.may_have_sandbox() && !waits_for_drivers
          : pod_.tracked.report_failed && is_terminal(phase_of(in, facts_of(in)).phase);
  if (done && !shutdown_finished_) {
    shutdown_finished_ = true;
    pod_.node.resources_actor.send_unbounded(PodReleased{pod_.name.uid});
  }
}

void PodLimits::limit_sandbox(const core::Pod& pod) {
  const auto wanted =
      pod_.tracked.sandbox_removing ? std::nullopt : sandbox_limits(pod_.input(&pod));
  if (applied_ == wanted) return;
  applied_ = wanted;
  if (!wanted) return;
  const auto limited = pod_.self.reply_as(SandboxLimited{pod_.context.now()});
  ask(pod_.runtime(), runtime::LimitSandbox{pod_.name.uid, *wanted, limited});
}

void PodLimits::on(const SandboxLimited& m) {
  if (pod_.setup().metrics)
    pod_.setup().metrics->cgroup_update.observe(pod_.context.now() - m.began);
  if (m.status.ok()) return;
  applied_.reset();
  pod_.events.record_problem("FailedCreatePodContainer",
                             "unable to ensure pod container exists: " + m.status.message());
}

void PodLimits::check_storage(const PodPtr& pod) {
  if (!pod_.runtime_status || measuring_ || !has_storage_limit(*pod)) return;
  if (measured_ == MonoTime()) measured_ = pod_.context.now();
  if (const Duration left = measured_ + measure_gap - pod_.context.now(); left > Duration::zero())
    return pod_.requeue_in(left);
  measuring_ = true;
  const Reply<std::vector<runtime::ContainerStats>> reply(
      [pod, self = pod_.self, machine = pod_.setup().machine,
       executor = pod_.setup().counting_files](const auto& stats) {
        executor->post([pod, self, machine, stats] {
          PodUsage usage{pod.value};
          add_stats(usage, stats);
          machine->measure_files(usage);
          self.send(StorageMeasured{exceeded_storage_limit(usage)});
        });
      });
  ask(pod_.runtime(), runtime::ReadStats{pod_.name.uid, reply});
}

// If the request for an eviction is refused, the next measurement repeats it.
void PodLimits::on(const StorageMeasured& m) {
  measuring_ = false;
  measured_ = pod_.context.now();
  if (m.exceeded && !pod_.tracked.eviction)
    (void)pod_.node.resources_actor.send(LimitExceeded{pod_.name.uid, *m.exceeded});
  pod_.reconcile();
}

}  // namespace shoal::agent
