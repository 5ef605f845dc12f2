@0xe57ec95bd01a3396;
# Jobs, which run pods until they have finished, and cron jobs, which create jobs on a schedule.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";
using Pod = import "/schema/kinds/core/pod.capnp";
using Reference = import "/schema/kinds/core/reference.capnp";
using SchedulingAlpha = import "/schema/kinds/scheduling/scheduling_alpha.capnp";

$Api.package(namespace = "batch", group = "batch", version = "v1",
    openapi = "io.k8s.api.batch.v1");

struct CronJob
    $Api.kind(plural = "cronjobs", short = ["cj"], categories = ["all"], behaviour = true,
      status = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Schedule", cell = ".spec.schedule"),
        (name = "Timezone", cell = ".spec.timeZone", none = "<none>"),
        (name = "Suspend", type = "boolean", cell = "{.spec.suspend}"),
        (name = "Active", type = "integer", cell = ".status.active", count = true),
        (name = "Last Schedule", cell = ".status.lastScheduleTime", none = "<none>"),
        (name = "Age"),
        (name = "Containers", priority = 1,
          cell = ".spec.jobTemplate.spec.template.spec.containers.name"),
        (name = "Images", priority = 1,
          cell = ".spec.jobTemplate.spec.template.spec.containers.image"),
        (name = "Selector", priority = 1, cell = ".spec.jobTemplate.spec.selector",
          none = "<none>")]) {
  # Creates Jobs on a schedule, like a line of a crontab.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :CronJobSpec $Api.proto(2) $Api.always $Api.listed;
  # The desired behaviour: the schedule and the Job to create.
  status @2 :CronJobStatus $Api.proto(3) $Api.always;
  # Running Jobs and the times of the latest runs. Written by the system.
}

struct CronJobSpec {
  # When a CronJob creates Jobs, and what they look like.
  schedule @0 :Text $Api.proto(1) $Api.always $Api.required;
  # When to create Jobs, in cron format: minute, hour, day of the month, month, day of the week.
  # `*/5 * * * *` means every five minutes; `@daily`, `@hourly` and `@every 90m` work, too.
  timeZone @1 :Text $Api.proto(8) $Api.optional;
  # Time zone of the schedule, for example Europe/Berlin. Defaults to UTC.
  startingDeadlineSeconds :union $Api.proto(2) $Api.min(0) { unset @2 :Void; value @3 :Int64; }
  # Number of seconds after the scheduled time within which a Job may still be started if that was
  # missed. Later, the run is skipped and counts as failed. Unset means no limit.
  concurrencyPolicy @4 :Text $Api.proto(3) $Api.default("\"Allow\"")
      $Api.enum(["Allow", "Forbid", "Replace"]);
  # What to do when a run is due while the last one is still active. Allow starts both, Forbid skips
  # the new one, Replace stops the old one. Defaults to Allow.
  suspend :union $Api.proto(4) $Api.default("false") { unset @5 :Void; value @6 :Bool; }
  # Whether no more Jobs are created. Jobs that have started are not affected. Defaults to false.
  jobTemplate @7 :JobTemplateSpec $Api.proto(5) $Api.always $Api.listed;
  # The Job to create.
  successfulJobsHistoryLimit :union $Api.proto(6) $Api.min(0)
      $Api.default("3") { unset @8 :Void; value @9 :Int32; }
  # Number of finished Jobs to keep. Defaults to 3.
  failedJobsHistoryLimit :union $Api.proto(7) $Api.min(0)
      $Api.default("1") { unset @10 :Void; value @11 :Int32; }
  # Number of failed Jobs to keep. Defaults to 1.
}

struct JobTemplateSpec {
  # Describes the Jobs that a CronJob creates.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Labels and annotations of the created Jobs.
  spec @1 :JobSpec $Api.proto(2) $Api.always;
  # The desired behaviour of the created Jobs.
}

