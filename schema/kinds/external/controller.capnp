@0x9ec2e7ab3294d91d;
# Controllers that run in their own processes (docs/reference/controllers.md).

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "external", group = "shoal.dev", version = "v1alpha1",
    openapi = "dev.shoal.v1alpha1");

struct Controller
    $Api.kind(plural = "controllers", clusterScoped = true, status = true, behaviour = true,
      nameFormat = "dns1123-label",
      columns = [
        (name = "Name", format = "name"),
        (name = "Kind", cell = ".spec.primary.kind", doc = "The kind that it reconciles."),
        (name = "Status", doc = "Running, or the reason why the controller needs attention."),
        (name = "Active", cell = ".status.active.replica", none = "<none>"),
        (name = "Standbys", type = "integer", doc = "The number of processes that can take over."),
        (name = "Failing", type = "integer", doc = "The number of objects that are failing."),
        (name = "Age"),
        (name = "Node", priority = 1, cell = ".status.active.node", none = "<none>"),
        (name = "Epoch", type = "integer", priority = 1, cell = ".status.epoch"),
        (name = "Reconciles", type = "integer", priority = 1, cell = ".status.reconciles"),
        (name = "Service Account", priority = 1, doc = "The identity of the controller.",
         cell = "{.spec.serviceAccount.namespace}/{.spec.serviceAccount.name}"),
        (name = "Message", priority = 1, doc = "Why the controller needs attention.")]) {
  # Registers a controller that runs in its own process. The program connects to the API of any
  # node. shoal keeps the work queue, calls the active process for each object, and commits its
  # decisions with the permissions of the service account.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata. The name has at most 52 characters.
  spec @1 :ControllerSpec $Api.proto(2) $Api.always;
  # The kinds and the identity of the controller. A change restarts it with a new epoch.
  status @2 :ControllerStatus $Api.proto(3) $Api.always;
  # The processes, the progress and the problems of the controller. Written by the nodes.
}

struct ControllerSpec {
  # Describes a controller.
  primary @0 :ControllerKind $Api.proto(1) $Api.always $Api.listed;
  # The kind whose objects the controller reconciles.
  children @1 :List(ControllerKind) $Api.proto(2) $Api.max(32);
  # The kinds of the objects that the controller creates and owns. At most 32.
  serviceAccount @2 :ControllerAccount $Api.proto(3) $Api.always $Api.listed;
  # Each read and write of the controller is authorized as this service account. Whoever creates or
  # changes the Controller must be allowed to act as the account.
  namespaces @3 :List(Text) $Api.proto(4) $Api.max(256) $Api.set $Api.format("unique");
  # The controller reconciles only the objects in these namespaces. Empty: in all namespaces.
  labelSelector @4 :Text $Api.proto(5);
  # The controller reconciles only the primary objects that match this selector, such as
  # "app=web,tier!=test", and those that have its finalizer. Empty: all objects.
}

struct ControllerKind {
  # Names a built-in kind or the kind of a custom resource.
  apiVersion @0 :Text $Api.proto(1) $Api.always $Api.required;
  # The group and the version, such as apps/v1.
  kind @1 :Text $Api.proto(2) $Api.always $Api.required;
  # The kind, such as Deployment.
  optional @2 :Bool $Api.proto(3);
  # Only for children. While the kind is not defined, the controller works without these children.
  replace @3 :Bool $Api.proto(4);
  # Only for children. A child is deleted and created again if an immutable field must change.
}

struct ControllerAccount {
  # Names a service account.
  namespace @0 :Text $Api.proto(1) $Api.always $Api.required $Api.format("dns1123-label");
  # Namespace of the service account.
  name @1 :Text $Api.proto(2) $Api.always $Api.required $Api.format("dns1123-subdomain");
  # Name of the service account.
}

struct ControllerStatus {
  # State of a controller. The counters start at zero with each active process, and are updated
  # once a second.
  observedGeneration @0 :Int64 $Api.proto(1);
  # The generation of the Controller that the status refers to.
  conditions @1 :List(Meta.Condition) $Api.proto(2) $Api.listMap(["type"])
      $Api.patchMergeKey("type");
  # Ready: a process is active and reconciles objects. Degraded: objects are failing, or the
  # controller fights with another manager. ProgramMatches: the active process describes the same
  # kinds as the spec.
  active @2 :ControllerReplica $Api.proto(3);
  # The process that makes the decisions. Absent if there is none.
  epoch @3 :Int64 $Api.proto(4) $Api.always;
  # The fencing token of the active process, or of the last one. It grows with each takeover.
  standbys @4 :List(ControllerReplica) $Api.proto(5) $Api.max(64);
  # The processes that are connected and can take over.
  reconciles @5 :Int64 $Api.proto(6) $Api.always;
  # The number of finished reconciles.
  writes @6 :Int64 $Api.proto(7) $Api.always;
  # The number of committed writes.
  errors @7 :Int64 $Api.proto(8) $Api.always;
  # The number of reconciles that failed.
  failingCount @8 :Int64 $Api.proto(9) $Api.always;
  # The number of objects whose last reconcile failed.
  failing @9 :List(ControllerFailure) $Api.proto(10) $Api.max(32);
  # The first of these objects, with the reasons.
  fights @10 :List(ControllerFight) $Api.proto(11) $Api.max(32);
  # Fields that the controller and another manager keep changing back.
  endedSessions @11 :List(ControllerSessionEnd) $Api.proto(12) $Api.max(32);
  # The last sessions that ended, newest first.
}

struct ControllerReplica {
  # A process of the controller that is connected to a node.
  replica @0 :Text $Api.proto(1) $Api.always;
  # The name that the process reports: its pod, or its host and process id.
  node @1 :Text $Api.proto(2) $Api.always;
  # The node that it is connected to.
  sdk @2 :Text $Api.proto(3);
  # The library that it uses, such as python/0.1.
  since @3 :Api.Time $Api.proto(4);
  # When it became the active process, or when the standby connected.
}

struct ControllerFailure {
  # A primary object whose last reconcile failed.
  namespace @0 :Text $Api.proto(1);
  # Namespace of the object, if it has one.
  name @1 :Text $Api.proto(2) $Api.always;
  # Name of the object.
  reason @2 :Text $Api.proto(3);
  # The kind of failure, in CamelCase.
  message @3 :Text $Api.proto(4);
  # The failure in words.
  crashes @4 :Int32 $Api.proto(5);
  # The number of sessions in a row that ended while the program worked on the object.
}

struct ControllerFight {
  # A field that the controller and another manager keep changing back.
  namespace @0 :Text $Api.proto(1);
  # Namespace of the primary object, if it has one.
  name @1 :Text $Api.proto(2) $Api.always;
  # Name of the primary object.
  object @2 :Text $Api.proto(3) $Api.always;
  # The object that has the field, such as Deployment default/web.
  field @3 :Text $Api.proto(4) $Api.always;
  # The path of the field, such as .spec.replicas.
  manager @4 :Text $Api.proto(5) $Api.always;
  # The other field manager.
}

struct ControllerSessionEnd {
  # Why the session of a process ended.
  replica @0 :Text $Api.proto(1);
  # The name of the process. Empty if the session ended before the program sent it.
  node @1 :Text $Api.proto(2) $Api.always;
  # The node that it was connected to.
  reason @2 :Text $Api.proto(3) $Api.always;
  # In CamelCase, such as Disconnected, Silent, BadMessage, MessageTooLarge or ProtocolTooNew.
  message @3 :Text $Api.proto(4);
  # The reason in words.
  time @4 :Api.Time $Api.proto(5);
  # When the session ended.
}
