#include <algorithm>
#include <set>

#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod_checks.hpp"
#include "schema/model/descriptor/equal.hpp"

namespace shoal {
namespace {

constexpr size_t sysctl_max = 253;

// Words of lower case letters, digits, '-' and '_', separated by dots or slashes.
bool is_sysctl(std::string_view name) {
  const auto plain = [](char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'); };
  const auto divides = [](char c) { return c == '.' || c == '/'; };
  if (name.empty() || name.size() > sysctl_max) return false;
  for (size_t i = 0; i < name.size(); ++i) {
    const bool outer =
        i == 0 || i + 1 == name.size() || divides(name[i - 1]) || divides(name[i + 1]);
    if (plain(name[i]) || (!outer && (name[i] == '-' || name[i] == '_'))) continue;
    if (!divides(name[i]) || i == 0 || i + 1 == name.size() || divides(name[i - 1])) return false;
  }
  return true;
}

bool is_of_ipc(std::string_view name) {
  constexpr std::string_view beginnings[] = {"kernel.shm", "kernel.msg", "fs.mqueue."};
  return name == "kernel.sem" ||
         std::ranges::any_of(beginnings, [name](auto start) { return name.starts_with(start); });
}

void validate_sysctls(const core::PodSpec& spec, const std::string& list, FieldErrors& errors) {
  const auto& sysctls = spec.securityContext->sysctls;
  std::set<std::string_view> seen;
  for (size_t i = 0; i < sysctls.size(); ++i) {
    const std::string& name = sysctls[i].name;
    const std::string place = list + "[" + std::to_string(i) + "].name";
    const std::string shown = schema::quoted(name);
    if (name.empty())
      errors.push_back(schema::required(place));
    else if (!is_sysctl(name))
      errors.push_back(schema::invalid(place, shown,
                                       "must have at most 253 characters and match regex "
                                       "^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\\./])*"
                                       "[a-z0-9]([-_a-z0-9]*[a-z0-9])?$"));
    else if (seen.contains(name))
      errors.push_back(schema::duplicate(place, shown));
    if (spec.hostNetwork && name.starts_with("net."))
      errors.push_back(
          schema::invalid(place, shown, "may not be specified when 'hostNetwork' is true"));
    else if (spec.hostIPC && is_of_ipc(name))
      errors.push_back(
          schema::invalid(place, shown, "may not be specified when 'hostIPC' is true"));
    seen.insert(name);
  }
}

template <class Visit>
void each_security_context(const core::PodSpec& spec, const std::string& path, Visit visit) {
  each_container(spec, path, [&](const auto& container, const std::string& place) {
    if (container.securityContext) visit(*container.securityContext, place + ".securityContext");
  });
}

template <class Context>
std::optional<bool> host_process_of(const schema::Boxed<Context>& context) {
  return context && context->windowsOptions ? context->windowsOptions->hostProcess : std::nullopt;
}

// On Windows, either all containers of a pod run as processes of the host, or none does.
void validate_host_processes(const core::PodSpec& spec, const std::string& path,
                             FieldErrors& errors) {
  const std::optional<bool> of_pod = host_process_of(spec.securityContext);
  bool any = false, all = true;
  each_container(spec, path, [&](const auto& container, const std::string& place) {
    const bool own = host_process_of(container.securityContext).value_or(of_pod.value_or(false));
    if (of_pod && own != *of_pod)
      errors.push_back(schema::invalid(
          place + ".securityContext.windowsOptions.hostProcess", own ? "true" : "false",
          std::string("pod hostProcess value must be identical if both are specified, was ") +
              (own ? "false" : "true")));
    any |= own;
    all &= own;
  });
  if (any && !all)
    errors.push_back(schema::invalid(path, "\"\"",
                                     "If pod contains any hostProcess containers then all "
                                     "containers must be HostProcess containers"));
  if (any && !spec.hostNetwork)
    errors.push_back(
        schema::invalid(path + ".hostNetwork", "false",
                        "hostNetwork must be true if pod contains any hostProcess containers"));
}

// A pod with its own user namespace cannot use any namespace of the host.
void validate_host_users(const core::PodSpec& spec, const std::string& path, FieldErrors& errors) {
  const auto refuse = [&](bool given, const char* field) {
    if (given)
      errors.push_back(schema::forbidden(join_path(path, field), "when `hostUsers` is false"));
  };
  if (!spec.hostUsers.value_or(true)) {
    refuse(spec.hostNetwork, "hostNetwork");
    refuse(spec.hostPID, "HostPID");
    refuse(spec.hostIPC, "HostIPC");
    each_container(spec, "", [&](const auto& container, const std::string& place) {
      refuse(!container.volumeDevices.empty(), (place + ".volumeDevices").c_str());
    });
    return;
  }
  each_security_context(spec, path, [&](const auto& context, const std::string& place) {
    if (context.procMount == "Unmasked")
      errors.push_back(schema::invalid(place + ".procMount", "\"Unmasked\"",
                                       "`hostUsers` must be false to use `Unmasked`"));
  });
}

template <class Context>
void refuse_fields(const Context& context, const std::vector<std::string_view>& names,
                   const std::string& path, const char* why, FieldErrors& errors) {
  for (const std::string_view name : names) {
    const schema::Field* field = Context::descriptor().find(name);
    if (field && !schema::is_zero_field(*field, &context))
      errors.push_back(schema::forbidden(join_path(path, name), why));
  }
}

// Settings that only the other operating system has.
void validate_os_fields(const core::PodSpec& spec, const std::string& path, FieldErrors& errors) {
  const bool windows = spec.os->name == "windows";
  const char* why =
      windows ? "cannot be set for a windows pod" : "windows options cannot be set for a linux pod";
  const std::vector<std::string_view> other = {"windowsOptions"};
  const std::vector<std::string_view> of_pod = {"appArmorProfile",     "seLinuxOptions",
                                                "seccompProfile",      "fsGroup",
                                                "fsGroupChangePolicy", "sysctls",
                                                "runAsUser",           "runAsGroup",
                                                "supplementalGroups",  "supplementalGroupsPolicy",
                                                "seLinuxChangePolicy"};
  const std::vector<std::string_view> of_container = {"appArmorProfile",
                                                      "seLinuxOptions",
                                                      "seccompProfile",
                                                      "capabilities",
                                                      "readOnlyRootFilesystem",
                                                      "privileged",
                                                      "allowPrivilegeEscalation",
                                                      "procMount",
                                                      "runAsUser",
                                                      "runAsGroup"};
  if (windows)
    refuse_fields(spec, {"hostUsers", "hostPID", "hostIPC", "shareProcessNamespace"}, path, why,
                  errors);
  if (spec.securityContext)
    refuse_fields(*spec.securityContext, windows ? of_pod : other, path + ".securityContext", why,
                  errors);
  each_security_context(spec, path, [&](const auto& context, const std::string& place) {
    refuse_fields(context, windows ? of_container : other, place, why, errors);
  });
}

void validate_pod_context(const core::PodSecurityContext& context, const std::string& path,
                          FieldErrors& errors) {
  for (size_t i = 0; i < context.supplementalGroups.size(); ++i)
    add_unless_between(errors, item_path(path, "supplementalGroups", i),
                       context.supplementalGroups[i], 0, INT32_MAX);
  if (context.seLinuxChangePolicy)
    add_unless_one_of(errors, path + ".seLinuxChangePolicy", *context.seLinuxChangePolicy,
                      {"MountOption", "Recursive"});
}

void validate_os(const core::PodSpec& spec, const std::string& path, FieldErrors& errors) {
  const std::string& name = spec.os->name;
  if (name.empty())
    errors.push_back(schema::required(path + ".os.name"));
  else if (name != "linux" && name != "windows")
    errors.push_back(
        schema::not_supported(path + ".os", schema::quoted(name), {"linux", "windows"}));
  else
    validate_os_fields(spec, path, errors);
}

}  // namespace

void validate_system(const core::PodSpec& spec, const std::string& path, FieldErrors& errors) {
  if (spec.hostPID && spec.shareProcessNamespace.value_or(false))
    errors.push_back(schema::invalid(path + ".shareProcessNamespace", "true",
                                     "ShareProcessNamespace and HostPID cannot both be enabled"));
  if (spec.securityContext) validate_sysctls(spec, path + ".securityContext.sysctls", errors);
  if (spec.securityContext)
    validate_pod_context(*spec.securityContext, path + ".securityContext", errors);
  validate_host_processes(spec, path, errors);
  validate_host_users(spec, path, errors);
  if (spec.os) validate_os(spec, path, errors);
}

}  // namespace shoal
