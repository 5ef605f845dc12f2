@0xf87d47f185a7f466;
# Storage classes and what CSI drivers and nodes say about storage.

using Api = import "/schema/api.capnp";
using Affinity = import "/schema/kinds/core/affinity.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";
using PersistentVolume = import "/schema/kinds/core/persistent_volume.capnp";

$Api.package(namespace = "storage", group = "storage.k8s.io", version = "v1",
    openapi = "io.k8s.api.storage.v1");

struct CSIDriver
    $Api.kind(plural = "csidrivers", clusterScoped = true, generation = false,
      behaviour = true, returnsDeleted = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "AttachRequired", type = "boolean", cell = ".spec.attachRequired"),
        (name = "PodInfoOnMount", type = "boolean", cell = ".spec.podInfoOnMount"),
        (name = "StorageCapacity", type = "boolean", cell = ".spec.storageCapacity"),
        (name = "TokenRequests", cell = ".spec.tokenRequests.audience", none = "<unset>"),
        (name = "RequiresRepublish", type = "boolean", cell = ".spec.requiresRepublish"),
        (name = "Modes", cell = ".spec.volumeLifecycleModes", none = "<none>"),
        (name = "Age")]) {
  # Describes a CSI driver that is installed in the cluster, so that the system knows what it needs.
  # Its name is the name of the driver.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :CSIDriverSpec $Api.proto(2) $Api.always $Api.listed;
  # The properties of the driver.
}

struct CSIDriverSpec {
  # What a CSI driver needs and supports.
  attachRequired :union $Api.proto(1) $Api.default("true") { unset @0 :Void; value @1 :Bool; }
  # Whether volumes must be attached to a node before they are mounted. Defaults to true. Cannot be
  # changed.
  podInfoOnMount :union $Api.proto(2) $Api.default("false") { unset @2 :Void; value @3 :Bool; }
  # Whether the driver is told the name, namespace, UID and service account of the pod for which it
  # mounts a volume. Defaults to false.
  volumeLifecycleModes @4 :List(Text) $Api.proto(3)
      $Api.default("[\"Persistent\"]") $Api.set $Api.immutable;
  # Persistent: the driver serves PersistentVolumes. Ephemeral: it serves volumes that are defined
  # in a pod and live as long as it. Defaults to Persistent. Cannot be changed.
  storageCapacity :union $Api.proto(4) $Api.default("false") { unset @5 :Void; value @6 :Bool; }
  # Whether the scheduler only chooses nodes for which the driver has published enough free storage.
  # Defaults to false.
  fsGroupPolicy @7 :Text $Api.proto(5) $Api.default("\"ReadWriteOnceWithFSType\"") $Api.optional;
  # Whether the driver's volumes can be made accessible to the fsGroup of a pod. None: never. File:
  # always. ReadWriteOnceWithFSType: only for volumes that have a file system type and are used by
  # one node. Defaults to ReadWriteOnceWithFSType.
  tokenRequests @8 :List(TokenRequest) $Api.proto(6);
  # Service account tokens of the pod that the driver gets when it mounts a volume.
  requiresRepublish :union $Api.proto(7) $Api.default("false") { unset @9 :Void; value @10 :Bool; }
  # Whether the driver is called periodically for a mounted volume, so that it can refresh the
  # content. Defaults to false.
  seLinuxMount :union $Api.proto(8) $Api.default("false") { unset @11 :Void; value @12 :Bool; }
  # Whether the driver supports mounting a volume with an SELinux context. Defaults to false.
  nodeAllocatableUpdatePeriodSeconds :union $Api.proto(9) { unset @13 :Void; value @14 :Int64; }
  # Number of seconds between updates of how many volumes a node can attach. At least 10. Unset
  # means no periodic updates.
  serviceAccountTokenInSecrets :union $Api.proto(10) { unset @15 :Void; value @16 :Bool; }
  # Whether tokens are passed to the driver as secrets instead of as volume attributes. Defaults to
  # false. Only allowed with tokenRequests.
  preventPodSchedulingIfMissing :union $Api.proto(11)
      $Api.default("false") { unset @17 :Void; value @18 :Bool; }
  # Whether pods that need the driver are kept away from nodes on which it is not registered.
  # Defaults to false.
}

struct TokenRequest {
  # A service account token that a CSI driver gets.
  audience @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Audience of the token. Empty means the audience of the API server.
  expirationSeconds :union $Api.proto(2) { unset @1 :Void; value @2 :Int64; }
  # Number of seconds for which the token is valid. Defaults to 3600.
}

