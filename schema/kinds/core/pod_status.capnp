@0x8853ba10d54742dd;
# The state of a pod, as its node reports it.

using Api = import "/schema/api.capnp";
using Container = import "container.capnp";

$Api.package(namespace = "core", group = "", version = "v1",
    openapi = "io.k8s.api.core.v1");

struct PodStatus {
  # The most recently observed state of a pod.
  observedGeneration @0 :Int64 $Api.proto(17);
  # The metadata.generation that this status refers to.
  phase @1 :Text $Api.proto(1);
  # Pending: not all containers have been started yet. Running: at least one runs. Succeeded: all
  # have ended successfully. Failed: all have ended, at least one with a failure. Unknown: the node
  # cannot be reached.
  conditions @2 :List(PodCondition) $Api.proto(2) $Api.listMap(["type"])
      $Api.patchMergeKey("type");
  # The latest observations about the pod, one for each type of condition.
  message @3 :Text $Api.proto(3);
  # Why the pod is in this state, for people.
  reason @4 :Text $Api.proto(4);
  # Why the pod is in this state, as one word: Evicted.
  nominatedNodeName @5 :Text $Api.proto(11);
  # Node on which other pods are being evicted to make room for this one. The pod may still be
  # placed elsewhere.
  hostIP @6 :Text $Api.proto(5);
  # IP address of the node. Unset until the pod is assigned to one.
  hostIPs @7 :List(HostIP) $Api.proto(16) $Api.patchMergeKey("ip");
  # IP addresses of the node: one, or one each for IPv4 and IPv6. The first one equals hostIP.
  podIP @8 :Text $Api.proto(6);
  # IP address of the pod. Unset until it has one.
  podIPs @9 :List(PodIP) $Api.proto(12) $Api.listMap(["ip"]) $Api.patchMergeKey("ip");
  # IP addresses of the pod: one, or one each for IPv4 and IPv6. The first one equals podIP.
  startTime @10 :Api.Time $Api.proto(7) $Api.optional;
  # When the node accepted the pod, before it pulled the images.
  initContainerStatuses @11 :List(ContainerStatus) $Api.proto(10);
  # State of each init container.
  containerStatuses @12 :List(ContainerStatus) $Api.proto(8);
  # State of each container.
  qosClass @13 :Text $Api.proto(9);
  # Guaranteed, Burstable or BestEffort, depending on the requests and limits of the containers.
  # When a node runs out of memory, BestEffort pods are stopped first and Guaranteed pods last.
  ephemeralContainerStatuses @14 :List(ContainerStatus) $Api.proto(13);
  # State of each ephemeral container.
  resize @15 :Text $Api.proto(14);
  # Deprecated: see the conditions PodResizePending and PodResizeInProgress. State of a change of
  # the pod's resources.
  resourceClaimStatuses @16 :List(PodResourceClaimStatus) $Api.proto(15) $Api.listMap(["name"])
      $Api.patchMergeKey("name") $Api.retainKeys;
  # ResourceClaims that were created for the pod.
  extendedResourceClaimStatus @17 :PodExtendedResourceClaimStatus $Api.proto(18);
  # ResourceClaim that was created for extended resources of the pod.
  allocatedResources @18 :List(Api.Entry(Api.Quantity)) $Api.proto(19) $Api.format("thousandths");
  # Resources that the node has reserved for the pod as a whole.
  resources @19 :Container.ResourceRequirements $Api.proto(20);
  # Resources of the pod as a whole that are in effect.
  nodeAllocatableResourceClaimStatuses @20 :List(NodeAllocatableResourceClaimStatus)
      $Api.proto(21) $Api.listMap(["resourceClaimName"]) $Api.patchMergeKey("resourceClaimName");
  # Resources of the node that the pod takes up by using devices.
  volumeHealth @21 :List(PodVolumeHealth) $Api.proto(22) $Api.listMap(["name"]);
  # Health of the pod's volumes, as their drivers report it.
}

