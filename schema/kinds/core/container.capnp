@0xd11cc958f751d02f;
# Containers and what they need: ports, environment, resources and mounts.

using Api = import "/schema/api.capnp";
using Probe = import "probe.capnp";
using Security = import "security.capnp";

$Api.package(namespace = "core", group = "", version = "v1",
    openapi = "io.k8s.api.core.v1");

struct Container {
  # A container of a pod.
  name @0 :Text $Api.proto(1) $Api.always $Api.required $Api.format("dns1123-label");
  # Name of the container, unique within the pod. Cannot be changed.
  image @1 :Text $Api.proto(2);
  # Name of the image to run.
  command @2 :List(Text) $Api.proto(3);
  # Program to run, instead of the image's ENTRYPOINT. No shell is used. $(NAME) is replaced by the
  # environment variable NAME; write $$(NAME) to prevent that.
  args @3 :List(Text) $Api.proto(4);
  # Arguments of the program, instead of the image's CMD. $(NAME) is replaced by the environment
  # variable NAME; write $$(NAME) to prevent that.
  workingDir @4 :Text $Api.proto(5);
  # Working directory. Defaults to that of the image.
  ports @5 :List(ContainerPort) $Api.proto(6) $Api.listMap(["containerPort", "protocol"])
      $Api.patchMergeKey("containerPort");
  # Ports on which the container accepts connections. The list is informative: other ports are
  # reachable as well.
  envFrom @6 :List(EnvFromSource) $Api.proto(19);
  # Sources whose keys all become environment variables. If a key occurs more than once, the last
  # source wins. env takes precedence.
  env @7 :List(EnvVar) $Api.proto(7) $Api.listMap(["name"]) $Api.patchMergeKey("name");
  # Environment variables.
  resources @8 :ResourceRequirements $Api.proto(8) $Api.always;
  # Resources that the container needs and may use.
  resizePolicy @9 :List(ContainerResizePolicy) $Api.proto(23);
  # Whether the container is restarted when its resources change.
  restartPolicy @10 :Text $Api.proto(24) $Api.optional;
  # When the container is restarted after it has ended, if it differs from the pod. For init
  # containers, Always means that the container keeps running beside the others (a sidecar).
  restartPolicyRules @11 :List(ContainerRestartRule) $Api.proto(25);
  # Rules for restarts that depend on the exit code. The first that matches takes precedence over
  # restartPolicy. At most 20.
  volumeMounts @12 :List(VolumeMount) $Api.proto(9) $Api.listMap(["mountPath"])
      $Api.patchMergeKey("mountPath");
  # Volumes that are mounted into the file system of the container.
  volumeDevices @13 :List(VolumeDevice) $Api.proto(21) $Api.listMap(["devicePath"])
      $Api.patchMergeKey("devicePath");
  # Block devices that the container can use.
  livenessProbe @14 :Probe.Probe $Api.proto(10);
  # Checks whether the container works. If the probe fails, the container is restarted.
  readinessProbe @15 :Probe.Probe $Api.proto(11);
  # Checks whether the container accepts traffic. While the probe fails, Services do not send
  # traffic to the pod.
  startupProbe @16 :Probe.Probe $Api.proto(22);
  # Checks whether the container has started. The other probes wait for it. If the probe fails, the
  # container is restarted.
  lifecycle @17 :Probe.Lifecycle $Api.proto(12);
  # Actions at the start and end of the container.
  terminationMessagePath @18 :Text $Api.proto(13) $Api.default("\"/dev/termination-log\"");
  # File from which the last message of the container is read when it ends. At most 4096 bytes are
  # used. Defaults to /dev/termination-log.
  terminationMessagePolicy @19 :Text $Api.proto(20) $Api.default("\"File\"")
      $Api.enum(["File", "FallbackToLogsOnError"]);
  # File: the message is read from terminationMessagePath. FallbackToLogsOnError: if that file is
  # empty and the container has failed, the end of its log is used. Defaults to File.
  imagePullPolicy @20 :Text $Api.proto(14) $Api.enum(["Always", "IfNotPresent", "Never"]);
  # When the image is pulled. Always: at each start. IfNotPresent: if the node does not have it.
  # Never: not at all. Defaults to Always for the tag latest and images without a tag, otherwise to
  # IfNotPresent.
  securityContext @21 :Security.SecurityContext $Api.proto(15);
  # Privileges of the container. Values override those of the pod.
  stdin @22 :Bool $Api.proto(16);
  # Whether the container has a standard input that clients can attach to. Defaults to false, which
  # means an empty input.
  stdinOnce @23 :Bool $Api.proto(17);
  # Whether the standard input is closed after the first client that attached to it has
  # disconnected. Defaults to false.
  tty @24 :Bool $Api.proto(18);
  # Whether the container has a terminal. Requires stdin. Defaults to false.
}

