#include "node/agent/lifecycle/resize.hpp"

#include "node/agent/lifecycle/runtime_specs.hpp"

namespace shoal::agent {

Resize resize_of(const PodInput& input, const ContainerFacts& c) {
  if (!c.runs() || !c.current->resources || !input.allocation.covers(*input.pod))
    return Resize::none;
  const runtime::Resources &has = *c.current->resources, wants = resources_of(*c.spec);
  const bool cpu = has.cpu_shares != wants.cpu_shares || has.cpu_quota_us != wants.cpu_quota_us;
  const bool memory = has.memory_limit_bytes != wants.memory_limit_bytes;
  for (const auto& policy : c.spec->resizePolicy)
    if (policy.restartPolicy == "RestartContainer" && (policy.resourceName == "cpu" ? cpu : memory))
      return Resize::restart;
  return cpu || memory ? Resize::in_place : Resize::none;
}

void report_resources(const PodInput& input, const ContainerFacts& c,
                      core::ContainerStatus& status) {
  const bool reported = c.stored && c.stored->resources;
  if (c.ephemeral || (!reported && !(c.current && c.current->resources))) return;
  const bool admitted = !reported || input.allocation.covers(*input.pod);
  const bool applied = !reported || (admitted && resize_of(input, c) == Resize::none);
  status.allocatedResources = admitted ? c.spec->resources.requests : c.stored->allocatedResources;
  status.resources = applied ? c.spec->resources : *c.stored->resources;
}

std::optional<core::Pod> before_resize(const core::Pod& pod) {
  std::optional<core::Pod> before;
  auto restore = [&](auto list, const std::vector<core::ContainerStatus>& statuses) {
    // The agent reports statuses in the order of the spec.
    for (size_t i = 0; i < std::min(statuses.size(), (pod.spec.*list).size()); ++i) {
      const auto& reported = statuses[i].resources;
      if (!reported || *reported == (pod.spec.*list)[i].resources) continue;
      if (!before) before = pod;
      (before->spec.*list)[i].resources = *reported;
    }
  };
  restore(&core::PodSpec::initContainers, pod.status.initContainerStatuses);
  restore(&core::PodSpec::containers, pod.status.containerStatuses);
  return before;
}

}  // namespace shoal::agent
