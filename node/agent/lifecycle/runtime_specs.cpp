#include "node/agent/lifecycle/runtime_specs.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

#include "node/agent/lifecycle/environment.hpp"
#include "node/agent/lifecycle/qos.hpp"
#include "node/agent/lifecycle/security.hpp"

namespace shoal::agent {
namespace {

// The pod's sandbox has a domain only where a headless service could name it.
std::string domain_of(const core::Pod& pod, const SpecContext& spec_context) {
  if (pod.spec.subdomain.empty()) return {};
  return pod.spec.subdomain + "." + pod.metadata.namespace_ + ".svc." + spec_context.cluster_domain;
}

Status set_command(const core::Container& container, runtime::ContainerSpec& spec) {
  Variables variables(spec.env);
  for (const auto& word : container.command) spec.command.push_back(variables.expand(word));
  for (const auto& word : container.args) spec.args.push_back(variables.expand(word));
  return variables.status();
}

// Adds what the sandbox must know about the pod's containers.
void add_containers(const core::Pod& pod, runtime::SandboxSpec& spec) {
  for (const auto* list : {&pod.spec.initContainers, &pod.spec.containers})
    for (const auto& container : *list) {
      const auto& security = container.securityContext;
      spec.privileged = spec.privileged || (security && security->privileged == true);
      if (list == &pod.spec.initContainers && container.restartPolicy != "Always") continue;
      for (const auto& port : container.ports)
        if (port.hostPort != 0 && !pod.spec.hostNetwork)
          spec.ports.push_back(
              {port.protocol, port.hostIP, uint16_t(port.hostPort), uint16_t(port.containerPort)});
    }
}

void append_new(std::vector<std::string>& list, const std::vector<std::string>& more,
                size_t size_max) {
  for (const auto& each : more)
    if (list.size() < size_max && std::find(list.begin(), list.end(), each) == list.end())
      list.push_back(each);
}

// `option` is "name" or "name:value". It replaces an option of the same name.
void set_option(std::vector<std::string>& options, const std::string& option) {
  auto name_of = [](const std::string& each) { return each.substr(0, each.find(':')); };
  std::erase_if(options, [&](const auto& each) { return name_of(each) == name_of(option); });
  options.push_back(option);
}

runtime::Resolver resolver_of_policy(const core::Pod& pod, const SpecContext& spec_context) {
  const std::string& policy = pod.spec.dnsPolicy;
  if (policy == "None") return {};
  const bool of_cluster =
      policy == "ClusterFirstWithHostNet" || (policy != "Default" && !pod.spec.hostNetwork);
  if (!of_cluster || spec_context.cluster_dns.empty()) return spec_context.node_resolver;
  const std::string& domain = spec_context.cluster_domain;
  runtime::Resolver resolver;
  resolver.servers = {spec_context.cluster_dns};
  resolver.searches = {pod.metadata.namespace_ + ".svc." + domain, "svc." + domain, domain};
  resolver.options = {"ndots:5"};
  append_new(resolver.searches, spec_context.node_resolver.searches, search_domains_max);
  return resolver;
}

}  // namespace

runtime::Resources resources_of(const core::Container& container) {
  const auto &limits = container.resources.limits, &requests = container.resources.requests;
  return cgroup_limits(amount_in(requests.contains("cpu") ? requests : limits, "cpu"),
                       amount_in(limits, "cpu"), amount_in(limits, "memory"));
}

std::string pod_folder(const std::string& pods_dir, const Uid& uid) {
  return pods_dir + "/" + uid;
}

std::string log_path(const std::string& pods_dir, const Uid& uid, const std::string& container,
                     uint32_t attempt) {
  return pod_folder(pods_dir, uid) + "/logs/" + container + "/" + std::to_string(attempt) + ".log";
}

runtime::SandboxSpec sandbox_spec(const core::Pod& pod, const SpecContext& spec_context) {
  runtime::SandboxSpec spec;
  spec.uid = pod.metadata.uid;
  spec.pod_namespace = pod.metadata.namespace_;
  spec.name = pod.metadata.name;
  // A host name is limited to 63 characters, but the name of a pod is not.
  std::string name = pod.spec.hostname.empty() ? pod.metadata.name : pod.spec.hostname;
  spec.hostname = pod.spec.hostnameOverride.value_or(name.substr(0, 63)).substr(0, 64);
  spec.cgroup_parent = cgroup_parent_of(pod, spec_context.cgroup_parent);
  spec.host_network = pod.spec.hostNetwork;
  spec.host_pid = pod.spec.hostPID;
  spec.host_ipc = pod.spec.hostIPC;
  spec.ip = pod.spec.hostNetwork || spec_context.pod_ip.empty() ? spec_context.node_ip
                                                                : spec_context.pod_ip;
  spec.node_ip = spec_context.node_ip;
  if (!pod.spec.hostnameOverride) spec.domain = domain_of(pod, spec_context);
  if (pod.spec.setHostnameAsFQDN == true && !spec.domain.empty())
    spec.hostname += "." + spec.domain;
  spec.resolver = resolver_of(pod, spec_context);
  spec.share_processes = pod.spec.shareProcessNamespace == true;
  add_containers(pod, spec);
  set_security(pod, spec);
  for (const auto& alias : pod.spec.hostAliases)
    spec.host_aliases.emplace_back(alias.ip, fmt::format("{}", fmt::join(alias.hostnames, "\t")));
  if (const auto& context = pod.spec.securityContext)
    for (const auto& sysctl : context->sysctls)
      spec.sysctls.emplace_back(sysctl.name, sysctl.value);
  for (const auto& [key, value] : pod.metadata.labels) spec.labels.emplace_back(key, value);
  for (const auto& [key, value] : pod.metadata.annotations)
    spec.annotations.emplace_back(key, value);
  return spec;
}

Result<runtime::ContainerSpec> container_spec(const core::Pod& pod,
                                              const core::Container& container, uint32_t attempt,
                                              const SpecContext& spec_context,
                                              const Sources& sources,
                                              const std::vector<VolumePlan>& volumes,
                                              const runtime::Image& image) {
  runtime::ContainerSpec spec;
  spec.name = container.name;
  spec.attempt = attempt;
  SHOAL_ASSIGN(spec.env, environment_of(pod, container, sources));
  SHOAL_TRY(set_command(container, spec));
  spec.working_dir = container.workingDir;
  const std::string folder = pod_folder(spec_context.pods_dir, pod.metadata.uid);
  SHOAL_ASSIGN(spec.mounts, mounts_of(container, volumes, folder, spec.env));
  spec.resources = resources_of(container);
  spec.resources.oom_score_adj = oom_score_of(pod, container, spec_context.node_memory_bytes);
  spec.log_path = log_path(spec_context.pods_dir, pod.metadata.uid, container.name, attempt);
  if (!container.terminationMessagePath.empty())
    spec.termination_message_path = (container.terminationMessagePath.starts_with('/') ? "" : "/") +
                                    container.terminationMessagePath;
  spec.image = container.image;
  spec.image_id = image.id;
  spec.image_user = image.user;
  spec.open_stdin = container.stdin_;
  spec.stdin_once = container.stdinOnce;
  spec.tty = container.tty;
  for (const auto& ephemeral : pod.spec.ephemeralContainers)
    if (ephemeral.name == container.name) spec.target = ephemeral.targetContainerName;
  spec.message_from_log = container.terminationMessagePolicy == "FallbackToLogsOnError";
  if (container.lifecycle && container.lifecycle->stopSignal)
    spec.stop_signal = signal_number(*container.lifecycle->stopSignal);
  SHOAL_TRY(set_security(pod, container, spec_context.node_user, spec));
  return spec;
}

runtime::Resolver parse_resolv_conf(const std::string& text) {
  runtime::Resolver resolver;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line.substr(0, line.find_first_of("#;")));
    std::string keyword;
    words >> keyword;
    if (keyword == "search") resolver.searches.clear();  // the last line counts
    for (std::string word; words >> word;) {
      if (keyword == "nameserver") append_new(resolver.servers, {word}, name_servers_max);
      if (keyword == "options") set_option(resolver.options, word);
      if (keyword == "search" && word != ".")
        append_new(resolver.searches, {word}, search_domains_max);
    }
  }
  return resolver;
}

runtime::Resolver resolver_of(const core::Pod& pod, const SpecContext& spec_context) {
  runtime::Resolver resolver = resolver_of_policy(pod, spec_context);
  if (const auto& config = pod.spec.dnsConfig) {
    append_new(resolver.servers, config->nameservers, name_servers_max);
    append_new(resolver.searches, config->searches, search_domains_max);
    for (const auto& option : config->options) {
      const std::string value = option.value.value_or("");
      set_option(resolver.options, value.empty() ? option.name : option.name + ":" + value);
    }
  }
  // This is the default of the C library. Given no server, containerd would copy the host's file.
  if (resolver.servers.empty()) resolver.servers = {"127.0.0.1"};
  return resolver;
}

}  // namespace shoal::agent
