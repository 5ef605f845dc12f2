@0xfd61dfc2c73819d7;
# Stateful sets: workloads whose pods have a fixed name and their own volumes.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";
using PersistentVolume = import "/schema/kinds/core/persistent_volume.capnp";
using Pod = import "/schema/kinds/core/pod.capnp";

$Api.package(namespace = "apps", group = "apps", version = "v1",
    openapi = "io.k8s.api.apps.v1");

struct StatefulSet
    $Api.kind(plural = "statefulsets", short = ["sts"], categories = ["all"], behaviour = true,
      status = true,
      scale = (specReplicas = ".spec.replicas", statusReplicas = ".status.replicas",
          selector = ".spec.selector"),
      columns = [
        (name = "Name", format = "name"),
        (name = "Ready", cell = "{.status.readyReplicas}/{.spec.replicas}"),
        (name = "Age"),
        (name = "Containers", priority = 1, cell = ".spec.template.spec.containers.name"),
        (name = "Images", priority = 1, cell = ".spec.template.spec.containers.image")]) {
  # Keeps pods with a stable identity running: each pod has a fixed name (NAME-0, NAME-1, ...), a
  # DNS name of its own and its own volumes, and keeps them when it is replaced.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :StatefulSetSpec $Api.proto(2) $Api.always $Api.listed;
  # The desired state of the StatefulSet.
  status @2 :StatefulSetStatus $Api.proto(3) $Api.always;
  # The most recently observed state of the StatefulSet. It may lag behind by some time. Written by
  # the system.
}

struct StatefulSetSpec {
  # The desired state of a StatefulSet.
  replicas :union $Api.proto(1) $Api.default("1") { unset @0 :Void; value @1 :Int32; }
  # Number of pods that should run. Defaults to 1; 0 stops all pods.
  selector @2 :Meta.LabelSelector $Api.proto(2) $Api.optional $Api.always $Api.required
      $Api.atomic $Api.immutable;
  # Selects the pods that belong to this StatefulSet. It must match the labels of the pod template,
  # and it cannot be changed later.
  template @3 :Pod.PodTemplateSpec $Api.proto(3) $Api.always $Api.listed;
  # Describes the pods that are created. Each pod gets the name of the StatefulSet and its number:
  # web-0, web-1. The only allowed restartPolicy is Always.
  volumeClaimTemplates @4 :List(PersistentVolume.PersistentVolumeClaim) $Api.proto(4)
      $Api.immutable;
  # Volume claims that are created for each pod. A pod finds its own claims again when it is
  # replaced. A claim takes the place of a volume of the same name in the pod template.
  serviceName @5 :Text $Api.proto(5) $Api.always $Api.immutable;
  # Name of the headless Service that gives the pods their DNS names: POD.SERVICE.NAMESPACE.svc. The
  # Service must exist; it is not created by the StatefulSet.
  podManagementPolicy @6 :Text $Api.proto(6) $Api.immutable $Api.default("\"OrderedReady\"")
      $Api.enum(["OrderedReady", "Parallel"]);
  # OrderedReady starts pods one after another, each when the one before it is ready, and stops them
  # in reverse order. Parallel starts and stops them all at once. Defaults to OrderedReady.
  updateStrategy @7 :StatefulSetUpdateStrategy $Api.proto(7) $Api.always;
  # How existing pods are updated when the template changes.
  revisionHistoryLimit :union $Api.proto(8)
      $Api.default("10") { unset @8 :Void; value @9 :Int32; }
  # Number of old versions of the pod template to keep, so that the StatefulSet can be rolled back.
  # Defaults to 10.
  minReadySeconds @10 :Int32 $Api.proto(9);
  # Number of seconds a new pod must be ready, without any container crashing, to count as
  # available. Defaults to 0: a pod is available as soon as it is ready.
  persistentVolumeClaimRetentionPolicy @11 :StatefulSetPersistentVolumeClaimRetentionPolicy
      $Api.proto(10) $Api.default("{}");
  # What happens to the volume claims of pods that are no longer needed. By default they are kept.
  ordinals @12 :StatefulSetOrdinals $Api.proto(11);
  # How the pods are numbered. By default, numbers start at 0.
}

