// The part of PodActor that enforces the limits of the pod as a whole, and carries out evictions.

#include "node/agent/lifecycle/pod_phase.hpp"
#include "node/agent/lifecycle/qos.hpp"
#include "node/agent/machine/machine.hpp"
#include "node/agent/pod_actor.hpp"
#include "node/agent/pod_measures.hpp"
#include "node/agent/volumes/volume_writer.hpp"

namespace shoal::agent {

// Runs before the actions of the same look, because a container must fit into the pod's cgroup.
void PodActor::keep_resources(const PodPtr& pod) {
  if (!setup().cgroup_parent.empty()) limit_sandbox(*pod);
  if (!setup().machine) return;
  if (runtime_status_ && !std::exchange(rank_recorded_, true))
    setup().files->post([machine = setup().machine, pod] { machine->record_rank(*pod); });
  const bool ended = is_terminal(pod->status.phase);
  if (const auto evicted = parts_->resources->evicted(name_->uid); evicted && !ended) {
    // A shutdown is not recorded: if the API has not learned of it, the pod starts again.
    if (!memory_.eviction && !evicted->eviction.for_shutdown()) {
      setup().measuring->post([machine = setup().machine, uid = name_->uid, evicted] {
        machine->record_eviction(uid, evicted->eviction);
      });
      record_event(true, "Evicted", evicted->eviction.message);
    }
    memory_.eviction = evicted->eviction;
  }
  if (!ended && !memory_.eviction) return check_storage(pod);
  if (memory_.eviction && memory_.eviction->for_shutdown()) return;
  if (runtime_status_ || memory_.sandbox_starting || std::exchange(released_, true)) return;
  setup().files->post([pod, resources = parts_->resources,
                       logs = memory_.eviction || pod->status.reason == "Evicted",
                       folder = pod_folder(setup().pods_dir, name_->uid)] {
    release_storage(folder, logs);
    resources->mark_released(pod->metadata.uid);
  });
}

// Without a leader, the pod's status cannot be written, and the machine must not wait for that.
void PodActor::finish_shutdown(const core::Pod& pod) {
  if (!memory_.eviction || !memory_.eviction->for_shutdown()) return;
  const PodInput in = input(&pod);
  const bool done = is_terminal(pod.status.phase)
                        ? !runtime_status_ && !memory_.sandbox_starting && !waits_for_drivers_
                        : memory_.report_failed && is_terminal(phase_of(in, facts_of(in)).phase);
  if (done) parts_->resources->mark_released(name_->uid);
}

void PodActor::limit_sandbox(const core::Pod& pod) {
  const auto wanted = memory_.sandbox_removing ? std::nullopt : sandbox_limits(input(&pod));
  if (std::exchange(sandbox_limits_, wanted) == wanted || !wanted) return;
  const auto limited = [this, began = context().now()](const Status& status) {
    if (setup().measures) setup().measures->cgroup_update.observe(context().now() - began);
    if (status.ok()) return;
    sandbox_limits_.reset();
    record_problem("FailedCreatePodContainer",
                   "unable to ensure pod container exists: " + status.message());
  };
  runtime().limit_sandbox(name_->uid, *wanted, here<Status>(limited, "limited"));
}

void PodActor::check_storage(const PodPtr& pod) {
  if (!runtime_status_ || measuring_ || !has_storage_limit(*pod)) return;
  if (measured_ == MonoTime()) measured_ = context().now();
  if (const Duration left = measured_ + measure_gap - context().now(); left > Duration::zero())
    return requeue_in(left);
  measuring_ = true;
  const auto judge = [this](const PodUsage& usage) {
    measuring_ = false;
    measured_ = context().now();
    const auto exceeded = exceeded_storage_limit(usage);
    if (exceeded && !memory_.eviction) parts_->resources->evict(name_->uid, *exceeded);
    reconcile();
  };
  runtime().stats(name_->uid,
                  [pod, done = here<PodUsage>(judge, "measured"), machine = setup().machine,
                   executor = setup().counting_files](const auto& stats) {
                    executor->post([pod, done, machine, stats] {
                      PodUsage usage{pod.value};
                      add_stats(usage, stats);
                      machine->measure_files(usage);
                      done(std::move(usage));
                    });
                  });
}

}  // namespace shoal::agent
