@0xc7cba02ff477adef;
# The protocol between shoald and a controller that runs in its own process
# (docs/reference/controller-protocol.md). Programs of any version use it: add fields and messages
# only at the end, and never renumber them. Objects are JSON, exactly as the API serves them.

struct FromProgram {
  union {
    hello @0 :Hello;  # The first message of a session.
    read @1 :Read;  # Read from the snapshot of a reconcile. Answered by `objects`.
    decision @2 :Decision;  # Ends a reconcile.
    pong @3 :UInt64;  # Answers `ping` with its number.
    actorReport @4 :ActorReport;  # The state of an actor has changed.
    actorMessage @5 :ActorMessage;  # For another actor of this controller.
    actorEnded @6 :ActorEnded;  # Answers `stopActor`, or reports that an actor has failed.
    debugging @7 :Void;
    # A debugger may stop the program: for the rest of the session, shoald waits 10 minutes for it.
    reviewed @8 :Reviewed;  # Answers `review`.
    renewToken @9 :RenewToken;  # The program's token file has changed.
    actorIdle @10 :ActorIdle;  # Answers `stepActor`.
  }
}

struct ToProgram {
  union {
    welcome @0 :Welcome;  # Answers `hello`. The program is a standby until it gets `lead`.
    lead @1 :Lead;
    # The program is the active process, until the next `standBy` or `lead`, or until the session
    # ends.
    standBy @2 :Void;  # Drop all reconciles and stop all actors.
    reconcile @3 :Reconcile;
    # Several may be open at once, but only one for each object unless shoald has abandoned it.
    objects @4 :Objects;  # Answers `read`.
    ping @5 :UInt64;
    # Sent every second. Each side closes a session that has been silent for 10 seconds.
    goodbye @6 :Goodbye;  # The last message of a session.
    startActor @7 :StartActor;  # Start a long-lived actor.
    configureActor @8 :ConfigureActor;  # The config of an actor has changed.
    actorMessage @9 :ActorMessage;  # From another actor of this controller.
    stopActor @10 :StopActor;  # Stop an actor. Answered by `actorEnded`.
    review @11 :Review;  # A request of the API waits for the answer, which is `reviewed`.
    stepActor @12 :StepActor;  # Only tests send it. Answered by `actorIdle` or `actorEnded`.
  }
}

struct Hello {
  protocol @0 :UInt32;
  # The version that the program needs; 1. shoald refuses one that it does not know.
  replica @1 :Text;
  # Names this process in the Controller's status: a pod, or host and pid.
  sdk @2 :Text;  # For people: "python/0.1".
  description @3 :Description;
  # Always sent. It can only narrow the spec of the Controller. shoald warns if the two differ.
}

struct Description {
  # The program's kinds and actors. `shoal controller` derives the Controller object, RBAC and
  # manifests from it.
  name @0 :Text;  # The name of its Controller object.
  primary @1 :Kind;  # The kind that it reconciles.
  definition @2 :Text;
  # The CustomResourceDefinition of that kind, as JSON. Empty if the program does not define it.
  children @3 :List(Kind);  # The kinds of the objects that it creates and owns.
  reads @4 :List(Kind);  # Further kinds that it reads.
  writes @5 :List(Kind);  # Further kinds that its explicit plans change.
  actorTypes @6 :List(Text);  # The types of its long-lived actors.
  labelSelector @7 :Text;  # It reconciles only the objects that match. Empty: all.
  optionalChildren @8 :List(Kind);  # Those of `children` that need not be defined.
  replacedChildren @9 :List(Kind);
  # Those of `children` whose objects are deleted and created again if an update is impossible.
  probes @10 :Bool;  # Whether it answers /healthz and /readyz on SHOAL_PROBE_PORT.
  setsDefaults @11 :Bool;  # Whether it answers reviews with the task `setDefaults`.
  validates @12 :Bool;  # Whether it answers reviews with the task `validate`.
}

