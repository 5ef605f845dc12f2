@0xa76c34abf2fce97a;
# The requests to the program shoal-ceph, its results, and the records that it keeps on the disk
# (docs/internals/replicated-volumes.md). All of them are JSON, and a missing field is an error.
# node/replicated/shoal_ceph/messages.py is generated from this file.

using Mail = import "mail.capnp";
$Mail.folder("node/replicated/messages");
$Mail.namespace("replicated");

struct CephRequest {
  # The name of the member is the first argument of shoal-ceph. Its standard input is one object
  # with the fields of the member, and those of CephAccess if the step uses the pool. Its output is
  # a StepFailure, the result that the comment names, or an empty object.
  union {
    inspectMonitor @0 :InspectMonitor;  # Returns MonitorFacts.
    eraseMonitor @1 :EraseMonitor;  # Destroys data.
    createMonitor @2 :CreateMonitor;  # Destroys the remains of an unfinished attempt.
    runMonitor @3 :RunMonitor;  # Returns DaemonState.
    watchMonitor @4 :WatchMonitor;  # Returns MonitorDisk.
    checkMachine @5 :CheckMachine;  # Returns DaemonState.
    inspectDisk @6 :InspectDisk;  # Returns DiskFacts.
    eraseDisk @7 :EraseDisk;  # Destroys data.
    setDiskAside @8 :SetDiskAside;  # Gives up a disk, but deletes nothing.
    prepareDisk @9 :PrepareDisk;  # Writes only a record.
    createDisk @10 :CreateDisk;  # Formats a device.
    runDisk @11 :RunDisk;  # Returns DaemonState.
    testDisk @12 :TestDisk;  # Fails if the disk is still sick.
    checkPool @13 :CheckPool;  # Returns PoolReport.
    create @14 :CreateImage;  # Returns VolumeKey.
    delete @15 :DeleteImage;  # Destroys data.
    fence @16 :FenceWriter;  # Returns VolumeKey.
    connect @17 :ConnectVolume;  # Writes nothing to the volume.
    mount @18 :MountVolume;  # May format or repair the volume.
    release @19 :ReleaseVolume;  # Keeps all data.
    discard @20 :DiscardVolume;  # Destroys the data that was not written yet.
    holdSnapshot @21 :HoldSnapshot;  # Prints an empty object when the snapshot is mounted.
    dropSnapshot @22 :DropSnapshot;  # Deletes the temporary snapshots of backups.
    stop @23 :Void;  # Unmounts all volumes and stops all daemons. It reads no input.
  }
}

struct CephAccess {
  # What a step needs to connect to the pool.
  id @0 :Text;  # The id of the StoragePool.
  monitors @1 :List(NamedMonitor);  # The monitors that should run.
  key @2 :Text $Mail.secret;  # The key of the administrator, or of one epoch of one volume.
  monitorKey @3 :Text $Mail.optional $Mail.secret;  # Comes only with that of the administrator.
  release @4 :Int32;  # The major version whose formats the pool uses. 0: that of this machine.
}

struct NamedMonitor {
  name @0 :Text;  # Its name in Ceph.
  address @1 :Text;  # Its IP address.
}

struct StepFailure {
  error @0 :Text $Mail.secret;  # What has happened, and what the administrator can do.
  notInstalled @1 :Bool;  # This node cannot run Ceph at all.
}

struct DaemonState {
  started @0 :Bool;  # The node has this daemon, and it runs.
  release @1 :Int32;  # The major version of Ceph on this machine.
}

# ---- The monitor of a node

struct MonitorRecord {
  # The file .ceph/ID/mon/record.json. It exists only while the monitor's store is complete.
  name @0 :Text;  # The name of the monitor.
}

struct InspectMonitor {
  # Asks Ceph about the stored monitor. Starts it first, because the quorum may need it.
  name @0 :Text;  # As in the record.
  address @1 :Text;  # The IP address of this node.
}

struct MonitorFacts {
  name @0 :Text;  # As in the request.
  isMember @1 :Bool;  # The map of Ceph lists the monitor.
}

struct EraseMonitor {
  # Stops the monitor and deletes its store. Fails if Ceph lists it.
  name @0 :Text;  # The step does nothing unless the record has this name.
}

struct CreateMonitor {
  # Creates the store of a monitor. Does nothing if the node has a record.
  name @0 :Text;  # The name of the monitor.
  formed @1 :Bool;  # The monitor joins the others. Otherwise it is one of the first three.
}

struct RunMonitor {
  # Starts the stored monitor, unless it runs.
  name @0 :Text;  # The step starts nothing unless the record has this name.
  address @1 :Text;  # The IP address of this node.
}

struct WatchMonitor {
  # Writes to the disk of a monitor. Returns when its state changes, or after a minute.
  name @0 :Text;  # The name of the monitor.
  state @1 :Text;  # The last result; see MonitorDisk.
}

struct MonitorDisk {
  state @0 :Text;
  # Empty: the disk works. "slow": it hangs or crawls, but the other monitors are no better, or need
  # this one. "stopped": the step has killed the monitor, which must not be started.
}