struct PodCondition {
  # One observation about a pod.
  type @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # PodScheduled: a node was found. Initialized: all init containers have succeeded.
  # ContainersReady: all containers are ready. Ready: the pod accepts traffic.
  observedGeneration @1 :Int64 $Api.proto(7);
  # The metadata.generation that the condition refers to.
  status @2 :Text $Api.proto(2) $Api.always $Api.listed;
  # Whether the condition holds: True, False or Unknown.
  lastProbeTime @3 :Api.Time $Api.proto(3) $Api.always;
  # When the condition was last checked.
  lastTransitionTime @4 :Api.Time $Api.proto(4) $Api.always;
  # When the status last changed from one value to another.
  reason @5 :Text $Api.proto(5);
  # Reason for the last change, as one word in CamelCase.
  message @6 :Text $Api.proto(6);
  # Details about the last change, for people.
}

struct HostIP {
  # An IP address of a node.
  ip @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # The address.
}

struct PodIP {
  # An IP address of a pod.
  ip @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # The address.
}

struct ContainerStatus {
  # The current state of a container.
  name @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the container.
  state @1 :ContainerState $Api.proto(2) $Api.always;
  # What the container is doing now.
  lastState @2 :ContainerState $Api.proto(3) $Api.always;
  # How the container ended the last time, if it was restarted.
  ready @3 :Bool $Api.proto(4) $Api.always $Api.listed;
  # Whether the container accepts traffic: it runs, and its readiness probe succeeds if it has one.
  restartCount @4 :Int32 $Api.proto(5) $Api.always $Api.listed;
  # Number of times the container was restarted.
  image @5 :Text $Api.proto(6) $Api.always $Api.listed;
  # Name of the image that the container runs.
  imageID @6 :Text $Api.proto(7) $Api.always $Api.listed;
  # ID of the image, with its digest.
  containerID @7 :Text $Api.proto(8);
  # ID of the container: RUNTIME://ID.
  started :union $Api.proto(9) { unset @8 :Void; value @9 :Bool; }
  # Whether the container has started: its startup probe has succeeded, and its postStart hook has
  # finished.
  allocatedResources @10 :List(Api.Entry(Api.Quantity)) $Api.proto(10) $Api.format("thousandths");
  # Resources that the node has reserved for the container.
  resources @11 :Container.ResourceRequirements $Api.proto(11);
  # Resources of the container that are in effect.
  volumeMounts @12 :List(VolumeMountStatus) $Api.proto(12) $Api.listMap(["mountPath"])
      $Api.patchMergeKey("mountPath");
  # State of the mounted volumes.
  user @13 :ContainerUser $Api.proto(13);
  # User and groups that the container started with.
  allocatedResourcesStatus @14 :List(ResourceStatus) $Api.proto(14) $Api.listMap(["name"])
      $Api.patchMergeKey("name");
  # Health of devices that were allocated for the container.
  stopSignal @15 :Text $Api.proto(15) $Api.optional
      $Api.enum(["SIGABRT", "SIGALRM", "SIGBUS", "SIGCHLD", "SIGCLD", "SIGCONT", "SIGFPE",
          "SIGHUP", "SIGILL", "SIGINT", "SIGIO", "SIGIOT", "SIGKILL", "SIGPIPE", "SIGPOLL",
          "SIGPROF", "SIGPWR", "SIGQUIT", "SIGRTMAX", "SIGRTMAX-1", "SIGRTMAX-10",
          "SIGRTMAX-11", "SIGRTMAX-12", "SIGRTMAX-13", "SIGRTMAX-14", "SIGRTMAX-2",
          "SIGRTMAX-3", "SIGRTMAX-4", "SIGRTMAX-5", "SIGRTMAX-6", "SIGRTMAX-7", "SIGRTMAX-8",
          "SIGRTMAX-9", "SIGRTMIN", "SIGRTMIN+1", "SIGRTMIN+10", "SIGRTMIN+11", "SIGRTMIN+12",
          "SIGRTMIN+13", "SIGRTMIN+14", "SIGRTMIN+15", "SIGRTMIN+2", "SIGRTMIN+3",
          "SIGRTMIN+4", "SIGRTMIN+5", "SIGRTMIN+6", "SIGRTMIN+7", "SIGRTMIN+8", "SIGRTMIN+9",
          "SIGSEGV", "SIGSTKFLT", "SIGSTOP", "SIGSYS", "SIGTERM", "SIGTRAP", "SIGTSTP",
          "SIGTTIN", "SIGTTOU", "SIGURG", "SIGUSR1", "SIGUSR2", "SIGVTALRM", "SIGWINCH",
          "SIGXCPU", "SIGXFSZ"]) $Api.format("open");
  # Signal that tells the container to stop.
}

