@0x9da2c3f84b88321d;
# The messages of the Container Runtime Interface (protobuf package runtime.v1), with only the
# fields that the driver uses. Only the field numbers travel, so methods whose messages have the
# same fields share one struct. methods.hpp lists the methods. Enumerations are Int32, and unsigned
# numbers are Int64. Times are nanoseconds since 1970.

using Api = import "/schema/api.capnp";

$Api.package(namespace = "runtime::cri::v1");

struct Empty {}

struct Id {
  # Names one sandbox or container.
  id @0 :Text $Api.proto(1);
}

struct Number {
  # A number whose absence differs from 0.
  value @0 :Int64 $Api.proto(1);
}

# ---- The runtime

struct Version {
  runtimeName @0 :Text $Api.proto(2);
  runtimeVersion @1 :Text $Api.proto(3);
}

struct StatusRequest {
  verbose @0 :Bool $Api.proto(1);  # Asks for `info` in the response.
}

struct StatusResponse {
  status @0 :Conditions $Api.proto(1) $Api.always;
  info @1 :List(Api.Entry(Text)) $Api.proto(2);
  # JSON documents in a format of the runtime's choice.
  handlers @2 :List(RuntimeHandler) $Api.proto(3);
  features @3 :RuntimeFeatures $Api.proto(4) $Api.always;
}

struct Conditions {
  conditions @0 :List(Condition) $Api.proto(1);
}

struct Condition {
  type @0 :Text $Api.proto(1);  # RuntimeReady or NetworkReady.
  holds @1 :Bool $Api.proto(2);
  reason @2 :Text $Api.proto(3);
  message @3 :Text $Api.proto(4);
}

struct RuntimeHandler {
  name @0 :Text $Api.proto(1);  # Empty for the default handler.
  features @1 :HandlerFeatures $Api.proto(2) $Api.always;
}

struct HandlerFeatures {
  recursiveReadOnly @0 :Bool $Api.proto(1);
  userNamespaces @1 :Bool $Api.proto(2);
}

struct RuntimeFeatures {
  groupsPolicy @0 :Bool $Api.proto(1);  # ContainerSecurity.groupsPolicy takes effect.
}

# ---- Security

struct Namespaces {
  # A mode says whose namespace is used. 0: the pod; 1: the container; 2: the node; 3: the target.
  network @0 :Int32 $Api.proto(1);
  pid @1 :Int32 $Api.proto(2);
  ipc @2 :Int32 $Api.proto(3);
  targetId @3 :Text $Api.proto(4);  # The container whose PID namespace is joined.
  user @4 :UserNamespace $Api.proto(5);  # Absent: the node's.
}

struct UserNamespace {
  mode @0 :Int32 $Api.proto(1);
  uids @1 :List(IdMapping) $Api.proto(2);
  gids @2 :List(IdMapping) $Api.proto(3);
}

struct IdMapping {
  # Maps the IDs from 0 on in the container to a range of the host.
  firstHostId @0 :Int64 $Api.proto(1);
  length @1 :Int64 $Api.proto(3);
}

struct Profile {
  # A seccomp or AppArmor profile.
  type @0 :Int32 $Api.proto(1);  # 0: the runtime's default; 1: unconfined; 2: localhost.
  localhostName @1 :Text $Api.proto(2);
}

struct SELinuxOptions {
  user @0 :Text $Api.proto(1);
  role @1 :Text $Api.proto(2);
  type @2 :Text $Api.proto(3);
  level @3 :Text $Api.proto(4);
}

struct SandboxSecurity {
  namespaces @0 :Namespaces $Api.proto(1) $Api.always;
  selinux @1 :SELinuxOptions $Api.proto(2);
  privileged @2 :Bool $Api.proto(6);
  seccomp @3 :Profile $Api.proto(9) $Api.always;
}

struct CapabilityChanges {
  add @0 :List(Text) $Api.proto(1);
  drop @1 :List(Text) $Api.proto(2);
}

