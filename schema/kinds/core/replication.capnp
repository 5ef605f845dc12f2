@0xe11a4e469e668cd9;
# Replication controllers, the predecessors of replica sets, and stored pod templates.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";
using Pod = import "pod.capnp";

$Api.package(namespace = "core", group = "", version = "v1",
    openapi = "io.k8s.api.core.v1");

struct ReplicationController
    $Api.kind(plural = "replicationcontrollers", short = ["rc"], categories = ["all"],
      behaviour = true, status = true, selectable = ["status.replicas"],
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
  # Keeps a number of identical pods running. It is the predecessor of ReplicaSet; use a Deployment
  # for new workloads.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always $Api.format("dns1123-subdomain");
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :ReplicationControllerSpec $Api.proto(2) $Api.always;
  # The desired state of the ReplicationController.
  status @2 :ReplicationControllerStatus $Api.proto(3) $Api.always;
  # The most recently observed state of the ReplicationController. It may lag behind by some time.
  # Written by the system.
}

struct ReplicationControllerSpec {
  # The desired state of a ReplicationController.
  replicas :union $Api.proto(1) $Api.default("1") $Api.min(0) { unset @0 :Void; value @1 :Int32; }
  # Number of pods that should run. Defaults to 1; 0 stops all pods.
  minReadySeconds @2 :Int32 $Api.proto(4) $Api.min(0);
  # Number of seconds a new pod must be ready, without any container crashing, to count as
  # available. Defaults to 0: a pod is available as soon as it is ready.
  selector @3 :List(Api.Entry(Text)) $Api.proto(2) $Api.atomic;
  # Labels of the pods that belong to this ReplicationController. Defaults to the labels of the pod
  # template, which it must match.
  template @4 :Pod.PodTemplateSpec $Api.proto(3);
  # Describes the pods that are created when there are too few. The only allowed restartPolicy is
  # Always.
}

struct ReplicationControllerStatus {
  # The most recently observed state of a ReplicationController.
  replicas @0 :Int32 $Api.proto(1) $Api.always $Api.listed $Api.min(0);
  # Number of pods that match the selector and are not terminating.
  fullyLabeledReplicas @1 :Int32 $Api.proto(2) $Api.min(0);
  # Number of pods that have all labels of the pod template.
  readyReplicas @2 :Int32 $Api.proto(4) $Api.min(0);
  # Number of pods that are ready.
  availableReplicas @3 :Int32 $Api.proto(5) $Api.min(0);
  # Number of pods that have been ready for at least minReadySeconds.
  observedGeneration @4 :Int64 $Api.proto(3) $Api.min(0);
  # The metadata.generation that the controller has acted on. While it is lower than
  # metadata.generation, this status is out of date.
  conditions @5 :List(ReplicationControllerCondition) $Api.proto(6) $Api.listMap(["type"])
      $Api.patchMergeKey("type");
  # The latest observations about the ReplicationController, one for each type of condition.
}

struct ReplicationControllerCondition {
  # One observation about a ReplicationController.
  type @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # ReplicaFailure: pods could not be created or deleted.
  status @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # Whether the condition holds: True, False or Unknown.
  lastTransitionTime @2 :Api.Time $Api.proto(3) $Api.always;
  # When the status last changed from one value to another.
  reason @3 :Text $Api.proto(4);
  # Reason for the last change, as one word in CamelCase.
  message @4 :Text $Api.proto(5);
  # Details about the last change, for people.
}

struct PodTemplate
    $Api.kind(plural = "podtemplates", returnsDeleted = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Containers", cell = ".template.spec.containers.name"),
        (name = "Images", cell = ".template.spec.containers.image"),
        (name = "Pod Labels", cell = ".template.metadata.labels", none = "<none>")]) {
  # A stored description of pods. Nothing is created from it automatically.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  template @1 :Pod.PodTemplateSpec $Api.proto(2) $Api.always;
  # Describes the pods.
}