struct ContainerPort {
  # A port on which a container accepts connections.
  name @0 :Text $Api.proto(1) $Api.format("port-name");
  # Name of the port, unique within the pod. Services can refer to it.
  hostPort @1 :Int32 $Api.proto(2) $Api.min(1) $Api.max(65535);
  # Port of the node that leads to this port. Most containers do not need it.
  containerPort @2 :Int32 $Api.proto(3) $Api.always $Api.required $Api.min(1) $Api.max(65535);
  # Number of the port, from 1 to 65535.
  protocol @3 :Text $Api.proto(4) $Api.default("\"TCP\"") $Api.enum(["SCTP", "TCP", "UDP"]);
  # TCP, UDP or SCTP. Defaults to TCP.
  hostIP @4 :Text $Api.proto(5) $Api.format("ip");
  # Address of the node on which hostPort accepts connections. Defaults to all addresses.
}

struct EnvFromSource {
  # A source whose keys all become environment variables.
  prefix @0 :Text $Api.proto(1);
  # Text that is put before each name.
  configMapRef @1 :ConfigMapEnvSource $Api.proto(2);
  # ConfigMap with the values.
  secretRef @2 :SecretEnvSource $Api.proto(3);
  # Secret with the values.
}

struct ConfigMapEnvSource {
  # ConfigMap whose keys become environment variables.
  name @0 :Text $Api.proto(1) $Api.embed(1);
  # Name of the ConfigMap.
  optional :union $Api.proto(2) { unset @1 :Void; value @2 :Bool; }
  # Whether the ConfigMap may be missing. Otherwise the container does not start. Defaults to false.
}

struct SecretEnvSource {
  # Secret whose keys become environment variables.
  name @0 :Text $Api.proto(1) $Api.embed(1);
  # Name of the Secret.
  optional :union $Api.proto(2) { unset @1 :Void; value @2 :Bool; }
  # Whether the Secret may be missing. Otherwise the container does not start. Defaults to false.
}

struct EnvVar {
  # An environment variable.
  name @0 :Text $Api.proto(1) $Api.always $Api.required $Api.format("environment-name");
  # Name of the variable.
  value @1 :Text $Api.proto(2);
  # Value of the variable. $(NAME) is replaced by the variable NAME if it is defined before this
  # one; write $$(NAME) to prevent that. Defaults to an empty text.
  valueFrom @2 :EnvVarSource $Api.proto(3);
  # Source of the value. Cannot be combined with value.
}

struct EnvVarSource {
  # Source of a value. Exactly one field must be set.
  fieldRef @0 :ObjectFieldSelector $Api.proto(1) $Api.atomic;
  # A field of the pod, for example metadata.name or status.podIP.
  resourceFieldRef @1 :ResourceFieldSelector $Api.proto(2) $Api.atomic;
  # A resource of a container, for example limits.memory.
  configMapKeyRef @2 :ConfigMapKeySelector $Api.proto(3) $Api.atomic;
  # A key of a ConfigMap.
  secretKeyRef @3 :SecretKeySelector $Api.proto(4) $Api.atomic;
  # A key of a Secret.
  fileKeyRef @4 :FileKeySelector $Api.proto(5) $Api.atomic;
  # A key of a file in a volume.
}

struct ObjectFieldSelector $Api.atomic {
  # A field of the pod.
  apiVersion @0 :Text $Api.proto(1) $Api.default("\"v1\"");
  # API version that fieldPath refers to. Defaults to v1.
  fieldPath @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # Path of the field, for example metadata.labels['app'].
}

struct ResourceFieldSelector $Api.atomic {
  # A resource of a container.
  containerName @0 :Text $Api.proto(1);
  # Name of the container. Required in volumes; in environment variables it defaults to the
  # container itself.
  resource @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # The resource: limits.cpu, requests.memory and so on.
  divisor @2 :Api.Quantity $Api.proto(3) $Api.always;
  # Unit of the value, for example 1Mi for a number of MiB. The result is rounded up. Defaults to 1.
}

struct ConfigMapKeySelector $Api.atomic {
  # A key of a ConfigMap.
  name @0 :Text $Api.proto(1) $Api.embed(1);
  # Name of the ConfigMap.
  key @1 :Text $Api.proto(2) $Api.always $Api.required;
  # The key.
  optional :union $Api.proto(3) { unset @2 :Void; value @3 :Bool; }
  # Whether the ConfigMap or the key may be missing. Otherwise the container does not start.
  # Defaults to false.
}

