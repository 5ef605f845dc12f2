@0xfff2a45b811b7fba;
# Volumes with three copies, which Ceph stores (docs/internals/replicated-volumes.md).

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "replicated", group = "shoal.dev", version = "v1alpha1",
    openapi = "dev.shoal.v1alpha1");

struct StoragePool
    $Api.kind(plural = "storagepools", clusterScoped = true, status = true, behaviour = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Monitors", cell = ".status.monitors.node", none = "<none>"),
        (name = "Disks", cell = ".status.disks.node", none = "<none>"),
        (name = "Age")]) {
  # The disks behind the StorageClass replicated. `shoal storage enable` creates this object.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata. The name must be replicated.
  spec @1 :StoragePoolSpec $Api.proto(2) $Api.always;
  # The space that the nodes contribute.
  status @2 :StoragePoolStatus $Api.proto(3) $Api.always;
  # The state of Ceph. Written by the nodes.
}

struct StoragePoolSpec {
  # Each node that is neither a worker nor a witness contributes a device or a file.
  id @0 :Text $Api.proto(1);
  # A random UUID, which becomes the fsid of Ceph. While it is empty, the nodes only check whether
  # they could take part. Another value begins an empty pool, and erases nothing.
  fileBytes @1 :Int64 $Api.proto(2) $Api.always $Api.min(2147483648);
  # The size of the file of a node without a device; at least 2 GiB. Existing files keep their size.
  devices @2 :List(PoolDevice) $Api.proto(3) $Api.max(64) $Api.listMap(["node"])
      $Api.format("unique");
  # The nodes that contribute a block device.
  excludedNodes @3 :List(Text) $Api.proto(4) $Api.max(256) $Api.set;
  # The nodes that store nothing. Their data moves away if three other disks have room for it.
  cephRelease @4 :Int32 $Api.proto(5);
  # The major version of Ceph whose formats the pool uses; it is set together with the id. Nodes
  # with this version or one of the next two can have disks. If it is 0, versions are not checked.
}

struct PoolDevice {
  # The block device of one node.
  node @0 :Text $Api.proto(1) $Api.always $Api.required;
  # The name of the node.
  path @1 :Text $Api.proto(2) $Api.always $Api.required;
  # A path below /dev. The device must be empty.
}

struct StoragePoolStatus {
  # The state of a pool.
  id @0 :Text $Api.proto(1);
  # The spec.id that the other fields describe.
  formed @1 :Bool $Api.proto(2);
  # True once the first monitors have had a quorum. From then on, monitors only join.
  nodes @2 :List(PoolNode) $Api.proto(3) $Api.listMap(["name"]);
  # What each node reports about itself.
  monitors @3 :List(PoolMonitor) $Api.proto(4);
  # The monitors that should run.
  lastMonitor @4 :Int32 $Api.proto(5);
  # The number in the name of the newest monitor. No name is used twice.
  disks @5 :List(PoolDisk) $Api.proto(6);
  # The disks that Ceph knows, including those that are being emptied.
  capacityBytes @6 :Int64 $Api.proto(7);
  # The total size that volumes may have. It is 0 until the pool can store data.
  health @7 :PoolHealth $Api.proto(8) $Api.always;
  # The result of the last check.
  host @8 :Text $Api.proto(9);
  # The node that should make the next check. It changes when a check gets no answer.
  isolated @9 :Text $Api.proto(10);
  # The node whose disk is kept down, because its link to another running node is broken.
}

struct PoolNode {
  # The report of one node.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # The name of the node.
  observedGeneration @1 :Int64 $Api.proto(2);
  # The generation of the pool that the node has checked.
  problem @2 :Text $Api.proto(3);
  # Why the node cannot contribute a disk, and what to do. Empty if it can.
  disk @3 :Text $Api.proto(4);
  # The UUID of its disk, once it has one.
  unreachable @4 :List(Text) $Api.proto(5);
  # The running nodes with disks that it has not reached for some seconds.
  lacksCeph @5 :Bool $Api.proto(6);
  # True if the node cannot run Ceph's programs at all. It then cannot mount volumes either.
  monitorProblem @6 :Text $Api.proto(7);
  # Why its monitor does not run or is slow, and what to do. Empty if it works.
  recoveredFrom @7 :Int64 $Api.proto(8);
  # The takenOutAt of its disk, once the node has seen that disk work again.
  cephRelease @8 :Int32 $Api.proto(9);
  # The major version of its Ceph, such as 18. It is 0 if that is unknown.
  roundTripMilliseconds @9 :Int32 $Api.proto(10);
  # The longest round trip from this node to another one with a disk. It is 0 on a local network.
}

struct PoolMonitor {
  # A monitor of Ceph.
  name @0 :Text $Api.proto(1) $Api.always;
  # Its name in Ceph.
  node @1 :Text $Api.proto(2) $Api.always;
  # The node that runs it.
  address @2 :Text $Api.proto(3) $Api.always;
  # Its IP address.
  inQuorum @3 :Bool $Api.proto(4);
  # Whether it was a part of the quorum at the last check.
}