struct JobSpec {
  # How a Job runs its pods, and when it counts as finished.
  parallelism :union $Api.proto(1) $Api.min(0) { unset @0 :Void; value @1 :Int32; }
  # Highest number of pods that may run at the same time. Defaults to 1; 0 pauses the Job.
  completions :union $Api.proto(2) $Api.min(0) { unset @2 :Void; value @3 :Int32; }
  # Number of pods that must finish successfully. Defaults to 1. If it is unset while parallelism is
  # set, the Job is finished as soon as any pod succeeds and all pods have stopped.
  activeDeadlineSeconds :union $Api.proto(3) $Api.min(0) { unset @4 :Void; value @5 :Int64; }
  # Number of seconds that the Job may run, counted from its start, before the system stops its pods
  # and marks it as failed. Unset means no limit. While the Job is suspended, the time does not
  # count.
  podFailurePolicy @6 :PodFailurePolicy $Api.proto(11);
  # Rules for failed pods, based on exit codes and pod conditions. A rule can fail the Job at once,
  # or ignore a failure. Without a matching rule, a failure counts towards backoffLimit. Requires
  # restartPolicy Never.
  successPolicy @7 :SuccessPolicy $Api.proto(16);
  # When an indexed Job counts as successful before all indexes have succeeded. By default, all must
  # succeed.
  backoffLimit :union $Api.proto(7) $Api.min(0) { unset @8 :Void; value @9 :Int32; }
  # Number of retries after which the Job is marked as failed. Defaults to 6, or to no limit when
  # backoffLimitPerIndex is set.
  backoffLimitPerIndex :union $Api.proto(12) $Api.min(0) { unset @10 :Void; value @11 :Int32; }
  # Number of retries for each index of an indexed Job. An index that exceeds it counts as failed
  # while the others continue. Cannot be changed.
  maxFailedIndexes :union $Api.proto(13) $Api.min(0) { unset @12 :Void; value @13 :Int32; }
  # Number of failed indexes after which the whole Job is marked as failed. Unset means that the Job
  # continues until all indexes have finished. Only allowed with backoffLimitPerIndex.
  selector @14 :Meta.LabelSelector $Api.proto(4) $Api.atomic;
  # Selects the pods that belong to the Job. Normally set by the system; leave it unset.
  manualSelector :union $Api.proto(5) { unset @15 :Void; value @16 :Bool; }
  # Whether you choose the labels and the selector yourself. A selector that also matches pods of
  # other Jobs breaks both. Defaults to false: the system generates unique ones.
  template @17 :Pod.PodTemplateSpec $Api.proto(6) $Api.always $Api.listed;
  # Describes the pods that are created. The only allowed restartPolicy values are Never and
  # OnFailure.
  ttlSecondsAfterFinished :union $Api.proto(8) $Api.min(0) { unset @18 :Void; value @19 :Int32; }
  # Number of seconds after which the finished Job, with its pods, is deleted automatically. 0
  # deletes it at once. By default it is kept.
  completionMode @20 :Text $Api.proto(9) $Api.optional
      $Api.enum(["Indexed", "NonIndexed"]);
  # NonIndexed: all pods are alike, and completions of them must succeed. Indexed: each pod gets a
  # number from 0 to completions-1 (in the environment variable JOB_COMPLETION_INDEX), and one pod
  # must succeed for each number. Defaults to NonIndexed.
  suspend :union $Api.proto(10) { unset @21 :Void; value @22 :Bool; }
  # Whether the Job is suspended: its running pods are deleted, and no new ones are created until it
  # is resumed. Defaults to false.
  podReplacementPolicy @23 :Text $Api.proto(14) $Api.optional
      $Api.enum(["Failed", "TerminatingOrFailed"]);
  # When a replacement for a pod is created. TerminatingOrFailed: as soon as the pod is terminating
  # or has failed. Failed: only after it has stopped. Defaults to TerminatingOrFailed, or to Failed
  # when podFailurePolicy is set.
  managedBy @24 :Text $Api.proto(15) $Api.optional;
  # Name of the controller that manages the Job. If it is set to anything but
  # kubernetes.io/job-controller, the built-in controller ignores the Job. Cannot be changed.
  scheduling @25 :JobSchedulingConfiguration $Api.proto(17);
  # How the pods of the Job are scheduled as a group.
}

