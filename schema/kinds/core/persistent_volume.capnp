@0xdfe7e9e74c86ad80;
# Persistent volumes and the claims that ask for them.

using Api = import "/schema/api.capnp";
using Affinity = import "affinity.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";
using PodStatus = import "pod_status.capnp";
using Reference = import "reference.capnp";
using Volume = import "volume.capnp";
using VolumeDrivers = import "volume_drivers.capnp";

$Api.package(namespace = "core", group = "", version = "v1",
    openapi = "io.k8s.api.core.v1");

struct PersistentVolume
    $Api.kind(plural = "persistentvolumes", short = ["pv"], clusterScoped = true,
      generation = false, returnsDeleted = true, behaviour = true, status = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Capacity", cell = ".spec.capacity.storage"),
        (name = "Access Modes",
          doc = "Ways in which the volume can be mounted, as abbreviations: RWO, ROX, RWX, RWOP."),
        (name = "Reclaim Policy", cell = ".spec.persistentVolumeReclaimPolicy"),
        (name = "Status",
          doc = "Whether the volume is in use, or Terminating while it is being deleted."),
        (name = "Claim", cell = "{.spec.claimRef.namespace}/{.spec.claimRef.name}"),
        (name = "StorageClass", cell = ".spec.storageClassName"),
        (name = "VolumeAttributesClass", cell = ".spec.volumeAttributesClassName",
          none = "<unset>"),
        (name = "Reason", cell = ".status.reason"),
        (name = "Age"),
        (name = "VolumeMode", priority = 1, cell = ".spec.volumeMode", none = "<unset>")]) {
  # A piece of storage in the cluster that exists independently of any pod. It is created by an
  # administrator, or automatically for a PersistentVolumeClaim. Exactly one field of its spec names
  # the type of storage.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :PersistentVolumeSpec $Api.proto(2) $Api.always;
  # Where the storage is, how large it is and how it may be used.
  status @2 :PersistentVolumeStatus $Api.proto(3) $Api.always;
  # Whether the volume is in use. Written by the system.
}

