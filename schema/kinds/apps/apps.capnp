@0xe9ddf788935e0765;
# Deployments and replica sets: workloads that keep a number of identical pods running.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";
using Pod = import "/schema/kinds/core/pod.capnp";

$Api.package(namespace = "apps", group = "apps", version = "v1",
    openapi = "io.k8s.api.apps.v1");

struct Deployment
    $Api.kind(plural = "deployments", short = ["deploy"], categories = ["all"], behaviour = true,
      status = true,
      scale = (specReplicas = ".spec.replicas", statusReplicas = ".status.replicas",
          selector = ".spec.selector"),
      columns = [
        (name = "Name", format = "name"),
        (name = "Ready", cell = "{.status.readyReplicas}/{.spec.replicas}"),
        (name = "Up-to-date", cell = ".status.updatedReplicas"),
        (name = "Available", cell = ".status.availableReplicas"),
        (name = "Age"),
        (name = "Containers", priority = 1, cell = ".spec.template.spec.containers.name"),
        (name = "Images", priority = 1, cell = ".spec.template.spec.containers.image"),
        (name = "Selector", priority = 1, cell = ".spec.selector", none = "<none>")]) {
  # Keeps a number of identical pods running and updates them in steps when the pod template
  # changes. Each version of the template gets a ReplicaSet of its own, which makes it possible to
  # roll back.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :DeploymentSpec $Api.proto(2) $Api.always $Api.listed;
  # The desired state of the Deployment.
  status @2 :DeploymentStatus $Api.proto(3) $Api.always;
  # The most recently observed state of the Deployment. Written by the system.
}

struct DeploymentSpec {
  # The desired state of a Deployment.
  replicas :union $Api.proto(1) $Api.default("1") $Api.min(0) { unset @0 :Void; value @1 :Int32; }
  # Number of pods that should run. Defaults to 1; 0 stops all pods.
  selector @2 :Meta.LabelSelector $Api.proto(2) $Api.optional $Api.always $Api.required
      $Api.immutable $Api.atomic;
  # Selects the pods that belong to this Deployment. It must match the labels of the pod template,
  # and it cannot be changed later.
  template @3 :Pod.PodTemplateSpec $Api.proto(3) $Api.always $Api.listed;
  # Describes the pods that are created. The only allowed restartPolicy is Always.
  strategy @4 :DeploymentStrategy $Api.proto(4) $Api.always $Api.retainKeys;
  # How old pods are replaced by new ones when the template changes.
  minReadySeconds @5 :Int32 $Api.proto(5) $Api.min(0);
  # Number of seconds a new pod must be ready, without any container crashing, to count as
  # available. Defaults to 0: a pod is available as soon as it is ready.
  revisionHistoryLimit :union $Api.proto(6)
      $Api.default("10") $Api.min(0) { unset @6 :Void; value @7 :Int32; }
  # Number of old ReplicaSets to keep, so that the Deployment can be rolled back to them. Defaults
  # to 10; with 0, no rollback is possible.
  paused @8 :Bool $Api.proto(7);
  # Whether changes of the pod template are held back. Scaling still works while a Deployment is
  # paused. Defaults to false.
  progressDeadlineSeconds :union $Api.proto(9)
      $Api.default("600") $Api.min(0) { unset @9 :Void; value @10 :Int32; }
  # Number of seconds without progress after which the Deployment is reported as failed, with the
  # reason ProgressDeadlineExceeded in its conditions. The controller keeps trying. Defaults to 600.
}

struct DeploymentStrategy {
  # How old pods are replaced by new ones.
  type @0 :Text $Api.proto(1) $Api.default("\"RollingUpdate\"");
  # RollingUpdate replaces pods in steps, so that the service stays available. Recreate stops all
  # old pods before it starts new ones. Defaults to RollingUpdate.
  rollingUpdate @1 :RollingUpdateDeployment $Api.proto(2);
  # The size of the steps. Only allowed when type is RollingUpdate.
}

struct RollingUpdateDeployment {
  # The size of the steps in which a Deployment replaces its pods.
  maxUnavailable @0 :Api.IntOrString $Api.proto(1) $Api.optional $Api.default("\"25%\"");
  # How many pods may be unavailable during the update: a number, or a percentage of the desired
  # pods, rounded down. Defaults to 25%. It cannot be 0 when maxSurge is 0.
  maxSurge @1 :Api.IntOrString $Api.proto(2) $Api.optional $Api.default("\"25%\"");
  # How many pods may exist in addition to the desired number during the update: a number, or a
  # percentage of the desired pods, rounded up. Defaults to 25%.
}

struct DeploymentStatus {
  # The most recently observed state of a Deployment.
  observedGeneration @0 :Int64 $Api.proto(1) $Api.min(0);
  # The metadata.generation that the controller has acted on. While it is lower than
  # metadata.generation, this status is out of date.
  replicas @1 :Int32 $Api.proto(2) $Api.min(0);
  # Number of pods that match the selector and are not terminating.
  updatedReplicas @2 :Int32 $Api.proto(3) $Api.min(0);
  # Number of pods that were created from the current pod template.
  readyReplicas @3 :Int32 $Api.proto(7) $Api.min(0);
  # Number of pods that are ready.
  availableReplicas @4 :Int32 $Api.proto(4) $Api.min(0);
  # Number of pods that have been ready for at least minReadySeconds.
  unavailableReplicas @5 :Int32 $Api.proto(5) $Api.min(0);
  # Number of pods that are still missing to reach the desired number of available pods.
  terminatingReplicas :union $Api.proto(9) $Api.min(0) { unset @6 :Void; value @7 :Int32; }
  # Number of pods that are terminating: they have a deletionTimestamp but still exist.
  conditions @8 :List(DeploymentCondition) $Api.proto(6) $Api.listMap(["type"])
      $Api.patchMergeKey("type");
  # The latest observations about the Deployment, one for each type of condition.
  collisionCount :union $Api.proto(8) $Api.min(0) { unset @9 :Void; value @10 :Int32; }
  # Number of times the name of a new ReplicaSet was already taken. The controller uses it to
  # compute a different name.
}