struct SecretKeySelector $Api.atomic {
  # A key of a Secret.
  name @0 :Text $Api.proto(1) $Api.embed(1);
  # Name of the Secret.
  key @1 :Text $Api.proto(2) $Api.always $Api.required;
  # The key.
  optional :union $Api.proto(3) { unset @2 :Void; value @3 :Bool; }
  # Whether the Secret or the key may be missing. Otherwise the container does not start. Defaults
  # to false.
}

struct FileKeySelector $Api.atomic {
  # A key of a file with lines of the form KEY=VALUE.
  volumeName @0 :Text $Api.proto(1) $Api.always $Api.required $Api.format("dns1123-label");
  # Name of the emptyDir volume that contains the file.
  path @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Path of the file within the volume.
  key @2 :Text $Api.proto(3) $Api.always $Api.required $Api.format("environment-name");
  # The key.
  optional :union $Api.proto(4) $Api.default("false") { unset @3 :Void; value @4 :Bool; }
  # Whether the file or the key may be missing. Otherwise the container does not start. Defaults to
  # false.
}

struct ResourceRequirements {
  # Resources that are needed and may be used.
  limits @0 :List(Api.Entry(Api.Quantity)) $Api.proto(1) $Api.format("thousandths");
  # Highest amount that may be used: {cpu: 500m, memory: 1Gi}. CPU usage is throttled at the limit;
  # a container that exceeds its memory limit is killed.
  requests @1 :List(Api.Entry(Api.Quantity)) $Api.proto(2) $Api.format("thousandths");
  # Amount that is reserved. Pods are only placed on nodes with enough free resources. Defaults to
  # limits.
  claims @2 :List(ResourceClaim) $Api.proto(3) $Api.listMap(["name"]);
  # Devices that the container uses, from the resourceClaims of the pod.
}

struct ResourceClaim {
  # Devices that a container uses.
  name @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the entry in the resourceClaims of the pod.
  request @1 :Text $Api.proto(2);
  # Name of a request in the claim, to use only its devices. By default all are used.
}

struct ContainerResizePolicy {
  # Whether a container is restarted when a resource changes.
  resourceName @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the resource: cpu or memory.
  restartPolicy @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # NotRequired: the container keeps running if possible. RestartContainer: it is restarted.
  # Defaults to NotRequired.
}

struct ContainerRestartRule {
  # Says what happens when a container ends with certain exit codes.
  action @0 :Text $Api.proto(1) $Api.listed;
  # Restart restarts the container. RestartAllContainers restarts all containers of the pod.
  exitCodes @1 :ContainerRestartRuleOnExitCodes $Api.proto(2);
  # The exit codes.
}

struct ContainerRestartRuleOnExitCodes {
  # Exit codes of a container.
  operator @0 :Text $Api.proto(1) $Api.listed;
  # In: the exit code is one of values. NotIn: it is none of them.
  values @1 :List(Int32) $Api.proto(2) $Api.set;
  # The exit codes. At most 255.
}

struct VolumeMount {
  # Mounts a volume into a container.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the volume.
  readOnly @1 :Bool $Api.proto(2);
  # Whether the container can only read the volume. Defaults to false.
  recursiveReadOnly @2 :Text $Api.proto(7) $Api.optional;
  # Whether everything that is mounted below the volume is read-only as well. Disabled: no.
  # IfPossible: if the node supports it. Enabled: yes, or the pod fails. Requires readOnly. Defaults
  # to Disabled.
  mountPath @3 :Text $Api.proto(3) $Api.always $Api.required;
  # Path in the container at which the volume appears.
  subPath @4 :Text $Api.proto(4);
  # Path within the volume to mount. Defaults to its root.
  mountPropagation @5 :Text $Api.proto(5) $Api.optional
      $Api.enum(["Bidirectional", "HostToContainer", "None"]) $Api.format("open");
  # Whether mounts below the volume that are made on one side are visible on the other. None: no.
  # HostToContainer: those of the node are visible in the container. Bidirectional: both ways; only
  # for privileged containers. Defaults to None.
  subPathExpr @6 :Text $Api.proto(6);
  # Like subPath, but $(NAME) is replaced by the environment variable NAME. Cannot be combined with
  # subPath.
  bindMountOptions @7 :List(Text) $Api.proto(8) $Api.set;
  # Further mount options, such as noexec.
}

struct VolumeDevice {
  # Makes a volume available to a container as a block device.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of a volume that belongs to a PersistentVolumeClaim with volumeMode Block.
  devicePath @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Path in the container at which the device appears.
}

