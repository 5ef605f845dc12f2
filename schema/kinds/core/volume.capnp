@0x8529693035e44faa;
# Volumes of pods, and claims for persistent ones.

using Api = import "/schema/api.capnp";
using Container = import "container.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";
using Reference = import "reference.capnp";
using VolumeDrivers = import "volume_drivers.capnp";

$Api.package(namespace = "core", group = "", version = "v1",
    openapi = "io.k8s.api.core.v1");

struct Volume {
  # A volume that the containers of a pod can mount. Besides name, exactly one field must be set:
  # the type of the volume.
  name @0 :Text $Api.proto(1) $Api.always $Api.required $Api.format("dns1123-label");
  # Name of the volume, unique within the pod.
  hostPath @1 :HostPathVolumeSource $Api.proto(1) $Api.embed(2);
  # A file or directory of the node. Most pods should not use it: it gives access to the node.
  emptyDir @2 :EmptyDirVolumeSource $Api.proto(2) $Api.embed(2);
  # An empty directory that is deleted together with the pod.
  gcePersistentDisk @3 :VolumeDrivers.GCEPersistentDiskVolumeSource $Api.proto(3) $Api.embed(2);
  # A disk of Google Compute Engine. Deprecated: use a CSI driver.
  awsElasticBlockStore @4 :VolumeDrivers.AWSElasticBlockStoreVolumeSource $Api.proto(4)
      $Api.embed(2);
  # A disk of Amazon Elastic Block Store. Deprecated: use a CSI driver.
  gitRepo @5 :VolumeDrivers.GitRepoVolumeSource $Api.proto(5) $Api.embed(2);
  # A copy of a Git repository. No longer supported: clone it in an init container.
  secret @6 :SecretVolumeSource $Api.proto(6) $Api.embed(2);
  # Files with the values of a Secret.
  nfs @7 :NFSVolumeSource $Api.proto(7) $Api.embed(2);
  # A directory that an NFS server exports.
  iscsi @8 :VolumeDrivers.ISCSIVolumeSource $Api.proto(8) $Api.embed(2);
  # A disk of an iSCSI target.
  glusterfs @9 :VolumeDrivers.GlusterfsVolumeSource $Api.proto(9) $Api.embed(2);
  # A GlusterFS volume. No longer supported.
  persistentVolumeClaim @10 :PersistentVolumeClaimVolumeSource $Api.proto(10) $Api.embed(2);
  # The volume of a PersistentVolumeClaim in the same namespace.
  rbd @11 :VolumeDrivers.RBDVolumeSource $Api.proto(11) $Api.embed(2);
  # A Ceph block device. No longer supported: use a CSI driver.
  flexVolume @12 :VolumeDrivers.FlexVolumeSource $Api.proto(12) $Api.embed(2);
  # A volume of an exec-based driver. Deprecated: use a CSI driver.
  cinder @13 :VolumeDrivers.CinderVolumeSource $Api.proto(13) $Api.embed(2);
  # A disk of OpenStack Cinder. Deprecated: use a CSI driver.
  cephfs @14 :VolumeDrivers.CephFSVolumeSource $Api.proto(14) $Api.embed(2);
  # A CephFS directory. No longer supported: use a CSI driver.
  flocker @15 :VolumeDrivers.FlockerVolumeSource $Api.proto(15) $Api.embed(2);
  # A Flocker volume. No longer supported.
  downwardAPI @16 :DownwardAPIVolumeSource $Api.proto(16) $Api.embed(2);
  # Files with information about the pod.
  fc @17 :VolumeDrivers.FCVolumeSource $Api.proto(17) $Api.embed(2);
  # A Fibre Channel disk.
  azureFile @18 :VolumeDrivers.AzureFileVolumeSource $Api.proto(18) $Api.embed(2);
  # A file share of Azure. Deprecated: use a CSI driver.
  configMap @19 :ConfigMapVolumeSource $Api.proto(19) $Api.embed(2);
  # Files with the values of a ConfigMap.
  vsphereVolume @20 :VolumeDrivers.VsphereVirtualDiskVolumeSource $Api.proto(20) $Api.embed(2);
  # A disk of vSphere. Deprecated: use a CSI driver.
  quobyte @21 :VolumeDrivers.QuobyteVolumeSource $Api.proto(21) $Api.embed(2);
  # A Quobyte volume. No longer supported.
  azureDisk @22 :VolumeDrivers.AzureDiskVolumeSource $Api.proto(22) $Api.embed(2);
  # A disk of Azure. Deprecated: use a CSI driver.
  photonPersistentDisk @23 :VolumeDrivers.PhotonPersistentDiskVolumeSource $Api.proto(23)
      $Api.embed(2);
  # A disk of Photon Controller. No longer supported.
  projected @24 :ProjectedVolumeSource $Api.proto(26) $Api.embed(2);
  # Files from several sources in one directory: Secrets, ConfigMaps, tokens and others.
  portworxVolume @25 :VolumeDrivers.PortworxVolumeSource $Api.proto(24) $Api.embed(2);
  # A Portworx volume. Deprecated: use a CSI driver.
  scaleIO @26 :VolumeDrivers.ScaleIOVolumeSource $Api.proto(25) $Api.embed(2);
  # A ScaleIO volume. No longer supported.
  storageos @27 :VolumeDrivers.StorageOSVolumeSource $Api.proto(27) $Api.embed(2);
  # A StorageOS volume. No longer supported.
  csi @28 :CSIVolumeSource $Api.proto(28) $Api.embed(2);
  # A volume of a CSI driver that lives as long as the pod.
  ephemeral @29 :EphemeralVolumeSource $Api.proto(29) $Api.embed(2);
  # A volume of a PersistentVolumeClaim that is created for the pod and deleted with it.
  image @30 :ImageVolumeSource $Api.proto(30) $Api.embed(2);
  # The content of a container image.
}

