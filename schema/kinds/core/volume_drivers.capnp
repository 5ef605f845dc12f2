@0xac1173aacc7a7d1f;
# Types of volumes whose drivers are no longer part of Kubernetes. They are kept so that existing
# objects can be read.

using Api = import "/schema/api.capnp";
using Reference = import "reference.capnp";

$Api.package(namespace = "core", group = "", version = "v1",
    openapi = "io.k8s.api.core.v1");

struct GCEPersistentDiskVolumeSource {
  # A disk of Google Compute Engine. Deprecated: use a CSI driver.
  pdName @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the disk.
  fsType @1 :Text $Api.proto(2);
  # File system of the volume, for example ext4 or xfs. Defaults to ext4.
  partition @2 :Int32 $Api.proto(3);
  # Number of the partition to mount. Defaults to 0: the whole disk.
  readOnly @3 :Bool $Api.proto(4);
  # Whether the volume is mounted read-only. Defaults to false.
}

struct AWSElasticBlockStoreVolumeSource {
  # A disk of Amazon Elastic Block Store. Deprecated: use a CSI driver.
  volumeID @0 :Text $Api.proto(1) $Api.always $Api.required;
  # ID of the disk.
  fsType @1 :Text $Api.proto(2);
  # File system of the volume, for example ext4 or xfs. Defaults to ext4.
  partition @2 :Int32 $Api.proto(3);
  # Number of the partition to mount. Defaults to 0: the whole disk.
  readOnly @3 :Bool $Api.proto(4);
  # Whether the volume is mounted read-only. Defaults to false.
}

struct GitRepoVolumeSource {
  # A copy of a Git repository. No longer supported: clone it in an init container.
  repository @0 :Text $Api.proto(1) $Api.always $Api.required;
  # URL of the repository.
  revision @1 :Text $Api.proto(2);
  # Commit to check out.
  directory @2 :Text $Api.proto(3);
  # Directory to clone into, relative to the volume. Defaults to a directory named like the
  # repository.
}

struct ISCSIVolumeSource {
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
  secretRef @9 :Reference.LocalObjectReference $Api.proto(10) $Api.atomic;
  # Secret with the CHAP credentials.
  initiatorName @10 :Text $Api.proto(12) $Api.optional;
  # Name under which the node connects. Defaults to the name that is configured on the node.
}

struct GlusterfsVolumeSource {
  # A GlusterFS volume. No longer supported.
  endpoints @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the Endpoints object that lists the GlusterFS servers.
  path @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Name of the GlusterFS volume.
  readOnly @2 :Bool $Api.proto(3);
  # Whether the volume is mounted read-only. Defaults to false.
}

struct RBDVolumeSource {
  # A Ceph block device. No longer supported: use a CSI driver.
  monitors @0 :List(Text) $Api.proto(1) $Api.always $Api.required;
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
  secretRef @6 :Reference.LocalObjectReference $Api.proto(7) $Api.atomic;
  # Secret with the user's key. It takes precedence over keyring.
  readOnly @7 :Bool $Api.proto(8);
  # Whether the volume is mounted read-only. Defaults to false.
}

struct FlexVolumeSource {
  # A volume of an exec-based driver. Deprecated: use a CSI driver.
  driver @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the driver.
  fsType @1 :Text $Api.proto(2);
  # File system of the volume, for example ext4 or xfs. By default the driver chooses.
  secretRef @2 :Reference.LocalObjectReference $Api.proto(3) $Api.atomic;
  # Secret that is passed to the driver.
  readOnly @3 :Bool $Api.proto(4);
  # Whether the volume is mounted read-only. Defaults to false.
  options @4 :List(Api.Entry(Text)) $Api.proto(5);
  # Further options for the driver.
}

struct CinderVolumeSource {
  # A disk of OpenStack Cinder. Deprecated: use a CSI driver.
  volumeID @0 :Text $Api.proto(1) $Api.always $Api.required;
  # ID of the Cinder volume.
  fsType @1 :Text $Api.proto(2);
  # File system of the volume, for example ext4 or xfs. Defaults to ext4.
  readOnly @2 :Bool $Api.proto(3);
  # Whether the volume is mounted read-only. Defaults to false.
  secretRef @3 :Reference.LocalObjectReference $Api.proto(4) $Api.atomic;
  # Secret with the credentials for OpenStack.
}

struct CephFSVolumeSource {
  # A CephFS directory. No longer supported: use a CSI driver.
  monitors @0 :List(Text) $Api.proto(1) $Api.always $Api.required;
  # Addresses of the Ceph monitors.
  path @1 :Text $Api.proto(2);
  # Directory to mount. Defaults to /.
  user @2 :Text $Api.proto(3);
  # Name of the RADOS user. Defaults to admin.
  secretFile @3 :Text $Api.proto(4);
  # Path of the user's key ring on the node. Defaults to /etc/ceph/user.secret.
  secretRef @4 :Reference.LocalObjectReference $Api.proto(5) $Api.atomic;
  # Secret with the user's key. It takes precedence over secretFile.
  readOnly @5 :Bool $Api.proto(6);
  # Whether the volume is mounted read-only. Defaults to false.
}