# ---- The disk of a node

struct DiskRecord {
  # The file .ceph/ID/osd/record.json.
  uuid @0 :Text;  # Identifies the disk in Ceph, and in the label of its device.
  key @1 :Text $Mail.secret;  # The key of its daemon.
  device @2 :Text;  # The last known path of its block device. Empty: the disk is a file.
  number @3 :Mail.BoxedInt32 $Mail.optional;
  # Its id in Ceph. It is set once the disk is formatted; until then, the disk has no data.
}

struct DiskSpace {
  # Where a new disk goes.
  device @0 :Text;  # The path of an empty block device. Empty: a file in the folder of volumes.
  fileBytes @1 :Int64;  # The size of that file.
  freeBytesMin @2 :Int64;  # What must stay free beside that file.
}

struct CheckMachine {
  # Fails unless the node could have a disk. It changes nothing, and needs no pool.
  space @0 :DiskSpace;  # Where the disk would go.
}

struct InspectDisk {
  uuid @0 :Text;  # As in the record.
  asksCeph @1 :Bool;  # Find out `isPurged`, which needs a quorum of the monitors.
  searchesDevices @2 :Bool;  # Find out `isDeviceGone`, which reads the label of each device.
  device @3 :Text;  # The device that the StoragePool names, where the search begins.
}

struct DiskFacts {
  uuid @0 :Text;  # As in the request.
  isPurged @1 :Bool;  # Ceph was asked, and has no disk with this UUID.
  isDeviceGone @2 :Bool;  # The devices were searched, and none has the label of this disk.
}

struct EraseDisk {
  # Stops the daemon, and deletes its data and the record. Fails if Ceph has the disk.
  uuid @0 :Text;  # The step does nothing unless the record has this UUID.
}

struct SetDiskAside {
  # Replaces the record of a disk whose device is gone by a new one. Fails if the device is there.
  uuid @0 :Text;  # The step does nothing unless the record has this UUID.
  space @1 :DiskSpace;  # Where the new disk will go.
}

struct PrepareDisk {
  # Checks the machine, and writes a record with a new UUID. Does nothing if the node has a record.
  space @0 :DiskSpace;  # Where the disk will go.
}

struct CreateDisk {
  # Registers the disk in Ceph and formats it. Fails unless its device is empty.
  uuid @0 :Text;  # The step does nothing unless the record has this UUID, and no number.
  node @1 :Text;  # The name of this node.
  space @2 :DiskSpace;  # Where the disk goes.
}

struct RunDisk {
  # Starts the daemon of a formatted disk, unless it runs.
  address @0 :Text;  # The IP address of this node.
  device @1 :Text;  # The device that the StoragePool names. Empty: a file.
  wanted @2 :Bool;  # The node is not excluded, so it is a problem if the data is elsewhere.
}

struct TestDisk {
  # Writes through the daemon of a disk that was taken out.
  seconds @0 :Int64;  # How long the disk must work.
  crawlMs @1 :Int64;  # A small write that takes this long is slow.
}

# ---- The pool

struct CheckPool {
  # Carries out changes, and then reports the state of Ceph.
  removeMonitor @0 :Text;  # A name, or empty. The monitor stays if the others would lack a quorum.
  weights @1 :List(Mail.Entry(Text, Mail.BoxedInt64));  # In bytes, by UUID. 0 empties the disk.
  keepDown @2 :List(Text);  # The UUIDs of the disks that must not run. All others may.
  purgeDisk @3 :Text;  # A UUID, or empty. The disk stays unless all its data has moved.
  stuckPeerings @4 :List(Peering);
  # Each of these is restarted if it is still under way. Do not make this field optional: shoald
  # 0.1.0 does not send it, and would misread the report while an upgrade waits for its restart.
  volumes @5 :List(Mail.Entry(Text, Text)) $Mail.optional;
  # All ReplicatedVolumes by name: the uid of each that must have an image, and otherwise "". It is
  # not set while a volume is unreadable.
}

struct Peering {
  # One attempt of the disks of a placement group to agree on its state.
  group @0 :Text;  # The id of the placement group.
  began @1 :Text;  # A time by the clock of another machine. It only tells attempts apart.
}

struct PoolReport {
  monitors @0 :List(MonitorReport);  # The members of Ceph.
  disks @1 :List(DiskReport);  # The disks that Ceph has.
  health @2 :HealthReport;  # The state of the data.
  peerings @3 :List(Peering);  # Those under way, in the placement groups that have answered.
  missing @4 :List(MissingImage);  # The volumes that must have an image, and have none.
  unknown @5 :List(UnknownImage);  # The images that belong to no volume.
}

struct MonitorReport {
  name @0 :Text;  # NODE.NUMBER.
  address @1 :Text;  # Its IP address.
  inQuorum @2 :Bool;  # It is a part of the quorum.
}

