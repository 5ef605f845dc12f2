// The checks of the level baseline.

#include <algorithm>

#include "actors/api/writes/admission/pod_security/checks.hpp"
#include "schema/base/contains.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::pod_security {

std::string quoted_list(const Names& names) {
  std::string text;
  for (const auto& name : names) (text += text.empty() ? "\"" : ", \"") += name + "\"";
  return text;
}

std::string counted(std::string_view noun, const Names& names) {
  return std::string(noun) + (names.size() == 1 ? " " : "s ") + quoted_list(names);
}

std::string setters(bool pod, const Names& containers) {
  std::string text = pod ? "pod" : "";
  if (containers.empty()) return text;
  return text + (pod ? " and " : "") + counted("container", containers);
}

namespace {

using Found = std::optional<Violation>;
using Values = std::set<std::string>;

Found check_app_armor(const Pod& pod) {
  constexpr std::string_view prefix = "container.apparmor.security.beta.kubernetes.io/";
  Values values;
  const auto is_bad = [&](const auto* context) {
    if (!context || !context->appArmorProfile) return false;
    const auto& type = context->appArmorProfile->type;
    if (is_among(type, {"RuntimeDefault", "Localhost"})) return false;
    values.insert(type);
    return true;
  };
  const auto& context = pod.spec.securityContext;
  const bool by_pod = is_bad(context ? &*context : nullptr);
  Names containers;
  each_container(pod.spec, [&](const auto& container, const auto* own) {
    if (is_bad(own)) containers.push_back(container.name);
  });
  Names list(values.begin(), values.end()), annotations;
  for (const auto& [key, value] : pod.metadata.annotations)
    if (key.starts_with(prefix) && !value.empty() && value != "runtime/default" &&
        !value.starts_with("localhost/"))
      annotations.push_back(key + "=" + schema::quoted(value));
  list.insert(list.end(), annotations.begin(), annotations.end());
  if (list.empty()) return {};
  std::string who = setters(by_pod, containers);
  if (!annotations.empty())
    who += std::string(who.empty() ? "" : " and ") +
           (annotations.size() == 1 ? "annotation" : "annotations");
  return Violation{list.size() == 1 ? "forbidden AppArmor profile" : "forbidden AppArmor profiles",
                   who + " must not set AppArmor profile type to " + quoted_list(list)};
}

Found check_capabilities(const Pod& pod) {
  Names containers;
  Values added;
  each_container(pod.spec, [&](const auto& container, const auto* context) {
    if (!context || !context->capabilities) return;
    bool is_bad = false;
    for (const auto& name : context->capabilities->add) {
      if (is_among(name,
                   {"AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD",
                    "NET_BIND_SERVICE", "SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT"}))
        continue;
      added.insert(name);
      is_bad = true;
    }
    if (is_bad) containers.push_back(container.name);
  });
  if (containers.empty()) return {};
  return Violation{"non-default capabilities", counted("container", containers) +
                                                   " must not include " + quoted_list(added) +
                                                   " in securityContext.capabilities.add"};
}

Found check_host_namespaces(const Pod& pod) {
  Names shared;
  if (pod.spec.hostNetwork) shared.emplace_back("hostNetwork=true");
  if (pod.spec.hostPID) shared.emplace_back("hostPID=true");
  if (pod.spec.hostIPC) shared.emplace_back("hostIPC=true");
  if (shared.empty()) return {};
  return Violation{"host namespaces", joined(shared, ", ")};
}

Found check_host_paths(const Pod& pod) {
  Names volumes;
  for (const auto& volume : pod.spec.volumes)
    if (volume.hostPath) volumes.push_back(volume.name);
  if (volumes.empty()) return {};
  return Violation{"hostPath volumes", counted("volume", volumes)};
}

Found check_host_ports(const Pod& pod) {
  Names containers;
  Values ports;
  each_container(pod.spec, [&](const auto& container, const auto*) {
    const size_t before = containers.size();
    for (const auto& port : container.ports) {
      if (port.hostPort == 0) continue;
      ports.insert(std::to_string(port.hostPort));
      if (containers.size() == before) containers.push_back(container.name);
    }
  });
  if (containers.empty()) return {};
  return Violation{"hostPort", counted("container", containers) +
                                   (containers.size() == 1 ? " uses " : " use ") +
                                   (ports.size() == 1 ? "hostPort " : "hostPorts ") +
                                   joined(Names(ports.begin(), ports.end()), ", ")};
}

// Probes and hooks run on the node, so they could reach servers that the pod cannot reach.
Found check_probe_hosts(const Pod& pod) {
  Values containers, hosts;
  each_container(pod.spec, [&](const auto& container, const auto*) {
    const auto check = [&](const auto& action) {
      if (!action) return;
      for (const auto& host : {action->httpGet ? action->httpGet->host : std::string(),
                               action->tcpSocket ? action->tcpSocket->host : std::string()}) {
        if (host.empty()) continue;
        hosts.insert(host);
        containers.insert(container.name);
      }
    };
    check(container.livenessProbe);
    check(container.readinessProbe);
    check(container.startupProbe);
    if (!container.lifecycle) return;
    check(container.lifecycle->postStart);
    check(container.lifecycle->preStop);
  });
  if (containers.empty()) return {};
  return Violation{"probe or lifecycle host",
                   counted("container", Names(containers.begin(), containers.end())) +
                       (containers.size() == 1 ? " uses " : " use ") +
                       counted("probe or lifecycle host", Names(hosts.begin(), hosts.end()))};
}

Found check_privileged(const Pod& pod) {
  Names containers;
  each_container(pod.spec, [&](const auto& container, const auto* context) {
    if (context && context->privileged.value_or(false)) containers.push_back(container.name);
  });
  if (containers.empty()) return {};
  return Violation{"privileged", counted("container", containers) +
                                     " must not set securityContext.privileged=true"};
}

Found check_relaxed_proc_mount(const Pod& pod) {
  constexpr int relaxed_since = 35;
  if (pod.minor >= relaxed_since && has_user_namespace(pod.spec)) return {};
  return check_proc_mount(pod);
}

Found check_selinux(const Pod& pod) {
  constexpr int engine_since = 31;
  Values types;
  bool sets_user = false, sets_role = false;
  const auto is_bad = [&](const auto* context) {
    if (!context || !context->seLinuxOptions) return false;
    const auto& [user, role, type, level] = *context->seLinuxOptions;
    const bool is_allowed =
        is_among(type, {"", "container_t", "container_init_t", "container_kvm_t"}) ||
        (type == "container_engine_t" && pod.minor >= engine_since);
    if (!is_allowed) types.insert(type);
    sets_user |= !user.empty();
    sets_role |= !role.empty();
    return !is_allowed || !user.empty() || !role.empty();
  };
  const auto& context = pod.spec.securityContext;
  const bool by_pod = is_bad(context ? &*context : nullptr);
  Names containers;
  each_container(pod.spec, [&](const auto& container, const auto* own) {
    if (is_bad(own)) containers.push_back(container.name);
  });
  if (!by_pod && containers.empty()) return {};
  Names bad;
  if (!types.empty()) bad.push_back(counted("type", Names(types.begin(), types.end())));
  if (sets_user) bad.emplace_back("user may not be set");
  if (sets_role) bad.emplace_back("role may not be set");
  return Violation{"seLinuxOptions",
                   setters(by_pod, containers) +
                       " set forbidden securityContext.seLinuxOptions: " + joined(bad, "; ")};
}

// Before version 1.19, annotations chose the profile.
Found check_seccomp_annotations(const Pod& pod) {
  Values found;
  const auto check = [&](const std::string& key) {
    const auto* value = pod.metadata.annotations.get(key);
    if (value && !is_among(*value, {"runtime/default", "docker/default"}) &&
        !value->starts_with("localhost/"))
      found.insert(key + "=" + schema::quoted(*value));
  };
  check("seccomp.security.alpha.kubernetes.io/pod");
  each_container(pod.spec, [&](const auto& container, const auto*) {
    check("container.seccomp.security.alpha.kubernetes.io/" + container.name);
  });
  if (found.empty()) return {};
  return Violation{"seccompProfile", std::string("forbidden annotation") +
                                         (found.size() == 1 ? " " : "s ") +
                                         joined(Names(found.begin(), found.end()), ", ")};
}

Found check_seccomp(const Pod& pod) {
  constexpr int field_since = 19;
  if (pod.minor < field_since) return check_seccomp_annotations(pod);
  Values types;
  const auto is_bad = [&](const auto* context) {
    if (!context || !context->seccompProfile || is_safe_seccomp(*context->seccompProfile))
      return false;
    types.insert(context->seccompProfile->type);
    return true;
  };
  const auto& context = pod.spec.securityContext;
  const bool by_pod = is_bad(context ? &*context : nullptr);
  Names containers;
  each_container(pod.spec, [&](const auto& container, const auto* own) {
    if (is_bad(own)) containers.push_back(container.name);
  });
  if (!by_pod && containers.empty()) return {};
  return Violation{"seccompProfile", setters(by_pod, containers) +
                                         " must not set securityContext.seccompProfile.type to " +
                                         quoted_list(types)};
}

Found check_sysctls(const Pod& pod) {
  // The safe parameters, with the version from which on each is allowed.
  static constexpr std::pair<std::string_view, int> allowed[] = {
      {"kernel.shm_rmid_forced", 0},
      {"net.ipv4.ip_local_port_range", 0},
      {"net.ipv4.tcp_syncookies", 0},
      {"net.ipv4.ping_group_range", 0},
      {"net.ipv4.ip_unprivileged_port_start", 0},
      {"net.ipv4.ip_local_reserved_ports", 27},
      {"net.ipv4.tcp_keepalive_time", 29},
      {"net.ipv4.tcp_fin_timeout", 29},
      {"net.ipv4.tcp_keepalive_intvl", 29},
      {"net.ipv4.tcp_keepalive_probes", 29},
      {"net.ipv4.tcp_rmem", 32},
      {"net.ipv4.tcp_wmem", 32},
      {"net.ipv4.tcp_slow_start_after_idle", 37},
      {"net.ipv4.tcp_notsent_lowat", 37}};
  if (!pod.spec.securityContext) return {};
  Names forbidden;
  for (const auto& sysctl : pod.spec.securityContext->sysctls)
    if (std::ranges::none_of(allowed, [&](const auto& row) {
          return row.first == sysctl.name && pod.minor >= row.second;
        }))
      forbidden.push_back(sysctl.name);
  if (forbidden.empty()) return {};
  return Violation{"forbidden sysctls", joined(forbidden, ", ")};
}

Found check_windows_host(const Pod& pod) {
  const auto is_bad = [](const auto* context) {
    return context && context->windowsOptions &&
           context->windowsOptions->hostProcess.value_or(false);
  };
  const auto& context = pod.spec.securityContext;
  const bool by_pod = is_bad(context ? &*context : nullptr);
  Names containers;
  each_container(pod.spec, [&](const auto& container, const auto* own) {
    if (is_bad(own)) containers.push_back(container.name);
  });
  if (!by_pod && containers.empty()) return {};
  return Violation{"hostProcess",
                   setters(by_pod, containers) +
                       " must not set securityContext.windowsOptions.hostProcess=true"};
}

}  // namespace

std::optional<Violation> check_proc_mount(const Pod& pod) {
  Names containers;
  Values types;
  each_container(pod.spec, [&](const auto& container, const auto* context) {
    if (!context || context->procMount.value_or("Default") == "Default") return;
    containers.push_back(container.name);
    types.insert(*context->procMount);
  });
  if (containers.empty()) return {};
  return Violation{"procMount", counted("container", containers) +
                                    " must not set securityContext.procMount to " +
                                    quoted_list(types)};
}

std::span<const Check> baseline_checks() {
  static constexpr Check checks[] = {
      {.run = check_app_armor},       {.run = check_capabilities, .replaced_since = 22},
      {.run = check_host_namespaces}, {.run = check_host_paths, .replaced_since = 0},
      {.run = check_host_ports},      {.run = check_probe_hosts, .since = 34},
      {.run = check_privileged},      {.run = check_relaxed_proc_mount, .replaced_since = 35},
      {.run = check_selinux},         {.run = check_seccomp, .replaced_since = 19},
      {.run = check_sysctls},         {.run = check_windows_host},
  };
  return checks;
}

}  // namespace shoal::pod_security