struct ContainerState {
  # What a container is doing. At most one field is set; without any, the container is waiting.
  waiting @0 :ContainerStateWaiting $Api.proto(1);
  # The container has not started yet, for example because its image is being pulled.
  running @1 :ContainerStateRunning $Api.proto(2);
  # The container runs.
  terminated @2 :ContainerStateTerminated $Api.proto(3);
  # The container has ended.
}

struct ContainerStateWaiting {
  # A container that has not started yet.
  reason @0 :Text $Api.proto(1);
  # Why it is waiting, as one word: ContainerCreating, ImagePullBackOff, CrashLoopBackOff.
  message @1 :Text $Api.proto(2);
  # Why it is waiting, for people.
}

struct ContainerStateRunning {
  # A container that runs.
  startedAt @0 :Api.Time $Api.proto(1) $Api.always;
  # When it was started.
}

struct ContainerStateTerminated {
  # A container that has ended.
  exitCode @0 :Int32 $Api.proto(1) $Api.always $Api.listed;
  # Exit code of the container. 0 means success.
  signal @1 :Int32 $Api.proto(2);
  # Number of the signal that ended the container.
  reason @2 :Text $Api.proto(3);
  # Why it ended, as one word: Completed, Error, OOMKilled.
  message @3 :Text $Api.proto(4);
  # Why it ended, for people. It can come from the container itself; see terminationMessagePath.
  startedAt @4 :Api.Time $Api.proto(5) $Api.always;
  # When it was started.
  finishedAt @5 :Api.Time $Api.proto(6) $Api.always;
  # When it ended.
  containerID @6 :Text $Api.proto(7);
  # ID of the container: RUNTIME://ID.
}

struct VolumeMountStatus {
  # State of a mounted volume.
  name @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the mount.
  mountPath @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # Path at which the volume is mounted.
  readOnly @2 :Bool $Api.proto(3);
  # Whether the volume is mounted read-only.
  recursiveReadOnly @3 :Text $Api.proto(4) $Api.optional;
  # Whether everything that is mounted below the volume is read-only as well: Disabled or Enabled.
  volumeStatus @4 :VolumeStatus $Api.proto(5);
  # Further information about some types of volumes.
}

struct VolumeStatus {
  # Further information about a mounted volume.
  image @0 :ImageVolumeStatus $Api.proto(1);
  # For image volumes: the image.
}

struct ImageVolumeStatus {
  # Image that is mounted as a volume.
  imageRef @0 :Text $Api.proto(1) $Api.listed;
  # Name of the image, with its digest.
}

struct ContainerUser {
  # User and groups that a container started with.
  linux @0 :LinuxContainerUser $Api.proto(1);
  # User and groups of a Linux container.
}

struct LinuxContainerUser {
  # User and groups of a Linux container.
  uid @0 :Int64 $Api.proto(1) $Api.always $Api.listed;
  # User ID.
  gid @1 :Int64 $Api.proto(2) $Api.always $Api.listed;
  # Group ID.
  supplementalGroups @2 :List(Int64) $Api.proto(3);
  # Further group IDs.
}

