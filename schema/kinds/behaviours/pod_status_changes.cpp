// Changes of a pod's status that are not allowed.

#include <algorithm>
#include <set>

#include "schema/kinds/behaviours/pod_parts.hpp"
#include "schema/kinds/container.hpp"
#include "schema/kinds/paths.hpp"
#include "schema/kinds/pod.hpp"
#include "schema/kinds/pod_status.hpp"
#include "schema/kinds/restart_rules.hpp"

namespace shoal {
namespace {

using Statuses = std::vector<core::ContainerStatus>;

// A container that has ended for good cannot run again.
void validate_states(const Statuses& next, const Statuses& old, const core::PodSpec& spec,
                     const std::vector<core::Container>& containers, const std::string& list,
                     Faults& faults) {
  for (size_t i = 0; i < old.size(); ++i) {
    const auto& end = old[i].state.terminated;
    if (!end) continue;
    const auto container = std::ranges::find(containers, old[i].name, &core::Container::name);
    if (container != containers.end() && restarts_after(spec, *container, end->exitCode)) continue;
    for (const core::ContainerStatus& status : next)
      if (status.name == old[i].name && !status.state.terminated)
        faults.push_back(schema::forbidden(item_path("status", list, i) + ".state",
                                           "may not be transitioned to non-terminated state"));
  }
}

void validate_conditions(const core::PodStatus& status, Faults& faults) {
  constexpr std::string_view known[] = {"PodScheduled", "Ready", "Initialized"};
  for (size_t i = 0; i < status.conditions.size(); ++i) {
    const std::string& type = status.conditions[i].type;
    if (std::ranges::find(known, type) != std::end(known)) continue;
    // This is the path that Kubernetes reports.
    add_invalid(faults, item_path("metadata", "conditions", i) + ".Type", type,
                schema::check_qualified_name(type));
  }
}

bool is_v6(const std::string& address) {
  return address.find(':') != std::string::npos;
}

// At most one address of each family. `Address` is a struct with an `ip`.
template <class Address>
void validate_addresses(const std::vector<Address>& addresses, const std::string& path,
                        Faults& faults) {
  std::string all;
  for (size_t i = 0; i < addresses.size(); ++i) {
    add_invalid(faults, path + "[" + std::to_string(i) + "]", addresses[i].ip,
                schema::check_ip(addresses[i].ip));
    (all += all.empty() ? "[" : ",") += as_json(addresses[i]);
  }
  if (addresses.size() < 2) return;
  if (addresses.size() > 2 || is_v6(addresses[0].ip) == is_v6(addresses[1].ip))
    faults.push_back(
        schema::invalid(path, all + "]", "may specify no more than one IP for each IP family"));
  std::set<std::string_view> seen;
  for (size_t i = 0; i < addresses.size(); ++i)
    if (!seen.insert(addresses[i].ip).second)
      faults.push_back(
          schema::duplicate(path + "[" + std::to_string(i) + "]", as_json(addresses[i])));
}

void validate_claims(const core::Pod& pod, Faults& faults) {
  std::set<std::string_view> seen;
  const auto& claims = pod.spec.resourceClaims;
  for (size_t i = 0; i < pod.status.resourceClaimStatuses.size(); ++i) {
    const std::string& name = pod.status.resourceClaimStatuses[i].name;
    const std::string path = item_path("status", "resourceClaimStatuses", i) + ".name";
    if (std::ranges::find(claims, name, &core::PodResourceClaim::name) == claims.end())
      faults.push_back(schema::invalid(path, schema::quoted(name),
                                       "must match the name of an entry in `spec.resourceClaims`"));
    if (!seen.insert(name).second) faults.push_back(schema::duplicate(path, schema::quoted(name)));
  }
}

}  // namespace

void validate_pod_status_update(const schema::Box& next_box, const schema::Box& old_box,
                                Faults& faults) {
  const auto &next = next_box.as<core::Pod>(), &old = old_box.as<core::Pod>();
  const core::PodStatus &status = next.status, &before = old.status;
  validate_conditions(status, faults);
  const std::string& nominated = status.nominatedNodeName;
  if (nominated != before.nominatedNodeName && !nominated.empty())
    add_invalid(faults, "status.nominatedNodeName", nominated,
                schema::check_dns1123_subdomain(nominated));
  if (status.qosClass != before.qosClass)
    faults.push_back(
        schema::invalid("status.qosClass", schema::quoted(status.qosClass), "field is immutable"));
  const core::PodSpec& spec = old.spec;
  validate_states(status.containerStatuses, before.containerStatuses, spec, spec.containers,
                  "containerStatuses", faults);
  validate_states(status.initContainerStatuses, before.initContainerStatuses, spec,
                  spec.initContainers, "initContainerStatuses", faults);
  validate_states(status.ephemeralContainerStatuses, before.ephemeralContainerStatuses, spec, {},
                  "ephemeralContainerStatuses", faults);
  validate_claims(next, faults);
  validate_addresses(status.podIPs, "status.podIPs", faults);
  validate_addresses(status.hostIPs, "status.hostIPs", faults);
}

}  // namespace shoal
