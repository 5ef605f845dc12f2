#include "node/runtime/runtime.hpp"

#include <algorithm>

namespace shoal::runtime {
namespace {

bool is_plain(const std::string& text) {
  return text.find('\0') == std::string::npos;
}

// Whether the path is absolute and contains no "..", so that it stays in the folder it is appended
// to.
bool is_absolute(const std::string& path) {
  if (path.empty() || path[0] != '/' || path.size() > 4096 || !is_plain(path)) return false;
  return (path + "/").find("/../") == std::string::npos;
}

Status invalid(std::string message) {
  return Status(Code::invalid, std::move(message));
}

const char* name_of(Protection protection) {
  switch (protection) {
    case Protection::apparmor:
      return "AppArmor";
    case Protection::default_seccomp:
      return "seccomp";
    case Protection::localhost_seccomp:
      return "seccomp profiles from files";
    case Protection::read_only_root:
      return "a read-only root file system";
    case Protection::recursive_read_only:
      return "recursive read-only mounts";
    case Protection::runtime_class:
      return "runtime classes";
    case Protection::selinux:
      return "SELinux";
    case Protection::strict_groups:
      return "strict supplemental groups";
    case Protection::sysctls:
      return "sysctls";
    case Protection::user_namespace:
      return "user namespaces";
    case Protection::isolation:
      return "isolation";
  }
  return "";
}

Status needs_containerd(const std::string& field) {
  return invalid(field +
                 " cannot be applied: the process runtime does not isolate pods; remove the "
                 "field, or use containerd (--runtime cri)");
}

Status check_process_requirements(const std::vector<Requirement>& requirements) {
  for (const auto& [protection, field] : requirements) {
    // No image adds groups, and every read-only mount is recursive.
    const bool always_holds =
        protection == Protection::strict_groups || protection == Protection::recursive_read_only;
    if (!always_holds) return needs_containerd(field);
  }
  return {};
}

}  // namespace

bool is_file_name(const std::string& name) {
  if (name.empty() || name.size() > name_bytes_max || name[0] == '.') return false;
  return std::all_of(name.begin(), name.end(), [](unsigned char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
           c == '.' || c == '_';
  });
}

Status check_sandbox(const SandboxSpec& spec) {
  if (!is_file_name(spec.uid)) return invalid("metadata.uid: must be a file name");
  if (!is_plain(spec.hostname) || spec.hostname.size() > 64)
    return invalid("spec.hostname: must have at most 64 characters");
  if (!spec.cgroup_parent.empty() && !is_absolute(spec.cgroup_parent))
    return invalid("cgroup parent: must be an absolute path");
  return {};
}

Status check_container(const ContainerSpec& spec) {
  if (!is_file_name(spec.name)) return invalid("containers.name: must be a file name");
  if (!is_absolute(spec.log_path)) return invalid("log path: must be absolute");
  if (!spec.working_dir.empty() && !is_absolute(spec.working_dir))
    return invalid("containers.workingDir: must be an absolute path");
  if (!spec.termination_message_path.empty() && !is_absolute(spec.termination_message_path))
    return invalid("containers.terminationMessagePath: must be an absolute path");
  if (spec.mounts.size() > mounts_per_container_max)
    return invalid("containers.volumeMounts: too many");
  for (const Mount& mount : spec.mounts)
    if (!is_absolute(mount.host_path) || !is_absolute(mount.container_path))
      return invalid("containers.volumeMounts.mountPath: must be an absolute path: " +
                     mount.container_path);
  size_t bytes = 0;
  for (const auto& list : {spec.command, spec.args})
    for (const std::string& word : list) {
      if (!is_plain(word)) return invalid("containers.command: must not contain a zero byte");
      bytes += word.size();
    }
  for (const auto& [key, value] : spec.env) {
    if (!is_plain(key) || !is_plain(value) || key.empty() || key.find('=') != std::string::npos)
      return invalid("containers.env: Invalid value: " + key);
    bytes += key.size() + value.size();
  }
  if (bytes > spec_bytes_max / 2) return invalid("containers: command and env are too large");
  return {};
}

Status check_requirements(const std::vector<Requirement>& requirements, const Protections& offered,
                          const std::string& runtime) {
  for (const auto& [protection, field] : requirements)
    if (!offered.contains(protection))
      return {Code::invalid,
              field + " cannot be applied: " + runtime + " does not support " +
                  name_of(protection) +
                  " on this node; remove the field, or choose a node that supports it"};
  return {};
}

Status check_process_sandbox(const SandboxSpec& spec) {
  SHOAL_TRY(check_sandbox(spec));
  return check_process_requirements(spec.requirements);
}

Status check_process_container(const ContainerSpec& spec) {
  SHOAL_TRY(check_container(spec));
  SHOAL_TRY(check_process_requirements(spec.requirements));
  // A shoald of 0.1.0, which may start this version's shim, sends no requirements for these.
  if (spec.capabilities != ~0ull) return needs_containerd("securityContext.capabilities");
  if (spec.no_new_privileges) return needs_containerd("securityContext.allowPrivilegeEscalation");
  return {};
}

}  // namespace shoal::runtime