struct PersistentVolumeSpec {
  # Describes a piece of storage. Exactly one field that names a type of storage must be set.
  capacity @0 :List(Api.Entry(Api.Quantity)) $Api.proto(1) $Api.format("thousandths");
  # Size of the volume, as the resource `storage`: {storage: 10Gi}.
  gcePersistentDisk @1 :VolumeDrivers.GCEPersistentDiskVolumeSource $Api.proto(1) $Api.embed(2);
  # A disk of Google Compute Engine. Deprecated: use a CSI driver.
  awsElasticBlockStore @2 :VolumeDrivers.AWSElasticBlockStoreVolumeSource $Api.proto(2)
      $Api.embed(2);
  # A disk of Amazon Elastic Block Store. Deprecated: use a CSI driver.
  hostPath @3 :Volume.HostPathVolumeSource $Api.proto(3) $Api.embed(2);
  # A directory or file on the node. Only meant for tests on a single node.
  glusterfs @4 :GlusterfsPersistentVolumeSource $Api.proto(4) $Api.embed(2);
  # A GlusterFS volume. No longer supported.
  nfs @5 :Volume.NFSVolumeSource $Api.proto(5) $Api.embed(2);
  # A directory that an NFS server exports.
  rbd @6 :RBDPersistentVolumeSource $Api.proto(6) $Api.embed(2);
  # A Ceph block device. No longer supported: use a CSI driver.
  iscsi @7 :ISCSIPersistentVolumeSource $Api.proto(7) $Api.embed(2);
  # A disk of an iSCSI target.
  cinder @8 :CinderPersistentVolumeSource $Api.proto(8) $Api.embed(2);
  # A disk of OpenStack Cinder. Deprecated: use a CSI driver.
  cephfs @9 :CephFSPersistentVolumeSource $Api.proto(9) $Api.embed(2);
  # A CephFS directory. No longer supported: use a CSI driver.
  fc @10 :VolumeDrivers.FCVolumeSource $Api.proto(10) $Api.embed(2);
  # A Fibre Channel disk.
  flocker @11 :VolumeDrivers.FlockerVolumeSource $Api.proto(11) $Api.embed(2);
  # A Flocker volume. No longer supported.
  flexVolume @12 :FlexPersistentVolumeSource $Api.proto(12) $Api.embed(2);
  # A volume of an exec-based driver. Deprecated: use a CSI driver.
  azureFile @13 :AzureFilePersistentVolumeSource $Api.proto(13) $Api.embed(2);
  # A file share of Azure. Deprecated: use a CSI driver.
  vsphereVolume @14 :VolumeDrivers.VsphereVirtualDiskVolumeSource $Api.proto(14) $Api.embed(2);
  # A disk of vSphere. Deprecated: use a CSI driver.
  quobyte @15 :VolumeDrivers.QuobyteVolumeSource $Api.proto(15) $Api.embed(2);
  # A Quobyte volume. No longer supported.
  azureDisk @16 :VolumeDrivers.AzureDiskVolumeSource $Api.proto(16) $Api.embed(2);
  # A disk of Azure. Deprecated: use a CSI driver.
  photonPersistentDisk @17 :VolumeDrivers.PhotonPersistentDiskVolumeSource $Api.proto(17)
      $Api.embed(2);
  # A disk of Photon Controller. No longer supported.
  portworxVolume @18 :VolumeDrivers.PortworxVolumeSource $Api.proto(18) $Api.embed(2);
  # A Portworx volume. Deprecated: use a CSI driver.
  scaleIO @19 :ScaleIOPersistentVolumeSource $Api.proto(19) $Api.embed(2);
  # A ScaleIO volume. No longer supported.
  local @20 :LocalVolumeSource $Api.proto(20) $Api.embed(2);
  # A disk, partition or directory of one node. Requires nodeAffinity.
  storageos @21 :StorageOSPersistentVolumeSource $Api.proto(21) $Api.embed(2);
  # A StorageOS volume. No longer supported.
  csi @22 :CSIPersistentVolumeSource $Api.proto(22) $Api.embed(2);
  # A volume of an external CSI driver.
  accessModes @23 :List(Text) $Api.proto(3)
      $Api.enum(["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"]);
  # Ways in which the volume can be mounted. ReadWriteOnce: for writing by one node. ReadOnlyMany:
  # for reading by many nodes. ReadWriteMany: for writing by many nodes. ReadWriteOncePod: for
  # writing by a single pod.
  claimRef @24 :Reference.ObjectReference $Api.proto(4) $Api.granular;
  # The claim that the volume is bound to. Set by the system, or by an administrator to reserve the
  # volume for a claim.
  persistentVolumeReclaimPolicy @25 :Text $Api.proto(5)
      $Api.enum(["Delete", "Recycle", "Retain"]);
  # What happens to the volume when its claim is deleted. Retain keeps it and its data until
  # somebody deletes it. Delete deletes it with its data. Recycle, which is deprecated, erases the
  # data and offers the volume again. Defaults to Retain; volumes that were created for a claim get
  # the policy of their StorageClass.
  storageClassName @26 :Text $Api.proto(6);
  # Name of the StorageClass that the volume belongs to. Only claims that ask for this class can be
  # bound to it. Unset means no class.
  mountOptions @27 :List(Text) $Api.proto(7);
  # Options for mounting the volume, for example ro and soft. They are not checked; the mount fails
  # if one is invalid.
  volumeMode @28 :Text $Api.proto(8) $Api.optional
      $Api.enum(["Block", "Filesystem"]);
  # Filesystem: the volume is mounted as a directory. Block: containers see a raw device. Defaults
  # to Filesystem.
  nodeAffinity @29 :VolumeNodeAffinity $Api.proto(9);
  # Nodes from which the volume can be reached. Pods that use it are only scheduled there. Unset
  # means all nodes.
  volumeAttributesClassName @30 :Text $Api.proto(10) $Api.optional;
  # Name of the VolumeAttributesClass that the volume belongs to. Unset means none.
}

