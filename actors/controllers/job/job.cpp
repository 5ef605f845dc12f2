#include "actors/controllers/job/job.hpp"

#include "actors/controllers/framework/kept_outlines.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

using objects::Plan;

void enqueue_job(const ObjectChange& seen, const objects::View&, std::vector<ObjectName>& out) {
  const auto& kind = objects::View::kind_of<batch::Job>();
  const auto& namespace_ = seen.metadata().namespace_;
  for (const auto& box : {seen.before, seen.after}) {
    if (!box) continue;
    const auto* owner = controller_of(box->as<core::Pod>().metadata);
    if (owner && owner->kind == kind.kind) out.push_back({&kind, namespace_, owner->name});
  }
  if (!seen.after || controller_of(seen.metadata())) return;
  const std::string* job = seen.metadata().labels.get(job_name_label);
  if (job) out.push_back({&kind, namespace_, *job});
}

// Active pods are only counted. But a failure policy examines the containers of pods that the Job
// stops, and a Job that is being deleted updates all its pods.
KeptOutlines::Suffices outlines_for(const batch::Job& job) {
  if (!job.spec.podFailurePolicy && !is_terminating(job.metadata)) return is_active;
  return [](const core::Pod&) { return false; };
}

// A Job removes its own finalizer from pods that it does not own any more.
void follow_ownership(Plan& plan) {
  for (auto& unit : plan.units) {
    for (auto& operation : unit.operations) {
      auto& pod = operation.object.as<core::Pod>();
      std::erase(pod.metadata.finalizers, tracking_finalizer);
      if (controller_of(pod.metadata)) pod.metadata.finalizers.emplace_back(tracking_finalizer);
    }
  }
}

// Deletes the Job when ttlSecondsAfterFinished has passed.
Plan plan_finished(const batch::Job& job, const Inputs& inputs) {
  Plan plan;
  if (!job.spec.ttlSecondsAfterFinished || is_terminating(job.metadata)) return plan;
  const auto* complete = true_condition(job, "Complete");
  const auto* end = complete ? complete : true_condition(job, "Failed");
  const WallTime ended = inputs.times->stamped("end", wall_of(end->lastTransitionTime));
  const Duration left =
      ended + std::chrono::seconds(*job.spec.ttlSecondsAfterFinished) - inputs.now;
  if (left > Duration::zero()) {
    plan.requeue_after = left;
    return plan;
  }
  objects::Operation operation =
      objects::remove_unchanged(objects::View::kind_of<batch::Job>(), job.metadata);
  operation.propagation = objects::Propagation::foreground;
  plan.units.push_back(objects::unit_of(std::move(operation), "the Job finished long ago"));
  return plan;
}

}  // namespace

JobController::Observed JobController::observe(const objects::View& view, const ObjectName& object,
                                               KeptOutlines* kept) {
  Observed observed;
  observed.job = view.get<batch::Job>(object.namespace_, object.name);
  if (!observed.job || is_finished(*observed.job) || is_managed_elsewhere(*observed.job))
    return observed;
  const auto& metadata = observed.job->metadata;
  observed.owned = KeptOutlines::pods_of(
      view, kept, metadata, selector_of(observed.job->spec.selector), outlines_for(*observed.job));
  observed.unowned = view.by_index<core::Pod>("unowned", metadata.namespace_);
  return observed;
}

Plan JobController::reconcile(Observed observed, const Inputs& inputs) {
  if (!observed.job) return {};
  const batch::Job& job = *observed.job;
  if (is_finished(job)) return plan_finished(job, inputs);
  if (is_managed_elsewhere(job)) return {};
  Plan plan;
  JobPods& pods = observed.owned;
  if (!is_terminating(job.metadata))
    claim(controller_reference(objects::View::kind_of<batch::Job>(), job.metadata),
          selector_of(job.spec.selector), true, pods, observed.unowned, plan);
  follow_ownership(plan);
  // The next reconcile sees which pods the Job has.
  if (!plan.units.empty()) return plan;
  plan = plan_job(job, pods, inputs);
  if (job.spec.manualSelector.value_or(false))
    plan.requeue_after = std::min(plan.requeue_after.value_or(adopt_every), adopt_every);
  return plan;
}

std::vector<Watch> JobController::watches() {
  return {watch<core::Pod>(enqueue_job)};
}

}  // namespace shoal::controllers