struct HostPathVolumeSource {
  # A file or directory of the node.
  path @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Path on the node.
  type @1 :Text $Api.proto(2) $Api.optional $Api.default("\"\"")
      $Api.enum(["", "BlockDevice", "CharDevice", "Directory", "DirectoryOrCreate", "File",
          "FileOrCreate", "Socket"]);
  # What must be at the path: Directory, File, Socket, CharDevice or BlockDevice. DirectoryOrCreate
  # and FileOrCreate create it if it is missing. By default nothing is checked.
}

struct EmptyDirVolumeSource {
  # An empty directory that is deleted together with the pod.
  medium @0 :Text $Api.proto(1);
  # Where the files are stored. Memory: in the memory of the node; they count towards the memory
  # limits of the containers. Defaults to the disk of the node.
  sizeLimit @1 :Api.Quantity $Api.proto(2) $Api.optional;
  # Highest total size of the files. If it is exceeded, the pod is evicted. Unset means no limit.
  mode :union $Api.proto(3) { unset @2 :Void; value @3 :Int32; }
  # Permissions of the directory. Defaults to 0777. In JSON it must be given in decimal: 511.
}

struct SecretVolumeSource {
  # Files with the values of a Secret. They are updated when the Secret changes.
  secretName @0 :Text $Api.proto(1);
  # Name of the Secret.
  items @1 :List(KeyToPath) $Api.proto(2);
  # Keys to include, and the path of each file. By default each key becomes a file of the same name.
  defaultMode :union $Api.proto(3) $Api.default("420")
      $Api.format("file-mode") $Api.min(0) $Api.max(511) { unset @2 :Void; value @3 :Int32; }
  # Permissions of the files that do not set their own. Defaults to 0644. In JSON it must be given
  # in decimal: 420.
  optional :union $Api.proto(4) { unset @4 :Void; value @5 :Bool; }
  # Whether the Secret or its keys may be missing. Otherwise the pod does not start. Defaults to
  # false.
  defaultUser :union $Api.proto(5) { unset @6 :Void; value @7 :Int64; }
  # User ID that owns the files that do not set their own. Defaults to root.
}

struct ConfigMapVolumeSource {
  # Files with the values of a ConfigMap. They are updated when the ConfigMap changes.
  name @0 :Text $Api.proto(1) $Api.embed(1);
  # Name of the ConfigMap.
  items @1 :List(KeyToPath) $Api.proto(2);
  # Keys to include, and the path of each file. By default each key becomes a file of the same name.
  defaultMode :union $Api.proto(3) $Api.default("420")
      $Api.format("file-mode") $Api.min(0) $Api.max(511) { unset @2 :Void; value @3 :Int32; }
  # Permissions of the files that do not set their own. Defaults to 0644. In JSON it must be given
  # in decimal: 420.
  optional :union $Api.proto(4) { unset @4 :Void; value @5 :Bool; }
  # Whether the ConfigMap or its keys may be missing. Otherwise the pod does not start. Defaults to
  # false.
  defaultUser :union $Api.proto(5) { unset @6 :Void; value @7 :Int64; }
  # User ID that owns the files that do not set their own. Defaults to root.
}

