@0xffb59e8c9912b7e0;
# The state of pods and containers as a container runtime reports it (node/runtime/state.hpp).

using Mail = import "mail.capnp";
$Mail.folder("node/runtime");
$Mail.namespace("runtime");
$Mail.includes(["node/runtime/state.hpp"]);

struct SandboxStatus $Mail.cpp("runtime::SandboxStatus") {
  uid @0 :Text;  # The uid of the pod.
  podNamespace @1 :Text;  # Its namespace.
  name @2 :Text;  # Its name.
  ip @3 :Text;  # Its address.
  ready @4 :Bool;  # Containers can start in the sandbox.
  created @5 :Mail.WallTime;  # When the sandbox was created.
  containers @6 :List(ContainerStatus);  # The attempts that have not been removed.
}

struct ContainerStatus $Mail.cpp("runtime::ContainerStatus") {
  name @0 :Text;  # The name of the container in its pod.
  attempt @1 :UInt32;  # Its restart count.
  state @2 :ContainerState;  # Whether it runs.
  pid @3 :Int64;  # Its process on the host, or 0.
  started @4 :Mail.WallTime;  # When it was started.
  logPath @5 :Text;  # The file of its log.
  image @6 :Text;  # The image that the pod named when it was started.
  exit @7 :Exit;  # How it has ended, if it has.
  id @8 :Text;  # The runtime's id, if it has one.
  imageDigest @9 :Text;  # The digest of its image, if the runtime has images.
  resources @10 :Resources $Mail.optional;  # Those in effect, if the runtime can change them.
}

enum ContainerState $Mail.cpp("runtime::ContainerState") {
  created @0;
  running @1;
  exited @2;
}

struct Resources $Mail.cpp("runtime::Resources") {
  # 0 means no limit.
  cpuShares @0 :Int64;  # The weight for CPU time; 1024 is that of one core.
  cpuQuotaUs @1 :Int64;  # The CPU time in each period.
  cpuPeriodUs @2 :Int64;  # The length of that period.
  memoryLimitBytes @3 :Int64;  # The limit for memory.
  pidsLimit @4 :Int64;  # The limit for processes and threads.
  oomScoreAdj @5 :Int32;  # How readily the kernel kills it for lack of memory.
}

struct ContainerExited $Mail.cpp("runtime::ContainerExited") {
  key @0 :ContainerKey;  # The attempt that has ended.
  exit @1 :Exit;  # How it has ended.
  id @2 :Text;  # The runtime's id, if it has one.
}

struct ContainerKey $Mail.cpp("runtime::ContainerKey") {
  podUid @0 :Text;  # The uid of the pod.
  name @1 :Text;  # The name of the container.
  attempt @2 :UInt32;  # Its restart count.
}

struct Exit $Mail.cpp("runtime::Exit") {
  code @0 :Int32;  # The exit code, or 128 plus the signal.
  signal @1 :Int32;  # The signal that ended it, or 0.
  oomKilled @2 :Bool;  # The kernel killed it for lack of memory.
  lost @3 :Bool;  # It disappeared with its shim or machine.
  started @4 :Mail.WallTime;  # When it was started.
  finished @5 :Mail.WallTime;  # When it ended.
  message @6 :Text $Mail.secret;  # Its termination message, which may contain its output.
  startFailed @7 :Bool;  # Its program could not be executed.
}

struct ExecResult $Mail.cpp("runtime::ExecResult") {
  exitCode @0 :Int32;  # The exit code of the command.
  timedOut @1 :Bool;  # The command was killed.
  output @2 :Text $Mail.secret;  # The beginning of its standard output and standard error.
}
