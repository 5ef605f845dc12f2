// VolumeZone keeps a pod in the zones and regions that the labels of its volumes name.

#include <algorithm>

#include "actors/scheduler/plugins/plugins.hpp"
#include "schema/kinds/core/persistent_volume.hpp"

namespace shoal::scheduler {
namespace {

struct ZoneLabel {
  std::string_view key;
  std::string_view successor;  // of a deprecated key; used if the node lacks that key
};
constexpr ZoneLabel zone_labels[] = {
    {"topology.kubernetes.io/zone", ""},
    {"topology.kubernetes.io/region", ""},
    {"failure-domain.beta.kubernetes.io/zone", "topology.kubernetes.io/zone"},
    {"failure-domain.beta.kubernetes.io/region", "topology.kubernetes.io/region"},
};

// The label of a volume can list several zones: "a__b".
bool lists(const std::string& zones, const std::string& zone) {
  return ("__" + zones + "__").find("__" + zone + "__") != std::string::npos;
}

struct VolumeZone final : Relation {
  struct Wanted {
    ZoneLabel label;
    std::string zones, volume;
  };
  std::vector<Wanted> wanted;

  Verdict check(const NodeState& node) const override {
    // The nodes of a cluster with only one zone may have none of the labels.
    const auto is_set = [&](const ZoneLabel& label) { return node.labels.contains(label.key); };
    if (std::ranges::none_of(zone_labels, is_set)) return {};
    for (const auto& [label, zones, volume] : wanted) {
      const auto* zone = node.labels.get(is_set(label) ? label.key : label.successor);
      if (!zone || !lists(zones, *zone))
        return Refusal{{"node(s) had no available volume zone"},
                       false,
                       "volume " + volume + " is in " + zones};
    }
    return {};
  }
};

}  // namespace

std::unique_ptr<Relation> volume_zone(const Cluster& cluster, const PodClass& pod) {
  auto relation = std::make_unique<VolumeZone>();
  for (const auto& use : pod.claims) {
    const auto* claim = cluster.storage.claims.find(use.key);
    const auto* volume = claim ? cluster.storage.volume(claim->spec.volumeName) : nullptr;
    if (!volume) continue;
    for (const auto& label : zone_labels)
      if (const auto* zones = volume->metadata.labels.get(label.key))
        relation->wanted.push_back({label, *zones, volume->metadata.name});
  }
  if (relation->wanted.empty()) return nullptr;
  return relation;
}

}  // namespace shoal::scheduler
