@0xd42a8cffb3f8e9f1;
# The actors that exist once in the agent of each node (node/agent/agent.hpp).

using Mail = import "mail.capnp";
using Calls = import "runtime.capnp";
using Replica = import "replica.capnp";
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
    startStaticPods @6 :Void;  # A static pod may lack its actor. May be lost or repeated.

    # The actor's own messages.
    syncPods @7 :Void;  # Handle the changes since the last such message.
    caughtUp @8 :CaughtUp;  # The replica has caught up with the leader after a start.
    retryAdoption @9 :Void;  # The leader or the runtime had failed, so ask again.
    relist @10 :Void;  # Compare the runtime's pods with the known ones.
    sandboxesListed @11 :SandboxesListed;  # The runtime's pods, for an adoption or a relist.
    removeOrphan @12 :RemoveOrphan;  # Try again to kill a pod that must not run here.
    sandboxRemoved @13 :SandboxRemoved;  # The attempt to kill such a pod has ended.
    foldersListed @14 :FoldersListed;  # The pods that have files on the disk.
    childStopped @15 :ChildStopped;  # The actor of a pod has ended after PodGone.
    statusWritten @16 :StatusWritten;  # The write for a PodStatusReport has ended.
    readMoreLog @17 :ReadMoreLog;  # The pause of a stream of a log has ended.
    logChunkRead @18 :LogChunkRead;  # The runtime has read the next lines for such a stream.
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

struct Permit $Mail.handle("std::shared_ptr<const agent::WritePermit>") { id @0 :UInt64; }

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

struct CaughtUp {
  status @0 :Mail.Status;  # Why it has not.
}

struct SandboxesListed {
  asked @0 :Mail.MonoTime;  # When the runtime was asked.
  adoption @1 :Mail.NodeEpoch $Mail.optional;  # The agent takes over the pods under this epoch.
  status @2 :Mail.Status;  # The runtime's error.
  value @3 :List(Runtime.SandboxStatus);  # All its pods.
}

struct RemoveOrphan {
  uid @0 :Text;  # The uid of the pod.
}

struct SandboxRemoved {
  uid @0 :Text;  # The uid of the pod.
  status @1 :Mail.Status;  # The runtime's error.
}

struct FoldersListed {
  status @0 :Mail.Status;  # Why there is no list.
  value @1 :List(Text);  # The uids of the pods.
}

struct ChildStopped {
  id @0 :Text;  # The id of the actor.
  uid @1 :Text;  # The uid of its pod.
  status @2 :Mail.Status;  # The supervisor's error.
}

struct StatusWritten {
  reply @0 :Mail.Reply(Mail.Done);  # That of the PodStatusReport.
  status @1 :Mail.Status;  # Why there is no outcome.
  value @2 :Replica.Outcome;  # The outcome.
}

struct ReadMoreLog {
  stream @0 :UInt64;  # Counts the ReadLog messages.
}

struct LogChunkRead {
  stream @0 :UInt64;  # As in ReadMoreLog.
  status @1 :Mail.Status;  # The runtime's error.
  value @2 :Calls.LogChunk;  # The lines.
}

struct RegistrarMail $Mail.mailbox {
  union {
    agentReady @0 :AgentReady;  # The agent has taken over the running pods.
    nodeChanged @1 :Void;  # The Node object or the node's measurements have changed.

    # The actor's own messages.
    checkNode @2 :Void;  # Compare the Node object with the state of the node.
    capabilitiesRead @3 :CapabilitiesRead;  # The runtime has described itself.
    nodeWritten @4 :NodeWritten;  # A write of the Node object has ended.
    renewLease @5 :Void;  # Renew the Lease of the node.
    writeEnded @6 :WriteEnded;  # That write has ended.
  }
}

struct AgentReady {
  epoch @0 :Mail.NodeEpoch;  # The epoch under which it has done so.
}

struct CapabilitiesRead {
  status @0 :Mail.Status;  # The runtime's error.
  value @1 :Calls.Capabilities;  # What it can do, and its health.
}

struct NodeWritten {
  uid @0 :Text;  # The uid of the Node, if there are Events.
  events @1 :List(Text);  # The reasons of the Events to record if the write has changed the Node.
  status @2 :Mail.Status;  # Why there is no outcome.
  value @3 :Replica.Outcome;  # The outcome.
}

struct WriteEnded {
  object @0 :Text;  # The namespace and the name of the object.
  status @1 :Mail.Status;  # Why there is no outcome.
  value @2 :Replica.Outcome;  # The outcome.
}

struct StaticPodsMail $Mail.mailbox {
  union {
    staticPodsChanged @0 :Void;  # A mirror pod has changed.
    podStatusReport @1 :PodStatusReport;  # Store the status of a static pod, or remove the pod.

    # The actor's own messages.
    scanManifests @2 :Void;  # Read the folder again.
    manifestsScanned @3 :ManifestsScanned;  # It has been read.
    sandboxesListed @4 :SandboxesListed;  # The runtime's pods, for their adoption.
    writeEnded @5 :WriteEnded;  # A write of a mirror pod has ended.
  }
}

struct ManifestsScanned {
  status @0 :Mail.Status;  # Why the folder cannot be read.
  value @1 :List(Mail.Entry(Text, ManifestFile));  # Its files, by name.
}

struct ManifestFile {
  status @0 :Mail.Status;  # Why it cannot be read.
  text @1 :Data $Mail.type("std::string") $Mail.secret;  # Its content.
}