struct ContainerSecurity {
  capabilities @0 :CapabilityChanges $Api.proto(1) $Api.always;
  privileged @1 :Bool $Api.proto(2);
  namespaces @2 :Namespaces $Api.proto(3) $Api.always;
  selinux @3 :SELinuxOptions $Api.proto(4);
  user @4 :Number $Api.proto(5);
  userName @5 :Text $Api.proto(6);  # Instead of `user`.
  readOnlyRoot @6 :Bool $Api.proto(7);
  supplementalGroups @7 :List(Int64) $Api.proto(8);
  noNewPrivileges @8 :Bool $Api.proto(11);
  group @9 :Number $Api.proto(12);
  maskedPaths @10 :List(Text) $Api.proto(13);
  readOnlyPaths @11 :List(Text) $Api.proto(14);
  seccomp @12 :Profile $Api.proto(15) $Api.always;
  apparmor @13 :Profile $Api.proto(16);
  groupsPolicy @14 :Int32 $Api.proto(17);
  # 1 leaves out the groups that the image defines for the user.
}

# ---- Sandboxes

struct SandboxMetadata {
  name @0 :Text $Api.proto(1);
  uid @1 :Text $Api.proto(2);
  namespace @2 :Text $Api.proto(3);
}

struct DnsConfig {
  servers @0 :List(Text) $Api.proto(1);
  searches @1 :List(Text) $Api.proto(2);
  options @2 :List(Text) $Api.proto(3);
}

struct HostPort {
  protocol @0 :Int32 $Api.proto(1);  # 0: TCP; 1: UDP; 2: SCTP.
  containerPort @1 :Int32 $Api.proto(2);
  hostPort @2 :Int32 $Api.proto(3);
  hostIp @3 :Text $Api.proto(4);
}

struct LinuxSandbox {
  cgroupParent @0 :Text $Api.proto(1);  # The cgroup of the pod.
  security @1 :SandboxSecurity $Api.proto(2) $Api.always;
  sysctls @2 :List(Api.Entry(Text)) $Api.proto(3);
}

struct SandboxConfig {
  # The driver also stores this message, because each CreateContainer must repeat it.
  metadata @0 :SandboxMetadata $Api.proto(1) $Api.always;
  hostname @1 :Text $Api.proto(2);
  logFolder @2 :Text $Api.proto(3);
  dns @3 :DnsConfig $Api.proto(4) $Api.always;
  ports @4 :List(HostPort) $Api.proto(5);
  labels @5 :List(Api.Entry(Text)) $Api.proto(6);
  annotations @6 :List(Api.Entry(Text)) $Api.proto(7);
  onLinux @7 :LinuxSandbox $Api.proto(8) $Api.always;
}

struct RunSandboxRequest {
  config @0 :SandboxConfig $Api.proto(1) $Api.always;
  handler @1 :Text $Api.proto(2);
}

struct SandboxStatusResponse {
  status @0 :SandboxDetails $Api.proto(1) $Api.always;
}

struct SandboxDetails {
  network @0 :SandboxNetwork $Api.proto(5) $Api.always;
}

struct SandboxNetwork {
  ip @0 :Text $Api.proto(1);
}

struct LabelFilter {
  # Selects sandboxes or statistics.
  labels @0 :List(Api.Entry(Text)) $Api.proto(3);
}

struct FilteredRequest {
  filter @0 :LabelFilter $Api.proto(1) $Api.always;
}

struct SandboxList {
  sandboxes @0 :List(SandboxSummary) $Api.proto(1);
}

struct SandboxSummary {
  id @0 :Text $Api.proto(1);
  metadata @1 :SandboxMetadata $Api.proto(2) $Api.always;
  state @2 :Int32 $Api.proto(3);  # 0: ready.
  created @3 :Int64 $Api.proto(4);
}

# ---- Containers

struct ContainerMetadata {
  name @0 :Text $Api.proto(1);
  attempt @1 :Int64 $Api.proto(2);
}

struct ImageSpec {
  image @0 :Text $Api.proto(1);  # A name or an id.
  nameInPod @1 :Text $Api.proto(18);
}

struct Variable {
  name @0 :Text $Api.proto(1);
  value @1 :Text $Api.proto(2);
}

struct MountConfig {
  containerPath @0 :Text $Api.proto(1);
  hostPath @1 :Text $Api.proto(2);
  readOnly @2 :Bool $Api.proto(3);
  propagation @3 :Int32 $Api.proto(5);  # 0: none; 1: to the container; 2: in both directions.
  uids @4 :List(IdMapping) $Api.proto(6);
  gids @5 :List(IdMapping) $Api.proto(7);
  recursiveReadOnly @6 :Bool $Api.proto(8);
  image @7 :ImageSpec $Api.proto(9);  # Instead of hostPath.
  imageSubPath @8 :Text $Api.proto(10);
}