struct Kind {
  apiVersion @0 :Text;  # The group and the version: apps/v1.
  kind @1 :Text;  # The kind: Deployment.
}

struct Welcome {
  protocol @0 :UInt32;  # The newest version that shoald knows.
  node @1 :Text;  # The node at the other end of the session.
  servers @2 :List(Text);  # The URLs of the API of other nodes, to try when this session ends.
  messageBytesMax @3 :UInt32;  # shoald ends the session at a larger message.
  renewsTokens @4 :Bool;  # Whether the program may send `renewToken`.
}

struct RenewToken {
  token @0 :Text;
  # It replaces the session's token if it is valid for the same user, and is ignored otherwise.
}

struct Lead {
  epoch @0 :UInt64;  # Greater than that of every earlier active process: a fencing token.
}

struct Goodbye {
  reason @0 :Text;  # CamelCase, such as ProtocolTooNew, MessageTooLarge, Forbidden, NoLeader.
  message @1 :Text;  # For people.
  retry @2 :Bool;  # Whether a new session may succeed without a change of the program.
}

struct Reconcile {
  id @0 :UInt64;  # The reads and the decision refer to it.
  object @1 :Text;  # The primary object. It exists, but may be terminating.
  children @2 :List(Text);  # The objects of the child kinds that it controls.
  nowUnixMs @3 :Int64;  # The only clock that a decision may use.
  seed @4 :UInt64;
  # The only randomness that a decision may use. It depends only on the object's uid.
  actors @5 :List(ActorState);  # The object's running actors.
  refusals @6 :List(Text);  # Why writes of the last decision were refused.
  missingKinds @7 :List(Kind);  # The optional kinds of children that are not defined.
  deselected @8 :Bool;
  # The object no longer matches the label selector, but still has the controller's finalizer.
}

struct Read {
  reconcile @0 :UInt64;  # The id of the reconcile. A reconcile has at most one open read.
  kind @1 :Kind;  # The kind to read.
  namespace @2 :Text;  # Empty: all namespaces, or a kind without namespaces.
  name @3 :Text;  # Empty: list.
  labelSelector @4 :Text;  # For a list, as in the API.
}

struct Objects {
  reconcile @0 :UInt64;  # The id of the reconcile.
  items @1 :List(Text);  # Empty if the object does not exist.
  error @2 :Text;  # Not empty: the read was refused. The SDK then fails the reconcile.
}

struct Decision {
  reconcile @0 :UInt64;  # The id of the reconcile.
  outcome @1 :Outcome;  # The writes, or the failure.
  requeueAfterMs @2 :UInt64;  # 0: only after a change.
  events @3 :List(Event);  # Events about the object.
  actors @4 :List(DesiredActor);
  # All actors that the object should have. Others are stopped. Ignored with `error`.
  metrics @5 :List(Metric);  # They count once all writes of the decision are committed.
  accidental @6 :Bool;
  # With `error`: the controller has not raised it on purpose. Only tests use this.
}

struct Metric {
  name @0 :Text;  # A name that ends in _total is a counter, and any other a gauge.
  labels @1 :List(MetricLabel);  # In any order.
  value @2 :Float64;
  # It is added to a counter. A gauge is the sum of the last values of all objects.
}

struct MetricLabel {
  name @0 :Text;  # As in Prometheus.
  value @1 :Text;  # Any text.
}

struct Outcome {
  union {
    desired @0 :Desired;  # shoald computes the writes.
    plan @1 :Plan;  # The program lists the writes.
    error @2 :Text;  # Nothing is written, and the object is retried with backoff.
  }
}

struct Desired {
  children @0 :List(Text);
  # All children, as for server-side apply. shoald fills in the namespace and the owner, writes only
  # the differences, and deletes the children that are not listed. While the object is terminating,
  # children are neither created nor deleted.
  status @1 :Text;  # Applied to the object's status. Empty: unchanged.
  finalizer @2 :Bool;
  # Whether the object has this controller's finalizer. It is committed before an actor starts.
  units @3 :List(Unit);  # Further writes, as in a Plan. The status waits for them.
}

