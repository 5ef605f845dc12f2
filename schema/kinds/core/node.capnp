@0xf7188b527b2ce80c;
# Nodes: the machines that run pods.

using Api = import "/schema/api.capnp";
using Affinity = import "affinity.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "core", group = "", version = "v1",
    openapi = "io.k8s.api.core.v1");

struct Node
    $Api.kind(plural = "nodes", short = ["no"], clusterScoped = true, generation = false,
      behaviour = true, status = true, selectable = ["spec.unschedulable"],
      subresources = [
        (name = "proxy", kind = "NodeProxyOptions", verbs = "create,delete,get,patch,update")],
      columns = [
        (name = "Name", format = "name"),
        (name = "Status", doc = "Whether the node is ready and accepts new pods."),
        (name = "Roles",
          doc = "Roles of the node, from its labels node-role.kubernetes.io/ROLE."),
        (name = "Age"),
        (name = "Version", doc = "Version of the node's agent."),
        (name = "Internal-IP", priority = 1, doc = "Address of the node inside the cluster."),
        (name = "External-IP", priority = 1, doc = "Address of the node outside the cluster."),
        (name = "OS-Image", priority = 1, doc = "Operating system of the node."),
        (name = "Kernel-Version", priority = 1, doc = "Version of the kernel."),
        (name = "Container-Runtime", priority = 1, doc = "Container runtime and its version.")]) {
  # A machine that runs pods.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :NodeSpec $Api.proto(2) $Api.always;
  # Settings of the node.
  status @2 :NodeStatus $Api.proto(3) $Api.always;
  # What the node reports about itself. Written by the system.
}

struct NodeSpec {
  # Settings of a node.
  podCIDR @0 :Text $Api.proto(1);
  # Address range from which the pods on the node get their addresses.
  podCIDRs @1 :List(Text) $Api.proto(7) $Api.set $Api.patchMergeKey("");
  # Address ranges for pods: one, or one each for IPv4 and IPv6. The first one equals podCIDR.
  providerID @2 :Text $Api.proto(3);
  # ID of the machine at the cloud provider: PROVIDER://ID.
  unschedulable @3 :Bool $Api.proto(4);
  # Whether new pods are kept away from the node. Set by kubectl cordon. Defaults to false.
  taints @4 :List(Affinity.Taint) $Api.proto(5);
  # Taints of the node. Pods that do not tolerate them are not scheduled here.
  configSource @5 :NodeConfigSource $Api.proto(6);
  # Deprecated. Not used any more.
  externalID @6 :Text $Api.proto(2);
  # Deprecated. Not used any more.
  podPreemptionPolicy @7 :NodePodPreemptionPolicy $Api.proto(8);
  # When pods on the node may be evicted to make room for others.
}

struct NodeStatus {
  # What a node reports about itself.
  capacity @0 :List(Api.Entry(Api.Quantity)) $Api.proto(1) $Api.format("thousandths");
  # Total resources of the node: cpu, memory, pods and others.
  allocatable @1 :List(Api.Entry(Api.Quantity)) $Api.proto(2) $Api.format("thousandths");
  # Resources that pods can use: capacity without what is reserved for the system.
  phase @2 :Text $Api.proto(3) $Api.enum(["Pending", "Running", "Terminated"]) $Api.format("open");
  # Deprecated. Not used any more.
  conditions @3 :List(NodeCondition) $Api.proto(4) $Api.listMap(["type"])
      $Api.patchMergeKey("type");
  # The latest observations about the node, one for each type of condition.
  addresses @4 :List(NodeAddress) $Api.proto(5) $Api.listMap(["type"]) $Api.patchMergeKey("type");
  # Addresses and host names of the node.
  daemonEndpoints @5 :NodeDaemonEndpoints $Api.proto(6) $Api.always;
  # Ports of the node's services.
  nodeInfo @6 :NodeSystemInfo $Api.proto(7) $Api.always;
  # Hardware and software of the node.
  images @7 :List(ContainerImage) $Api.proto(8);
  # Container images that are on the node.
  volumesInUse @8 :List(Text) $Api.proto(9);
  # Volumes that are attached and used by pods.
  volumesAttached @9 :List(AttachedVolume) $Api.proto(10);
  # Volumes that are attached to the node.
  config @10 :NodeConfigStatus $Api.proto(11);
  # Deprecated. Not used any more.
  runtimeHandlers @11 :List(NodeRuntimeHandler) $Api.proto(12);
  # Container runtime configurations that RuntimeClasses can refer to.
  features @12 :NodeFeatures $Api.proto(13);
  # Features that the container runtime supports.
  declaredFeatures @13 :List(Text) $Api.proto(14);
  # Names of features that the node supports. The scheduler uses them for pods that need one.
}

struct NodeCondition {
  # One observation about a node.
  type @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Ready: the node can run pods. MemoryPressure, DiskPressure, PIDPressure: memory, disk space or
  # process IDs are running out. NetworkUnavailable: the network is not set up.
  status @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # Whether the condition holds: True, False or Unknown.
  lastHeartbeatTime @2 :Api.Time $Api.proto(3) $Api.always;
  # When the node last confirmed the condition.
  lastTransitionTime @3 :Api.Time $Api.proto(4) $Api.always;
  # When the status last changed from one value to another.
  reason @4 :Text $Api.proto(5);
  # Reason for the last change, as one word in CamelCase.
  message @5 :Text $Api.proto(6);
  # Details about the last change, for people.
}

