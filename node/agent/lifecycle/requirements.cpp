#include "node/agent/lifecycle/requirements.hpp"

#include "schema/kinds/core/container.hpp"
#include "schema/kinds/core/pod_fields.hpp"

namespace shoal::agent {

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
  for (const auto& mount : container.volumeMounts)
    if (mount.recursiveReadOnly == "Enabled")
      found.push_back({Protection::recursive_read_only,
                       "recursiveReadOnly of volume \"" + mount.name + "\"" + of_container});
  return found;
}

std::vector<runtime::Requirement> requirements_of(const core::PodSpec& pod) {
  std::vector<runtime::Requirement> found;
  if (pod.hostUsers == false) found.push_back({Protection::user_namespace, "spec.hostUsers"});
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