struct PodFailurePolicy {
  # Rules for failed pods of a Job.
  rules @0 :List(PodFailurePolicyRule) $Api.proto(1) $Api.always $Api.listed;
  # The rules, tried in order; the first that matches a failed pod decides. At most 20.
}

struct PodFailurePolicyRule {
  # What to do with a failed pod that matches. Exactly one of onExitCodes and onPodConditions must
  # be set.
  action @0 :Text $Api.proto(1) $Api.always $Api.required
      $Api.enum(["Count", "FailIndex", "FailJob", "Ignore"]);
  # FailJob marks the Job as failed and stops all pods. FailIndex marks the index as failed. Ignore
  # replaces the pod without counting the failure. Count handles the failure as usual.
  onExitCodes @1 :PodFailurePolicyOnExitCodesRequirement $Api.proto(2);
  # Matches pods by the exit codes of their containers.
  onPodConditions @2 :List(PodFailurePolicyOnPodConditionsPattern) $Api.proto(3);
  # Matches pods by their conditions, for example DisruptionTarget. At most 20.
}

struct PodFailurePolicyOnExitCodesRequirement {
  # Matches a failed pod by the exit codes of its containers.
  containerName @0 :Text $Api.proto(1) $Api.optional;
  # Name of the container whose exit code is checked. By default, any container may match.
  operator @1 :Text $Api.proto(2) $Api.always $Api.required $Api.enum(["In", "NotIn"]);
  # In matches when an exit code is one of the values; NotIn matches when an exit code other than 0
  # is none of them.
  values @2 :List(Int32) $Api.proto(3) $Api.always $Api.listed $Api.set;
  # The exit codes to compare with: at most 255, without duplicates. 0 is not allowed with In.
}

struct PodFailurePolicyOnPodConditionsPattern {
  # Matches a failed pod by one of its conditions.
  type @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Type of the condition that must be present.
  status @1 :Text $Api.proto(2) $Api.always $Api.default("\"True\"");
  # Status that the condition must have. Defaults to True.
}

struct SuccessPolicy {
  # When an indexed Job counts as successful before all indexes have succeeded.
  rules @0 :List(SuccessPolicyRule) $Api.proto(1) $Api.always $Api.listed;
  # The rules, tried in order. As soon as one is met, the Job is successful and its remaining pods
  # are stopped. At most 20.
}

struct SuccessPolicyRule {
  # Which indexes must succeed. With both fields, the given number out of the given indexes.
  succeededIndexes @0 :Text $Api.proto(1) $Api.optional;
  # Indexes that must succeed, as numbers and ranges: 1,3-5,7. By default, any index counts.
  succeededCount :union $Api.proto(2) { unset @1 :Void; value @2 :Int32; }
  # Number of indexes that must succeed. By default, all of succeededIndexes.
}

struct JobSchedulingConfiguration {
  # How the pods of a Job are scheduled as a group.
  schedulingPolicy @0 :SchedulingAlpha.WorkloadPodGroupSchedulingPolicy $Api.proto(1);
  # Whether pods are scheduled one by one or only all together.
  schedulingConstraints @1 :SchedulingAlpha.WorkloadPodGroupSchedulingConstraints $Api.proto(2)
      $Api.immutable;
  # Where the pods of the group may be placed relative to each other.
  disruptionMode @2 :SchedulingAlpha.WorkloadPodGroupDisruptionMode $Api.proto(3) $Api.immutable;
  # Whether pods of the group may be evicted one by one or only all together.
  resourceClaims @3 :List(SchedulingAlpha.WorkloadPodGroupResourceClaim) $Api.proto(4)
      $Api.listMap(["name"]) $Api.patchMergeKey("name") $Api.immutable $Api.max(4);
  # Resource claims that all pods of the group share. At most 4.
}

struct CronJobStatus {
  # The current state of a CronJob.
  active @0 :List(Reference.ObjectReference) $Api.proto(1);
  # The Jobs that are running now.
  lastScheduleTime @1 :Api.Time $Api.proto(4) $Api.optional;
  # When a Job was last created on schedule.
  lastSuccessfulTime @2 :Api.Time $Api.proto(5) $Api.optional;
  # When a Job last finished successfully.
}

