@0xf0be2767b4daa7f4;
# The messages of the Node service of the Container Storage Interface (protobuf package csi.v1),
# with only the fields that the agent uses. Fields named `secrets` must never be logged.

using Api = import "/schema/api.capnp";

$Api.package(namespace = "plugins::csi");

struct NodeDescription {
  # The response to NodeGetInfo.
  nodeId @0 :Text $Api.proto(1);
  volumesMax @1 :Int64 $Api.proto(2);  # 0: no limit.
  topology @2 :Topology $Api.proto(3) $Api.always;
}

struct Topology {
  segments @0 :List(Api.Entry(Text)) $Api.proto(1);  # They become labels of the Node.
}

struct NodeCapabilities {
  # The response to NodeGetCapabilities.
  capabilities @0 :List(NodeCapability) $Api.proto(1);
}

struct NodeCapability {
  call @0 :OptionalCall $Api.proto(1) $Api.always;
}

struct OptionalCall {
  type @0 :Int32 $Api.proto(1);
  # 1: stages; 3: expands; 5: counts the writers of a node; 6: applies fsGroup.
}

struct VolumeCapability {
  # Exactly one of `block` and `mount` is set.
  block @0 :BlockAccess $Api.proto(1);
  mount @1 :MountAccess $Api.proto(2);
  accessMode @2 :AccessMode $Api.proto(3) $Api.always;
}

struct BlockAccess {}

struct MountAccess {
  fsType @0 :Text $Api.proto(1);
  options @1 :List(Text) $Api.proto(2);
  group @2 :Text $Api.proto(3);  # The pod's fsGroup, for a driver that applies it.
}

struct AccessMode {
  mode @0 :Int32 $Api.proto(1);
  # 1: one node; 3: many readers; 5: many writers; 6: one pod; 7: the pods of one node.
}

struct StageRequest {
  volumeId @0 :Text $Api.proto(1);
  attachment @1 :List(Api.Entry(Text)) $Api.proto(2);  # The metadata of the VolumeAttachment.
  stagingPath @2 :Text $Api.proto(3);
  capability @3 :VolumeCapability $Api.proto(4) $Api.always;
  secrets @4 :List(Api.Entry(Text)) $Api.proto(5);
  context @5 :List(Api.Entry(Text)) $Api.proto(6);
}

struct PublishRequest {
  volumeId @0 :Text $Api.proto(1);
  attachment @1 :List(Api.Entry(Text)) $Api.proto(2);
  stagingPath @2 :Text $Api.proto(3);  # Empty if the volume is not staged.
  targetPath @3 :Text $Api.proto(4);
  capability @4 :VolumeCapability $Api.proto(5) $Api.always;
  readOnly @5 :Bool $Api.proto(6);
  secrets @6 :List(Api.Entry(Text)) $Api.proto(7);
  context @7 :List(Api.Entry(Text)) $Api.proto(8);
}

struct ExpandRequest {
  volumeId @0 :Text $Api.proto(1);
  targetPath @1 :Text $Api.proto(2);
  capacity @2 :Capacity $Api.proto(3) $Api.always;
  stagingPath @3 :Text $Api.proto(4);
  capability @4 :VolumeCapability $Api.proto(5) $Api.always;
  secrets @5 :List(Api.Entry(Text)) $Api.proto(6);
}

struct Capacity {
  requiredBytes @0 :Int64 $Api.proto(1);
}

struct UndoRequest {
  # For NodeUnpublishVolume and NodeUnstageVolume.
  volumeId @0 :Text $Api.proto(1);
  path @1 :Text $Api.proto(2);
}
