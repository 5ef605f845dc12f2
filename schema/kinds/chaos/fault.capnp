@0x96a661025376c836;
# Faults that chaos testers inject. They are not in the replicated store: each node keeps its own.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "live", group = "shoal.dev", version = "v1alpha1",
    openapi = "dev.shoal.v1alpha1");

struct Fault
    $Api.kind(plural = "faults", clusterScoped = true, behaviour = true, generation = false,
      verbs = "create,delete,deletecollection,get,list,patch", returnsDeleted = true,
      selectable = ["spec.type", "spec.node", "status.phase"],
      columns = [
        (name = "Name", format = "name"),
        (name = "Type", cell = ".spec.type"),
        (name = "Node", cell = ".spec.node"),
        (name = "Target", doc = "The part of the node that the fault affects."),
        (name = "Phase", cell = ".status.phase"),
        (name = "Left", doc = "Time until the node ends the fault."),
        (name = "Evidence", cell = ".status.evidence.summary", none = "<none>"),
        (name = "Age"),
        (name = "Created By", priority = 1, cell = ".status.createdBy"),
        (name = "Ended By", priority = 1, cell = ".status.endedBy", none = "<none>")]) {
  # A failure that one node injects into itself for a limited time. The node must run with
  # --allow-faults. It ends the fault by its own clock, also without a quorum. Deleting a fault
  # ends it at once. A fault cannot be changed.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata, without finalizers and owners. The label shoal.dev/node names the node.
  spec @1 :FaultSpec $Api.proto(2) $Api.always;
  # The failure, its target and its duration.
  status @2 :FaultStatus $Api.proto(3) $Api.always;
  # The progress of the fault and the evidence of its effect. Written by the node.
}

struct FaultSpec {
  # Describes a fault. A field that does not belong to the type is refused.
  type @0 :Text $Api.proto(1) $Api.always $Api.required $Api.enum([
      "KillActor", "SuspendActor", "SlowActor", "SpinActor", "CrashProcess",
      "DropMessages", "DelayMessages", "DuplicateMessages",
      "KillProcess", "StopProcess", "PauseNode",
      "CutLink", "FlapLink", "DelayLink",
      "SlowDisk", "HangDisk", "FillDisk", "FailDisk",
      "JumpClock", "DriftClock",
      "KillPod", "FreezePod", "CutPodNetwork", "StressCPU", "StressMemory", "FailDNS",
      "DelayPodNetwork", "SlowVolume", "FillVolume", "FailVolume"]);
  # The kind of failure.
  node @1 :Text $Api.proto(2);
  # The node that injects the fault. Defaults to the node of the actor or of the pod.
  duration @2 :Api.Duration $Api.proto(3) $Api.listed;
  # The time after which the node ends the fault, counted from its creation: between 100ms and 1h.
  # Required. A fault that happens once, such as KillActor, ends earlier when its effect was seen.
  actor @3 :Text $Api.proto(4);
  # Path of an actor, as shoal tree prints it: n1/scheduler. Required for KillActor, SuspendActor,
  # SlowActor, SpinActor and CrashProcess. For DropMessages, DelayMessages and DuplicateMessages, it
  # is required and names the receiver.
  message @4 :Text $Api.proto(5);
  # Type of the affected messages, as shoal trace prints it: Propose. Required for DropMessages,
  # DelayMessages and DuplicateMessages.
  moment @5 :FaultMoment $Api.proto(6);
  # Makes a fault of an actor or of its messages wait for an event. Without it, the fault begins
  # at once. The wait counts towards the duration.
  delay @6 :Api.Duration $Api.proto(7);
  # Time that is added to each message, packet or write: between 1ms and 1m. Required for
  # SlowActor, DelayMessages, DelayLink, SlowDisk, DelayPodNetwork and SlowVolume. DelayLink
  # does not delay the traffic of pods.
  percent :union $Api.proto(8) { unset @7 :Void; value @8 :Int32; }
  # Share of the messages or packets that are affected, from 1 to 100. For DropMessages,
  # DelayMessages, DuplicateMessages, CutLink and CutPodNetwork. Defaults to 100.
  process @9 :Text $Api.proto(9) $Api.enum(["shoald", "guard", "containerd"]);
  # The process to kill or stop. For KillProcess and StopProcess. Defaults to shoald.
  peers @10 :List(Text) $Api.proto(10);
  # The nodes at the other end of the links. For CutLink, FlapLink and DelayLink. Defaults to all
  # other nodes.
  direction @11 :Text $Api.proto(11) $Api.enum(["Both", "Outgoing", "Incoming"]);
  # The packets that are lost, as seen from the node or the pod. For CutLink, FlapLink and
  # CutPodNetwork. Defaults to Both.
  period @12 :Api.Duration $Api.proto(12);
  # For FlapLink: the link is cut for the first half of each period and works for the second half.
  # Between 200ms and 10m. Defaults to 2s.
  clock @13 :Text $Api.proto(13) $Api.enum(["Wall", "Monotonic", "Both"]);
  # The clock of shoald that is wrong. Wall is for timestamps, Monotonic for timers and timeouts.
  # Tokens and certificates always use the true clock. Defaults to Wall for JumpClock, and to Both
  # for DriftClock.
  offset @14 :Api.Duration $Api.proto(14);
  # For JumpClock, required: the size of the jump, such as 5m or -30s. Only the wall clock can
  # jump back. At most 24h for the wall clock, and 10m for the monotonic clock.
  driftPercent @15 :Int32 $Api.proto(15);
  # For DriftClock, required: how much faster the clock runs, from -90 to 900. With 100, it runs
  # twice as fast; with -50, half as fast.
  pod @16 :FaultPod $Api.proto(16);
  # The affected pod. Required for KillPod, FreezePod, CutPodNetwork, StressCPU, StressMemory,
  # FailDNS, DelayPodNetwork, SlowVolume, FillVolume and FailVolume.
  workers @17 :Int32 $Api.proto(17);
  # For StressCPU: the number of busy threads in the pod, from 1 to 64. Defaults to 1.
  memory @18 :Api.Quantity $Api.proto(18);
  # For StressMemory, required: the memory to occupy in the pod, such as 256Mi.
  container @19 :Text $Api.proto(19);
  # The affected container of the pod. By default, KillPod and FreezePod affect the whole pod, and
  # StressCPU and StressMemory its first running container.
  volume @20 :Text $Api.proto(20);
  # For SlowVolume, FillVolume and FailVolume, required: a name in spec.volumes of the pod.
  remote @21 :FaultRemote $Api.proto(21);
  # For CutPodNetwork and DelayPodNetwork: the other end of the affected traffic. By default, all
  # traffic of the pod is affected.
}