struct NodeAddress {
  # An address of a node.
  type @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # InternalIP, ExternalIP, Hostname, InternalDNS or ExternalDNS.
  address @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # The address.
}

struct NodeDaemonEndpoints {
  # Ports of a node's services.
  kubeletEndpoint @0 :DaemonEndpoint $Api.proto(1) $Api.always;
  # Port of the node's agent.
}

struct DaemonEndpoint {
  # A port.
  port @0 :Int32 $Api.proto(1) $Api.always $Api.listed $Api.json("Port");
  # Number of the port.
}

struct NodeSystemInfo {
  # Hardware and software of a node.
  machineID @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # ID of the machine, from /etc/machine-id.
  systemUUID @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # UUID of the machine, as its firmware reports it.
  bootID @2 :Text $Api.proto(3) $Api.always $Api.listed;
  # ID that changes each time the machine boots.
  kernelVersion @3 :Text $Api.proto(4) $Api.always $Api.listed;
  # Version of the kernel.
  osImage @4 :Text $Api.proto(5) $Api.always $Api.listed;
  # Name and version of the operating system, for example Debian GNU/Linux 12.
  containerRuntimeVersion @5 :Text $Api.proto(6) $Api.always $Api.listed;
  # Name and version of the container runtime, for example containerd://1.7.2.
  kubeletVersion @6 :Text $Api.proto(7) $Api.always $Api.listed;
  # Version of the node's agent.
  kubeProxyVersion @7 :Text $Api.proto(8) $Api.always $Api.listed;
  # Deprecated. Not used any more.
  operatingSystem @8 :Text $Api.proto(9) $Api.always $Api.listed;
  # linux or windows.
  architecture @9 :Text $Api.proto(10) $Api.always $Api.listed;
  # Processor architecture, for example amd64 or arm64.
  swap @10 :NodeSwapStatus $Api.proto(11);
  # Swap space of the node.
  runningInUserNamespace :union $Api.proto(12) { unset @11 :Void; value @12 :Bool; }
  # Whether the node's agent runs in a user namespace, without the privileges of root.
}

struct NodeSwapStatus {
  # Swap space of a node.
  capacity :union $Api.proto(1) { unset @0 :Void; value @1 :Int64; }
  # Size of the swap space in bytes.
}

struct ContainerImage {
  # A container image on a node.
  names @0 :List(Text) $Api.proto(1) $Api.always;
  # Names of the image, with tag or digest.
  sizeBytes @1 :Int64 $Api.proto(2);
  # Size of the image in bytes.
}

struct AttachedVolume {
  # A volume that is attached to a node.
  name @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the volume.
  devicePath @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # Path of the device on the node.
}

struct NodeConfigSource {
  # Deprecated. Not used any more.
  configMap @0 :ConfigMapNodeConfigSource $Api.proto(2);
  # Deprecated. Not used any more.
}

struct ConfigMapNodeConfigSource {
  # Deprecated. Not used any more.
  namespace @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Namespace of the ConfigMap.
  name @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Name of the ConfigMap.
  uid @2 :Text $Api.proto(3);
  # UID of the ConfigMap.
  resourceVersion @3 :Text $Api.proto(4);
  # Version of the ConfigMap.
  kubeletConfigKey @4 :Text $Api.proto(5) $Api.always $Api.required;
  # Key of the configuration within the ConfigMap.
}

struct NodeConfigStatus {
  # Deprecated. Not used any more.
  assigned @0 :NodeConfigSource $Api.proto(1);
  # Deprecated. Not used any more.
  active @1 :NodeConfigSource $Api.proto(2);
  # Deprecated. Not used any more.
  lastKnownGood @2 :NodeConfigSource $Api.proto(3);
  # Deprecated. Not used any more.
  error @3 :Text $Api.proto(4);
  # Deprecated. Not used any more.
}

struct NodeRuntimeHandler {
  # A container runtime configuration on a node.
  name @0 :Text $Api.proto(1) $Api.always;
  # Name of the configuration. Empty for the default one.
  features @1 :NodeRuntimeHandlerFeatures $Api.proto(2);
  # Features that it supports.
}

struct NodeRuntimeHandlerFeatures {
  # Features that a container runtime configuration supports.
  recursiveReadOnlyMounts :union $Api.proto(1) { unset @0 :Void; value @1 :Bool; }
  # Whether volumes can be mounted read-only including everything that is mounted below them.
  userNamespaces :union $Api.proto(2) { unset @2 :Void; value @3 :Bool; }
  # Whether pods can have a user namespace of their own.
}

struct NodeFeatures {
  # Features that the container runtime of a node supports.
  supplementalGroupsPolicy :union $Api.proto(1) { unset @0 :Void; value @1 :Bool; }
  # Whether supplementalGroupsPolicy takes effect in pods.
}

struct NodePodPreemptionPolicy {
  # When pods on a node may be evicted to make room for others.
  disableResizePreemption @0 :List(Text) $Api.proto(1) $Api.max(20) $Api.set;
  # Names of those who have disabled the eviction of pods for the sake of a pod whose resources
  # grow. At most 20.
}
