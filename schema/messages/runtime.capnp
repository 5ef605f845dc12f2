@0x9e5edcfdaf255ac4;
# The actor of a container runtime. The messages follow CRI. node/runtime/mailbox/runtime_ref.hpp
# states the rules that hold for all of them.

using Mail = import "mail.capnp";
using Spec = import "runtime_spec.capnp";
using State = import "runtime_state.capnp";
$Mail.folder("node/runtime/mailbox");
$Mail.namespace("runtime");
$Mail.includes(["node/runtime/runtime.hpp"]);

struct RuntimeMail $Mail.mailbox {
  union {
    readCapabilities @0 :ReadCapabilities;  # Describe the runtime and its health.
    runSandbox @1 :RunSandbox;  # Create the namespaces, the address and the cgroup of a pod.
    limitSandbox @2 :LimitSandbox;  # Set the CPU and memory of a pod's cgroup.
    removeSandbox @3 :RemoveSandbox;  # Kill the containers of a pod, and remove all that it has.
    listSandboxes @4 :ListSandboxes;  # Report all pods, also those of earlier processes.
    ensureImage @5 :EnsureImage;  # Make an image available for a pod that has a sandbox.
    listImages @6 :ListImages;  # Report all images.
    removeUnusedImages @7 :RemoveUnusedImages;  # Remove unused images of the minimum age.
    startContainer @8 :StartContainer;  # Start one attempt of a container.
    resizeContainer @9 :ResizeContainer;  # Change the CPU and memory of a running container.
    stopContainer @10 :StopContainer;  # Send its stop signal, and kill it after a grace period.
    removeContainer @11 :RemoveContainer;  # Forget a container. If it runs, kill it first.
    awaitExits @12 :AwaitExits;  # Report the next containers that end.
    runCommand @13 :RunCommand;  # Run a command in a running container.
    prepareStream @14 :PrepareStream;  # Prepare a session for exec, attach or port-forward.
    readLogChunk @15 :ReadLogChunk;  # Read complete lines of a container's log.
    readStats @16 :ReadStats;  # Measure the containers of a pod.
  }
}

struct ReadCapabilities {
  reply @0 :Mail.Reply(Capabilities);  # Answered at once, from what the actor knows.
}

struct Capabilities $Mail.cpp("runtime::Capabilities") {
  name @0 :Text;  # For example containerd.
  version @1 :Text;  # Its version.
  podNetwork @2 :Bool;  # Pods have their own network namespaces and addresses.
  images @3 :Bool;  # Containers run from images.
  problem @4 :Text;  # Why the runtime cannot run pods at present. Empty: it can.
  features @5 :Features $Mail.optional;  # Absent: they are not known yet.
}

struct Features $Mail.cpp("runtime::Features") {
  handlers @0 :List(HandlerFeatures);  # Sorted by name.
  strictGroups @1 :Bool;  # The groups that an image defines can be left out.
}

struct HandlerFeatures $Mail.cpp("runtime::Features::Configuration") {
  name @0 :Text;  # The name of the handler. Empty: the default one.
  recursiveReadOnly @1 :Bool;  # It can make the mounts below a mount read-only.
  userNamespaces @2 :Bool;  # It can give a pod user IDs of its own.
}

# ---- Sandboxes

struct RunSandbox {
  spec @0 :Spec.SandboxSpec $Mail.shared;  # The pod.
  reply @1 :Mail.Reply(NewSandbox);  # Answered when containers can start.
}

struct NewSandbox {
  ip @0 :Text;  # The address of the pod.
  needsImages @1 :Bool;  # False: EnsureImage would do nothing for this pod, so it may be left out.
}

struct LimitSandbox {
  uid @0 :Text;  # The uid of the pod.
  limits @1 :State.Resources;  # They take effect before a container that is started later.
  reply @2 :Mail.Reply(Mail.Done);  # Answered when they are in effect.
}

