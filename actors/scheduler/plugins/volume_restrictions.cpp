// VolumeRestrictions keeps two pods of a node from writing to the same network disk, and two pods
// of the cluster from using a claim with the access mode ReadWriteOncePod.

#include <algorithm>

#include "actors/scheduler/plugins/plugins.hpp"
#include "schema/kinds/core/persistent_volume.hpp"

namespace shoal::scheduler {
namespace {

class VolumeRestrictions final : public Relation {
 public:
  VolumeRestrictions(const Cluster& cluster, const PodClass& pod) : pod_(pod) {
    for (const auto& use : pod.claims) {
      const auto* claim = cluster.storage.claims.find(use.key);
      if (claim && cluster.work.add(std::ssize(claim->spec.accessModes)) &&
          std::ranges::count(claim->spec.accessModes, "ReadWriteOncePod"))
        users_[use.key] = cluster.users_of(use);
    }
  }

  Verdict check(const NodeState& node) const override {
    for (const auto& disk : pod_.disks)
      if (node.disks.contains({disk.id, false}) ||
          (!disk.shareable && node.disks.contains({disk.id, true})))
        return Refusal{{"node(s) had no available disk"}, true, "disk " + disk.id};
    for (const auto& [claim, users] : users_)
      if (users > 0)
        return Refusal{{"node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod "
                        "access mode already in-use by another pod"},
                       true,
                       "claim " + claim};
    return {};
  }

  void count(const PodClass& other, size_t, PodCount pods) override {
    for (const auto& use : other.claims)
      if (const auto found = users_.find(use.key); found != users_.end()) found->second += pods.all;
  }

 private:
  const PodClass& pod_;
  std::map<std::string, int32_t> users_;  // of the pod's claims with ReadWriteOncePod
};

}  // namespace

std::unique_ptr<Relation> volume_restrictions(const Cluster& cluster, const PodClass& pod) {
  if (pod.claims.empty() && pod.disks.empty()) return nullptr;
  return std::make_unique<VolumeRestrictions>(cluster, pod);
}

}  // namespace shoal::scheduler
