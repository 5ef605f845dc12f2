#include "node/agent/lifecycle/security.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "schema/kinds/core/container.hpp"
#include "schema/kinds/core/pod_fields.hpp"

namespace shoal::agent {
namespace {

// Each name has a space on both sides.
constexpr std::string_view capability_names =
    " ALL AUDIT_CONTROL AUDIT_READ AUDIT_WRITE BLOCK_SUSPEND BPF CHECKPOINT_RESTORE CHOWN"
    " DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID IPC_LOCK IPC_OWNER KILL LEASE LINUX_IMMUTABLE"
    " MAC_ADMIN MAC_OVERRIDE MKNOD NET_ADMIN NET_BIND_SERVICE NET_BROADCAST NET_RAW PERFMON SETFCAP"
    " SETGID SETPCAP SETUID SYSLOG SYS_ADMIN SYS_BOOT SYS_CHROOT SYS_MODULE SYS_NICE SYS_PACCT"
    " SYS_PTRACE SYS_RAWIO SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG WAKE_ALARM ";

// Sorted by the signal numbers of Linux on x86 and ARM, beginning with 1.
constexpr std::string_view signal_names[] = {
    "HUP",  "INT",  "QUIT", "ILL",    "TRAP",   "ABRT",  "BUS",  "FPE",  "KILL", "USR1", "SEGV",
    "USR2", "PIPE", "ALRM", "TERM",   "STKFLT", "CHLD",  "CONT", "STOP", "TSTP", "TTIN", "TTOU",
    "URG",  "XCPU", "XFSZ", "VTALRM", "PROF",   "WINCH", "IO",   "PWR",  "SYS"};
constexpr std::pair<std::string_view, std::string_view> signal_aliases[] = {
    {"IOT", "ABRT"}, {"CLD", "CHLD"}, {"POLL", "IO"}};
constexpr int first_realtime_signal = 34;  // SIGRTMIN in C libraries
constexpr int last_realtime_signal = 64;

// containerd ignores a misspelled name, so a container would keep a capability that it drops.
Status check_capabilities(const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    const bool is_one_word = name.find(' ') == name.npos;
    if (!is_one_word || capability_names.find(" " + name + " ") == capability_names.npos)
      return {Code::invalid, fmt::format("unknown capability \"{}\"", name)};
  }
  return {};
}

Status check_not_root(const core::Pod& pod, const core::Container& container,
                      const runtime::ContainerSpec& spec, uint32_t node_user) {
  const auto& user = spec.run_as_user;
  std::string who = fmt::format("(pod: \"{}_{}({})\", container: {})", pod.metadata.name,
                                pod.metadata.namespace_, pod.metadata.uid, container.name);
  if (user == 0u) return {Code::invalid, "container's runAsUser breaks non-root policy " + who};
  if (user) return {};
  const auto image_user = spec.image_user.empty() ? std::to_string(node_user) : spec.image_user;
  int32_t id = 0;  // a larger number could wrap around to 0 in the runtime
  std::from_chars(image_user.data(), image_user.data() + image_user.size(), id);
  if (std::to_string(id) != image_user)
    return {Code::invalid, "container has runAsNonRoot and image has non-numeric user (" +
                               image_user + "), cannot verify user is non-root " + who};
  if (id <= 0)
    return {Code::invalid, "container has runAsNonRoot and image will run as root " + who};
  return {};
}

std::vector<std::string> without_prefix(std::vector<std::string> capabilities) {
  for (std::string& name : capabilities) {
    for (char& c : name) c = c >= 'a' && c <= 'z' ? char(c - 'a' + 'A') : c;
    if (name.starts_with("CAP_")) name.erase(0, 4);
  }
  return capabilities;
}

runtime::SELinuxLabel label_of(const core::SELinuxOptions& options) {
  return {options.user, options.role, options.type, options.level};
}

// `context` is that of a pod or of a container.
template <class SecurityContext>
void set_profiles(const SecurityContext& context, runtime::ContainerSpec& spec) {
  auto convert = [](const auto& profile) -> runtime::SecurityProfile {
    using Type = runtime::SecurityProfile::Type;
    if (profile.type == "Localhost")
      return {Type::localhost, profile.localhostProfile.value_or("")};
    return {profile.type == "Unconfined" ? Type::unconfined : Type::runtime_default};
  };
  if (context.seccompProfile) spec.seccomp = convert(*context.seccompProfile);
  if (context.appArmorProfile) spec.apparmor = convert(*context.appArmorProfile);
  if (context.seLinuxOptions) spec.selinux = label_of(*context.seLinuxOptions);
}

}  // namespace

int signal_number(std::string_view name) {
  if (name.starts_with("SIG")) name.remove_prefix(3);
  for (const auto& [alias, real] : signal_aliases)
    if (name == alias) name = real;
  const auto* found = std::find(std::begin(signal_names), std::end(signal_names), name);
  if (found != std::end(signal_names)) return static_cast<int>(found - signal_names) + 1;
  bool from_end = name.starts_with("RTMAX");
  if (!from_end && !name.starts_with("RTMIN")) return 0;
  int steps = 0;
  if (name.size() > 6) std::from_chars(name.data() + 6, name.data() + name.size(), steps);
  return from_end ? last_realtime_signal - steps : first_realtime_signal + steps;
}