struct RemoveSandbox {
  uid @0 :Text;  # The uid of the pod.
  reply @1 :Mail.Reply(Mail.Done);  # Answered when its namespaces, cgroups and records are gone.
}

struct ListSandboxes {
  reply @0 :Mail.Reply(List(State.SandboxStatus));
  # Contains every container that is running, or has ended and was not removed.
}

# ---- Images

struct EnsureImage {
  request @0 :ImageRequest;  # Removing the sandbox of its pod cancels the pull.
  pulling @1 :Mail.Reply(Mail.Done);  # Succeeds before a registry is contacted; otherwise it fails.
  reply @2 :Mail.Reply(Image);
  # Errors: not_found (the image is missing and the policy forbids a pull), bad_request (its name is
  # malformed), invalid (the pull has failed).
}

struct ImageRequest $Mail.cpp("runtime::ImageRequest") {
  podUid @0 :Text;  # The uid of the pod.
  container @1 :Text;  # The name of the container.
  image @2 :Text;  # The name of the image.
  policy @3 :PullPolicy;  # When it is pulled.
  logins @4 :List(RegistryLogin) $Mail.secret;  # Tried in order. Empty: the pull is anonymous.
  keyring @5 :List(ScopedLogin) $Mail.secret;  # All logins of the pod.
  podNamespace @6 :Text;  # Selects the pushed images that the pod may use.
}

enum PullPolicy $Mail.cpp("runtime::PullPolicy") {
  ifNotPresent @0;
  always @1;
  never @2;
}

struct RegistryLogin $Mail.cpp("runtime::RegistryLogin") {
  username @0 :Text;  # The user at the registry.
  password @1 :Text $Mail.secret;  # The password or token.
}

struct ScopedLogin $Mail.cpp("runtime::ScopedLogin") {
  scope @0 :Repository;  # The images that it may be sent for.
  login @1 :RegistryLogin;  # The credentials.
  fallback @2 :Bool;  # It applies only if no other login does.
}

struct Repository $Mail.cpp("runtime::Repository") {
  host @0 :Text;  # The registry. A login may use asterisks.
  port @1 :Text;  # Empty, or a colon and the port.
  path @2 :Text;  # Begins and ends with a slash.
}

struct Image $Mail.cpp("runtime::Image") {
  # The fields are empty if the runtime has no images.
  id @0 :Text;  # Identifies the content.
  digest @1 :Text;  # The name with the digest, or the id if the image came from no registry.
  user @2 :Text;  # The user that its programs run as.
  bytes @3 :UInt64;  # Its size.
  pulled @4 :Bool;  # This call has pulled it.
}

struct ListImages {
  reply @0 :Mail.Reply(ImageList);  # Empty if the runtime has no images.
}

struct ImageList $Mail.cpp("runtime::ImageList") {
  images @0 :List(ListedImage);  # The images on this node.
  folder @1 :Text;  # Contains the images and the writable layers.
}

struct ListedImage $Mail.cpp("runtime::ImageList::Entry") {
  names @0 :List(Text);  # Its digests, then its tags.
  bytes @1 :UInt64;  # Its size.
}

struct RemoveUnusedImages {
  reply @0 :Mail.Reply(Mail.Done);  # Answered when they are removed.
}

# ---- Containers

struct StartContainer {
  podUid @0 :Text;  # The uid of a pod that has a sandbox.
  spec @1 :Spec.ContainerSpec $Mail.shared;  # The container.
  reply @2 :Mail.Reply(Text);
  # The runtime's id, if it has one. The error bad_request means that the container could not be
  # created.
}

struct ResizeContainer {
  key @0 :State.ContainerKey;  # The container.
  resources @1 :State.Resources;  # Its new limits.
  reply @2 :Mail.Reply(Mail.Done);  # A runtime without images answers method_not_allowed.
}

