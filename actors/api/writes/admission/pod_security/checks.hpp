#pragma once
// The checks that the Pod Security Standards consist of. Not for other modules.

#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "actors/api/writes/admission/pod_security/standard.hpp"
#include "schema/kinds/core/container.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::pod_security {

// A pod, or the template of one, and the version of the standards that applies to it.
struct Pod {
  const meta::ObjectMeta& metadata;
  const core::PodSpec& spec;
  int minor;
};

struct Check {
  std::optional<Violation> (*run)(const Pod& pod);
  int since = 0;  // the minor version that introduced the check
  // From this version on, the level restricted has a stricter check instead.
  std::optional<int> replaced_since = {};
};

// In the order in which violations are reported.
std::span<const Check> baseline_checks();
std::span<const Check> restricted_checks();

// Checks that are part of both levels.
std::optional<Violation> check_proc_mount(const Pod& pod);

// Calls `visit(container, securityContext or null)` for all containers of all types.
template <class Visit>
void each_container(const core::PodSpec& spec, Visit visit) {
  const auto each = [&](const auto& containers) {
    for (const auto& container : containers)
      visit(container, container.securityContext ? &*container.securityContext : nullptr);
  };
  each(spec.initContainers);
  each(spec.containers);
  each(spec.ephemeralContainers);
}

using Names = std::vector<std::string>;

// In a user namespace, root has no rights outside of the pod.
inline bool has_user_namespace(const core::PodSpec& spec) {
  return spec.hostUsers && !*spec.hostUsers;
}
inline bool is_windows(const core::PodSpec& spec) {
  return spec.os && spec.os->name == "windows";
}
inline bool is_safe_seccomp(const core::SeccompProfile& profile) {
  return profile.type == "RuntimeDefault" || profile.type == "Localhost";
}

// Texts for violations: "a", "b"
std::string quoted_list(const Names& names);
inline std::string quoted_list(const std::set<std::string>& names) {
  return quoted_list(Names(names.begin(), names.end()));
}
// counted("volume", names) returns: volume "a" or volumes "a", "b"
std::string counted(std::string_view noun, const Names& names);
// The parts of a pod that set a field: pod and container "a"
std::string setters(bool pod, const Names& containers);

}  // namespace shoal::pod_security
