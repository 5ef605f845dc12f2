@0xe3cc09ac484e2e89;
# Namespaces, configuration, identities and events. Its header includes those of all core types.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";
using Node = import "node.capnp";
using Pod = import "pod.capnp";
using Reference = import "reference.capnp";
using Service = import "service.capnp";

$Api.package(namespace = "core", group = "", version = "v1",
    openapi = "io.k8s.api.core.v1");
$Api.includes(["pod", "node", "service", "reference"]);

struct Namespace
    $Api.kind(plural = "namespaces", short = ["ns"], clusterScoped = true,
      verbs = "create,delete,get,list,patch,update,watch", nameFormat = "dns1123-label",
      generation = false, behaviour = true, status = true, selectable = ["status.phase"],
      subresources = [
        (name = "finalize", kind = "Namespace", verbs = "update")],
      columns = [
        (name = "Name", format = "name"),
        (name = "Status", cell = ".status.phase"),
        (name = "Age")]) {
  # A scope for names. Objects of the same kind can have the same name in different namespaces.
  # Deleting a namespace deletes all objects in it.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :NamespaceSpec $Api.proto(2) $Api.always;
  # Settings of the namespace.
  status @2 :NamespaceStatus $Api.proto(3) $Api.always;
  # The current state of the namespace. Written by the system.
}

struct NamespaceSpec {
  # Settings of a namespace.
  finalizers @0 :List(Text) $Api.proto(1);
  # Tasks that must be done before the namespace can be deleted. With kubernetes, which is set by
  # default, all objects in it are deleted first.
}

struct NamespaceStatus {
  # The current state of a namespace.
  phase @0 :Text $Api.proto(1);
  # Active: the namespace can be used. Terminating: it is being deleted.
  conditions @1 :List(NamespaceCondition) $Api.proto(2) $Api.listMap(["type"])
      $Api.patchMergeKey("type");
  # The latest observations about the namespace, for example why it cannot be deleted yet.
}

struct NamespaceCondition {
  # One observation about a namespace.
  type @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Type of the condition, for example NamespaceContentRemaining.
  status @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # Whether the condition holds: True, False or Unknown.
  lastTransitionTime @2 :Api.Time $Api.proto(4) $Api.always;
  # When the status last changed from one value to another.
  reason @3 :Text $Api.proto(5);
  # Reason for the last change, as one word in CamelCase.
  message @4 :Text $Api.proto(6);
  # Details about the last change, for people.
}

struct ConfigMap
    $Api.kind(plural = "configmaps", short = ["cm"], generation = false, behaviour = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Data", doc = "Number of keys."),
        (name = "Age")]) {
  # Configuration for pods, as keys and values. Pods read it from environment variables or files. At
  # most 1 MiB.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  immutable :union $Api.proto(4) { unset @1 :Void; value @2 :Bool; }
  # Whether data and binaryData can no longer be changed. It cannot be set back to false. Defaults
  # to false.
  data @3 :List(Api.Entry(Text)) $Api.proto(2);
  # Values as text. Keys may contain letters, digits, -, _ and . characters.
  binaryData @4 :List(Api.Entry(Data)) $Api.proto(3);
  # Values as bytes. A key cannot be in data at the same time.
}

struct Secret
    $Api.kind(plural = "secrets", generation = false, behaviour = true, selectable = ["type"],
      columns = [
        (name = "Name", format = "name"),
        (name = "Type", cell = ".type"),
        (name = "Data", cell = ".data", count = true),
        (name = "Age")]) {
  # Confidential values for pods, such as passwords and keys. Pods read them from environment
  # variables or files. At most 1 MiB.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  immutable :union $Api.proto(5) { unset @1 :Void; value @2 :Bool; }
  # Whether data can no longer be changed. It cannot be set back to false. Defaults to false.
  data @3 :List(Api.Entry(Data)) $Api.proto(2);
  # The values, base64 encoded. Keys may contain letters, digits, -, _ and . characters.
  stringData @4 :List(Api.Entry(Text)) $Api.proto(4);
  # Values as plain text, for convenience. They are added to data when the object is written and are
  # never returned.
  type @5 :Text $Api.proto(3) $Api.immutable $Api.default("\"Opaque\"");
  # What the values are for, for example kubernetes.io/tls. Some types require certain keys.
  # Defaults to Opaque, which requires none. Cannot be changed.
}