struct GlusterfsPersistentVolumeSource {
  # A GlusterFS volume. No longer supported.
  endpoints @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the Endpoints object that lists the GlusterFS servers.
  path @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Name of the GlusterFS volume.
  readOnly @2 :Bool $Api.proto(3);
  # Whether the volume is mounted read-only. Defaults to false.
  endpointsNamespace @3 :Text $Api.proto(4) $Api.optional;
  # Namespace of the Endpoints object. Defaults to the namespace of the claim.
}

struct RBDPersistentVolumeSource {
  # A Ceph block device. No longer supported: use a CSI driver.
  monitors @0 :List(Text) $Api.proto(1) $Api.always $Api.listed;
  # Addresses of the Ceph monitors.
  image @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Name of the RBD image.
  fsType @2 :Text $Api.proto(3);
  # File system of the volume, for example ext4 or xfs. Defaults to ext4.
  pool @3 :Text $Api.proto(4) $Api.default("\"rbd\"");
  # Name of the RADOS pool. Defaults to rbd.
  user @4 :Text $Api.proto(5) $Api.default("\"admin\"");
  # Name of the RADOS user. Defaults to admin.
  keyring @5 :Text $Api.proto(6) $Api.default("\"/etc/ceph/keyring\"");
  # Path of the user's key ring on the node. Defaults to /etc/ceph/keyring.
  secretRef @6 :SecretReference $Api.proto(7) $Api.atomic;
  # Secret with the user's key. It takes precedence over keyring.
  readOnly @7 :Bool $Api.proto(8);
  # Whether the volume is mounted read-only. Defaults to false.
}

struct SecretReference $Api.atomic {
  # Refers to a Secret in any namespace.
  name @0 :Text $Api.proto(1);
  # Name of the Secret.
  namespace @1 :Text $Api.proto(2);
  # Namespace of the Secret.
}

struct ISCSIPersistentVolumeSource {
  # A disk of an iSCSI target. It can be mounted for writing by one node only.
  targetPortal @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Address of the iSCSI target, with a port if it is not 3260.
  iqn @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Qualified name of the iSCSI target.
  lun @2 :Int32 $Api.proto(3) $Api.always $Api.listed;
  # Number of the disk at the target.
  iscsiInterface @3 :Text $Api.proto(4) $Api.default("\"default\"");
  # Name of the iSCSI interface on the node. Defaults to default, which means TCP.
  fsType @4 :Text $Api.proto(5);
  # File system of the volume, for example ext4 or xfs. Defaults to ext4.
  readOnly @5 :Bool $Api.proto(6);
  # Whether the volume is mounted read-only. Defaults to false.
  portals @6 :List(Text) $Api.proto(7);
  # Further addresses of the target, for multipath access.
  chapAuthDiscovery @7 :Bool $Api.proto(8);
  # Whether the discovery of targets uses CHAP authentication. Defaults to false.
  chapAuthSession @8 :Bool $Api.proto(11);
  # Whether sessions use CHAP authentication. Defaults to false.
  secretRef @9 :SecretReference $Api.proto(10) $Api.atomic;
  # Secret with the CHAP credentials.
  initiatorName @10 :Text $Api.proto(12) $Api.optional;
  # Name under which the node connects. Defaults to the name that is configured on the node.
}