struct CSINode
    $Api.kind(plural = "csinodes", clusterScoped = true, generation = false,
      returnsDeleted = true, status = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Drivers", type = "integer", cell = ".spec.drivers", count = true),
        (name = "Age")]) {
  # Lists the CSI drivers that are installed on a node. Its name is the name of the node. Managed by
  # the node.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :CSINodeSpec $Api.proto(2) $Api.always $Api.listed;
  # The drivers of the node.
  status @2 :CSINodeStatus $Api.proto(3) $Api.always;
  # Health of the storage as seen from the node. Written by the system.
}

struct CSINodeSpec {
  # The CSI drivers of a node.
  drivers @0 :List(CSINodeDriver) $Api.proto(1) $Api.always $Api.listed $Api.listMap(["name"])
      $Api.patchMergeKey("name");
  # The drivers.
}

struct CSINodeDriver {
  # A CSI driver on a node.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the driver, as in its CSIDriver object.
  nodeID @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Name of the node for the driver. It may differ from its name in the cluster.
  topologyKeys @2 :List(Text) $Api.proto(3) $Api.always;
  # Node labels that tell from where the driver's volumes can be reached.
  allocatable @3 :VolumeNodeResources $Api.proto(4);
  # How many volumes of the driver the node can use.
}

struct VolumeNodeResources {
  # How many volumes a node can use.
  count :union $Api.proto(1) { unset @0 :Void; value @1 :Int32; }
  # Highest number of volumes that can be attached to the node at the same time. Unset means no
  # limit.
}

struct CSINodeStatus {
  # Health of the storage as seen from a node.
  storageHealth @0 :List(StorageHealth) $Api.proto(1) $Api.listMap(["name"])
      $Api.patchMergeKey("name");
  # Health by driver.
}

struct StorageHealth {
  # Health of a driver's storage as seen from a node.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the driver.
  healthConditions @1 :List(StorageHealthCondition) $Api.proto(2);
  # Problems that the driver reports. An empty list means that the storage is healthy.
}

struct StorageHealthCondition {
  # A problem that a CSI driver reports about its storage.
  status @0 :Text $Api.proto(1) $Api.always $Api.listed
      $Api.enum(["StorageDegraded", "StorageUnreachable"]);
  # StorageDegraded: the storage is slower or less reliable than usual. StorageUnreachable: it
  # cannot be reached.
  reason @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # Reason, as one word in CamelCase.
  message @2 :Text $Api.proto(3);
  # Details, for people.
  accessMode @3 :Text $Api.proto(4) $Api.optional
      $Api.enum(["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"]);
  # Access mode of the volumes that are affected. Unset means all.
  volumeMode @4 :Text $Api.proto(5) $Api.optional $Api.enum(["Block", "Filesystem"]);
  # Volume mode of the volumes that are affected. Unset means all.
  lastTransitionTime @5 :Api.Time $Api.proto(6) $Api.always;
  # When the problem began.
}

struct CSIStorageCapacity
    $Api.kind(plural = "csistoragecapacities", generation = false,
      columns = [
        (name = "Name", format = "name"),
        (name = "Created At", type = "date", cell = ".metadata.creationTimestamp")]) {
  # Free storage of a CSI driver for one StorageClass in one part of the cluster. Published by the
  # driver and used by the scheduler.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  nodeTopology @1 :Meta.LabelSelector $Api.proto(2) $Api.atomic $Api.immutable;
  # Selects the nodes from which the storage can be reached. Unset means that no node can reach it;
  # an empty selector means that all can. Cannot be changed.
  storageClassName @2 :Text $Api.proto(3) $Api.always $Api.required $Api.immutable;
  # Name of the StorageClass. Cannot be changed.
  capacity @3 :Api.Quantity $Api.proto(4) $Api.optional;
  # Free storage, in bytes. Unset means unknown.
  maximumVolumeSize @4 :Api.Quantity $Api.proto(5) $Api.optional;
  # Size of the largest volume that can be created, in bytes. Unset means unknown.
}