struct KeyToPath {
  # A key and the path of the file with its value.
  key @0 :Text $Api.proto(1) $Api.always $Api.required;
  # The key.
  path @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Path of the file, relative to the volume. It must not contain .. elements.
  mode :union $Api.proto(3) $Api.format("file-mode") $Api.min(0)
      $Api.max(511) { unset @2 :Void; value @3 :Int32; }
  # Permissions of the file. Defaults to defaultMode. In JSON it must be given in decimal.
  user :union $Api.proto(4) { unset @4 :Void; value @5 :Int64; }
  # User ID that owns the file. Defaults to defaultUser.
}

struct DownwardAPIVolumeSource {
  # Files with information about the pod.
  items @0 :List(DownwardAPIVolumeFile) $Api.proto(1);
  # The files.
  defaultMode :union $Api.proto(2) $Api.default("420")
      $Api.format("file-mode") $Api.min(0) $Api.max(511) { unset @1 :Void; value @2 :Int32; }
  # Permissions of the files that do not set their own. Defaults to 0644. In JSON it must be given
  # in decimal: 420.
  defaultUser :union $Api.proto(3) { unset @3 :Void; value @4 :Int64; }
  # User ID that owns the files that do not set their own. Defaults to root.
}

struct DownwardAPIVolumeFile {
  # A file with information about the pod. Besides path, exactly one of fieldRef and
  # resourceFieldRef must be set.
  path @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Path of the file, relative to the volume. It must not contain .. elements.
  fieldRef @1 :Container.ObjectFieldSelector $Api.proto(2) $Api.atomic;
  # A field of the pod: its name, namespace, UID, labels or annotations.
  resourceFieldRef @2 :Container.ResourceFieldSelector $Api.proto(3) $Api.atomic;
  # A resource of a container, for example limits.memory.
  mode :union $Api.proto(4) { unset @3 :Void; value @4 :Int32; }
  # Permissions of the file. Defaults to defaultMode. In JSON it must be given in decimal.
  user :union $Api.proto(5) { unset @5 :Void; value @6 :Int64; }
  # User ID that owns the file. Defaults to defaultUser.
}

struct ProjectedVolumeSource {
  # Files from several sources in one directory.
  sources @0 :List(VolumeProjection) $Api.proto(1) $Api.always;
  # The sources.
  defaultMode :union $Api.proto(2) $Api.default("420")
      $Api.format("file-mode") $Api.min(0) $Api.max(511) { unset @1 :Void; value @2 :Int32; }
  # Permissions of the files that do not set their own. Defaults to 0644. In JSON it must be given
  # in decimal: 420.
  defaultUser :union $Api.proto(3) { unset @3 :Void; value @4 :Int64; }
  # User ID that owns the files that do not set their own. Defaults to root.
}

struct VolumeProjection {
  # A source of files. Exactly one field must be set.
  secret @0 :SecretProjection $Api.proto(1);
  # Values of a Secret.
  downwardAPI @1 :DownwardAPIProjection $Api.proto(2);
  # Information about the pod.
  configMap @2 :ConfigMapProjection $Api.proto(3);
  # Values of a ConfigMap.
  serviceAccountToken @3 :ServiceAccountTokenProjection $Api.proto(4);
  # A token of the pod's service account.
  clusterTrustBundle @4 :ClusterTrustBundleProjection $Api.proto(5);
  # Trusted root certificates from ClusterTrustBundles.
  podCertificate @5 :PodCertificateProjection $Api.proto(6);
  # A certificate for the pod and its private key. It is renewed automatically.
}

struct SecretProjection {
  # Values of a Secret.
  name @0 :Text $Api.proto(1) $Api.embed(1);
  # Name of the Secret.
  items @1 :List(KeyToPath) $Api.proto(2);
  # Keys to include, and the path of each file. By default each key becomes a file of the same name.
  optional :union $Api.proto(4) { unset @2 :Void; value @3 :Bool; }
  # Whether the Secret or its keys may be missing. Otherwise the pod does not start. Defaults to
  # false.
}