struct CinderPersistentVolumeSource {
  # A disk of OpenStack Cinder. Deprecated: use a CSI driver.
  volumeID @0 :Text $Api.proto(1) $Api.always $Api.required;
  # ID of the Cinder volume.
  fsType @1 :Text $Api.proto(2);
  # File system of the volume, for example ext4 or xfs. Defaults to ext4.
  readOnly @2 :Bool $Api.proto(3);
  # Whether the volume is mounted read-only. Defaults to false.
  secretRef @3 :SecretReference $Api.proto(4) $Api.atomic;
  # Secret with the credentials for OpenStack.
}

struct CephFSPersistentVolumeSource {
  # A CephFS directory. No longer supported: use a CSI driver.
  monitors @0 :List(Text) $Api.proto(1) $Api.always $Api.listed;
  # Addresses of the Ceph monitors.
  path @1 :Text $Api.proto(2);
  # Directory to mount. Defaults to /.
  user @2 :Text $Api.proto(3);
  # Name of the RADOS user. Defaults to admin.
  secretFile @3 :Text $Api.proto(4);
  # Path of the user's key ring on the node. Defaults to /etc/ceph/user.secret.
  secretRef @4 :SecretReference $Api.proto(5) $Api.atomic;
  # Secret with the user's key. It takes precedence over secretFile.
  readOnly @5 :Bool $Api.proto(6);
  # Whether the volume is mounted read-only. Defaults to false.
}

struct FlexPersistentVolumeSource {
  # A volume of an exec-based driver. Deprecated: use a CSI driver.
  driver @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the driver.
  fsType @1 :Text $Api.proto(2);
  # File system of the volume, for example ext4 or xfs. By default the driver chooses.
  secretRef @2 :SecretReference $Api.proto(3) $Api.atomic;
  # Secret that is passed to the driver.
  readOnly @3 :Bool $Api.proto(4);
  # Whether the volume is mounted read-only. Defaults to false.
  options @4 :List(Api.Entry(Text)) $Api.proto(5);
  # Further options for the driver.
}

struct AzureFilePersistentVolumeSource {
  # A file share of Azure. Deprecated: use a CSI driver.
  secretName @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the Secret with the name and key of the Azure storage account.
  shareName @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Name of the file share.
  readOnly @2 :Bool $Api.proto(3);
  # Whether the volume is mounted read-only. Defaults to false.
  secretNamespace @3 :Text $Api.proto(4) $Api.optional $Api.always;
  # Namespace of the Secret. Defaults to the namespace of the pod.
}

struct ScaleIOPersistentVolumeSource {
  # A ScaleIO volume. No longer supported.
  gateway @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Address of the ScaleIO API gateway.
  system @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Name of the ScaleIO storage system.
  secretRef @2 :SecretReference $Api.proto(3) $Api.optional $Api.always $Api.listed $Api.atomic;
  # Secret with the credentials for ScaleIO.
  sslEnabled @3 :Bool $Api.proto(4);
  # Whether the gateway is reached over TLS. Defaults to false.
  protectionDomain @4 :Text $Api.proto(5);
  # Name of the ScaleIO protection domain.
  storagePool @5 :Text $Api.proto(6);
  # Name of the storage pool within the protection domain.
  storageMode @6 :Text $Api.proto(7) $Api.default("\"ThinProvisioned\"");
  # ThickProvisioned or ThinProvisioned. Defaults to ThinProvisioned.
  volumeName @7 :Text $Api.proto(8);
  # Name of the ScaleIO volume.
  fsType @8 :Text $Api.proto(9) $Api.default("\"xfs\"");
  # File system of the volume, for example ext4 or xfs. Defaults to xfs.
  readOnly @9 :Bool $Api.proto(10);
  # Whether the volume is mounted read-only. Defaults to false.
}

struct LocalVolumeSource {
  # A disk, partition or directory of one node.
  path @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Path of the disk, partition or directory on the node.
  fsType @1 :Text $Api.proto(2) $Api.optional;
  # File system to create when the path is a disk without one. By default a suitable one is chosen.
}

