#include "actors/controllers/autoscaler/autoscaler.hpp"

#include <algorithm>

#include "actors/api/access/request/errors.hpp"
#include "actors/api/writes/registry/scale.hpp"
#include "actors/controllers/autoscaler/adapter_metrics.hpp"
#include "actors/controllers/autoscaler/behavior.hpp"
#include "actors/controllers/autoscaler/recommendation.hpp"
#include "actors/controllers/framework/pod_index.hpp"
#include "schema/kinds/autoscaling/autoscaling.hpp"
#include "storage/objects/versions.hpp"

namespace shoal::controllers {
namespace {

using Autoscaler = AutoscalerController::Primary;
using Target = AutoscalerController::Target;

constexpr Duration await_samples = 1s;
constexpr std::string_view rescale_why = "New size: ";

// Writes through the subresource scale, so that admission policies for the object do not apply.
objects::Operation scale_to(const AnyObject& target, int32_t replicas) {
  autoscaling::Scale scale = api::scale_of(*target.kind, *target.box)->as<autoscaling::Scale>();
  scale.spec.replicas = replicas;
  objects::Operation operation = objects::update_of(*target.kind, target.box->clone());
  operation.object = schema::Box::of(std::move(scale));
  return operation;
}

Result<Target> target_of(const objects::View& view, const Autoscaler& autoscaler) {
  const auto& wanted = autoscaler.spec.scaleTargetRef;
  meta::OwnerReference reference;
  reference.apiVersion = wanted.apiVersion;
  reference.kind = wanted.kind;
  schema::KindPtr kind = kind_of_owner(view, reference);
  if (kind)
    kind = &objects::kind_to_change(view, *kind, autoscaler.metadata.namespace_, wanted.name);
  // An autoscaler must not change objects outside of its namespace.
  if (!kind || !kind->namespaced || kind->scale_spec.empty())
    return Status(Code::not_found, "kind \"" + wanted.kind + "\" in version \"" +
                                       wanted.apiVersion + "\" cannot be scaled");
  const auto box = view.get(*kind, autoscaler.metadata.namespace_, wanted.name);
  if (!box) return api::not_found(api::resource_name(*kind), wanted.name);
  SHOAL_ASSIGN(const schema::Box found, api::scale_of(*kind, *box));
  const auto& scale = found.as<autoscaling::Scale>();
  return Target{{kind, box}, scale.spec.replicas, scale.status.selector};
}

// One reconcile of an autoscaler. The steps fill in its next status and the plan.
class Evaluation {
 public:
  Evaluation(const AutoscalerController::Observed& observed, const Inputs& inputs)
      : observed_(observed), inputs_(inputs), next_(*observed.autoscaler) {}

  objects::Plan plan(ScaleHistory& history) && {
    next_.status.observedGeneration = next_.metadata.generation;
    if (observed_.target.ok()) {
      evaluate(history);
    } else {
      fail("AbleToScale", "FailedGetScale",
           "the HPA controller was unable to get the target's current scale: ",
           observed_.target.status().message());
    }
    if (!(next_.status == observed_.autoscaler->status))
      unit_.operations.push_back(objects::update_status_of(std::move(next_)));
    if (!unit_.operations.empty()) plan_.units.push_back(std::move(unit_));
    plan_.requeue_after = autoscale_every;
    return std::move(plan_);
  }

 private:
  api::Time now() const { return api::Time::from_unix_ns(to_unix_ns(inputs_.now)); }

  void set(const std::string& type, bool holds, std::string reason, std::string message) {
    using Condition = autoscaling_v2::HorizontalPodAutoscalerCondition;
    auto& conditions = next_.status.conditions;
    auto at = std::ranges::find(conditions, type, &Condition::type);
    auto& condition = at == conditions.end() ? conditions.emplace_back() : *at;
    condition.type = type;
    condition.status = holds ? "True" : "False";
    condition.reason = std::move(reason);
    condition.message = std::move(message);
    condition.lastTransitionTime = now();
    for (const auto& stored : observed_.autoscaler->status.conditions)
      if (stored.type == type && stored.status == condition.status)
        condition.lastTransitionTime = stored.lastTransitionTime;
  }

