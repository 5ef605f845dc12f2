@0xc0e9bdb0b16c9d9d;
# These structs describe pods and containers to a runtime (node/runtime/spec.hpp). Shims read them,
# so the rules of shim.capnp apply to their changes.

using Mail = import "mail.capnp";
using State = import "runtime_state.capnp";
$Mail.folder("node/runtime");
$Mail.namespace("runtime");
$Mail.includes(["node/runtime/spec.hpp"]);

struct SandboxSpec $Mail.cpp("runtime::SandboxSpec") {
  uid @0 :Text;  # The uid of the pod.
  podNamespace @1 :Text;  # Its namespace.
  name @2 :Text;  # Its name.
  hostname @3 :Text;  # Empty: the name of the pod.
  cgroupParent @4 :Text;  # The cgroup above that of the pod. Empty: the pod has none.
  hostNetwork @5 :Bool;  # The pod uses the network namespace of the node.
  hostPid @6 :Bool;  # It uses the node's PID namespace.
  hostIpc @7 :Bool;  # It uses the node's IPC namespace.
  ip @8 :Text;  # Its address, unless the runtime assigns one.
  nodeIp @9 :Text;  # The source address of the node's route to the pod.
  domain @10 :Text;  # The domain of the pod's full name in its hosts file.
  hostAliases @11 :List(Mail.Entry(Text, Text));  # Further lines of that file: address and names.
  sysctls @12 :List(Mail.Entry(Text, Text));  # The settings of the pod's own namespaces.
  labels @13 :List(Mail.Entry(Text, Text));  # The labels of the pod.
  annotations @14 :List(Mail.Entry(Text, Text)) $Mail.secret;  # They may contain its whole spec.
  resolver @15 :Resolver;  # The content of its resolv.conf.
  ports @16 :List(PortMapping);  # The ports of the node that are forwarded to it.
  shareProcesses @17 :Bool;  # Its containers have one PID namespace.
  privileged @18 :Bool;  # At least one container is privileged.
  handler @19 :Text;  # The handler of its RuntimeClass. Empty: the default one.
  userNamespace @20 :Bool;  # It has user IDs of its own.
  selinux @21 :SELinuxLabel;  # The label of the sandbox.
  requirements @22 :List(Requirement);  # The protections that it and its containers need.
}

struct Resolver $Mail.cpp("runtime::Resolver") {
  servers @0 :List(Text);  # The name servers. Empty: the pod gets the file of the node.
  searches @1 :List(Text);  # The search domains.
  options @2 :List(Text);  # The options, such as ndots:5.
}

struct PortMapping $Mail.cpp("runtime::PortMapping") {
  protocol @0 :Text;  # TCP, UDP or SCTP.
  hostIp @1 :Text;  # Empty: all addresses of the node.
  hostPort @2 :UInt16;  # The port of the node.
  containerPort @3 :UInt16;  # The port of the pod.
}

struct SELinuxLabel $Mail.cpp("runtime::SELinuxLabel") {
  # The runtime chooses the parts that are empty.
  user @0 :Text;  # The SELinux user.
  role @1 :Text;  # The role.
  type @2 :Text;  # The type.
  level @3 :Text;  # The level.
}

struct Requirement $Mail.cpp("runtime::Requirement") {
  protection @0 :Protection;  # A runtime that lacks it must refuse the spec.
  field @1 :Text;  # The field of the pod that asks for it.
}

enum Protection $Mail.cpp("runtime::Protection") {
  apparmor @0;
  defaultSeccomp @1;
  localhostSeccomp @2;
  readOnlyRoot @3;
  recursiveReadOnly @4;
  runtimeClass @5;
  selinux @6;
  strictGroups @7;
  sysctls @8;
  userNamespace @9;
  isolation @10;
}