struct PoolDisk {
  # An OSD of Ceph.
  number @0 :Int32 $Api.proto(1) $Api.always;
  # Its id in Ceph.
  uuid @1 :Text $Api.proto(2) $Api.always;
  # Its UUID.
  node @2 :Text $Api.proto(3) $Api.always;
  # The node that has or had it.
  up @3 :Bool $Api.proto(4);
  # Whether it was running at the last check.
  draining @4 :Bool $Api.proto(5);
  # True while its data moves to other disks, or has moved there.
  bytes @5 :Int64 $Api.proto(6);
  # Its size.
  usedBytes @6 :Int64 $Api.proto(7);
  # The space in use, if it is up.
  writeMilliseconds @7 :Int32 $Api.proto(8);
  # The median time of the check's writes to this disk; 3000 if they did not end. 0 if it is down.
  readErrors @8 :Int64 $Api.proto(9);
  # The reads that have failed or had a wrong checksum since its daemon has started.
  dispensable @9 :Bool $Api.proto(10);
  # True if all data had two current copies on other disks when the copies were last counted.
  fault @10 :Text $Api.proto(11);
  # Hung, Slow or Damaged. Empty if the check has found no fault.
  takenOutAt @11 :Int64 $Api.proto(12);
  # The checkedAt of the check since which the disk is kept down for its fault. 0 if it is in use.
}

struct PoolHealth {
  # Every volume is spread over the whole pool, so this describes each of them.
  checkedAt @0 :Int64 $Api.proto(1);
  # The time of the check, in seconds since 1970. Checks are at most 30 seconds apart.
  copies @1 :Int32 $Api.proto(2) $Api.always;
  # The lowest number of current copies that any data has on running disks. Volumes need two.
  settled @2 :Bool $Api.proto(3);
  # True if all data has three copies, and none has to move.
  repairBytes @3 :Int64 $Api.proto(4);
  # An estimate of the data that remains to be copied.
  repairSeconds @4 :Int64 $Api.proto(5);
  # An estimate of the time that this takes. It is 0 while no progress has been seen.
  problem @5 :Text $Api.proto(6);
  # Why the check has failed, or what needs an administrator.
}

struct ReplicatedVolume
    $Api.kind(plural = "replicatedvolumes", clusterScoped = true, status = true, behaviour = true,
      indexes = [(name = "writer", path = "status.writer.node")],
      columns = [
        (name = "Name", format = "name"),
        (name = "Writer", cell = ".status.writer.node", none = "<none>"),
        (name = "Phase", cell = ".status.writer.phase", none = "<none>"),
        (name = "Epoch", cell = ".status.writer.epoch"),
        (name = "Age"),
        (name = "Problem", priority = 1, cell = ".status.problem", none = "<none>")]) {
  # The data of a PersistentVolume or a VolumeSnapshot of the class replicated, and the record of
  # its only writer. Written by the system.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata. The name is the volumeHandle of the PersistentVolume.
  spec @1 :ReplicatedVolumeSpec $Api.proto(2) $Api.always;
  # The size and the first content.
  status @2 :ReplicatedVolumeStatus $Api.proto(3) $Api.always;
  # The state of the image, and its writer.
}

struct ReplicatedVolumeSpec {
  # Describes a volume.
  bytes @0 :Int64 $Api.proto(1) $Api.always $Api.min(67108864);
  # The size: a multiple of 4 MiB, from 64 MiB to 16 TiB. It can only grow.
  source @1 :Text $Api.proto(2) $Api.immutable;
  # The ReplicatedVolume of which this one begins as a copy.
  forRestore @2 :Bool $Api.proto(3);
  # If true, the file system begins without the folder that pods use. A restore creates that.
}

struct ReplicatedVolumeStatus {
  # The state of a volume.
  reservedBytes @0 :Int64 $Api.proto(1);
  # The space that the pool has granted. Nothing is created while it is 0.
  pool @1 :Text $Api.proto(2);
  # The id of the pool that has the image. Empty until the image is complete. It is "deleted" if
  # the image no longer exists, because the cluster has gone back to a backup.
  fileSystemBytes @2 :Int64 $Api.proto(3);
  # The size of its file system. It is 0 until that exists.
  writer @3 :VolumeWriter $Api.proto(4) $Api.always;
  # The node that may write.
  problem @4 :Text $Api.proto(5) $Api.max(2048);
  # Why the last step has failed.
  usedPercent @5 :Int32 $Api.proto(6);
  # The part of its blocks or of its inodes that is in use, whichever is larger, rounded down to a
  # multiple of 5. The writer measures it every 10 seconds.
  stalled @6 :Bool $Api.proto(7);
  # True if reads or writes wait on the writer, and none has ended for 30 seconds.
}

struct VolumeWriter {
  # One attachment of a volume.
  epoch @0 :Int64 $Api.proto(1) $Api.always;
  # Increases when an attachment has been fenced. Each epoch has one key and one client.
  phase @1 :Text $Api.proto(2);
  # Assigned, Connected, Mounted, Releasing or Fencing. Empty if the volume has no writer.
  node @2 :Text $Api.proto(3);
  # The name of the node.
  pods @3 :List(Text) $Api.proto(4);
  # The uids of the pods that may use this attachment.
  client @4 :Text $Api.proto(5) $Api.max(64);
  # The address of the node's Ceph client, as IP:0/NONCE. It is recorded before the first write.
  stopped @5 :Bool $Api.proto(6);
  # True if the node has ended the client.
}