  // The Event is written only together with a new status, not in every reconcile.
  void fail(const std::string& type, const std::string& reason, const std::string& prefix,
            const std::string& error) {
    set(type, false, reason, prefix + error);
    unit_.reports.push_back({true, reason, error});
  }

  // A target that somebody else has scaled to zero stays there.
  bool has_scaled_to_zero() const {
    for (const auto& condition : next_.status.conditions)
      if (condition.type == "ScaledToZero") return condition.status == "True";
    return false;
  }

  void evaluate(ScaleHistory& history) {
    const int32_t current = observed_.target->replicas;
    const int32_t least = next_.spec.minReplicas.value_or(1);
    next_.status.currentReplicas = next_.status.desiredReplicas = current;
    next_.status.currentMetrics.clear();
    set("AbleToScale", true, "SucceededGetScale",
        "the HPA controller was able to get the target's current scale");
    history.note_size(current);
    if (current == 0 && !has_scaled_to_zero())
      return set("ScalingActive", false, "ScalingDisabled",
                 "scaling is disabled since the replica count of the target is zero");
    if (!observed_.conflicting.empty())
      return fail("ScalingActive", "AmbiguousSelector", "",
                  "the target is also controlled by the HPA " + observed_.conflicting.front());
    if (current > next_.spec.maxReplicas)
      return rescale(next_.spec.maxReplicas, "Current number of replicas above Spec.MaxReplicas");
    if (current < least) return rescale(least, "Current number of replicas below Spec.MinReplicas");
    if (observed_.target->selector.empty())
      return fail("ScalingActive", "InvalidSelector", "",
                  "the HPA target's scale is missing a selector");
    const auto largest = largest_recommendation(current);
    if (!largest) return;
    set("ScalingActive", true, "ValidMetricFound",
        "the HPA was able to successfully calculate a replica count from " + largest->metric);
    const Adjusted stable = history.stabilize(current, largest->replicas);
    set("AbleToScale", true, stable.reason, stable.message);
    const Adjusted limited = history.limit(current, stable.replicas);
    set("ScalingLimited", limited.replicas != stable.replicas, limited.reason, limited.message);
    if (limited.replicas > current) rescale(limited.replicas, largest->metric + " above target");
    if (limited.replicas < current) rescale(limited.replicas, "All metrics below target");
  }

  // While one metric is missing, the others may scale up, but not down.
  std::optional<Recommendation> largest_recommendation(int32_t current) {
    std::optional<Recommendation> largest;
    std::string failed_type, error;
    for (size_t i = 0; i < next_.spec.metrics.size(); ++i) {
      const auto& metric = next_.spec.metrics[i];
      auto one = recommend(next_.spec, metric, observed_.adapter_paths[i], current, observed_.pods,
                           inputs_);
      next_.status.currentMetrics.push_back(one.ok() ? one->status
                                                     : autoscaling_v2::MetricStatus());
      if (one.ok() && (!largest || one->replicas > largest->replicas)) largest = *one;
      if (one.ok() || !error.empty()) continue;
      failed_type = metric.type;
      error = one.status().message();
    }
    if (error.empty() || (largest && largest->replicas >= current)) return largest;
    fail("ScalingActive", "FailedGet" + failed_type + "Metric",
         "the HPA was unable to compute the replica count: ", error);
    return std::nullopt;
  }

  // Returns why admission refused the last attempt to scale.
  Status last_refusal() const {
    for (const auto& refused : inputs_.last.reasons)
      if (refused.why.starts_with(rescale_why) && refused.status.code() != Code::conflict)
        return refused.status;
    return {};
  }

