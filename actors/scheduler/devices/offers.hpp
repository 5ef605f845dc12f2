#pragma once
// The two sides of an allocation: the devices that a node can reach, and the requests of claims.
// Both refer to the objects of an Inventory, and are valid until it changes. Pure.

#include "actors/scheduler/model/inventory.hpp"
#include "actors/scheduler/model/node_state.hpp"
#include "schema/cel/expression.hpp"
#include "schema/kinds/resource/resource.hpp"

namespace shoal::scheduler {

// selector.cpp: Selector evaluates the CEL expression of a device selector.

inline constexpr size_t cached_selectors_max = 32;  // for each slice

class Selector {
 public:
  explicit Selector(const std::string& text);
  // `device` is a position in the slice. The cost of the evaluation is subtracted from `budget`;
  // a result that the slice has cached costs one unit.
  Result<bool> selects(const Slice& slice, size_t device, int64_t& budget) const;

 private:
  Result<cel::Expression> expression_;
  std::string hash_;
};

struct Offer {
  const Slice* slice;
  size_t position;
  bool allocated;
  // Its consumption of counters that it shares with other devices, by key of Offers::counters.
  std::vector<std::pair<std::string, api::Quantity>> consumes;

  const resource::ResourceSliceSpec& spec() const { return slice->object->spec; }
  const resource::Device& device() const { return spec().devices[position]; }
  const resource::DeviceAttribute* attribute(const std::string& name) const;  // may be null
  const core::NodeSelector* node_selector() const;                            // may be null
  bool is_tied_to_node() const;
};

struct Offers {
  std::vector<Offer> all;
  std::map<std::string, api::Quantity> counters;  // the amounts that allocated devices leave free
  std::string unusable_pool;                      // why a pool is left out; empty: none is
};

bool selects_node(const core::NodeSelector& selector, const NodeState& node);
Offers offers_for(const Inventory& inventory, const NodeState& node);

// One way to satisfy a request: the request itself, or one of its firstAvailable.
struct Alternative {
  std::string name;  // request or request/subrequest
  const resource::DeviceClass* device_class;
  std::vector<Selector> selectors;  // of the class, then its own
  bool takes_all;
  size_t count;
  bool admin_access;
  const std::vector<resource::DeviceToleration>* tolerations;
  const resource::CapacityRequirements* capacity;  // may be null

  // Whether a list of requests in a constraint or configuration includes it.
  bool is_among(const std::vector<std::string>& requests) const;
  Result<bool> selects(const Offer& offer, int64_t& budget) const;
  bool tolerates(const Inventory& inventory, const Offer& offer) const;
};

struct Demand {
  const resource::ResourceClaim* claim;
  std::vector<Alternative> alternatives;  // the preferred one first
};

// Limits the work to prepare the requests of a pod. Each selector counts with its length. Each
// selector and each alternative also counts with demand_part_bytes.
inline constexpr int64_t demand_bytes_max = 128 << 10, demand_part_bytes = 128;

// Adds a Demand for each request, and its size to `bytes`. Returns an error if a DeviceClass is
// missing or the limit is exceeded.
Status add_demands(const Inventory& inventory, const resource::ResourceClaim& claim,
                   std::vector<Demand>& demands, int64_t& bytes);

}  // namespace shoal::scheduler