struct StorageOSPersistentVolumeSource {
  # A StorageOS volume. No longer supported.
  volumeName @0 :Text $Api.proto(1);
  # Name of the StorageOS volume, unique within its namespace.
  volumeNamespace @1 :Text $Api.proto(2);
  # StorageOS namespace of the volume. Defaults to the namespace of the pod.
  fsType @2 :Text $Api.proto(3);
  # File system of the volume, for example ext4 or xfs. Defaults to ext4.
  readOnly @3 :Bool $Api.proto(4);
  # Whether the volume is mounted read-only. Defaults to false.
  secretRef @4 :Reference.ObjectReference $Api.proto(5) $Api.atomic;
  # Secret with the credentials for the StorageOS API.
}

struct CSIPersistentVolumeSource {
  # A volume of an external CSI driver.
  driver @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the CSI driver.
  volumeHandle @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Name of the volume, as the driver returned it when the volume was created. Cannot be changed.
  readOnly @2 :Bool $Api.proto(3);
  # Whether the volume is attached read-only. Defaults to false.
  fsType @3 :Text $Api.proto(4);
  # File system of the volume, for example ext4 or xfs. By default the driver chooses.
  volumeAttributes @4 :List(Api.Entry(Text)) $Api.proto(5);
  # Properties of the volume, as the driver returned them when the volume was created.
  controllerPublishSecretRef @5 :SecretReference $Api.proto(6) $Api.atomic;
  # Secret that is passed to the driver when the volume is attached to and detached from a node.
  nodeStageSecretRef @6 :SecretReference $Api.proto(7) $Api.atomic;
  # Secret that is passed to the driver when the volume is prepared on a node, before any pod uses
  # it.
  nodePublishSecretRef @7 :SecretReference $Api.proto(8) $Api.atomic;
  # Secret that is passed to the driver when the volume is mounted for a pod.
  controllerExpandSecretRef @8 :SecretReference $Api.proto(9) $Api.atomic;
  # Secret that is passed to the driver when the volume is enlarged.
  nodeExpandSecretRef @9 :SecretReference $Api.proto(10) $Api.atomic;
  # Secret that is passed to the driver when the file system on a node is enlarged.
}

struct VolumeNodeAffinity {
  # Nodes from which a volume can be reached.
  required @0 :Affinity.NodeSelector $Api.proto(1) $Api.atomic;
  # Conditions that a node must meet.
}

struct PersistentVolumeStatus {
  # Whether a PersistentVolume is in use.
  phase @0 :Text $Api.proto(1) $Api.enum(["Available", "Bound", "Failed", "Pending", "Released"])
      $Api.format("open");
  # Available: no claim uses the volume. Bound: it is bound to a claim. Released: its claim was
  # deleted, but the volume is not available again yet. Failed: reclaiming it failed. Pending: it is
  # not available yet.
  message @1 :Text $Api.proto(2);
  # Explains the phase, for people.
  reason @2 :Text $Api.proto(3);
  # Reason for a failure, as one word in CamelCase.
  lastPhaseTransitionTime @3 :Api.Time $Api.proto(4) $Api.optional;
  # When the phase last changed.
}

struct PersistentVolumeClaim
    $Api.kind(plural = "persistentvolumeclaims", short = ["pvc"], generation = false,
      returnsDeleted = true, behaviour = true, status = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Status",
          doc = "Whether the claim has a volume, or Terminating while it is being deleted."),
        (name = "Volume", cell = ".spec.volumeName"),
        (name = "Capacity", doc = "Size of the volume."),
        (name = "Access Modes",
          doc = "Ways in which the volume can be mounted, as abbreviations: RWO, ROX, RWX, RWOP."),
        (name = "StorageClass", cell = ".spec.storageClassName"),
        (name = "VolumeAttributesClass", cell = ".spec.volumeAttributesClassName",
          none = "<unset>"),
        (name = "Age"),
        (name = "VolumeMode", priority = 1, cell = ".spec.volumeMode", none = "<unset>")]) {
  # Asks for a volume with a given size and access mode. The system binds it to a matching
  # PersistentVolume, or creates one. Pods mount the volume by the name of the claim.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :Volume.PersistentVolumeClaimSpec $Api.proto(2) $Api.always;
  # What kind of volume is needed.
  status @2 :PersistentVolumeClaimStatus $Api.proto(3) $Api.always;
  # The volume that the claim got. Written by the system.
}