struct ResourceStatus {
  # Health of a resource that was allocated for a container.
  name @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the resource: the name of an extended resource, or claim:NAME/REQUEST.
  resources @1 :List(ResourceHealth) $Api.proto(2) $Api.listMap(["resourceID"]);
  # Health of each device.
}

struct ResourceHealth {
  # Health of a device.
  resourceID @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # ID of the device.
  health @1 :Text $Api.proto(2);
  # Healthy, Unhealthy or Unknown.
  message @2 :Text $Api.proto(6) $Api.optional;
  # Details about the health, for people.
}

struct PodResourceClaimStatus {
  # ResourceClaim that was created for a pod.
  name @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the entry in spec.resourceClaims.
  resourceClaimName @1 :Text $Api.proto(2) $Api.optional;
  # Name of the created ResourceClaim. Unset if none was needed.
}

struct PodExtendedResourceClaimStatus {
  # ResourceClaim that was created for extended resources of a pod.
  requestMappings @0 :List(ContainerExtendedResourceRequest) $Api.proto(1) $Api.always
      $Api.listed;
  # Which request of the claim belongs to which container and resource.
  resourceClaimName @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # Name of the created ResourceClaim.
}

struct ContainerExtendedResourceRequest {
  # Connects an extended resource of a container with a request of a ResourceClaim.
  containerName @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the container.
  resourceName @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # Name of the extended resource.
  requestName @2 :Text $Api.proto(3) $Api.always $Api.listed;
  # Name of the request in the ResourceClaim.
}

struct NodeAllocatableResourceClaimStatus {
  # Resources of the node that a pod takes up by using the devices of a claim.
  resourceClaimName @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the ResourceClaim.
  containers @1 :List(Text) $Api.proto(2) $Api.set;
  # Names of the containers that use the devices.
  mapping @2 :List(NodeAllocatableMappedResources) $Api.proto(4) $Api.listMap(["name"])
      $Api.patchMergeKey("name");
  # Amounts that depend on the devices.
  overhead @3 :List(NodeAllocatableOverheadResources) $Api.proto(5) $Api.listMap(["name"])
      $Api.patchMergeKey("name");
  # Fixed amounts in addition.
}

struct NodeAllocatableMappedResources {
  # An amount of a node's resource that depends on devices.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the resource.
  quantity @1 :Api.Quantity $Api.proto(2) $Api.optional $Api.always $Api.required;
  # The amount.
}

struct NodeAllocatableOverheadResources {
  # Fixed amounts of a node's resource.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the resource.
  perPod @1 :Api.Quantity $Api.proto(2) $Api.optional;
  # Amount for the pod.
  perContainer @2 :Api.Quantity $Api.proto(3) $Api.optional;
  # Amount for each container that uses the devices.
}

struct PodVolumeHealth {
  # Health of a volume, as its driver reports it.
  name @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the volume in spec.volumes.
  healthConditions @1 :List(VolumeHealthCondition) $Api.proto(2) $Api.max(16)
      $Api.listMap(["status", "reason"]) $Api.patchMergeKey("status");
  # Problems of the volume. An empty list means that it is healthy.
  lastTransitionTime @2 :Api.Time $Api.proto(3) $Api.always;
  # When the list of problems last changed.
}

struct VolumeHealthCondition {
  # A problem of a volume.
  status @0 :Text $Api.proto(1) $Api.always $Api.listed
      $Api.enum(["DataLoss", "Degraded", "Inaccessible"]);
  # Inaccessible: the volume cannot be used. DataLoss: data was lost. Degraded: the volume works,
  # but slower or less reliably than usual.
  reason @1 :Text $Api.proto(2) $Api.always $Api.listed $Api.max(256);
  # Reason, as one word in CamelCase.
  message @2 :Text $Api.proto(3) $Api.max(1024);
  # Details, for people.
}
