#pragma once
// Inventory is the scheduler's model of devices and ResourceClaims. It shares the decoded objects
// with their other readers. Not thread safe; pure.

#include <vector>

#include "actors/scheduler/model/storage.hpp"

namespace shoal::cel {
class Value;
}
namespace shoal::resource {
struct DeviceClass;
struct DeviceTaintRule;
struct ResourceClaim;
struct ResourceSlice;
}  // namespace shoal::resource

namespace shoal::scheduler {

using ClaimPtr = std::shared_ptr<const resource::ResourceClaim>;

struct Slice {
  std::shared_ptr<const resource::ResourceSlice> object;
  // A cache of Selector: by the hash of an expression, its result for each device.
  mutable std::map<std::string, std::vector<int8_t>> selected = {};
  mutable std::vector<std::shared_ptr<const cel::Value>> values = {};  // the devices in CEL
};

// The slices of a pool's newest generation.
struct Pool {
  std::string key;  // driver/pool
  std::vector<const Slice*> slices;
  bool complete = false;  // the driver has published all of them
};

class Inventory {
 public:
  ObjectTable<resource::DeviceClass> classes;
  ObjectTable<resource::DeviceTaintRule> taint_rules;

  // A null object removes the entry.
  void put_slice(const std::string& name, std::shared_ptr<const resource::ResourceSlice> slice);
  void put_claim(const std::string& key, ClaimPtr claim);

  // The pools of this node, then those that are not tied to one node. Valid until put_slice().
  std::vector<Pool> pools_for(const NodeName& node) const;
  // These two functions include assumed allocations.
  const resource::ResourceClaim* claim(std::string_view key) const { return claims_.find(key); }
  bool is_allocated(const std::string& pool, const std::string& device) const;

  // Replaces a claim by a version that has not been written yet, so that later pods respect it.
  void assume(const std::string& key, ClaimPtr claim);
  void forget_assumed();

 private:
  void set_claim(const std::string& key, ClaimPtr claim);

  std::map<std::string, Slice> slices_;
  std::map<std::string, std::set<std::string>> pools_;  // the names of their slices
  // One element for each slice: its node (empty: none), and its pool.
  std::multiset<std::pair<NodeName, std::string>> places_;
  ObjectTable<resource::ResourceClaim> claims_;
  std::multiset<std::string> allocated_;    // driver/pool/device
  std::map<std::string, ClaimPtr> stored_;  // the versions that assume() has replaced
};

}  // namespace shoal::scheduler
