@0xc8d41f6b27a39e53;
# The requests with which a worker writes objects and gets tokens (docs/internals/workers.md).

using Mail = import "mail.capnp";
$Mail.folder("node/base/writer");
$Mail.namespace("node");

struct WritesMail $Mail.mailbox {
  # The mailbox of the actor `writes` of a worker, and of the target "writes" of a replica.
  nodeRequest @0 :NodeRequest;  # Carry out a request. A replica trusts none of its fields.
}

struct NodeRequest {
  node @0 :Text $Mail.max(253);  # The Node that the worker claims to be.
  action @1 :NodeAction;  # The content of the request.
  reply @2 :Mail.Reply(NodeAnswer);
  # Answered when the request has ended. After an error, it may be sent again.
}

struct NodeAction {
  union {
    write @0 :ObjectWrite;  # Create, change or delete one object.
    issue @1 :PodTokenOrder;  # Issue a service account token.
    strike @2 :StrikeReport;  # Record that an object has made a component of the worker fail.
  }
}

enum WriteVerb {
  create @0;
  update @1;
  updateStatus @2;
  remove @3;
}

struct ObjectWrite {
  verb @0 :WriteVerb;  # A removal has no grace period.
  resource @1 :Text $Mail.max(63);  # The plural of the kind, such as pods.
  namespace @2 :Text $Mail.max(63);  # Empty for a cluster-scoped kind.
  name @3 :Text $Mail.max(253);  # The name of the object. It is never generated.
  uid @4 :Text $Mail.max(63);  # Of the stored object. Required except for a creation.
  expected @5 :Mail.Revision;  # Of the stored object. Required for both kinds of updates.
  object @6 :Data;  # A Cap'n Proto message of the kind. Empty for a removal.
  epoch @7 :Mail.NodeEpoch;  # The write is refused if the Node has another epoch.
  actor @8 :Text;  # The path of the writer, for `shoal timeline`.
  observed @9 :Bool;  # The cause is outside of the store, such as the end of a container.
  continues @10 :Bool;  # The write continues the writer's last write of the object.
  follows @11 :Bool;  # The cause is the version of the object that the write replaces.
  reason @12 :Text;  # A few words for `shoal timeline`.
}

struct PodTokenOrder {
  namespace @0 :Text $Mail.max(63);  # The namespace of the pod.
  pod @1 :Text $Mail.max(253);  # Its name.
  uid @2 :Text $Mail.max(63);  # Its uid.
  audience @3 :Text;  # Empty: the API server.
  seconds @4 :Int64;  # The lifetime of the token.
}

struct StrikeReport {
  component @0 :Text $Mail.max(63);  # The part of shoald that has failed.
  key @1 :Text $Mail.max(512);  # The key of the object in the store.
  id @2 :UInt64;  # Identifies the strike among those of the worker.
  failure @3 :Text $Mail.max(16);  # crash, stall, memory or exception.
}

struct NodeAnswer {
  refusal @0 :Mail.Status;  # Ok if the request was carried out.
  staleEpoch @1 :Bool;  # The write was refused because of its epoch.
  changed @2 :Bool;  # A write was committed.
  revision @3 :Mail.Revision;  # The worker sees the result at this revision. 0: it need not wait.
  token @4 :Text $Mail.secret;  # The token that was requested.
}
