#include "actors/scheduler/plugins/plugins.hpp"

namespace shoal::scheduler {

const Profile& default_profile() {
  static const Profile profile{
      .name = std::string(scheduler_name),
      .preconditions =
          {
              {"VolumeBinding", unusable_claim},
              {"DynamicResources", unusable_resource_claim},
          },
      .filters =
          {
              {"NodeUnschedulable", node_unschedulable},
              {"TaintToleration", taint_toleration},
              {"NodeAffinity", node_affinity},
              {"NodePorts", node_ports},
              {"NodeResourcesFit", node_resources_fit},
          },
      .scores =
          {
              {"TaintToleration", 3, Scale::down_from_max, taint_toleration_score},
              {"NodeAffinity", 2, Scale::up_to_max, node_affinity_score},
              {"NodeResourcesFit", 1, Scale::none, AllocationScore{}},
              {"NodeResourcesBalancedAllocation", 1, Scale::none, balanced_allocation_score},
          },
      .relations = {
          {"ImageArchitecture", 0, Scale::none, image_architecture},
          {"VolumeRestrictions", 0, Scale::none, volume_restrictions},
          {"NodeVolumeLimits", 0, Scale::none, node_volume_limits},
          {"VolumeBinding", 1, Scale::none, volume_binding},
          {"VolumeZone", 0, Scale::none, volume_zone},
          {"PodTopologySpread", 2, Scale::spread, pod_topology_spread},
          {"InterPodAffinity", 2, Scale::between, inter_pod_affinity},
          {"DynamicResources", 2, Scale::up_to_max, dynamic_resources},
          {"ImageLocality", 1, Scale::none, image_locality, false},
      }};
  return profile;
}

const Profile* Profiles::find(std::string_view name) const {
  if (name.empty()) name = scheduler_name;
  for (const auto& profile : all)
    if (profile.name == name) return &profile;
  return nullptr;
}

}  // namespace shoal::scheduler