struct StopContainer {
  key @0 :State.ContainerKey;  # The container.
  grace @1 :Mail.Duration;  # 0: kill it at once. Another call can only shorten the remaining time.
  reply @2 :Mail.Reply(Mail.Done);  # Answered at the latest when the container has ended.
}

struct RemoveContainer {
  key @0 :State.ContainerKey;  # The container. Its log may be deleted too.
  reply @1 :Mail.Reply(Mail.Done);  # Answered when it is no longer listed.
}

struct AwaitExits {
  reply @0 :Mail.Reply(List(State.ContainerExited));
  # Answered when there is at least one exit since the last answer. An exit may be repeated. The
  # reply survives a restart of the actor, and fails when another AwaitExits replaces it.
}

struct RunCommand {
  key @0 :State.ContainerKey;  # The container.
  command @1 :List(Text) $Mail.secret;  # The program and its arguments.
  timeout @2 :Mail.Duration;  # The command is killed after this time.
  reply @3 :Mail.Reply(State.ExecResult);  # Answered when it has ended.
  replaces @4 :Bool;
  # Kills the pod's previous command that had this flag. With an empty `command`, it does only that.
  # A runtime without images ignores the flag.
}

struct PrepareStream {
  request @0 :StreamRequest;  # The session.
  reply @1 :Mail.Reply(Text);
  # A secret URL that only this node can reach. It is valid for one SPDY or WebSocket upgrade within
  # a minute. A runtime without images answers method_not_allowed.
}

struct StreamRequest $Mail.cpp("runtime::StreamRequest") {
  verb @0 :StreamVerb;  # The kind of session.
  container @1 :State.ContainerKey;  # For portForward, only the uid of the pod counts.
  command @2 :List(Text) $Mail.secret;  # For exec.
  in @3 :Bool;  # Connect the standard input.
  out @4 :Bool;  # Connect the standard output.
  err @5 :Bool;  # Connect the standard error, unless there is a terminal.
  tty @6 :Bool;  # Use a terminal.
  ports @7 :List(UInt16);  # For portForward. May be empty if the client speaks SPDY.
}

enum StreamVerb $Mail.cpp("runtime::StreamRequest::Verb") {
  exec @0;
  attach @1;
  portForward @2;
}

struct ReadLogChunk {
  key @0 :State.ContainerKey;  # The container.
  path @1 :Text;  # The file of its log.
  offset @2 :UInt64;  # 0, or nextOffset of the previous chunk.
  file @3 :OpenLog;  # The file of the previous chunk. It is read if the log has been deleted since.
  reply @4 :Mail.Reply(LogChunk);  # The next lines.
}

struct LogChunk $Mail.cpp("runtime::LogChunk") {
  bytes @0 :Data;  # Whole lines in the format of CRI.
  nextOffset @1 :UInt64;  # Where the next chunk begins.
  atEnd @2 :Bool;  # The log had no more data.
  file @3 :OpenLog;  # The newest file of the log, if the lines are from it.
}

struct OpenLog $Mail.handle("std::shared_ptr<const runtime::OpenLog>") { id @0 :UInt64; }

struct ReadStats {
  uid @0 :Text;  # The uid of the pod.
  reply @1 :Mail.Reply(List(ContainerStats));  # A container may be listed once for each attempt.
}

struct ContainerStats $Mail.cpp("runtime::ContainerStats") {
  name @0 :Text;  # The name of the container.
  cpuUsageNs @1 :UInt64;  # Its CPU time since its start.
  memoryWorkingSetBytes @2 :UInt64;  # Its working set.
  pids @3 :UInt64;  # Its processes and threads.
  layerBytes @4 :UInt64;  # The size of its writable layer.
  layerInodes @5 :UInt64;  # The files of that layer.
  id @6 :Text;  # The runtime's id, if it has one.
  running @7 :Bool;  # False: only the layer is measured.
  layerMeasured @8 :Mail.WallTime;  # When the layer was measured.
  layerOutdated @9 :Bool;  # The container has stopped after that time.
}