struct PersistentVolumeClaimStatus {
  # The volume that a claim got.
  phase @0 :Text $Api.proto(1) $Api.enum(["Bound", "Lost", "Pending"]) $Api.format("open");
  # Pending: the claim has no volume yet. Bound: it has one. Lost: the volume it was bound to no
  # longer exists, and its data is lost.
  accessModes @1 :List(Text) $Api.proto(2)
      $Api.enum(["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"])
      $Api.format("open");
  # Ways in which the volume can be mounted.
  capacity @2 :List(Api.Entry(Api.Quantity)) $Api.proto(3) $Api.format("thousandths");
  # Actual size of the volume.
  conditions @3 :List(PersistentVolumeClaimCondition) $Api.proto(4) $Api.listMap(["type"])
      $Api.patchMergeKey("type");
  # The latest observations about the claim, for example about a change of its size.
  allocatedResources @4 :List(Api.Entry(Api.Quantity)) $Api.proto(5) $Api.format("thousandths");
  # Size that is being reserved while the volume is enlarged.
  allocatedResourceStatuses @5 :List(Api.Entry(Text)) $Api.proto(7);
  # State of a change of size, for each resource, for example ControllerResizeInProgress or
  # NodeResizePending. No entry means that no change is running.
  currentVolumeAttributesClassName @6 :Text $Api.proto(8) $Api.optional;
  # Name of the VolumeAttributesClass that is in effect for the volume.
  modifyVolumeStatus @7 :ModifyVolumeStatus $Api.proto(9);
  # State of a change to another VolumeAttributesClass. Unset when none is running.
  healthStatus @8 :VolumeHealthStatus $Api.proto(10);
  # Health of the volume, as its driver reports it.
}

struct PersistentVolumeClaimCondition {
  # One observation about a claim.
  type @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Resizing: the volume is being enlarged. FileSystemResizePending: the file system is enlarged
  # when a pod mounts the volume next.
  status @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # Whether the condition holds: True, False or Unknown.
  lastProbeTime @2 :Api.Time $Api.proto(3) $Api.always;
  # When the condition was last checked.
  lastTransitionTime @3 :Api.Time $Api.proto(4) $Api.always;
  # When the status last changed from one value to another.
  reason @4 :Text $Api.proto(5);
  # Reason for the last change, as one word in CamelCase.
  message @5 :Text $Api.proto(6);
  # Details about the last change, for people.
}

struct ModifyVolumeStatus {
  # State of a change to another VolumeAttributesClass.
  targetVolumeAttributesClassName @0 :Text $Api.proto(1);
  # Name of the class that the volume is changed to.
  status @1 :Text $Api.proto(2) $Api.always $Api.listed
      $Api.enum(["InProgress", "Infeasible", "Pending"]) $Api.format("open");
  # Pending: the change cannot start, for example because the class does not exist. InProgress: the
  # volume is being changed. Infeasible: the driver refused the change; choose another class.
}

struct VolumeHealthStatus {
  # Health of a volume, as its driver reports it.
  healthConditions @0 :List(PodStatus.VolumeHealthCondition) $Api.proto(1)
      $Api.listMap(["status", "reason"]) $Api.patchMergeKey("status") $Api.max(16);
  # Problems of the volume. An empty list means that it is healthy. At most 16.
  lastTransitionTime @1 :Api.Time $Api.proto(2) $Api.always;
  # When the list of problems last changed.
}
