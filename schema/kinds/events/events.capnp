@0xbf9318e278c7e6bb;
# Events in the API group events.k8s.io.

using Api = import "/schema/api.capnp";
using Core = import "/schema/kinds/core/core.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";
using Reference = import "/schema/kinds/core/reference.capnp";

$Api.package(namespace = "events", group = "events.k8s.io", version = "v1",
    openapi = "io.k8s.api.events.v1");

struct Event
    $Api.kind(plural = "events", short = ["ev"], generation = false, behaviour = true,
      selectable = ["regarding.kind", "regarding.namespace", "regarding.name", "regarding.uid",
          "regarding.apiVersion", "regarding.resourceVersion", "regarding.fieldPath", "reason",
          "reportingController", "type"],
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
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  eventTime @1 :Api.MicroTime $Api.proto(2) $Api.always $Api.listed;
  # When the event happened for the first time. Required.
  series @2 :EventSeries $Api.proto(3);
  # Set if the event keeps happening.
  reportingController @3 :Text $Api.proto(4);
  # Name of the component that reports the event, for example kubernetes.io/kubelet. Required for
  # new events.
  reportingInstance @4 :Text $Api.proto(5);
  # Which instance of the component reports it, for example the name of the node. Required for new
  # events.
  action @5 :Text $Api.proto(6);
  # What was done or should have been done. Required for new events. At most 128 characters.
  reason @6 :Text $Api.proto(7);
  # Why it was done, as one word in CamelCase: Scheduled, Pulled, BackOff. Required for new events.
  # At most 128 characters.
  regarding @7 :Reference.ObjectReference $Api.proto(8) $Api.always $Api.atomic;
  # The object that the event is about.
  related @8 :Reference.ObjectReference $Api.proto(9) $Api.atomic;
  # A second object that the event is about.
  note @9 :Text $Api.proto(10);
  # Describes what happened, for people. At most 1 KiB.
  type @10 :Text $Api.proto(11);
  # Normal or Warning. Required for new events.
  deprecatedSource @11 :Core.EventSource $Api.proto(12) $Api.always;
  # Component that reports the event, as in the older API.
  deprecatedFirstTimestamp @12 :Api.Time $Api.proto(13) $Api.always;
  # When the event happened for the first time, as in the older API.
  deprecatedLastTimestamp @13 :Api.Time $Api.proto(14) $Api.always;
  # When the event happened last, as in the older API.
  deprecatedCount @14 :Int32 $Api.proto(15);
  # Number of times the event has happened, as in the older API.
}

struct EventSeries {
  # An event that keeps happening.
  count @0 :Int32 $Api.proto(1) $Api.always $Api.listed;
  # Number of times it has happened so far.
  lastObservedTime @1 :Api.MicroTime $Api.proto(2) $Api.always $Api.listed;
  # When it happened last.
}
