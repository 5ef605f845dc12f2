@0x92767880335944e5;
# What the processes of pods and containers may do.

using Api = import "/schema/api.capnp";

$Api.package(namespace = "core", group = "", version = "v1",
    openapi = "io.k8s.api.core.v1");

struct SecurityContext {
  # Privileges of a container. Values override those of the pod.
  capabilities @0 :Capabilities $Api.proto(1);
  # Linux capabilities to add or remove. By default, the container runtime decides.
  privileged :union $Api.proto(2) { unset @1 :Void; value @2 :Bool; }
  # Whether the container runs with all privileges of root on the node. Defaults to false.
  seLinuxOptions @3 :SELinuxOptions $Api.proto(3);
  # SELinux context of the container. By default a random one is used.
  windowsOptions @4 :WindowsSecurityContextOptions $Api.proto(10);
  # Settings for Windows containers.
  runAsUser :union $Api.proto(4) $Api.min(0)
      $Api.max(2147483647) { unset @5 :Void; value @6 :Int64; }
  # User ID of the processes. Defaults to the user of the image.
  runAsGroup :union $Api.proto(8) $Api.min(0)
      $Api.max(2147483647) { unset @7 :Void; value @8 :Int64; }
  # Group ID of the processes. By default, the container runtime decides.
  runAsNonRoot :union $Api.proto(5) { unset @9 :Void; value @10 :Bool; }
  # Whether the container is refused if it would run as root (user ID 0). Defaults to false.
  readOnlyRootFilesystem :union $Api.proto(6) { unset @11 :Void; value @12 :Bool; }
  # Whether the root file system of the container is read-only. Defaults to false.
  allowPrivilegeEscalation :union $Api.proto(7) { unset @13 :Void; value @14 :Bool; }
  # Whether a process can get more privileges than its parent, for example by setuid programs.
  # Always true for privileged containers and with CAP_SYS_ADMIN. Defaults to true.
  procMount @15 :Text $Api.proto(9) $Api.optional $Api.enum(["Default", "Unmasked"]);
  # Default hides some paths in /proc, Unmasked shows them all. Defaults to Default.
  seccompProfile @16 :SeccompProfile $Api.proto(11);
  # Filter for system calls.
  appArmorProfile @17 :AppArmorProfile $Api.proto(12);
  # AppArmor profile.
}

struct PodSecurityContext {
  # Privileges of all containers in a pod. A container can override some of them.
  seLinuxOptions @0 :SELinuxOptions $Api.proto(1);
  # SELinux context of the containers. By default a random one is used.
  windowsOptions @1 :WindowsSecurityContextOptions $Api.proto(8);
  # Settings for Windows containers.
  runAsUser :union $Api.proto(2) $Api.min(0)
      $Api.max(2147483647) { unset @2 :Void; value @3 :Int64; }
  # User ID of the processes. Defaults to the user of the image.
  runAsGroup :union $Api.proto(6) $Api.min(0)
      $Api.max(2147483647) { unset @4 :Void; value @5 :Int64; }
  # Group ID of the processes. By default, the container runtime decides.
  runAsNonRoot :union $Api.proto(3) { unset @6 :Void; value @7 :Bool; }
  # Whether containers are refused that would run as root (user ID 0). Defaults to false.
  supplementalGroups @8 :List(Int64) $Api.proto(4);
  # Further group IDs of the processes.
  supplementalGroupsPolicy @9 :Text $Api.proto(12) $Api.optional $Api.enum(["Merge", "Strict"]);
  # Merge: groups that the image defines for the user are added. Strict: only the groups given here
  # are used. Defaults to Merge.
  fsGroup :union $Api.proto(5) $Api.min(0)
      $Api.max(2147483647) { unset @10 :Void; value @11 :Int64; }
  # Group ID that owns the files of volumes that support it. Processes belong to the group.
  sysctls @12 :List(Sysctl) $Api.proto(7);
  # Kernel parameters of the pod. Nodes refuse parameters that are not allowed.
  fsGroupChangePolicy @13 :Text $Api.proto(9) $Api.optional
      $Api.enum(["Always", "OnRootMismatch"]);
  # When the owner and permissions of a volume's files are changed to match fsGroup. OnRootMismatch:
  # only if the top directory does not match. Always: each time the volume is mounted. Defaults to
  # Always.
  seccompProfile @14 :SeccompProfile $Api.proto(10);
  # Filter for system calls.
  appArmorProfile @15 :AppArmorProfile $Api.proto(11);
  # AppArmor profile.
  seLinuxChangePolicy @16 :Text $Api.proto(13) $Api.optional;
  # How volumes get the SELinux label of the pod. MountOption: by a mount option, which is fast.
  # Recursive: by changing each file. Defaults to MountOption where it is supported.
}

struct Capabilities {
  # Linux capabilities to add and remove.
  add @0 :List(Text) $Api.proto(1);
  # Capabilities to add, for example NET_ADMIN. ALL means all.
  drop @1 :List(Text) $Api.proto(2);
  # Capabilities to remove. ALL means all.
}

struct SELinuxOptions {
  # SELinux context.
  user @0 :Text $Api.proto(1);
  # SELinux user.
  role @1 :Text $Api.proto(2);
  # SELinux role.
  type @2 :Text $Api.proto(3);
  # SELinux type.
  level @3 :Text $Api.proto(4);
  # SELinux level.
}

struct WindowsSecurityContextOptions {
  # Settings for Windows containers.
  gmsaCredentialSpecName @0 :Text $Api.proto(1) $Api.optional;
  # Name of the credential specification of a group managed service account.
  gmsaCredentialSpec @1 :Text $Api.proto(2) $Api.optional;
  # Content of the credential specification. Filled in by a webhook.
  runAsUserName @2 :Text $Api.proto(3) $Api.optional;
  # Name of the user that runs the processes. Defaults to the user of the image.
  hostProcess :union $Api.proto(4) { unset @3 :Void; value @4 :Bool; }
  # Whether the container runs as a process of the node. All containers of a pod must have the same
  # value.
}

struct SeccompProfile {
  # Filter for system calls.
  type @0 :Text $Api.proto(1) $Api.always $Api.required
      $Api.enum(["Localhost", "RuntimeDefault", "Unconfined"]);
  # RuntimeDefault: the default profile of the container runtime. Localhost: a file on the node.
  # Unconfined: no filter.
  localhostProfile @1 :Text $Api.proto(2) $Api.optional;
  # Path of the profile on the node, below the directory for seccomp profiles. Required for
  # Localhost, otherwise not allowed.
}

struct AppArmorProfile {
  # AppArmor profile.
  type @0 :Text $Api.proto(1) $Api.always $Api.required
      $Api.enum(["Localhost", "RuntimeDefault", "Unconfined"]);
  # RuntimeDefault: the default profile of the container runtime. Localhost: a profile that is
  # loaded on the node. Unconfined: no profile.
  localhostProfile @1 :Text $Api.proto(2) $Api.optional;
  # Name of the profile. Required for Localhost, otherwise not allowed.
}

struct Sysctl {
  # A kernel parameter.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the parameter, for example net.core.somaxconn.
  value @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # Value of the parameter.
}