struct Job
    $Api.kind(plural = "jobs", categories = ["all"], behaviour = true, status = true,
      selectable = ["status.successful"],
      columns = [
        (name = "Name", format = "name"),
        (name = "Status", doc = "Running, Complete, Failed, Suspended or Terminating."),
        (name = "Completions",
          doc = "Number of pods that have succeeded, and of those that must."),
        (name = "Duration", doc = "How long the Job has run or did run."),
        (name = "Age"),
        (name = "Containers", priority = 1, cell = ".spec.template.spec.containers.name"),
        (name = "Images", priority = 1, cell = ".spec.template.spec.containers.image"),
        (name = "Selector", priority = 1, cell = ".spec.selector", none = "<none>")]) {
  # Runs pods until a given number of them have finished successfully. Pods that fail are replaced,
  # up to a limit.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :JobSpec $Api.proto(2) $Api.always;
  # The desired behaviour of the Job.
  status @2 :JobStatus $Api.proto(3) $Api.always;
  # The current progress of the Job. Written by the system.
}

struct JobStatus {
  # The progress of a Job.
  conditions @0 :List(JobCondition) $Api.proto(1) $Api.patchMergeKey("type");
  # The latest observations about the Job. A finished Job has a condition of type Complete or
  # Failed.
  startTime @1 :Api.Time $Api.proto(2) $Api.optional;
  # When the controller started to work on the Job. It is reset each time a suspended Job is
  # resumed.
  completionTime @2 :Api.Time $Api.proto(3) $Api.optional;
  # When the Job finished successfully. Unset while it runs and when it has failed.
  active @3 :Int32 $Api.proto(4) $Api.min(0);
  # Number of pods that are pending or running, without those that are terminating.
  succeeded @4 :Int32 $Api.proto(5) $Api.min(0);
  # Number of pods that finished successfully.
  failed @5 :Int32 $Api.proto(6) $Api.min(0);
  # Number of pods that failed.
  terminating :union $Api.proto(11) $Api.min(0) { unset @6 :Void; value @7 :Int32; }
  # Number of pods that are terminating and have not stopped yet.
  completedIndexes @8 :Text $Api.proto(7);
  # Indexes of an indexed Job that have succeeded, as numbers and ranges: 1,3-5,7.
  failedIndexes @9 :Text $Api.proto(10) $Api.optional;
  # Indexes of an indexed Job that have failed for good, as numbers and ranges. Only set when
  # backoffLimitPerIndex is.
  uncountedTerminatedPods @10 :UncountedTerminatedPods $Api.proto(8);
  # Pods that have finished but are not yet included in succeeded and failed. Used by the controller
  # to count each pod exactly once.
  ready :union $Api.proto(9) $Api.min(0) { unset @11 :Void; value @12 :Int32; }
  # Number of active pods that are ready.
}

struct JobCondition {
  # One observation about a Job.
  type @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Complete: the Job has finished successfully. Failed: it has failed. Suspended: it is suspended.
  # SuccessCriteriaMet and FailureTarget: the result is known, and remaining pods are being stopped.
  status @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # Whether the condition holds: True, False or Unknown.
  lastProbeTime @2 :Api.Time $Api.proto(3) $Api.always;
  # When the condition was last checked.
  lastTransitionTime @3 :Api.Time $Api.proto(4) $Api.always;
  # When the status last changed from one value to another.
  reason @4 :Text $Api.proto(5);
  # Reason for the last change, as one word in CamelCase.
  message @5 :Text $Api.proto(6);
  # Details about the last change, for people.
}

struct UncountedTerminatedPods {
  # Pods of a Job that have finished but are not counted yet.
  succeeded @0 :List(Text) $Api.proto(1) $Api.set;
  # UIDs of pods that succeeded.
  failed @1 :List(Text) $Api.proto(2) $Api.set;
  # UIDs of pods that failed.
}
