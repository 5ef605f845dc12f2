@0x8e8faebfd23747e4;
# The answers behind `shoal trace` and `shoal timeline` (docs/reference/looking-inside.md). They are
# not stored: the nodes are asked for them.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "live", group = "shoal.dev", version = "v1alpha1",
    openapi = "dev.shoal.v1alpha1");

struct ActorTrace
    $Api.kind(plural = "actortraces", clusterScoped = true, verbs = "get",
      columns = [(name = "Name", format = "name")]) {
  # The next messages of an actor, without secrets. The first request with a new value of the
  # parameter `session` begins a trace, and the trace ends five seconds after the last request.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # The name is that of the Actor.
  status @1 :ActorTraceStatus $Api.proto(2) $Api.always;
  # The messages that the client has not confirmed yet.
}

struct ActorTraceStatus {
  # A part of a trace.
  began @0 :Bool $Api.proto(1) $Api.always;
  # Whether this request has begun the trace. Sequence numbers and leftOut start again then.
  leftOut @1 :Int64 $Api.proto(2) $Api.always;
  # Number of matching messages since the beginning that exceeded the rate or the node's buffer.
  messages @2 :List(TracedMessage) $Api.proto(3);
  # The messages after the sequence number in the parameter `after`, oldest first.
}

struct TracedMessage {
  # A message that an actor has begun to handle.
  sequence @0 :Int64 $Api.proto(1) $Api.always;
  # Position in the trace, from 1.
  time @1 :Api.MicroTime $Api.proto(2) $Api.always;
  # When the handler began, by the clock of the actor's node.
  actor @2 :Text $Api.proto(3) $Api.always;
  # Path of the actor.
  generation @3 :Int64 $Api.proto(4) $Api.always;
  # Number of starts of the actor.
  type @4 :Text $Api.proto(5) $Api.always;
  # Type of the message, or the name of a timer or an answer.
  waitedSeconds @5 :Float64 $Api.proto(6) $Api.always;
  # Seconds that the message has waited in the mailbox.
  request @6 :Text $Api.proto(7);
  # Id of the API request that led to the message, as in the log and the audit log.
  content @7 :Text $Api.proto(8);
  # The fields of the message, shortened and without secrets.
  sender @8 :Text $Api.proto(9);
  # Path of the actor that sent the message, if an actor of the same node did.
}

struct Timeline
    $Api.kind(plural = "timelines", clusterScoped = true, verbs = "get",
      columns = [(name = "Name", format = "name")]) {
  # The recent writes of an object and its dependents, with their causes and effects. It contains
  # only objects that the user may get.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # The name is KIND:NAMESPACE:NAME, such as deployment:default:web or node::n1.
  status @1 :TimelineStatus $Api.proto(2) $Api.always;
  # The writes that the nodes remember.
}

struct TimelineStatus {
  # The history of an object.
  steps @0 :List(TimelineStep) $Api.proto(1);
  # The writes, sorted by revision. A step comes after its parent.
  missing @1 :List(Text) $Api.proto(2);
  # One sentence for each reason why steps may be missing.
}

struct TimelineStep {
  # A committed write of one object.
  revision @0 :Int64 $Api.proto(1) $Api.always;
  # The resourceVersion that the write produced. It identifies the step.
  parent @1 :Int64 $Api.proto(2);
  # Revision of the step that caused this one. Absent if no such step is shown.
  trigger @2 :Text $Api.proto(3) $Api.always;
  # Why the writer acted: Request, Change, Timer, Retry, Scan, Progress, Observation or Unknown.
  lostCause @3 :Int64 $Api.proto(4);
  # Revision of a cause that no node that has answered remembers.
  hiddenCauses @4 :Int64 $Api.proto(5);
  # Number of steps between the parent and this one whose objects the user may not get.
  time @5 :Api.MicroTime $Api.proto(6) $Api.always;
  # When the write was proposed, by the clock of its node.
  delaySeconds @6 :Float64 $Api.proto(7) $Api.always;
  # Seconds since the time of the parent; 0 without a parent. Includes any offset between clocks.
  commitSeconds @7 :Float64 $Api.proto(8) $Api.always;
  # Seconds from the proposal until the writer's node had applied the write.
  node @8 :Text $Api.proto(9) $Api.always;
  # The node that proposed the write.
  actor @9 :Text $Api.proto(10) $Api.always;
  # Path of the actor that proposed it.
  user @10 :Text $Api.proto(11);
  # For a request, its user. Other users are named only to those who may get timelines.
  request @11 :Text $Api.proto(12);
  # For a request, its id, as in the log and the audit log.
  verb @12 :Text $Api.proto(13) $Api.always;
  # Create, Update or Delete.
  object @13 :TimelineObject $Api.proto(14) $Api.always;
  # The object that was written.
  reason @14 :Text $Api.proto(15);
  # The writer's own words, such as "bound to n2".
}

struct TimelineObject {
  # Names the object of a step.
  apiGroup @0 :Text $Api.proto(1);
  # Its API group. Empty for the core group.
  kind @1 :Text $Api.proto(2) $Api.always;
  # Its kind, such as Pod.
  namespace @2 :Text $Api.proto(3);
  # Its namespace, if it has one.
  name @3 :Text $Api.proto(4) $Api.always;
  # Its name.
  uid @4 :Text $Api.proto(5);
  # Its uid.
}
