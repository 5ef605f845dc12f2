@0xd42a8cffb3f8e9f1;
# The actors that exist once in the agent of each node (node/agent/agent.hpp).

using Mail = import "mail.capnp";
using Runtime = import "runtime_state.capnp";
using Status = import "/schema/kinds/core/pod_status.capnp";
$Mail.folder("node/agent/parts");
$Mail.namespace("agent");
$Mail.includes(["node/agent/parts/handles.hpp"]);

struct AgentMail $Mail.mailbox {
  union {
    changed @0 :Changed;  # The replica has applied changes. May be lost or repeated.
    runtimeExits @1 :RuntimeExits;  # Sent by the agent to itself, so exits survive a restart.
    podStatusReport @2 :PodStatusReport;  # Write a pod's status. A pod has one report in flight.
    permitGranted @3 :PermitGranted;  # The agent may begin another write.
    podGone @4 :PodGone;  # Nothing is left of a pod, so its actor can be stopped.
    readLog @5 :ReadLog;  # Stream the log of a container.
  }
}

struct Changed {
  revision @0 :Mail.Revision;  # The revision of the last change.
}

struct RuntimeExits {
  exits @0 :List(Runtime.ContainerExited);  # The answer to AwaitExits, for the actors of the pods.
}

struct PodStatusReport {
  namespace @0 :Text;  # The namespace of the pod.
  name @1 :Text;  # Its name.
  uid @2 :Text;  # Its uid.
  status @3 :Status.PodStatus $Mail.shared;  # Absent: the pod was stopped, so delete its object.
  basedOn @4 :Text;  # The resourceVersion of the pod from which the status was computed.
  reply @5 :Mail.Reply(Mail.Done);  # Sent when this replica has applied the write.
}

struct PermitGranted {
  permit @0 :Permit;  # It is returned when its last copy is destroyed.
}

struct Permit $Mail.handle("std::shared_ptr<void>") { id @0 :UInt64; }

struct PodGone {
  id @0 :Text;  # The id of the pod's actor.
  uid @1 :Text;  # The uid of the pod.
}

struct ReadLog {
  namespace @0 :Text;  # The namespace of the pod.
  pod @1 :Text;  # Its name.
  container @2 :Text;  # May be empty if the pod has only one.
  options @3 :LogOptions;  # Which lines are wanted.
  sink @4 :Sink;  # Receives the text.
  done @5 :Mail.Reply(Mail.Done);
  # Sent at the end. Errors: bad_request, with the message of Kubernetes, if the container is unknown
  # or has not started; unavailable if the agent has died.
}

struct LogOptions {
  follow @0 :Bool;  # Keep reading while the container runs.
  previous @1 :Bool;  # Read the attempt before the current one.
  timestamps @2 :Bool;  # Begin each line with its time.
  tailLines @3 :Mail.BoxedInt64 $Mail.optional;  # Only this many lines of the existing log.
  since @4 :Mail.WallTime $Mail.optional;  # Only lines from this time on.
  limitBytes @5 :Mail.BoxedUInt64 $Mail.optional;  # End after this many bytes.
}

struct Sink $Mail.handle("std::shared_ptr<agent::LogSink>") { id @0 :UInt64; }

struct RegistrarMail $Mail.mailbox {
  union {
    agentReady @0 :AgentReady;  # The agent has taken over the running pods.
    nodeChanged @1 :Void;  # The Node object or the node's measurements have changed.
  }
}

struct AgentReady {
  epoch @0 :Mail.NodeEpoch;  # The epoch under which it has done so.
}

struct ResourcesMail $Mail.mailbox {
  measureNode @0 :Void;  # Measure the machine, and evict a pod if a resource is scarce.
}

struct StaticPodsMail $Mail.mailbox {
  staticPodsChanged @0 :Void;  # A static pod or a mirror pod has changed.
}
