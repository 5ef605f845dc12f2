#pragma once
// Storage is the scheduler's model of claims, volumes and CSI drivers. It shares the decoded
// objects with their other readers. Not thread safe; pure.

#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "schema/base/ids.hpp"

namespace shoal::core {
struct PersistentVolume;
struct PersistentVolumeClaim;
}  // namespace shoal::core
namespace shoal::storage {
struct CSIDriver;
struct CSINode;
struct CSIStorageCapacity;
struct StorageClass;
}  // namespace shoal::storage

namespace shoal::scheduler {

// This annotation of a claim tells the provisioner for which node it must create the volume.
inline constexpr std::string_view selected_node_annotation = "volume.kubernetes.io/selected-node";

// Objects of one kind, by name or by namespace/name.
template <class T>
struct ObjectTable {
  std::map<std::string, std::shared_ptr<const T>, std::less<>> all;

  // A null object removes the entry.
  void put(const std::string& key, std::shared_ptr<const T> object) {
    if (object)
      all[key] = std::move(object);
    else
      all.erase(key);
  }
  const T* find(std::string_view key) const {
    const auto found = all.find(key);
    return found == all.end() ? nullptr : found->second.get();
  }
};

// The decision for a claim that waited for its first consumer.
struct VolumeChoice {
  std::string claim;   // its name in the pod's namespace
  std::string volume;  // an existing volume; empty: one must be provisioned for the node
};

class Storage {
 public:
  ObjectTable<core::PersistentVolumeClaim> claims;
  ObjectTable<storage::StorageClass> classes;
  ObjectTable<storage::CSIDriver> drivers;
  ObjectTable<storage::CSINode> nodes;
  ObjectTable<storage::CSIStorageCapacity> capacities;

  // A null volume removes the entry.
  void put_volume(const std::string& name, std::shared_ptr<const core::PersistentVolume> volume);
  const core::PersistentVolume* volume(std::string_view name) const { return volumes_.find(name); }
  // Null if the claim has no class, or if the class does not exist.
  const storage::StorageClass* class_of(const core::PersistentVolumeClaim& claim) const;

  // The next three functions include the assumed choices.
  // The names of the volumes that refer to no claim.
  const std::set<std::string>& unclaimed() const { return unclaimed_; }
  // The volume that refers to this claim, or null.
  const core::PersistentVolume* reserved_for(const core::PersistentVolumeClaim& claim) const;
  // The node for which the claim is being provisioned, or null.
  const NodeName* selected_node(const core::PersistentVolumeClaim& claim) const;

  // Records a choice that has not been written yet, so that later pods of the batch respect it.
  void assume(const std::string& namespace_, const VolumeChoice& choice, const NodeName& node);
  void forget_assumed();

 private:
  struct AssumedChoice {
    std::string volume;
    NodeName node;
  };
  ObjectTable<core::PersistentVolume> volumes_;
  std::set<std::string> unclaimed_;
  std::set<std::pair<std::string, std::string>> claimed_;  // key of the claim, name of the volume
  std::map<std::string, AssumedChoice> assumed_;           // by the key of the claim
};

}  // namespace shoal::scheduler