struct FaultRemote {
  # Chooses other pods. Exactly one of pod, pods and service must be set.
  namespace @0 :Text $Api.proto(1);
  # Namespace of the pods or the Service. Defaults to that of the affected pod.
  pod @1 :Text $Api.proto(2);
  # Name of a pod.
  pods @2 :Text $Api.proto(3);
  # A label selector, such as app=db.
  service @3 :Text $Api.proto(4);
  # Name of a Service. Chooses its endpoints, also those that are not ready.
  addresses @4 :List(Text) $Api.proto(5);
  # At most 256 IPv4 addresses. Defaults to those of the chosen pods when the fault is created.
}

struct FaultMoment {
  # The event at which a fault begins. Exactly one field must be set.
  handling @0 :Text $Api.proto(1);
  # The fault begins when the actor handles a message of this type, such as Propose.
  beforeWrite @1 :Int32 $Api.proto(2);
  # The fault begins before this write of a controller: 3 is the third write after the fault was
  # created. The actor must belong to the controller.
}

struct FaultPod {
  # Identifies a pod.
  namespace @0 :Text $Api.proto(1);
  # Namespace of the pod. Defaults to default.
  name @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Name of the pod.
  uid @2 :Text $Api.proto(3);
  # The fault affects only the pod with this uid. Defaults to the uid of the current pod.
}

struct FaultStatus {
  # State of a fault. All times are those of the node's machine, which clock faults do not change.
  phase @0 :Text $Api.proto(1) $Api.enum(["Armed", "Active", "Ended", "Failed"]);
  # Armed: the fault waits for its moment. Active: it is in effect. Ended: it was undone.
  # Failed: the node could not inject it; see message.
  armedAt @1 :Api.MicroTime $Api.proto(2);
  # When the node accepted the fault.
  triggeredAt @2 :Api.MicroTime $Api.proto(3);
  # When the fault took effect. Absent if its moment has not come.
  endsAt @3 :Api.MicroTime $Api.proto(4);
  # When the node ends the fault at the latest.
  endedAt @4 :Api.MicroTime $Api.proto(5);
  # When the node found the fault undone.
  remaining @5 :Api.Duration $Api.proto(6);
  # Time until the fault ends, by the node's monotonic clock.
  createdBy @6 :Text $Api.proto(7);
  # The user who created the fault.
  endReason @7 :Text $Api.proto(8)
      $Api.enum(["Deadline", "Completed", "Deleted", "Shutdown", "Error"]);
  # Deadline: the duration has passed. Completed: a fault that happens once has happened.
  # Deleted: a user ended it. Shutdown: the node was stopped. Error: see message.
  endedBy @8 :Text $Api.proto(9);
  # The user who deleted the fault, or else the name of the node.
  message @9 :Text $Api.proto(10);
  # Why the node could not inject or undo the fault.
  effective @10 :Bool $Api.proto(11) $Api.always;
  # Whether the evidence shows that the fault had an effect.
  evidence @11 :FaultEvidence $Api.proto(12) $Api.always;
  # The effect that the node has measured.
}

struct FaultEvidence {
  # The measured effect of a fault.
  summary @0 :Text $Api.proto(1);
  # The effect in a few words, such as "dropped 312 packets".
  counters @1 :List(FaultCounter) $Api.proto(2);
  # The measurements, sorted by name. Their names depend on the type of the fault.
}

struct FaultCounter {
  # One measurement of the effect of a fault.
  name @0 :Text $Api.proto(1) $Api.always;
  # Name of the measurement, with its unit if it has one: droppedPackets, restartMicros.
  value @1 :Int64 $Api.proto(2) $Api.always;
  # The measured value.
}
