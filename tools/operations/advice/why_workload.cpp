// Diagnoses a Deployment, StatefulSet, DaemonSet or Job that lacks the pods that it should have.

#include "actors/controllers/job/job_pods.hpp"
#include "actors/controllers/statefulset/identity.hpp"
#include "tools/operations/advice/why_parts.hpp"

namespace shoal::advice {
namespace {

using PodList = std::vector<objects::Typed<core::Pod>>;

// Each diagnosis of a pod may run the scheduler.
constexpr size_t diagnosed_pods_max = 10;

Diagnosis with_state(std::string state, Diagnosis diagnosis) {
  diagnosis.details.insert(diagnosis.details.begin(), std::move(state));
  return diagnosis;
}

Diagnosis refused_creation(const std::string& error) {
  if (mentions(error, "exceeded quota"))
    return {
        "QuotaExhausted",
        "a quota of the namespace is exhausted",
        {"Raise the quota, lower the requests, or delete other objects: kubectl describe quota"},
        {error}};
  if (mentions(error, "not found") || mentions(error, "was found"))
    return {"DependencyNotReady",
            "a dependency of its pods is missing",
            {"Create it, or correct the pod template."},
            {error}};
  return {"CreationRefused",
          "the API refuses its pods",
          {"Correct the pod template, or the policy that refuses it."},
          {error}};
}

// Returns the most frequent problem of the newest pods. Starting and stopping count least.
std::optional<Diagnosis> common_problem(const objects::View& view, PodList pods) {
  std::erase_if(pods, [](const auto& pod) {
    return pod->status.phase == "Succeeded" ||
           (controllers::is_active(*pod) && controllers::is_ready(*pod));
  });
  std::ranges::stable_sort(pods, std::greater(), [](const auto& pod) {
    return std::pair(controllers::is_active(*pod), pod->metadata.creationTimestamp.unix_s());
  });
  if (pods.empty()) return std::nullopt;
  pods.resize(std::min(pods.size(), diagnosed_pods_max));
  std::vector<Diagnosis> all;
  for (const auto& pod : pods) {
    const std::string& name = pod->metadata.name;
    auto& summary = all.emplace_back(found_in("pod/" + name, first_cause(view, *pod))).summary;
    // In the first line, "it" would mean the owner.
    if (summary.starts_with("it ")) summary.replace(0, 2, "pod " + name);
    if (summary.starts_with("its ")) summary.replace(0, 3, "pod " + name + "'s");
  }
  return std::ranges::max(all, {}, [&](const Diagnosis& one) {
    const bool passes = one.cause == "Starting" || one.cause == "Terminating";
    return passes ? 0 : std::ranges::count(all, one.cause, &Diagnosis::cause);
  });
}

Diagnosis in_progress() {
  return {"Progressing", "its controller is still working on it"};
}

Diagnosis deployment_problem(const objects::View& view, const apps::Deployment& deployment) {
  PodList pods;
  for (const auto& set : view.owned_by<apps::ReplicaSet>(deployment.metadata)) {
    if (auto quarantined = why_quarantined(*set))
      return found_in("replicaset/" + set->metadata.name, std::move(*quarantined));
    for (const auto& condition : set->status.conditions)
      if (condition.type == "ReplicaFailure") return refused_creation(condition.message);
    for (auto& pod : view.owned_by<core::Pod>(set->metadata))
      if (!controllers::is_finished(*pod) || set->status.replicas < set->spec.replicas)
        pods.push_back(std::move(pod));
  }
  const auto& status = deployment.status;
  const int32_t wanted = deployment.spec.replicas.value_or(1);
  const bool complete = status.observedGeneration >= deployment.metadata.generation &&
                        status.replicas == wanted && status.updatedReplicas == wanted &&
                        status.availableReplicas == wanted;
  if (complete)
    std::erase_if(pods, [](const auto& pod) { return controllers::is_terminating(pod->metadata); });
  if (auto problem = common_problem(view, std::move(pods))) return *problem;
  if (complete) return healthy("it is available and up to date");
  if (deployment.spec.paused)
    return {"Paused",
            "its rollout is paused",
            {fmt::format("kubectl rollout resume -n {} deployment/{}",
                         deployment.metadata.namespace_, deployment.metadata.name)}};
  const auto error = last_event(view, deployment.metadata, "FailedCreate");
  return error.empty() || status.updatedReplicas > 0 ? in_progress() : refused_creation(error);
}

// `wanted` pods should be available, of which `updated` have the current template.
Diagnosis settled(const std::string& strategy, int32_t updated, int32_t wanted) {
  Diagnosis diagnosis = healthy("it is available");
  if (strategy == "OnDelete" && updated < wanted)
    diagnosis.details.push_back(
        "With the strategy OnDelete, pods are updated when you delete them.");
  return diagnosis;
}

std::optional<Diagnosis> taken_name(const objects::View& view, const apps::StatefulSet& set) {
  for (const auto& pod : view.list<core::Pod>(set.metadata.namespace_)) {
    const std::string& name = pod->metadata.name;
    const auto ordinal = controllers::ordinal_of(set, name);
    if (!ordinal || !controllers::wanted_ordinals(set).contain(*ordinal) ||
        controllers::controlled_by(pod->metadata, set.metadata.uid))
      continue;
    if (controllers::is_terminating(pod->metadata)) {
      auto diagnosis = found_in("pod/" + name, why_terminating(pod->metadata));
      diagnosis.summary = "it waits until an earlier pod " + name + " is gone";
      return diagnosis;
    }
    return Diagnosis{"CreationRefused",
                     "the name " + name + " is taken by a pod that does not belong to it",
                     {"Delete this pod, or choose another name for the StatefulSet."}};
  }
  return std::nullopt;
}

Diagnosis set_problem(const objects::View& view, const apps::StatefulSet& set) {
  const PodList pods = view.owned_by<core::Pod>(set.metadata);
  const int32_t wanted = set.spec.replicas.value_or(1);
  if (auto problem = common_problem(view, pods)) {
    if (set.spec.podManagementPolicy != "Parallel" && std::ssize(pods) < wanted)
      problem->details.push_back("The next pods are created when this one is ready.");
    for (const auto& pod : pods) {
      const auto* revision = pod->metadata.labels.get("controller-revision-hash");
      if ("pod/" + pod->metadata.name == problem->path.front() && revision &&
          *revision != set.status.updateRevision)
        problem->fixes.push_back(
            "The pod has an older template. Delete it to apply the current one.");
    }
    return *problem;
  }
  if (auto problem = taken_name(view, set)) return *problem;
  const auto error = last_event(view, set.metadata, "FailedCreate");
  if (std::ssize(pods) < wanted && !error.empty()) return refused_creation(error);
  const bool complete = set.status.observedGeneration >= set.metadata.generation &&
                        set.status.availableReplicas == wanted;
  if (!complete) return in_progress();
  return settled(set.spec.updateStrategy.type, set.status.updatedReplicas, wanted);
}

Diagnosis daemon_problem(const objects::View& view, const apps::DaemonSet& set) {
  if (auto problem = common_problem(view, view.owned_by<core::Pod>(set.metadata))) return *problem;
  const auto& status = set.status;
  const int32_t wanted = status.desiredNumberScheduled;
  const auto error = last_event(view, set.metadata, "FailedCreate");
  if (status.currentNumberScheduled < wanted && !error.empty()) return refused_creation(error);
  if (status.observedGeneration < set.metadata.generation || status.numberAvailable < wanted)
    return in_progress();
  if (wanted == 0)
    return {"NodeSelector",
            "no node matches its node selector, affinity and tolerations",
            {"Compare its pod template with the labels and taints of the nodes."}};
  return settled(set.spec.updateStrategy.type, status.updatedNumberScheduled, wanted);
}

Diagnosis job_problem(const objects::View& view, const batch::Job& job) {
  PodList pods = view.owned_by<core::Pod>(job.metadata);
  for (const auto& condition : job.status.conditions) {
    if (condition.status != "True") continue;
    if (condition.type == "Complete") return healthy("it has completed");
    if (condition.type != "Failed") continue;
    if (condition.reason == "DeadlineExceeded")
      return {"Failed",
              "it has exceeded its deadline",
              {"Create the Job again with a larger activeDeadlineSeconds."}};
    auto problem = common_problem(view, pods).value_or(Diagnosis{"Failed", "it has failed"});
    problem.fixes.push_back("Create the Job again; a failed Job is not retried.");
    return with_state(condition.message, std::move(problem));
  }
  if (job.spec.suspend == true)
    return {"Paused", "it is suspended", {"Set spec.suspend to false."}};
  if (controllers::is_managed_elsewhere(job))
    return {"Progressing",
            "the controller " + *job.spec.managedBy + " manages it",
            {"If this lasts, check that this controller runs."}};
  if (job.spec.parallelism == 0)
    return {"Paused", "its parallelism is 0", {"Raise spec.parallelism."}};
  if (job.status.active > 0)
    std::erase_if(pods, [](const auto& pod) { return !controllers::is_active(*pod); });
  if (auto problem = common_problem(view, std::move(pods))) return *problem;
  const int32_t wanted = std::min(job.spec.parallelism.value_or(1),
                                  job.spec.completions.value_or(INT32_MAX) - job.status.succeeded);
  const auto error = last_event(view, job.metadata, "FailedCreate");
  if (job.status.active < wanted && !error.empty()) return refused_creation(error);
  return job.status.active > 0 ? healthy("it is running") : in_progress();
}

}  // namespace

Diagnosis why(const objects::View& view, const apps::Deployment& deployment) {
  if (controllers::is_terminating(deployment.metadata)) return why_terminating(deployment.metadata);
  auto diagnosis = deployment_problem(view, deployment);
  if (const auto* rollback = deployment.metadata.annotations.get("shoal.dev/last-rollback"))
    diagnosis.details.push_back("Last rollback: " + *rollback);
  return with_state(
      fmt::format("Replicas: {} desired, {} up to date, {} available.",
                  deployment.spec.replicas.value_or(1), deployment.status.updatedReplicas,
                  deployment.status.availableReplicas),
      std::move(diagnosis));
}

Diagnosis why(const objects::View& view, const apps::StatefulSet& set) {
  if (controllers::is_terminating(set.metadata)) return why_terminating(set.metadata);
  return with_state(fmt::format("Replicas: {} desired, {} up to date, {} available.",
                                set.spec.replicas.value_or(1), set.status.updatedReplicas,
                                set.status.availableReplicas),
                    set_problem(view, set));
}

Diagnosis why(const objects::View& view, const apps::DaemonSet& set) {
  if (controllers::is_terminating(set.metadata)) return why_terminating(set.metadata);
  return with_state(fmt::format("Pods: {} desired, {} up to date, {} available.",
                                set.status.desiredNumberScheduled,
                                set.status.updatedNumberScheduled, set.status.numberAvailable),
                    daemon_problem(view, set));
}

Diagnosis why(const objects::View& view, const batch::Job& job) {
  if (controllers::is_terminating(job.metadata)) return why_terminating(job.metadata);
  return with_state(fmt::format("Pods: {} active, {} succeeded, {} failed.", job.status.active,
                                job.status.succeeded, job.status.failed),
                    job_problem(view, job));
}

}  // namespace shoal::advice