  void rescale(int32_t replicas, const std::string& reason) {
    const AnyObject& target = observed_.target->object;
    if (const Status status = last_refusal(); !status.ok()) {
      inputs_.times->seen("refused");
      return fail("AbleToScale", "FailedUpdateScale",
                  "the HPA controller was unable to update the target scale: ", status.message());
    }
    const std::string size = std::to_string(replicas);
    set("AbleToScale", true, "SucceededRescale",
        "the HPA controller was able to update the target scale to " + size);
    if (replicas == 0)
      set("ScaledToZero", true, "ScaledToZero", "the HPA controller scaled the workload to zero");
    else
      set("ScaledToZero", false, "NotScaledToZero",
          "the HPA controller did not scale the workload to zero");
    next_.status.desiredReplicas = replicas;
    next_.status.lastScaleTime = now();
    unit_.why = std::string(rescale_why) + size + "; reason: " + reason;
    unit_.operations.push_back(scale_to(target, replicas));
    unit_.reports.push_back({false, "SuccessfulRescale", unit_.why});
  }

  const AutoscalerController::Observed& observed_;
  const Inputs& inputs_;
  Autoscaler next_;
  objects::Unit unit_{{}, "update the status", {}};
  objects::Plan plan_;
};

// Returns how long to wait before the next evaluation. Right after a change of size, the samples
// still describe the old number of pods. An autoscaler that was edited does not wait for that.
Duration time_to_wait(const Autoscaler& autoscaler, const Inputs& inputs) {
  WallTime due = inputs.now;
  if (!autoscaler.status.lastScaleTime.is_zero())
    due = inputs.times->began("scaled", wall_of(autoscaler.status.lastScaleTime)) + autoscale_every;
  if (const auto refused = inputs.times->known("refused"))
    due = std::max(due, *refused + autoscale_every);
  if (inputs.usage && !inputs.usage->namespaces.contains(autoscaler.metadata.namespace_))
    return await_samples;
  const bool edited = autoscaler.status.observedGeneration != autoscaler.metadata.generation;
  return edited ? Duration() : due - inputs.now;
}

}  // namespace

AutoscalerController::Observed AutoscalerController::observe(const objects::View& view,
                                                             const ObjectName& object) {
  Observed observed;
  observed.autoscaler = view.get<Autoscaler>(object.namespace_, object.name);
  if (!observed.autoscaler) return observed;
  observed.target = target_of(view, *observed.autoscaler);
  if (!observed.target.ok()) return observed;
  for (const auto& other : view.list<Autoscaler>(object.namespace_)) {
    if (other->metadata.name == object.name || is_terminating(other->metadata) ||
        other->spec.scaleTargetRef.name != observed.autoscaler->spec.scaleTargetRef.name)
      continue;
    const auto theirs = target_of(view, *other);
    if (theirs.ok() && theirs->object.metadata().uid == observed.target->object.metadata().uid)
      observed.conflicting.push_back(other->metadata.name);
  }
  for (const auto& metric : observed.autoscaler->spec.metrics)
    observed.adapter_paths.push_back(
        adapter_path(view, object.namespace_, metric, observed.target->selector));
  const auto selector = schema::LabelSelector::parse(observed.target->selector);
  if (!selector.ok() || selector->empty()) {
    observed.target->selector.clear();
    return observed;
  }
  observed.pods = select_pods(view, object.namespace_, *selector);
  return observed;
}

objects::Plan AutoscalerController::reconcile(const Observed& observed, const Inputs& inputs) {
  if (!observed.autoscaler || is_terminating(observed.autoscaler->metadata)) return {};
  ScaleHistory history(*observed.autoscaler, inputs);
  if (const Duration wait = time_to_wait(*observed.autoscaler, inputs); wait > Duration())
    return {.requeue_after = wait};
  for (const auto& path : observed.adapter_paths)
    if (inputs.usage && path.ok() && !path->empty() && !inputs.usage->readings.contains(*path))
      return {.requeue_after = await_samples};
  inputs.times->forget("refused");
  return Evaluation(observed, inputs).plan(history);
}

}  // namespace shoal::controllers