struct StorageClass
    $Api.kind(plural = "storageclasses", short = ["sc"], clusterScoped = true, generation = false,
      returnsDeleted = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Provisioner", cell = ".provisioner"),
        (name = "ReclaimPolicy", cell = ".reclaimPolicy"),
        (name = "VolumeBindingMode", cell = ".volumeBindingMode"),
        (name = "AllowVolumeExpansion", cell = ".allowVolumeExpansion"),
        (name = "Age")]) {
  # Describes a type of storage that is offered in the cluster, and how volumes of this type are
  # created. The annotation storageclass.kubernetes.io/is-default-class makes a class the default.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  provisioner @1 :Text $Api.proto(2) $Api.always $Api.required $Api.immutable $Api.format("hidden");
  # Name of the driver that creates volumes. Cannot be changed.
  parameters @2 :List(Api.Entry(Text)) $Api.proto(3) $Api.immutable $Api.format("hidden");
  # Settings for the driver. Cannot be changed.
  reclaimPolicy @3 :Text $Api.proto(4) $Api.optional $Api.immutable
      $Api.format("hidden") $Api.default("\"Delete\"") $Api.enum(["Delete", "Recycle", "Retain"]);
  # What happens to a volume when its claim is deleted: Delete or Retain. Defaults to Delete. Cannot
  # be changed.
  mountOptions @4 :List(Text) $Api.proto(5);
  # Options for mounting volumes of this class, for example ro and soft. They are not checked; the
  # mount fails if one is invalid.
  allowVolumeExpansion :union $Api.proto(6) { unset @5 :Void; value @6 :Bool; }
  # Whether volumes can be enlarged by raising the request of their claim. Defaults to false.
  volumeBindingMode @7 :Text $Api.proto(7) $Api.optional $Api.immutable $Api.format("hidden")
      $Api.default("\"Immediate\"") $Api.enum(["Immediate", "WaitForFirstConsumer"]);
  # Immediate: a claim gets its volume at once. WaitForFirstConsumer: it gets it when the first pod
  # uses the claim, in a place that suits the pod. Defaults to Immediate. Cannot be changed.
  allowedTopologies @8 :List(Affinity.TopologySelectorTerm) $Api.proto(8);
  # Parts of the cluster in which volumes may be created. Empty means anywhere.
}

struct VolumeAttachment
    $Api.kind(plural = "volumeattachments", clusterScoped = true, generation = false,
      returnsDeleted = true, status = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Attacher", format = "name", cell = ".spec.attacher"),
        (name = "PV", cell = ".spec.source.persistentVolumeName"),
        (name = "Node", cell = ".spec.nodeName"),
        (name = "Attached", type = "boolean", cell = ".status.attached"),
        (name = "Age")]) {
  # Asks for a volume to be attached to a node. Managed by the system and by CSI drivers.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :VolumeAttachmentSpec $Api.proto(2) $Api.always $Api.listed $Api.immutable
      $Api.format("hidden");
  # The volume and the node. Cannot be changed.
  status @2 :VolumeAttachmentStatus $Api.proto(3) $Api.always;
  # Whether the volume is attached. Written by the driver.
}

struct VolumeAttachmentSpec {
  # Which volume is attached to which node.
  attacher @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the driver that attaches the volume.
  source @1 :VolumeAttachmentSource $Api.proto(2) $Api.always $Api.listed;
  # The volume.
  nodeName @2 :Text $Api.proto(3) $Api.always $Api.required;
  # Name of the node.
}

struct VolumeAttachmentSource {
  # A volume that is attached. Exactly one field must be set.
  persistentVolumeName @0 :Text $Api.proto(1) $Api.optional;
  # Name of a PersistentVolume.
  inlineVolumeSpec @1 :PersistentVolume.PersistentVolumeSpec $Api.proto(2);
  # Description of a volume that a pod defines itself, translated for a CSI driver.
}

struct VolumeAttachmentStatus {
  # Whether a volume is attached.
  attached @0 :Bool $Api.proto(1) $Api.always $Api.listed;
  # Whether the volume is attached to the node.
  attachmentMetadata @1 :List(Api.Entry(Text)) $Api.proto(2);
  # Information that the driver returned when it attached the volume. It is passed on when the
  # volume is mounted.
  attachError @2 :VolumeError $Api.proto(3);
  # The last error that occurred while attaching the volume.
  detachError @3 :VolumeError $Api.proto(4);
  # The last error that occurred while detaching the volume.
}

struct VolumeError {
  # An error of a volume operation.
  time @0 :Api.Time $Api.proto(1) $Api.always;
  # When the error occurred.
  message @1 :Text $Api.proto(2) $Api.max(1024);
  # Details about the error. It may be logged, so it must not contain secrets.
  errorCode :union $Api.proto(3) $Api.min(0)
      $Api.max(2147483647) { unset @2 :Void; value @3 :Int32; }
  # The gRPC error code that the driver returned.
}

struct VolumeAttributesClass
    $Api.kind(plural = "volumeattributesclasses", short = ["vac"], clusterScoped = true,
      generation = false, returnsDeleted = true, behaviour = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "DriverName", cell = ".driverName"),
        (name = "Age")]) {
  # Describes properties of volumes that can be changed while they are in use, for example their
  # throughput. A claim names the class.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  driverName @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Name of the CSI driver. Cannot be changed.
  parameters @2 :List(Api.Entry(Text)) $Api.proto(3);
  # Properties for the driver. Cannot be changed; create another class instead.
}