struct DeploymentCondition {
  # One observation about a Deployment.
  type @0 :Text $Api.proto(1) $Api.always;
  # Available: enough pods are available. Progressing: an update is running or has finished.
  # ReplicaFailure: pods could not be created or deleted.
  status @1 :Text $Api.proto(2) $Api.always;
  # Whether the condition holds: True, False or Unknown.
  lastUpdateTime @2 :Api.Time $Api.proto(6) $Api.always;
  # When the condition was last updated.
  lastTransitionTime @3 :Api.Time $Api.proto(7) $Api.always;
  # When the status last changed from one value to another.
  reason @4 :Text $Api.proto(4);
  # Reason for the last change, as one word in CamelCase.
  message @5 :Text $Api.proto(5);
  # Details about the last change, for people.
}

struct ReplicaSet
    $Api.kind(plural = "replicasets", short = ["rs"], categories = ["all"], adoptable = true,
      behaviour = true, status = true,
      scale = (specReplicas = ".spec.replicas", statusReplicas = ".status.replicas",
          selector = ".spec.selector"),
      columns = [
        (name = "Name", format = "name"),
        (name = "Desired", type = "integer", cell = ".spec.replicas"),
        (name = "Current", type = "integer", cell = ".status.replicas"),
        (name = "Ready", type = "integer", cell = ".status.readyReplicas"),
        (name = "Age"),
        (name = "Containers", priority = 1, cell = ".spec.template.spec.containers.name"),
        (name = "Images", priority = 1, cell = ".spec.template.spec.containers.image"),
        (name = "Selector", priority = 1, cell = ".spec.selector", none = "<none>")]) {
  # Keeps a number of identical pods running. Usually created by a Deployment, which also offers
  # updates; create one yourself only if you never update its pods.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :ReplicaSetSpec $Api.proto(2) $Api.always $Api.listed;
  # The desired state of the ReplicaSet.
  status @2 :ReplicaSetStatus $Api.proto(3) $Api.always;
  # The most recently observed state of the ReplicaSet. Written by the system.
}

struct ReplicaSetSpec {
  # The desired state of a ReplicaSet.
  replicas :union $Api.proto(1) $Api.default("1") $Api.min(0) { unset @0 :Void; value @1 :Int32; }
  # Number of pods that should run. Defaults to 1; 0 stops all pods.
  minReadySeconds @2 :Int32 $Api.proto(4) $Api.min(0);
  # Number of seconds a new pod must be ready, without any container crashing, to count as
  # available. Defaults to 0: a pod is available as soon as it is ready.
  selector @3 :Meta.LabelSelector $Api.proto(2) $Api.optional $Api.always $Api.required
      $Api.immutable $Api.atomic;
  # Selects the pods that belong to this ReplicaSet. It must match the labels of the pod template,
  # and it cannot be changed later.
  template @4 :Pod.PodTemplateSpec $Api.proto(3) $Api.always;
  # Describes the pods that are created when there are too few. Changing it does not affect existing
  # pods.
}

struct ReplicaSetStatus {
  # The most recently observed state of a ReplicaSet.
  replicas @0 :Int32 $Api.proto(1) $Api.always $Api.listed $Api.min(0);
  # Number of pods that match the selector and are not terminating.
  fullyLabeledReplicas @1 :Int32 $Api.proto(2) $Api.min(0);
  # Number of pods that have all labels of the pod template.
  readyReplicas @2 :Int32 $Api.proto(4) $Api.min(0);
  # Number of pods that are ready.
  availableReplicas @3 :Int32 $Api.proto(5) $Api.min(0);
  # Number of pods that have been ready for at least minReadySeconds.
  terminatingReplicas :union $Api.proto(7) $Api.min(0) { unset @4 :Void; value @5 :Int32; }
  # Number of pods that are terminating: they have a deletionTimestamp but still exist.
  observedGeneration @6 :Int64 $Api.proto(3) $Api.min(0);
  # The metadata.generation that the controller has acted on. While it is lower than
  # metadata.generation, this status is out of date.
  conditions @7 :List(ReplicaSetCondition) $Api.proto(6) $Api.listMap(["type"])
      $Api.patchMergeKey("type");
  # The latest observations about the ReplicaSet, one for each type of condition.
}

struct ReplicaSetCondition {
  # One observation about a ReplicaSet.
  type @0 :Text $Api.proto(1) $Api.always;
  # ReplicaFailure: pods could not be created or deleted.
  status @1 :Text $Api.proto(2) $Api.always;
  # Whether the condition holds: True, False or Unknown.
  lastTransitionTime @2 :Api.Time $Api.proto(3) $Api.always;
  # When the status last changed from one value to another.
  reason @3 :Text $Api.proto(4);
  # Reason for the last change, as one word in CamelCase.
  message @4 :Text $Api.proto(5);
  # Details about the last change, for people.
}
