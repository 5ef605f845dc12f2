@0xd584c3bc29c84c04;
# Daemon sets, which run one pod on each node, and controller revisions.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";
using Pod = import "/schema/kinds/core/pod.capnp";

$Api.package(namespace = "apps", group = "apps", version = "v1",
    openapi = "io.k8s.api.apps.v1");

struct DaemonSet
    $Api.kind(plural = "daemonsets", short = ["ds"], categories = ["all"], behaviour = true,
      status = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Desired", type = "integer", cell = ".status.desiredNumberScheduled"),
        (name = "Current", type = "integer", cell = ".status.currentNumberScheduled"),
        (name = "Ready", type = "integer", cell = ".status.numberReady"),
        (name = "Up-to-date", type = "integer", cell = ".status.updatedNumberScheduled"),
        (name = "Available", type = "integer", cell = ".status.numberAvailable"),
        (name = "Node Selector", cell = ".spec.template.spec.nodeSelector", none = "<none>"),
        (name = "Age"),
        (name = "Containers", priority = 1, cell = ".spec.template.spec.containers.name"),
        (name = "Images", priority = 1, cell = ".spec.template.spec.containers.image"),
        (name = "Selector", priority = 1, cell = ".spec.selector", none = "<none>")]) {
  # Runs one copy of a pod on every node that matches. Pods are added when nodes join the cluster
  # and removed when nodes leave. Typical uses are log collectors, monitoring agents and storage
  # drivers.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :DaemonSetSpec $Api.proto(2) $Api.always $Api.listed;
  # The desired state of the DaemonSet.
  status @2 :DaemonSetStatus $Api.proto(3) $Api.always;
  # The most recently observed state of the DaemonSet. It may lag behind by some time. Written by
  # the system.
}

struct DaemonSetSpec {
  # The desired state of a DaemonSet.
  selector @0 :Meta.LabelSelector $Api.proto(1) $Api.optional $Api.always $Api.listed $Api.atomic;
  # Selects the pods that belong to this DaemonSet. It must match the labels of the pod template,
  # and it cannot be changed later.
  template @1 :Pod.PodTemplateSpec $Api.proto(2) $Api.always $Api.listed;
  # Describes the pod that runs on each node. Its nodeSelector and affinity decide which nodes get a
  # pod; without them, every node does. The only allowed restartPolicy is Always.
  updateStrategy @2 :DaemonSetUpdateStrategy $Api.proto(3) $Api.always;
  # How existing pods are updated when the template changes.
  minReadySeconds @3 :Int32 $Api.proto(4);
  # Number of seconds a new pod must be ready, without any container crashing, to count as
  # available. Defaults to 0: a pod is available as soon as it is ready.
  revisionHistoryLimit :union $Api.proto(6)
      $Api.default("10") { unset @4 :Void; value @5 :Int32; }
  # Number of old versions of the pod template to keep, so that the DaemonSet can be rolled back.
  # Defaults to 10.
}

struct DaemonSetUpdateStrategy {
  # How a DaemonSet updates its pods when the template changes.
  type @0 :Text $Api.proto(1) $Api.default("\"RollingUpdate\"")
      $Api.enum(["OnDelete", "RollingUpdate"]) $Api.format("open");
  # RollingUpdate replaces pods automatically, a few nodes at a time. OnDelete updates a pod only
  # after you have deleted it. Defaults to RollingUpdate.
  rollingUpdate @1 :RollingUpdateDaemonSet $Api.proto(2);
  # Settings for the type RollingUpdate.
}

struct RollingUpdateDaemonSet {
  # The size of the steps in which a DaemonSet replaces its pods.
  maxUnavailable @0 :Api.IntOrString $Api.proto(1) $Api.optional $Api.default("1");
  # On how many nodes the pod may be unavailable during the update: a number, or a percentage of the
  # nodes, rounded up. Defaults to 1. It cannot be 0 when maxSurge is 0.
  maxSurge @1 :Api.IntOrString $Api.proto(2) $Api.optional $Api.default("0");
  # On how many nodes the new pod may start before the old one stops: a number, or a percentage of
  # the nodes, rounded up. Defaults to 0: the old pod stops first.
}

struct DaemonSetStatus {
  # The most recently observed state of a DaemonSet.
  currentNumberScheduled @0 :Int32 $Api.proto(1) $Api.always $Api.listed $Api.min(0);
  # Number of nodes that run the pod and should.
  numberMisscheduled @1 :Int32 $Api.proto(2) $Api.always $Api.listed $Api.min(0);
  # Number of nodes that run the pod but should not.
  desiredNumberScheduled @2 :Int32 $Api.proto(3) $Api.always $Api.listed $Api.min(0);
  # Number of nodes that should run the pod.
  numberReady @3 :Int32 $Api.proto(4) $Api.always $Api.listed $Api.min(0);
  # Number of nodes that should run the pod and on which it is ready.
  observedGeneration @4 :Int64 $Api.proto(5) $Api.min(0);
  # The metadata.generation that the controller has acted on. While it is lower than
  # metadata.generation, this status is out of date.
  updatedNumberScheduled @5 :Int32 $Api.proto(6) $Api.min(0);
  # Number of nodes that run a pod made from the current template.
  numberAvailable @6 :Int32 $Api.proto(7) $Api.min(0);
  # Number of nodes on which the pod has been ready for at least minReadySeconds.
  numberUnavailable @7 :Int32 $Api.proto(8) $Api.min(0);
  # Number of nodes that should run the pod and on which it is not available.
  collisionCount :union $Api.proto(9) $Api.min(0) { unset @8 :Void; value @9 :Int32; }
  # Number of times the name of a new ControllerRevision was already taken. The controller uses it
  # to compute a different name.
  conditions @10 :List(DaemonSetCondition) $Api.proto(10) $Api.listMap(["type"])
      $Api.patchMergeKey("type");
  # The latest observations about the DaemonSet, one for each type of condition.
}

struct DaemonSetCondition {
  # One observation about a DaemonSet.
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

struct ControllerRevision
    $Api.kind(plural = "controllerrevisions", generation = false, adoptable = true,
      behaviour = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Controller", doc = "The controller that the version belongs to."),
        (name = "Revision", cell = ".revision"),
        (name = "Age")]) {
  # A stored version of a controller's settings, for example of the pod template of a StatefulSet or
  # DaemonSet. Controllers use it for updates and rollbacks. Its data cannot be changed after it was
  # created.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  data @1 :Api.Json $Api.proto(2) $Api.always $Api.listed $Api.immutable;
  # The stored settings, in a form that only their controller understands.
  revision @2 :Int64 $Api.proto(3) $Api.always $Api.min(0);
  # Number of the version. A higher number means a newer version.
}
