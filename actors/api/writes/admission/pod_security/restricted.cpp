// The checks that the level restricted adds to those of baseline.

#include "actors/api/writes/admission/pod_security/checks.hpp"
#include "schema/base/contains.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/model/descriptor/equal.hpp"

namespace shoal::pod_security {
namespace {

constexpr int windows_exempt_since = 25;
constexpr int user_namespaces_exempt_since = 35;

bool is_exempt_windows(const Pod& pod) {
  return pod.minor >= windows_exempt_since && is_windows(pod.spec);
}

bool is_exempt_user_namespace(const Pod& pod) {
  return pod.minor >= user_namespaces_exempt_since && has_user_namespace(pod.spec);
}

std::optional<Violation> check_escalation(const Pod& pod) {
  if (is_exempt_windows(pod)) return {};
  Names containers;
  each_container(pod.spec, [&](const auto& container, const auto* context) {
    if (!context || context->allowPrivilegeEscalation.value_or(true))
      containers.push_back(container.name);
  });
  if (containers.empty()) return {};
  return Violation{"allowPrivilegeEscalation != false",
                   counted("container", containers) +
                       " must set securityContext.allowPrivilegeEscalation=false"};
}

std::optional<Violation> check_all_dropped(const Pod& pod) {
  if (is_exempt_windows(pod)) return {};
  Names keeping, adding;
  std::set<std::string> added;
  each_container(pod.spec, [&](const auto& container, const auto* context) {
    if (!context || !context->capabilities) return keeping.push_back(container.name);
    const auto& [add, drop] = *context->capabilities;
    if (!contains(drop, "ALL")) keeping.push_back(container.name);
    bool is_bad = false;
    for (const auto& name : add) {
      if (name == "NET_BIND_SERVICE") continue;
      added.insert(name);
      is_bad = true;
    }
    if (is_bad) adding.push_back(container.name);
  });
  Names details;
  if (!keeping.empty())
    details.push_back(counted("container", keeping) +
                      " must set securityContext.capabilities.drop=[\"ALL\"]");
  if (!adding.empty())
    details.push_back(counted("container", adding) + " must not include " + quoted_list(added) +
                      " in securityContext.capabilities.add");
  if (details.empty()) return {};
  return Violation{"unrestricted capabilities", joined(details, "; ")};
}

// Returns the type of a volume that is not allowed, or an empty string.
std::string_view restricted_type(const core::Volume& volume) {
  static constexpr std::string_view allowed[] = {
      "configMap", "csi",   "downwardAPI",           "emptyDir",
      "ephemeral", "image", "persistentVolumeClaim", "projected",
      "secret"};
  for (const schema::Field& field : core::Volume::descriptor().fields) {
    if (field.type != schema::Type::structure || schema::is_zero_field(field, &volume)) continue;
    return !contains(allowed, field.name) ? field.name : std::string_view();
  }
  return "unknown";
}

std::optional<Violation> check_volumes(const Pod& pod) {
  Names volumes;
  std::set<std::string> types;
  for (const auto& volume : pod.spec.volumes) {
    const auto type = restricted_type(volume);
    if (type.empty()) continue;
    volumes.push_back(volume.name);
    types.emplace(type);
  }
  if (volumes.empty()) return {};
  return Violation{"restricted volume types",
                   counted("volume", volumes) + (volumes.size() == 1 ? " uses " : " use ") +
                       counted("restricted volume type", Names(types.begin(), types.end()))};
}

std::optional<Violation> check_non_root(const Pod& pod) {
  if (is_exempt_user_namespace(pod)) return {};
  const auto& context = pod.spec.securityContext;
  const auto by_pod = context ? context->runAsNonRoot : std::nullopt;
  Names wrong, missing;
  each_container(pod.spec, [&](const auto& container, const auto* own) {
    if (own && own->runAsNonRoot) {
      if (!*own->runAsNonRoot) wrong.push_back(container.name);
    } else if (!by_pod.value_or(false)) {
      missing.push_back(container.name);
    }
  });
  const std::string reason = "runAsNonRoot != true";
  const bool pod_is_wrong = !by_pod.value_or(true);
  if (pod_is_wrong || !wrong.empty())
    return Violation{
        reason, setters(pod_is_wrong, wrong) + " must not set securityContext.runAsNonRoot=false"};
  if (missing.empty()) return {};
  return Violation{reason, "pod or " + counted("container", missing) +
                               " must set securityContext.runAsNonRoot=true"};
}

std::optional<Violation> check_user(const Pod& pod) {
  if (is_exempt_user_namespace(pod)) return {};
  const auto is_root = [](const auto* context) { return context && context->runAsUser == 0; };
  const auto& context = pod.spec.securityContext;
  const bool by_pod = is_root(context ? &*context : nullptr);
  Names containers;
  each_container(pod.spec, [&](const auto& container, const auto* own) {
    if (is_root(own)) containers.push_back(container.name);
  });
  if (!by_pod && containers.empty()) return {};
  return Violation{"runAsUser=0", setters(by_pod, containers) + " must not set runAsUser=0"};
}

std::optional<Violation> check_seccomp_set(const Pod& pod) {
  if (is_exempt_windows(pod)) return {};
  const auto& context = pod.spec.securityContext;
  const bool by_pod = context && context->seccompProfile;
  const bool pod_is_wrong = by_pod && !is_safe_seccomp(*context->seccompProfile);
  std::set<std::string> types;
  if (pod_is_wrong) types.insert(context->seccompProfile->type);
  Names wrong, missing;
  each_container(pod.spec, [&](const auto& container, const auto* own) {
    if (own && own->seccompProfile) {
      if (is_safe_seccomp(*own->seccompProfile)) return;
      wrong.push_back(container.name);
      types.insert(own->seccompProfile->type);
    } else if (!by_pod || pod_is_wrong) {
      missing.push_back(container.name);
    }
  });
  if (!types.empty())
    return Violation{"seccompProfile", setters(pod_is_wrong, wrong) +
                                           " must not set securityContext.seccompProfile.type to " +
                                           quoted_list(types)};
  if (missing.empty()) return {};
  return Violation{"seccompProfile", "pod or " + counted("container", missing) +
                                         " must set securityContext.seccompProfile.type to "
                                         "\"RuntimeDefault\" or \"Localhost\""};
}

}  // namespace

std::span<const Check> restricted_checks() {
  static constexpr Check checks[] = {
      {.run = check_escalation, .since = 8},
      {.run = check_all_dropped, .since = 22},
      {.run = check_proc_mount, .since = 35},
      {.run = check_volumes},
      {.run = check_non_root},
      {.run = check_user, .since = 23},
      {.run = check_seccomp_set, .since = 19},
  };
  return checks;
}

}  // namespace shoal::pod_security