struct Plan {
  units @0 :List(Unit);  # They are independent of each other.
}

struct Unit {
  operations @0 :List(Operation);  # They are committed or refused as a whole.
  why @1 :Text;  # For people: the purpose of the unit.
}

struct Operation {
  verb @0 :Verb;  # The kind of write.
  object @1 :Text;
  # For `delete`, the type and the metadata suffice. A uid or a resourceVersion is a precondition.
}

enum Verb {
  create @0;
  update @1;
  updateStatus @2;
  apply @3;
  delete @4;
}

struct Event {
  warning @0 :Bool;  # Its type is Warning instead of Normal.
  reason @1 :Text;  # CamelCase.
  message @2 :Text;  # For people.
}

struct Review {
  # Calls a pure function of the program for objects of the primary kind.
  id @0 :UInt64;  # The answer refers to it.
  task @1 :ReviewTask;  # Selects the function.
  apiVersion @2 :Text;  # For `convert`: the wanted group and version. Otherwise the primary's.
  objects @3 :List(Text);
  # For `convert`: objects of any versions. For `setDefaults`: one object. For `validate`: the new
  # object and, in an update, the old one.
}

enum ReviewTask {
  convert @0;
  setDefaults @1;
  validate @2;
}

struct Reviewed {
  id @0 :UInt64;  # The id of the review.
  objects @1 :List(Text);
  # For `convert`: the converted objects, in order. For `setDefaults`: the object before and after
  # the function, both as the program's types write it. shoald applies only the difference.
  problems @2 :List(Text);  # For `validate`: why the object is refused.
  error @3 :Text;  # Not empty: the function has failed, and so does the request.
}

struct DesiredActor {
  name @0 :Text;  # Unique for the object; the last part of the actor's path.
  type @1 :Text;  # One of Description.actorTypes.
  config @2 :Text;  # JSON.
}

struct ActorState {
  name @0 :Text;  # As in DesiredActor.
  report @1 :Text;
  # Its last report for its current config, as JSON; empty if there is none. Not stored.
  failure @2 :Text;  # Why it last failed; empty once it has reported again.
}

struct StartActor {
  id @0 :UInt64;  # A restarted actor gets a new id.
  path @1 :Text;  # NAMESPACE/OBJECT/NAME, below the controller.
  type @2 :Text;  # As in DesiredActor.
  config @3 :Text;  # JSON.
  configNumber @4 :UInt64;  # Grows with each change of the config.
  epoch @5 :UInt64;  # As in Lead: the fencing token for work outside the cluster.
  stepped @6 :Bool;  # In a test: the actor runs only during `stepActor`, without jitter.
}

struct StepActor {
  id @0 :UInt64;  # The actor. It handles its config, its messages and the timers that are due.
  nowUnixMs @1 :Int64;  # The time of its clock until the next step.
}

struct ActorIdle {
  id @0 :UInt64;  # The actor.
  nextTimerMs @1 :UInt64;  # The time until it needs another step, rounded up; 0: never.
}

struct ConfigureActor {
  id @0 :UInt64;  # The actor.
  config @1 :Text;  # JSON.
  configNumber @2 :UInt64;  # The actor's reports repeat it.
}

struct StopActor {
  id @0 :UInt64;  # The actor.
}

struct ActorReport {
  id @0 :UInt64;  # The actor.
  configNumber @1 :UInt64;  # A report for an older config is dropped.
  report @2 :Text;  # JSON. A changed report causes a reconcile of the object.
}

struct ActorMessage {
  # It passes through shoald, so traces and message faults see it. It may be lost.
  id @0 :UInt64;  # From the program: the sender. To the program: the receiver.
  peer @1 :Text;  # The path of the other actor.
  body @2 :Text;  # JSON.
}

struct ActorEnded {
  id @0 :UInt64;  # The actor.
  failure @1 :Text;
  # Empty after `stopActor`. Otherwise its supervisor restarts it with backoff.
}
