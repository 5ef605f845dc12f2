// Changes of a pod's status that are not allowed.

#include <algorithm>

#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/container.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/pod_changes.hpp"
#include "schema/kinds/core/pod_status.hpp"
#include "schema/kinds/core/restart_rules.hpp"

namespace shoal {
namespace {

using Statuses = std::vector<core::ContainerStatus>;

bool may_restart_all(const std::vector<core::Container>& containers) {
  return std::ranges::any_of(containers, [](const core::Container& container) {
    return std::ranges::count(container.restartPolicyRules, "RestartAllContainers",
                              &core::ContainerRestartRule::action) != 0;
  });
}

// A container that has ended for good cannot run again.
void validate_states(const Statuses& next, const Statuses& old, const core::PodSpec& spec,
                     const std::vector<core::Container>& containers, const std::string& list,
                     FieldErrors& errors) {
  const bool all_restart = may_restart_all(spec.containers) || may_restart_all(spec.initContainers);
  for (size_t i = 0; i < old.size(); ++i) {
    const auto& end = old[i].state.terminated;
    if (!end) continue;
    const auto container = std::ranges::find(containers, old[i].name, &core::Container::name);
    if (container != containers.end() &&
        (all_restart || restarts_after(spec, *container, end->exitCode)))
      continue;
    for (const core::ContainerStatus& status : next)
      if (status.name == old[i].name && !status.state.terminated)
        errors.push_back(schema::forbidden(item_path("status", list, i) + ".state",
                                           "may not be transitioned to non-terminated state"));
  }
}

}  // namespace

void validate_pod_status_update(const schema::Box& next_box, const schema::Box& old_box,
                                FieldErrors& errors) {
  const auto &next = next_box.as<core::Pod>(), &old = old_box.as<core::Pod>();
  const core::PodStatus &status = next.status, &before = old.status;
  validate_annotation_changes(next_box, old_box, errors);
  const std::string& nominated = status.nominatedNodeName;
  if (nominated != before.nominatedNodeName && !nominated.empty())
    add_invalid(errors, "status.nominatedNodeName", nominated,
                schema::check_dns1123_subdomain(nominated));
  if (status.qosClass != before.qosClass)
    errors.push_back(
        schema::invalid("status.qosClass", schema::quoted(status.qosClass), "field is immutable"));
  const core::PodSpec& spec = old.spec;
  validate_states(status.containerStatuses, before.containerStatuses, spec, spec.containers,
                  "containerStatuses", errors);
  validate_states(status.initContainerStatuses, before.initContainerStatuses, spec,
                  spec.initContainers, "initContainerStatuses", errors);
  validate_states(status.ephemeralContainerStatuses, before.ephemeralContainerStatuses, spec, {},
                  "ephemeralContainerStatuses", errors);
}

}  // namespace shoal