struct DownwardAPIProjection {
  # Information about the pod.
  items @0 :List(DownwardAPIVolumeFile) $Api.proto(1);
  # The files.
}

struct ConfigMapProjection {
  # Values of a ConfigMap.
  name @0 :Text $Api.proto(1) $Api.embed(1);
  # Name of the ConfigMap.
  items @1 :List(KeyToPath) $Api.proto(2);
  # Keys to include, and the path of each file. By default each key becomes a file of the same name.
  optional :union $Api.proto(4) { unset @2 :Void; value @3 :Bool; }
  # Whether the ConfigMap or its keys may be missing. Otherwise the pod does not start. Defaults to
  # false.
}

struct ServiceAccountTokenProjection {
  # A token of the pod's service account.
  audience @0 :Text $Api.proto(1) $Api.max(1000);
  # Who the token is meant for. Whoever receives it must check that. Defaults to the API server.
  expirationSeconds :union $Api.proto(2) $Api.default("3600") { unset @1 :Void; value @2 :Int64; }
  # Number of seconds for which the token is valid. It is renewed before it expires. At least 600.
  # Defaults to 3600.
  path @3 :Text $Api.proto(3) $Api.always $Api.listed;
  # Path of the file, relative to the volume.
  user :union $Api.proto(4) { unset @4 :Void; value @5 :Int64; }
  # User ID that owns the file. Defaults to defaultUser.
}

struct ClusterTrustBundleProjection {
  # Trusted root certificates from ClusterTrustBundles. Exactly one of name and signerName must be
  # set.
  name @0 :Text $Api.proto(1) $Api.optional;
  # Name of a ClusterTrustBundle.
  signerName @1 :Text $Api.proto(2) $Api.optional;
  # Name of a signer. All ClusterTrustBundles of the signer that match labelSelector are combined.
  labelSelector @2 :Meta.LabelSelector $Api.proto(3) $Api.atomic;
  # Selects ClusterTrustBundles of the signer by label. Unset selects none; an empty selector
  # selects all.
  optional :union $Api.proto(5) { unset @3 :Void; value @4 :Bool; }
  # Whether the ClusterTrustBundles may be missing. Otherwise the pod does not start. Defaults to
  # false.
  path @5 :Text $Api.proto(4) $Api.always $Api.required;
  # Path of the file, relative to the volume.
  user :union $Api.proto(6) { unset @6 :Void; value @7 :Int64; }
  # User ID that owns the file. Defaults to defaultUser.
}

struct PodCertificateProjection {
  # A certificate for the pod and its private key.
  signerName @0 :Text $Api.proto(1) $Api.required;
  # Name of the signer that issues the certificate.
  keyType @1 :Text $Api.proto(2) $Api.required;
  # Type of the key: RSA3072, RSA4096, ECDSAP256, ECDSAP384, ECDSAP521 or ED25519.
  maxExpirationSeconds :union $Api.proto(3) { unset @2 :Void; value @3 :Int32; }
  # Longest time in seconds for which the certificate may be valid. The signer may choose a shorter
  # one. Defaults to 86400 (24 hours).
  credentialBundlePath @4 :Text $Api.proto(4);
  # Path of a file with both the key and the certificates, so that they always fit together.
  # Preferred to keyPath and certificateChainPath.
  keyPath @5 :Text $Api.proto(5);
  # Path of a file with the key.
  certificateChainPath @6 :Text $Api.proto(6);
  # Path of a file with the certificates.
  userAnnotations @7 :List(Api.Entry(Text)) $Api.proto(7);
  # Values for the signer.
  user :union $Api.proto(8) { unset @8 :Void; value @9 :Int64; }
  # User ID that owns the files. Defaults to defaultUser.
}

struct PersistentVolumeClaimVolumeSource {
  # The volume of a PersistentVolumeClaim.
  claimName @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the claim, in the same namespace.
  readOnly @1 :Bool $Api.proto(2);
  # Whether the containers can only read the volume. Defaults to false.
}