struct EphemeralContainer {
  # A container that is added to a running pod for debugging. It has no guaranteed resources and is
  # never restarted.
  name @0 :Text $Api.proto(1) $Api.embed(1) $Api.always $Api.required
      $Api.format("dns1123-label");
  # Name of the container, unique within the pod.
  image @1 :Text $Api.proto(2) $Api.embed(1);
  # Name of the image to run.
  command @2 :List(Text) $Api.proto(3) $Api.embed(1);
  # Program to run, instead of the image's ENTRYPOINT. No shell is used. $(NAME) is replaced by the
  # environment variable NAME; write $$(NAME) to prevent that.
  args @3 :List(Text) $Api.proto(4) $Api.embed(1);
  # Arguments of the program, instead of the image's CMD. $(NAME) is replaced by the environment
  # variable NAME; write $$(NAME) to prevent that.
  workingDir @4 :Text $Api.proto(5) $Api.embed(1);
  # Working directory. Defaults to that of the image.
  ports @5 :List(ContainerPort) $Api.proto(6) $Api.embed(1)
      $Api.listMap(["containerPort", "protocol"]) $Api.patchMergeKey("containerPort");
  # Not allowed for ephemeral containers.
  envFrom @6 :List(EnvFromSource) $Api.proto(19) $Api.embed(1);
  # Sources whose keys all become environment variables. If a key occurs more than once, the last
  # source wins. env takes precedence.
  env @7 :List(EnvVar) $Api.proto(7) $Api.embed(1) $Api.listMap(["name"])
      $Api.patchMergeKey("name");
  # Environment variables.
  resources @8 :ResourceRequirements $Api.proto(8) $Api.embed(1) $Api.always;
  # Not allowed for ephemeral containers. They use free resources of the pod.
  resizePolicy @9 :List(ContainerResizePolicy) $Api.proto(23) $Api.embed(1);
  # Not allowed for ephemeral containers.
  restartPolicy @10 :Text $Api.proto(24) $Api.embed(1) $Api.optional;
  # Not allowed for ephemeral containers.
  restartPolicyRules @11 :List(ContainerRestartRule) $Api.proto(25) $Api.embed(1);
  # Not allowed for ephemeral containers.
  volumeMounts @12 :List(VolumeMount) $Api.proto(9) $Api.embed(1) $Api.listMap(["mountPath"])
      $Api.patchMergeKey("mountPath");
  # Volumes that are mounted into the file system of the container. subPath is not allowed.
  volumeDevices @13 :List(VolumeDevice) $Api.proto(21) $Api.embed(1) $Api.listMap(["devicePath"])
      $Api.patchMergeKey("devicePath");
  # Block devices that the container can use.
  livenessProbe @14 :Probe.Probe $Api.proto(10) $Api.embed(1);
  # Not allowed for ephemeral containers.
  readinessProbe @15 :Probe.Probe $Api.proto(11) $Api.embed(1);
  # Not allowed for ephemeral containers.
  startupProbe @16 :Probe.Probe $Api.proto(22) $Api.embed(1);
  # Not allowed for ephemeral containers.
  lifecycle @17 :Probe.Lifecycle $Api.proto(12) $Api.embed(1);
  # Not allowed for ephemeral containers.
  terminationMessagePath @18 :Text $Api.proto(13) $Api.embed(1)
      $Api.default("\"/dev/termination-log\"");
  # File from which the last message of the container is read when it ends. At most 4096 bytes are
  # used. Defaults to /dev/termination-log.
  terminationMessagePolicy @19 :Text $Api.proto(20) $Api.embed(1) $Api.default("\"File\"")
      $Api.enum(["File", "FallbackToLogsOnError"]);
  # File: the message is read from terminationMessagePath. FallbackToLogsOnError: if that file is
  # empty and the container has failed, the end of its log is used. Defaults to File.
  imagePullPolicy @20 :Text $Api.proto(14) $Api.embed(1)
      $Api.enum(["Always", "IfNotPresent", "Never"]);
  # When the image is pulled. Always: at each start. IfNotPresent: if the node does not have it.
  # Never: not at all. Defaults to Always for the tag latest and images without a tag, otherwise to
  # IfNotPresent.
  securityContext @21 :Security.SecurityContext $Api.proto(15) $Api.embed(1);
  # Privileges of the container. Values override those of the pod.
  stdin @22 :Bool $Api.proto(16) $Api.embed(1);
  # Whether the container has a standard input that clients can attach to. Defaults to false, which
  # means an empty input.
  stdinOnce @23 :Bool $Api.proto(17) $Api.embed(1);
  # Whether the standard input is closed after the first client that attached to it has
  # disconnected. Defaults to false.
  tty @24 :Bool $Api.proto(18) $Api.embed(1);
  # Whether the container has a terminal. Requires stdin. Defaults to false.
  targetContainerName @25 :Text $Api.proto(2);
  # Name of the container whose processes this one can see, if the runtime supports it. Unset means
  # that it sees those of the pod.
}