struct DeviceConfig {
  containerPath @0 :Text $Api.proto(1);
  hostPath @1 :Text $Api.proto(2);
  permissions @2 :Text $Api.proto(3);  # Some of the letters r, w and m.
}

struct CdiDevice {
  name @0 :Text $Api.proto(1);
}

struct LinuxResources {
  # 0 means no limit, or no change.
  cpuPeriodUs @0 :Int64 $Api.proto(1);
  cpuQuotaUs @1 :Int64 $Api.proto(2);
  cpuShares @2 :Int64 $Api.proto(3);
  memoryBytes @3 :Int64 $Api.proto(4);
  oomScoreAdj @4 :Int64 $Api.proto(5);
  cgroupFiles @5 :List(Api.Entry(Text)) $Api.proto(9);  # Only with cgroup v2.
  memoryAndSwapBytes @6 :Int64 $Api.proto(10);
}

struct LinuxContainer {
  resources @0 :LinuxResources $Api.proto(1) $Api.always;
  security @1 :ContainerSecurity $Api.proto(2) $Api.always;
}

struct ContainerConfig {
  metadata @0 :ContainerMetadata $Api.proto(1) $Api.always;
  image @1 :ImageSpec $Api.proto(2) $Api.always;
  command @2 :List(Text) $Api.proto(3);
  args @3 :List(Text) $Api.proto(4);
  workingDir @4 :Text $Api.proto(5);
  env @5 :List(Variable) $Api.proto(6);
  mounts @6 :List(MountConfig) $Api.proto(7);
  devices @7 :List(DeviceConfig) $Api.proto(8);
  labels @8 :List(Api.Entry(Text)) $Api.proto(9);
  annotations @9 :List(Api.Entry(Text)) $Api.proto(10);
  logPath @10 :Text $Api.proto(11);  # Relative to the log folder of the sandbox.
  openStdin @11 :Bool $Api.proto(12);
  stdinOnce @12 :Bool $Api.proto(13);
  tty @13 :Bool $Api.proto(14);
  onLinux @14 :LinuxContainer $Api.proto(15) $Api.always;
  cdiDevices @15 :List(CdiDevice) $Api.proto(17);
}

struct CreateContainerRequest {
  sandboxId @0 :Text $Api.proto(1);
  config @1 :ContainerConfig $Api.proto(2) $Api.always;
  sandbox @2 :SandboxConfig $Api.proto(3) $Api.always;
}

struct ResizeRequest {
  id @0 :Text $Api.proto(1);
  resources @1 :LinuxResources $Api.proto(2) $Api.always;
}

struct StopRequest {
  id @0 :Text $Api.proto(1);
  graceSeconds @1 :Int64 $Api.proto(2);
}

struct ContainerFilter {
  labels @0 :List(Api.Entry(Text)) $Api.proto(4);
}

struct ContainerListRequest {
  filter @0 :ContainerFilter $Api.proto(1) $Api.always;
}

struct ContainerList {
  containers @0 :List(ContainerSummary) $Api.proto(1);
}

struct ContainerSummary {
  id @0 :Text $Api.proto(1);
  sandboxId @1 :Text $Api.proto(2);
  metadata @2 :ContainerMetadata $Api.proto(3) $Api.always;
  imageRef @3 :Text $Api.proto(5);  # The id or a digest of its image.
  state @4 :Int32 $Api.proto(6);  # 0: created; 1: running; 2: exited; 3: unknown.
  labels @5 :List(Api.Entry(Text)) $Api.proto(8);
  annotations @6 :List(Api.Entry(Text)) $Api.proto(9);
}

struct ContainerStatusRequest {
  id @0 :Text $Api.proto(1);
  verbose @1 :Bool $Api.proto(2);  # Asks for `info` in the response.
}

struct ContainerStatusResponse {
  status @0 :ContainerDetails $Api.proto(1) $Api.always;
  info @1 :List(Api.Entry(Text)) $Api.proto(2);
  # JSON documents in a format of the runtime's choice.
}

struct ContainerDetails {
  metadata @0 :ContainerMetadata $Api.proto(2) $Api.always;
  state @1 :Int32 $Api.proto(3);  # As in ContainerSummary.
  created @2 :Int64 $Api.proto(4);
  started @3 :Int64 $Api.proto(5);
  finished @4 :Int64 $Api.proto(6);
  exitCode @5 :Int32 $Api.proto(7);
  imageRef @6 :Text $Api.proto(9);
  reason @7 :Text $Api.proto(10);  # Such as OOMKilled.
  message @8 :Text $Api.proto(11);
  annotations @9 :List(Api.Entry(Text)) $Api.proto(13);
  logPath @10 :Text $Api.proto(15);
  resources @11 :ResourcesInEffect $Api.proto(16) $Api.always;
  image @12 :ImageSpec $Api.proto(8) $Api.always;  # The first tag of its image, if that has one.
}