struct DiskReport {
  # PoolDisk (schema/kinds/replicated/replicated.capnp) has details.
  number @0 :Int32;  # Its id in Ceph.
  uuid @1 :Text;  # Its UUID.
  node @2 :Text;  # The node that has or had it.
  up @3 :Bool;  # It runs.
  draining @4 :Bool;  # It has no weight.
  bytes @5 :Int64;  # Its size. 0 if it has not answered, like the next two.
  usedBytes @6 :Int64;  # The space in use.
  readErrors @7 :Int64;  # The failed reads since its daemon has started.
  writeMilliseconds @8 :Int32;  # The median time of the check's writes.
  dispensable @9 :Bool;  # All counted data has two current copies on other disks.
  groups @10 :Int32;  # The counted placement groups of which it is to hold a copy.
}

struct HealthReport {
  copies @0 :Int32;  # The lowest number of current copies of any data. 0 if they were not counted.
  settled @1 :Bool;  # All data has three copies, and none has to move.
  repairBytes @2 :Int64;  # An estimate of the data that remains to be copied.
  problem @3 :Text;  # What needs an administrator, or empty.
}

struct MissingImage {
  name @0 :Text;  # The name of the volume.
  uid @1 :Text;  # Its uid, as in the request.
}

struct UnknownImage {
  name @0 :Text;  # The name of the volume that it had.
  bytes @1 :Int64;  # The size of its file system, adjusted to a valid size of a volume.
}

# ---- Images

struct CreateImage {
  volume @0 :Text;  # The name of the ReplicatedVolume.
  source @1 :Text;  # The volume to copy. Empty: the image begins empty.
  bytes @2 :Int64;  # The copy fails if the source has data beyond this size.
  epoch @3 :Int64;  # The epoch whose key the step returns.
}

struct DeleteImage {
  volume @0 :Text;  # The name of the ReplicatedVolume.
  source @1 :Text;  # The source of an unfinished copy, which has a snapshot for it; or empty.
}

struct FenceWriter {
  # Blocks the client of an epoch, and returns the key of the next epoch.
  volume @0 :Text;  # The name of the ReplicatedVolume.
  epoch @1 :Int64;  # The epoch that ends.
  client @2 :Text;  # Its address. Empty if none was recorded; then nothing was written.
  stopped @3 :Bool;  # Its node has ended the client, so a short block is enough.
}

struct VolumeKey {
  key @0 :Text $Mail.secret;  # Opens one volume during one epoch.
}

# ---- Attachments

struct AttachmentRecord {
  # The file .replicated/VOLUME/record.json. It need not survive the machine, because the client
  # does not either. The steps `connect` and `mount` add the fields in their order.
  uid @0 :Text;  # The uid of the ReplicatedVolume.
  epoch @1 :Int64;  # The epoch whose key the client has.
  client @2 :Text $Mail.optional;  # The address of the client, once it has connected.
  device @3 :Text $Mail.optional;  # Its NBD device. Not set if the node uses nbdfuse.
  errorsFile @4 :Text $Mail.optional;  # The kernel's counter of errors in the file system.
  errors @5 :Text $Mail.optional;  # The content of that file right after the mount.
  mountedBytes @6 :Mail.BoxedInt64 $Mail.optional;  # The size of the mounted file system.
}

struct ConnectVolume {
  # Starts a client, and records its address. Does nothing if the volume has a record.
  volume @0 :Text;  # The name of the ReplicatedVolume.
  uid @1 :Text;  # Its uid.
  epoch @2 :Int64;  # The epoch of the key in CephAccess.
}

struct MountVolume {
  # Mounts the file system, or enlarges the mounted one.
  volume @0 :Text;  # The name of the ReplicatedVolume.
  client @1 :Text;  # The address that Raft has recorded. The step fails for any other client.
  bytes @2 :Int64;  # The size that the file system must have.
  isNew @3 :Bool;  # No pod has used the volume, so the step may create a file system.
  repair @4 :Bool;  # The step may make repairs that can lose files.
  forRestore @5 :Bool;  # A new file system begins without the folder that pods use.
}

struct ReleaseVolume {
  # Flushes and unmounts the file system, and then ends the client.
  volume @0 :Text;  # The name of the ReplicatedVolume.
}

struct DiscardVolume {
  # Ends the running step and the client, and then unmounts. It does not wait for Ceph.
  volume @0 :Text;  # The name of the ReplicatedVolume.
}

struct HoldSnapshot {
  # Mounts a new snapshot of an attached volume until the caller closes its socket or dies. The step
  # uses the key of the attachment.
  volume @0 :Text;  # The name of the ReplicatedVolume.
  monitors @1 :List(MonitorAddress);  # The current monitors.
  target @2 :Text;  # The snapshot appears in the folder TARGET/mount.
}

struct MonitorAddress {
  address @0 :Text;  # An IP address.
}

struct DropSnapshot {
  # Cleans up after a HoldSnapshot that was killed, on this node or on a previous writer.
  volume @0 :Text;  # The name of the ReplicatedVolume.
}