struct FlockerVolumeSource {
  # A Flocker volume. No longer supported. Exactly one field must be set.
  datasetName @0 :Text $Api.proto(1);
  # Name of the dataset.
  datasetUUID @1 :Text $Api.proto(2);
  # UUID of the dataset.
}

struct FCVolumeSource {
  # A Fibre Channel disk. Either targetWWNs and lun or wwids must be set.
  targetWWNs @0 :List(Text) $Api.proto(1);
  # World wide names of the targets.
  lun :union $Api.proto(2) { unset @1 :Void; value @2 :Int32; }
  # Number of the disk at the targets.
  fsType @3 :Text $Api.proto(3);
  # File system of the volume, for example ext4 or xfs. Defaults to ext4.
  readOnly @4 :Bool $Api.proto(4);
  # Whether the volume is mounted read-only. Defaults to false.
  wwids @5 :List(Text) $Api.proto(5);
  # World wide identifiers of the disk.
}

struct AzureFileVolumeSource {
  # A file share of Azure. Deprecated: use a CSI driver.
  secretName @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the Secret with the name and key of the Azure storage account.
  shareName @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Name of the file share.
  readOnly @2 :Bool $Api.proto(3);
  # Whether the volume is mounted read-only. Defaults to false.
}

struct VsphereVirtualDiskVolumeSource {
  # A disk of vSphere. Deprecated: use a CSI driver.
  volumePath @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Path of the vmdk file.
  fsType @1 :Text $Api.proto(2);
  # File system of the volume, for example ext4 or xfs. Defaults to ext4.
  storagePolicyName @2 :Text $Api.proto(3);
  # Name of the storage policy.
  storagePolicyID @3 :Text $Api.proto(4);
  # ID of the storage policy.
}

struct QuobyteVolumeSource {
  # A Quobyte volume. No longer supported.
  registry @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Addresses of the Quobyte registries, HOST:PORT, separated by commas.
  volume @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Name of the volume.
  readOnly @2 :Bool $Api.proto(3);
  # Whether the volume is mounted read-only. Defaults to false.
  user @3 :Text $Api.proto(4);
  # User that accesses the volume. Defaults to the owner of the volume.
  group @4 :Text $Api.proto(5);
  # Group that accesses the volume. Defaults to no group.
  tenant @5 :Text $Api.proto(6);
  # Tenant that the volume belongs to.
}

struct AzureDiskVolumeSource {
  # A disk of Azure. Deprecated: use a CSI driver.
  diskName @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the disk.
  diskURI @1 :Text $Api.proto(2) $Api.always $Api.required;
  # URI of the disk.
  cachingMode @2 :Text $Api.proto(3) $Api.optional $Api.default("\"ReadWrite\"")
      $Api.enum(["None", "ReadOnly", "ReadWrite"]);
  # Caching on the node: None, ReadOnly or ReadWrite. Defaults to ReadWrite.
  fsType @3 :Text $Api.proto(4) $Api.optional $Api.default("\"ext4\"");
  # File system of the volume, for example ext4 or xfs. Defaults to ext4.
  readOnly :union $Api.proto(5) $Api.default("false") { unset @4 :Void; value @5 :Bool; }
  # Whether the volume is mounted read-only. Defaults to false.
  kind @6 :Text $Api.proto(6) $Api.optional $Api.default("\"Shared\"")
      $Api.enum(["Dedicated", "Managed", "Shared"]);
  # Shared: several disks in a storage account. Dedicated: one disk in a storage account. Managed: a
  # managed disk. Defaults to Shared.
}

struct PhotonPersistentDiskVolumeSource {
  # A disk of Photon Controller. No longer supported.
  pdID @0 :Text $Api.proto(1) $Api.always $Api.required;
  # ID of the disk.
  fsType @1 :Text $Api.proto(2);
  # File system of the volume, for example ext4 or xfs. Defaults to ext4.
}

struct PortworxVolumeSource {
  # A Portworx volume. Deprecated: use a CSI driver.
  volumeID @0 :Text $Api.proto(1) $Api.always $Api.required;
  # ID of the volume.
  fsType @1 :Text $Api.proto(2);
  # File system of the volume, for example ext4 or xfs. Defaults to ext4.
  readOnly @2 :Bool $Api.proto(3);
  # Whether the volume is mounted read-only. Defaults to false.
}

struct ScaleIOVolumeSource {
  # A ScaleIO volume. No longer supported.
  gateway @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Address of the ScaleIO API gateway.
  system @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Name of the ScaleIO storage system.
  secretRef @2 :Reference.LocalObjectReference $Api.proto(3) $Api.optional $Api.always
      $Api.atomic;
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

struct StorageOSVolumeSource {
  # A StorageOS volume. No longer supported.
  volumeName @0 :Text $Api.proto(1);
  # Name of the StorageOS volume, unique within its namespace.
  volumeNamespace @1 :Text $Api.proto(2);
  # StorageOS namespace of the volume. Defaults to the namespace of the pod.
  fsType @2 :Text $Api.proto(3);
  # File system of the volume, for example ext4 or xfs. Defaults to ext4.
  readOnly @3 :Bool $Api.proto(4);
  # Whether the volume is mounted read-only. Defaults to false.
  secretRef @4 :Reference.LocalObjectReference $Api.proto(5) $Api.atomic;
  # Secret with the credentials for the StorageOS API.
}
