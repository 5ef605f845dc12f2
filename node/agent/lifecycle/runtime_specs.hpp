#pragma once
// Converts a pod to the SandboxSpec and ContainerSpecs for the runtime. Pure.

#include "node/agent/lifecycle/volume_files.hpp"
#include "node/runtime/spec.hpp"

namespace shoal::agent {

struct SpecContext {
  std::string pods_dir;
  std::string cgroup_parent;  // of all pods
  std::string node_ip;
  std::string pod_ip;  // the address chosen for the pod; empty: it uses the node's address
  std::string cluster_domain = "cluster.local";
  uint32_t node_user = 0;        // the user that runs the node's programs
  std::string cluster_dns = {};  // empty: pods use node_resolver
  runtime::Resolver node_resolver = {};
  int64_t node_memory_bytes = 0;
};

std::string pod_folder(const std::string& pods_dir, const Uid& uid);
std::string log_path(const std::string& pods_dir, const Uid& uid, const std::string& container,
                     uint32_t attempt);

runtime::Resources resources_of(const core::Container& container);
runtime::SandboxSpec sandbox_spec(const core::Pod& pod, const SpecContext& spec_context);
// The error says why the configuration cannot be created yet (CreateContainerConfigError in
// Kubernetes).
Result<runtime::ContainerSpec> container_spec(const core::Pod& pod,
                                              const core::Container& container, uint32_t attempt,
                                              const SpecContext& spec_context,
                                              const Sources& sources,
                                              const std::vector<VolumePlan>& volumes,
                                              const runtime::Image& image = {});

// The limits of Kubernetes for a resolv.conf. Further entries are left out.
inline constexpr size_t name_servers_max = 3;
inline constexpr size_t search_domains_max = 32;

// Accepts any text, and ignores lines that it does not know.
runtime::Resolver parse_resolv_conf(const std::string& text);
// Computes the /etc/resolv.conf of a pod from its dnsPolicy and dnsConfig.
runtime::Resolver resolver_of(const core::Pod& pod, const SpecContext& spec_context);

}  // namespace shoal::agent