struct ServiceAccount
    $Api.kind(plural = "serviceaccounts", short = ["sa"], generation = false,
      returnsDeleted = true,
      subresources = [
        (name = "token", kind = "TokenRequest", group = "authentication.k8s.io", version = "v1",
          verbs = "create")],
      columns = [
        (name = "Name", format = "name"),
        (name = "Age")]) {
  # An identity for the processes in pods. With it they authenticate to the API server.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  secrets @1 :List(Reference.ObjectReference) $Api.proto(2) $Api.listMap(["name"])
      $Api.patchMergeKey("name");
  # Secrets that pods with this service account may use. Only enforced if the annotation
  # kubernetes.io/enforce-mountable-secrets is true. Deprecated.
  imagePullSecrets @2 :List(Reference.LocalObjectReference) $Api.proto(3);
  # Secrets with credentials for pulling the images of pods with this service account. They are
  # added to pods that do not list any.
  automountServiceAccountToken :union $Api.proto(4) { unset @3 :Void; value @4 :Bool; }
  # Whether pods with this service account get a token for the API server. A pod can override it.
  # Defaults to true.
}

struct Event
    $Api.kind(plural = "events", short = ["ev"], generation = false, behaviour = true,
      selectable = ["involvedObject.kind", "involvedObject.namespace", "involvedObject.name",
          "involvedObject.uid", "involvedObject.apiVersion", "involvedObject.resourceVersion",
          "involvedObject.fieldPath", "reason", "reportingComponent", "source", "type"],
      columns = [
        (name = "Last Seen", doc = "Time since the event happened last."),
        (name = "Type", doc = "Normal or Warning."),
        (name = "Reason", doc = "What happened, as one word."),
        (name = "Object", doc = "The object that the event is about."),
        (name = "Subobject", priority = 1, doc = "Part of the object that the event is about."),
        (name = "Source", priority = 1, doc = "Component that reports the event."),
        (name = "Message", doc = "Describes what happened."),
        (name = "First Seen", priority = 1,
          doc = "Time since the event happened for the first time."),
        (name = "Count", priority = 1, doc = "Number of times the event has happened."),
        (name = "Name", format = "name", priority = 1)]) {
  # Reports that something happened to an object. Events are deleted after some time. Do not rely on
  # their content or on a certain event being sent.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always $Api.listed;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  involvedObject @1 :Reference.ObjectReference $Api.proto(2) $Api.always $Api.listed $Api.atomic;
  # The object that the event is about.
  reason @2 :Text $Api.proto(3);
  # What happened, as one word in CamelCase: Scheduled, Pulled, BackOff.
  message @3 :Text $Api.proto(4);
  # Describes what happened, for people.
  source @4 :EventSource $Api.proto(5) $Api.always;
  # Component that reports the event.
  firstTimestamp @5 :Api.Time $Api.proto(6) $Api.always;
  # When the event happened for the first time.
  lastTimestamp @6 :Api.Time $Api.proto(7) $Api.always;
  # When the event happened last.
  count @7 :Int32 $Api.proto(8);
  # Number of times the event has happened.
  type @8 :Text $Api.proto(9);
  # Normal or Warning.
  eventTime @9 :Api.MicroTime $Api.proto(10) $Api.always;
  # When the event happened for the first time, in microseconds.
  series @10 :EventSeries $Api.proto(11);
  # Set if the event keeps happening.
  action @11 :Text $Api.proto(12);
  # What was done or should have been done.
  related @12 :Reference.ObjectReference $Api.proto(13) $Api.atomic;
  # A second object that the event is about.
  reportingComponent @13 :Text $Api.proto(14) $Api.always;
  # Name of the component that reports the event, for example kubernetes.io/kubelet.
  reportingInstance @14 :Text $Api.proto(15) $Api.always;
  # Which instance of the component reports it, for example the name of the node.
}

struct EventSource {
  # Component that reports an event.
  component @0 :Text $Api.proto(1);
  # Name of the component.
  host @1 :Text $Api.proto(2);
  # Name of the node that it runs on.
}

struct EventSeries {
  # An event that keeps happening.
  count @0 :Int32 $Api.proto(1);
  # Number of times it has happened so far.
  lastObservedTime @1 :Api.MicroTime $Api.proto(2) $Api.always;
  # When it happened last.
}

struct Binding
    $Api.kind(plural = "bindings", verbs = "create") {
  # Assigns a pod to a node. Used by schedulers.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  target @1 :Reference.ObjectReference $Api.proto(2) $Api.always $Api.listed $Api.atomic;
  # The node.
}