struct StatefulSetUpdateStrategy {
  # How a StatefulSet updates its pods when the template changes.
  type @0 :Text $Api.proto(1) $Api.enum(["OnDelete", "Recreate", "RollingUpdate"])
      $Api.format("open");
  # RollingUpdate replaces pods automatically, from the highest number to the lowest. OnDelete
  # updates a pod only after you have deleted it. Recreate deletes all pods at once. Defaults to
  # RollingUpdate.
  rollingUpdate @1 :RollingUpdateStatefulSetStrategy $Api.proto(2);
  # Settings for the type RollingUpdate.
}

struct RollingUpdateStatefulSetStrategy {
  # Settings for the automatic update of pods.
  partition :union $Api.proto(1) $Api.default("0") { unset @0 :Void; value @1 :Int32; }
  # Only pods with this number or a higher one are updated; the others keep the old template. Use it
  # to try an update on a few pods first. Defaults to 0: all pods are updated.
  maxUnavailable @2 :Api.IntOrString $Api.proto(2) $Api.optional $Api.default("1");
  # How many pods may be unavailable during the update: a number, or a percentage of the desired
  # pods, rounded up. Defaults to 1. It cannot be 0.
}

struct StatefulSetPersistentVolumeClaimRetentionPolicy {
  # What happens to volume claims that were created from volumeClaimTemplates.
  whenDeleted @0 :Text $Api.proto(1) $Api.default("\"Retain\"");
  # What happens to the claims when the StatefulSet is deleted: Retain keeps them, Delete deletes
  # them. Defaults to Retain.
  whenScaled @1 :Text $Api.proto(2) $Api.default("\"Retain\"");
  # What happens to the claims of pods that are removed because replicas was lowered: Retain keeps
  # them, Delete deletes them. Defaults to Retain.
}

struct StatefulSetOrdinals {
  # How the pods of a StatefulSet are numbered.
  start @0 :Int32 $Api.proto(1) $Api.always;
  # Number of the first pod. Defaults to 0. With 5 and 3 replicas, pods are numbered 5, 6 and 7.
}

struct StatefulSetStatus {
  # The most recently observed state of a StatefulSet.
  observedGeneration @0 :Int64 $Api.proto(1) $Api.min(0);
  # The metadata.generation that the controller has acted on. While it is lower than
  # metadata.generation, this status is out of date.
  replicas @1 :Int32 $Api.proto(2) $Api.always $Api.listed $Api.min(0);
  # Number of pods that the controller has created.
  readyReplicas @2 :Int32 $Api.proto(3) $Api.min(0);
  # Number of pods that are ready.
  currentReplicas @3 :Int32 $Api.proto(4) $Api.min(0);
  # Number of pods that were created from the version of the template that currentRevision names.
  updatedReplicas @4 :Int32 $Api.proto(5) $Api.min(0);
  # Number of pods that were created from the version of the template that updateRevision names.
  currentRevision @5 :Text $Api.proto(6);
  # Name of the version of the template from which pods with low numbers were created during an
  # update.
  updateRevision @6 :Text $Api.proto(7);
  # Name of the version of the template to which pods are being updated. It equals currentRevision
  # when no update is running.
  collisionCount :union $Api.proto(9) $Api.min(0) { unset @7 :Void; value @8 :Int32; }
  # Number of times the name of a new ControllerRevision was already taken. The controller uses it
  # to compute a different name.
  conditions @9 :List(StatefulSetCondition) $Api.proto(10) $Api.listMap(["type"])
      $Api.patchMergeKey("type");
  # The latest observations about the StatefulSet, one for each type of condition.
  availableReplicas @10 :Int32 $Api.proto(11) $Api.always $Api.min(0);
  # Number of pods that have been ready for at least minReadySeconds.
}

struct StatefulSetCondition {
  # One observation about a StatefulSet.
  type @0 :Text $Api.proto(1) $Api.always;
  # Type of the condition.
  status @1 :Text $Api.proto(2) $Api.always;
  # Whether the condition holds: True, False or Unknown.
  lastTransitionTime @2 :Api.Time $Api.proto(3) $Api.always;
  # When the status last changed from one value to another.
  reason @3 :Text $Api.proto(4);
  # Reason for the last change, as one word in CamelCase.
  message @4 :Text $Api.proto(5);
  # Details about the last change, for people.
}