struct ContainerSpec $Mail.cpp("runtime::ContainerSpec") {
  name @0 :Text;  # The name of the container in its pod.
  attempt @1 :UInt32;  # Its restart count.
  command @2 :List(Text) $Mail.secret;  # Empty: that of the image.
  args @3 :List(Text) $Mail.secret;  # They follow the command.
  env @4 :List(Mail.Entry(Text, Text)) $Mail.secret;  # The complete environment.
  workingDir @5 :Text;  # Empty: that of the image.
  mounts @6 :List(Mount);  # Its volumes.
  resources @7 :State.Resources;  # Its limits.
  logPath @8 :Text;  # The file of its log.
  terminationMessagePath @9 :Text;  # A path in the container. Empty: it has no such message.
  runAsUser @10 :Mail.BoxedUInt32 $Mail.optional;  # Absent: the user of the image.
  runAsGroup @11 :Mail.BoxedUInt32 $Mail.optional;  # Absent: the group of that user.
  readOnlyRoot @12 :Bool;  # Its root file system is read-only.
  image @13 :Text;  # The image that the pod names.
  groups @14 :List(UInt32);  # Supplementary groups.
  capabilities @15 :UInt64;  # All bits are set. A shim of 0.1.0 drops the other capabilities.
  noNewPrivileges @16 :Bool;  # Set-uid programs and file capabilities have no effect.
  stopSignal @17 :Int32;  # The signal that asks it to end.
  messageFromLog @18 :Bool;  # After a failure, the end of the log replaces a missing message.
  seccomp @19 :SecurityProfile;  # The filter for system calls.
  requirements @20 :List(Requirement);  # The protections that it needs.
  imageId @21 :Text;  # The id of its image on this node.
  imageUser @22 :Text;  # The user that the image names.
  capabilitiesAdded @23 :List(Text);  # Added to the default capabilities of the runtime.
  capabilitiesDropped @24 :List(Text);  # Removed from them.
  privileged @25 :Bool;  # It has all capabilities and devices.
  strictGroups @26 :Bool;  # It does not get the groups that the image defines for its user.
  unmaskedProc @27 :Bool;  # No part of /proc is hidden.
  selinux @28 :SELinuxLabel;  # Its label.
  apparmor @29 :SecurityProfile $Mail.optional;  # Absent: the default of the runtime.
  openStdin @30 :Bool;  # Clients can attach to its standard input.
  stdinOnce @31 :Bool;  # That input is closed when the first client detaches.
  tty @32 :Bool;  # It has a terminal.
  target @33 :Text;  # It joins the PID namespace of this container.
  devices @34 :List(Mount);  # Device files of the host.
  cdiDevices @35 :List(Text);  # Devices by their names in the Container Device Interface.
  annotations @36 :List(Mail.Entry(Text, Text)) $Mail.secret;  # From device plugins.
}

struct Mount $Mail.cpp("runtime::Mount") {
  hostPath @0 :Text $Mail.secret;  # The source. With subPathExpr, it contains variables.
  containerPath @1 :Text;  # The place in the container.
  readOnly @2 :Bool;  # The container cannot write to it.
  propagation @3 :Propagation;  # The directions in which later mounts below it become visible.
  subPath @4 :Text $Mail.secret;  # The end of hostPath that lies inside a volume.
  image @5 :Text;  # The id of an image whose files are mounted instead of hostPath.
  recursiveReadOnly @6 :Bool;  # Mounts below it are read-only too.
  volume @7 :Text;  # The name of the pod's volume, if it is one.
}

enum Propagation $Mail.cpp("runtime::Mount::Propagation") {
  none @0;
  toContainer @1;
  both @2;
}

struct SecurityProfile $Mail.cpp("runtime::SecurityProfile") {
  type @0 :ProfileType;  # Where the profile comes from.
  name @1 :Text;  # The name of a localhost profile.
}

enum ProfileType $Mail.cpp("runtime::SecurityProfile::Type") {
  runtimeDefault @0;
  unconfined @1;
  localhost @2;
}