struct CSIVolumeSource {
  # A volume of a CSI driver that lives as long as the pod.
  driver @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the driver.
  readOnly :union $Api.proto(2) { unset @1 :Void; value @2 :Bool; }
  # Whether the containers can only read the volume. Defaults to false.
  fsType @3 :Text $Api.proto(3) $Api.optional;
  # File system of the volume, for example ext4 or xfs. By default the driver chooses.
  volumeAttributes @4 :List(Api.Entry(Text)) $Api.proto(4);
  # Settings for the driver.
  nodePublishSecretRef @5 :Reference.LocalObjectReference $Api.proto(5) $Api.atomic;
  # Secret that is passed to the driver when the volume is mounted.
}

struct EphemeralVolumeSource {
  # A volume of a PersistentVolumeClaim that is created for the pod.
  volumeClaimTemplate @0 :PersistentVolumeClaimTemplate $Api.proto(1);
  # Describes the claim. Its name is POD-VOLUME. Required.
}

struct PersistentVolumeClaimTemplate {
  # Describes a PersistentVolumeClaim that is created for a pod.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Labels and annotations of the claim.
  spec @1 :PersistentVolumeClaimSpec $Api.proto(2) $Api.always $Api.listed;
  # What kind of volume is needed.
}

struct PersistentVolumeClaimSpec {
  # What kind of volume a claim needs.
  accessModes @0 :List(Text) $Api.proto(1)
      $Api.enum(["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"]);
  # Ways in which the volume must be mountable. ReadWriteOnce: for writing by one node.
  # ReadOnlyMany: for reading by many nodes. ReadWriteMany: for writing by many nodes.
  # ReadWriteOncePod: for writing by a single pod.
  selector @1 :Meta.LabelSelector $Api.proto(4) $Api.atomic;
  # Selects existing volumes by label. With a selector, no volume is created automatically.
  resources @2 :VolumeResourceRequirements $Api.proto(2) $Api.always;
  # Size of the volume, as requests: {storage: 10Gi}. It can be raised later if the StorageClass
  # allows it.
  volumeName @3 :Text $Api.proto(3);
  # Name of the PersistentVolume that the claim is bound to. Set by the system, or by you to choose
  # a certain volume.
  storageClassName @4 :Text $Api.proto(5) $Api.optional;
  # Name of the StorageClass. Unset means the default class; an empty text means volumes without a
  # class.
  volumeMode @5 :Text $Api.proto(6) $Api.optional $Api.default("\"Filesystem\"")
      $Api.enum(["Block", "Filesystem"]);
  # Filesystem: the volume is mounted as a directory. Block: containers see a raw device. Defaults
  # to Filesystem.
  dataSource @6 :Reference.TypedLocalObjectReference $Api.proto(7) $Api.atomic;
  # A VolumeSnapshot or PersistentVolumeClaim in the same namespace whose content the new volume
  # gets.
  dataSourceRef @7 :Reference.TypedObjectReference $Api.proto(8);
  # An object whose content the new volume gets. Unlike dataSource, it can be of any kind, and an
  # invalid one is refused.
  volumeAttributesClassName @8 :Text $Api.proto(9) $Api.optional;
  # Name of a VolumeAttributesClass with further properties of the volume. It can be changed later.
}

struct VolumeResourceRequirements {
  # Size of a volume.
  limits @0 :List(Api.Entry(Api.Quantity)) $Api.proto(1) $Api.format("thousandths");
  # Highest size.
  requests @1 :List(Api.Entry(Api.Quantity)) $Api.proto(2) $Api.format("thousandths");
  # Lowest size.
}

struct ImageVolumeSource {
  # The content of a container image, mounted read-only.
  reference @0 :Text $Api.proto(1);
  # Name of the image. Required in pods.
  pullPolicy @1 :Text $Api.proto(2) $Api.enum(["Always", "IfNotPresent", "Never"]);
  # When the image is pulled. Always: at each start. IfNotPresent: if the node does not have it.
  # Never: not at all. Defaults to Always for the tag latest and images without a tag, otherwise to
  # IfNotPresent.
}

struct NFSVolumeSource {
  # A directory that an NFS server exports.
  server @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Host name or address of the server.
  path @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Path of the exported directory.
  readOnly @2 :Bool $Api.proto(3);
  # Whether the volume is mounted read-only. Defaults to false.
}