struct ResourcesInEffect {
  onLinux @0 :LinuxResources $Api.proto(1);  # Absent if the runtime does not report them.
}

# ---- Commands and streams

struct ExecSyncRequest {
  id @0 :Text $Api.proto(1);
  command @1 :List(Text) $Api.proto(2);
  timeoutSeconds @2 :Int64 $Api.proto(3);
}

struct ExecSyncResponse {
  out @0 :Data $Api.proto(1);
  err @1 :Data $Api.proto(2);
  exitCode @2 :Int32 $Api.proto(3);
}

struct ExecRequest {
  id @0 :Text $Api.proto(1);
  command @1 :List(Text) $Api.proto(2);
  tty @2 :Bool $Api.proto(3);
  input @3 :Bool $Api.proto(4);
  out @4 :Bool $Api.proto(5);
  err @5 :Bool $Api.proto(6);
}

struct AttachRequest {
  id @0 :Text $Api.proto(1);
  input @1 :Bool $Api.proto(2);
  tty @2 :Bool $Api.proto(3);
  out @3 :Bool $Api.proto(4);
  err @4 :Bool $Api.proto(5);
}

struct PortForwardRequest {
  sandboxId @0 :Text $Api.proto(1);
  ports @1 :List(Int32) $Api.proto(2);
}

struct StreamResponse {
  url @0 :Text $Api.proto(1);
}

# ---- Statistics

struct StatsList {
  containers @0 :List(ContainerUsage) $Api.proto(1);
}

struct ContainerUsage {
  container @0 :ContainerIdentity $Api.proto(1) $Api.always;
  cpu @1 :CpuUsage $Api.proto(2);  # Absent if the container does not run.
  memory @2 :MemoryUsage $Api.proto(3) $Api.always;
  writableLayer @3 :DiskUsage $Api.proto(4) $Api.always;
}

struct ContainerIdentity {
  id @0 :Text $Api.proto(1);
  metadata @1 :ContainerMetadata $Api.proto(2) $Api.always;
}

struct CpuUsage {
  measured @0 :Int64 $Api.proto(1);
  nanoseconds @1 :Number $Api.proto(2) $Api.always;
}

struct MemoryUsage {
  workingSetBytes @0 :Number $Api.proto(2) $Api.always;
}

struct DiskUsage {
  measured @0 :Int64 $Api.proto(1);
  fileSystem @1 :FileSystem $Api.proto(2) $Api.always;
  bytes @2 :Number $Api.proto(3) $Api.always;
  inodes @3 :Number $Api.proto(4) $Api.always;
}

struct FileSystem {
  folder @0 :Text $Api.proto(1);
}

# ---- Images

struct ImageQuery {
  image @0 :ImageSpec $Api.proto(1) $Api.always;
  verbose @1 :Bool $Api.proto(2);  # Asks for `info` in the response of ImageStatus.
}

struct PullRequest {
  image @0 :ImageSpec $Api.proto(1) $Api.always;
  login @1 :Login $Api.proto(2);  # Absent: anonymous.
}

struct Login {
  # Secret; never log it.
  username @0 :Text $Api.proto(1);
  password @1 :Text $Api.proto(2);
}

struct ImageDetails {
  id @0 :Text $Api.proto(1);
  tags @1 :List(Text) $Api.proto(2);
  digests @2 :List(Text) $Api.proto(3);
  bytes @3 :Int64 $Api.proto(4);
  uid @4 :Number $Api.proto(5) $Api.always;
  userName @5 :Text $Api.proto(6);  # Instead of `uid`.
  pinned @6 :Bool $Api.proto(8);  # The image must not be removed.
}

struct ImageStatusResponse {
  image @0 :ImageDetails $Api.proto(1) $Api.always;
  # Without an id if the node does not have the image.
  info @1 :List(Api.Entry(Text)) $Api.proto(2);
  # JSON documents in a format of the runtime's choice.
}

struct ImageListResponse {
  images @0 :List(ImageDetails) $Api.proto(1);
}

struct ImageDisks {
  fileSystems @0 :List(DiskUsage) $Api.proto(1);
}
