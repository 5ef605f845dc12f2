// NodeVolumeLimits refuses a node if a CSI driver could not attach the pod's volumes to it in
// addition to those of its other pods. The limits are in the node's CSINode object.

#include "actors/scheduler/plugins/plugins.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/storage/storage.hpp"

namespace shoal::scheduler {
namespace {

// Returns the name of the CSI driver that serves or will provision the claim, or an empty text.
std::string_view driver_of(const Storage& storage, const std::string& key) {
  const auto* claim = storage.claims.find(key);
  if (!claim) return {};
  if (const auto* volume = storage.volume(claim->spec.volumeName))
    return volume->spec.csi ? volume->spec.csi->driver : std::string_view();
  const auto* storage_class = storage.class_of(*claim);
  return storage_class ? storage_class->provisioner : std::string_view();
}

class NodeVolumeLimits final : public Relation {
 public:
  NodeVolumeLimits(const Storage& storage, const PodClass& pod, Work& work)
      : storage_(storage), work_(work) {
    for (const auto& use : pod.claims)
      if (const auto driver = driver_of(storage, use.key); !driver.empty())
        claims_[std::string(driver)].push_back(use.key);
  }

  Verdict check(const NodeState& node) const override {
    for (const auto& [driver, claims] : claims_) {
      const auto* installed = find_installed(driver, node);
      if (!installed && must_be_installed(driver))
        return Refusal{{driver + " CSI driver is not installed on the node"}, false, ""};
      if (!installed || !installed->allocatable || !installed->allocatable->count) continue;
      const int32_t limit = *installed->allocatable->count;
      work_.add(3 * lookup_steps * std::ssize(node.claims));
      int32_t added = 0, attached = 0;
      for (const auto& claim : claims) added += !node.claims.contains(claim);
      for (const auto& [claim, users] : node.claims)
        attached += driver_of(storage_, claim) == driver;
      if (added > 0 && attached + added > limit)
        return Refusal{
            {"node(s) exceed max volume count"},
            true,
            driver + ": " + std::to_string(attached) + " of " + std::to_string(limit) + " in use"};
    }
    return {};
  }

 private:
  const storage::CSINodeDriver* find_installed(const std::string& driver,
                                               const NodeState& node) const {
    if (const auto* described = storage_.nodes.find(node.name))
      for (const auto& installed : described->spec.drivers)
        if (installed.name == driver) return &installed;
    return nullptr;
  }

  bool must_be_installed(const std::string& name) const {
    const auto* driver = storage_.drivers.find(name);
    return driver && driver->spec.preventPodSchedulingIfMissing.value_or(false);
  }

  const Storage& storage_;
  Work& work_;
  std::map<std::string, std::vector<std::string>> claims_;  // of the pod, by driver
};

}  // namespace

std::unique_ptr<Relation> node_volume_limits(const Cluster& cluster, const PodClass& pod) {
  if (pod.claims.empty()) return nullptr;
  return std::make_unique<NodeVolumeLimits>(cluster.storage, pod, cluster.work);
}

}  // namespace shoal::scheduler