void set_security(const core::Pod& pod, runtime::SandboxSpec& spec) {
  spec.requirements = requirements_of(pod.spec);
  spec.user_namespace = pod.spec.hostUsers == false;
  if (const auto& all = pod.spec.securityContext; all && all->seLinuxOptions)
    spec.selinux = label_of(*all->seLinuxOptions);
}

Status set_security(const core::Pod& pod, const core::Container& container, uint32_t node_user,
                    runtime::ContainerSpec& spec) {
  auto id = [](const std::optional<int64_t>& value, std::optional<uint32_t>& to) {
    if (value) to = static_cast<uint32_t>(*value);
  };
  bool not_root = false;
  spec.requirements = requirements_of(pod.spec, container);
  if (const auto& all = pod.spec.securityContext) {
    id(all->runAsUser, spec.run_as_user);
    id(all->runAsGroup, spec.run_as_group);
    set_profiles(*all, spec);
    not_root = all->runAsNonRoot.value_or(false);
    spec.strict_groups = all->supplementalGroupsPolicy == "Strict";
    for (int64_t group : all->supplementalGroups)
      spec.groups.push_back(static_cast<uint32_t>(group));
    if (all->fsGroup) spec.groups.push_back(static_cast<uint32_t>(*all->fsGroup));
  }
  if (const auto& own = container.securityContext) {
    id(own->runAsUser, spec.run_as_user);
    id(own->runAsGroup, spec.run_as_group);
    not_root = own->runAsNonRoot.value_or(not_root);
    spec.read_only_root = own->readOnlyRootFilesystem.value_or(false);
    spec.no_new_privileges = !own->allowPrivilegeEscalation.value_or(true);
    spec.privileged = own->privileged == true;
    spec.unmasked_proc = own->procMount == "Unmasked";
    set_profiles(*own, spec);
    if (own->capabilities) {
      spec.capabilities_added = without_prefix(own->capabilities->add);
      spec.capabilities_dropped = without_prefix(own->capabilities->drop);
      SHOAL_TRY(check_capabilities(spec.capabilities_dropped));
      SHOAL_TRY(check_capabilities(spec.capabilities_added));
    }
  }
  if (node_user != 0) {
    // Without root, there is only one user. It owns every volume, so no group is needed.
    spec.groups.clear();
    if (spec.run_as_user == node_user) spec.run_as_user.reset();
  }
  return not_root ? check_not_root(pod, container, spec, node_user) : Status();
}

using runtime::Protection;

std::vector<runtime::Requirement> requirements_of(const core::PodSpec& pod,
                                                  const core::Container& container) {
  const auto all = pod.securityContext.value_or(core::PodSecurityContext());
  const auto own = container.securityContext.value_or(core::SecurityContext());
  const std::string of_container = " of container \"" + container.name + "\"";
  std::vector<runtime::Requirement> found;
  const auto require = [&](Protection protection, bool is_own, const std::string& field) {
    found.push_back({protection, is_own ? "securityContext." + field + of_container
                                        : "spec.securityContext." + field});
  };
  if (const auto& profile = own.seccompProfile ? own.seccompProfile : all.seccompProfile;
      profile && profile->type != "Unconfined")
    require(
        profile->type == "Localhost" ? Protection::localhost_seccomp : Protection::default_seccomp,
        own.seccompProfile.has_value(), "seccompProfile");
  if (const auto& profile = own.appArmorProfile ? own.appArmorProfile : all.appArmorProfile;
      profile && profile->type != "Unconfined")
    require(Protection::apparmor, own.appArmorProfile.has_value(), "appArmorProfile");
  if (const auto& options = own.seLinuxOptions ? own.seLinuxOptions : all.seLinuxOptions;
      options && needs_selinux(*options))
    require(Protection::selinux, own.seLinuxOptions.has_value(), "seLinuxOptions");
  if (all.supplementalGroupsPolicy == "Strict")
    require(Protection::strict_groups, false, "supplementalGroupsPolicy");
  if (own.readOnlyRootFilesystem == true)
    require(Protection::read_only_root, true, "readOnlyRootFilesystem");
  if (own.allowPrivilegeEscalation == false)
    require(Protection::isolation, true, "allowPrivilegeEscalation");
  if (own.capabilities && !own.capabilities->drop.empty())
    require(Protection::isolation, true, "capabilities.drop");
  if (own.privileged == false) require(Protection::isolation, true, "privileged");
  if (own.procMount == "Default") require(Protection::isolation, true, "procMount");
  for (const auto& mount : container.volumeMounts)
    if (mount.recursiveReadOnly == "Enabled")
      found.push_back({Protection::recursive_read_only,
                       "recursiveReadOnly of volume \"" + mount.name + "\"" + of_container});
  return found;
}

std::vector<runtime::Requirement> requirements_of(const core::PodSpec& pod) {
  std::vector<runtime::Requirement> found;
  if (pod.hostUsers == false) found.push_back({Protection::user_namespace, "spec.hostUsers"});
  if (pod.shareProcessNamespace == false)
    found.push_back({Protection::isolation, "spec.shareProcessNamespace"});
  if (!pod.runtimeClassName.value_or("").empty())
    found.push_back({Protection::runtime_class, "spec.runtimeClassName"});
  if (pod.securityContext && !pod.securityContext->sysctls.empty())
    found.push_back({Protection::sysctls, "spec.securityContext.sysctls"});
  for (const auto* containers : {&pod.initContainers, &pod.containers})
    for (const auto& container : *containers)
      for (auto& each : requirements_of(pod, container)) found.push_back(std::move(each));
  return found;
}

}  // namespace shoal::agent
