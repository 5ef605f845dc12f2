#include "actors/scheduler/devices/offers.hpp"

#include <algorithm>

#include "actors/scheduler/model/match.hpp"

namespace shoal::scheduler {
namespace {

// The driver's own domain may be left out, in the name or in the map.
template <class T>
const T* find_qualified(const api::StringMap<T>& values, const std::string& name,
                        const std::string& driver) {
  if (const T* found = values.get(name)) return found;
  const std::string prefix = driver + "/";
  return values.get(name.starts_with(prefix) ? name.substr(prefix.size()) : prefix + name);
}

// `place` is the spec of a slice, or a device.
template <class Place>
bool is_available_on(const Place& place, const NodeState& node) {
  return place.nodeName == node.name || place.allNodes == true ||
         (place.nodeSelector && selects_node(*place.nodeSelector, node));
}

std::string error_of_pool(const Pool& pool) {
  if (!pool.complete) return "resource pool " + pool.key + " is being updated";
  std::set<std::string_view> names;
  for (const Slice* slice : pool.slices)
    for (const auto& device : slice->object->spec.devices)
      if (!names.insert(device.name).second)
        return "resource pool " + pool.key + " has two devices named " + device.name;
  return {};
}

// Devices on other nodes may use the same counters.
void add_offers(const Inventory& inventory, const Pool& pool, const Slice& slice,
                const NodeState& node, Offers& offers) {
  const auto& spec = slice.object->spec;
  for (const auto& set : spec.sharedCounters)
    for (const auto& [name, counter] : set.counters)
      offers.counters[pool.key + " " + set.name + " " + name] += counter.value;
  const bool available = is_available_on(spec, node);
  for (size_t i = 0; i < spec.devices.size(); ++i) {
    const auto& device = spec.devices[i];
    Offer offer{&slice, i, inventory.is_allocated(pool.key, device.name)};
    for (const auto& set : device.consumesCounters)
      for (const auto& [name, counter] : set.counters)
        offer.consumes.emplace_back(pool.key + " " + set.counterSet + " " + name, counter.value);
    if (offer.allocated)
      for (const auto& [key, amount] : offer.consumes) offers.counters[key] -= amount;
    if (spec.perDeviceNodeSelection == true ? is_available_on(device, node) : available)
      offers.all.push_back(std::move(offer));
  }
}

bool is_selected_by(const resource::DeviceTaintRule& rule, const Offer& offer) {
  const auto& wanted = rule.spec.deviceSelector;
  const auto is = [](const auto& field, const std::string& value) {
    return !field || field == value;
  };
  return wanted && is(wanted->driver, offer.spec().driver) &&
         is(wanted->pool, offer.spec().pool.name) && is(wanted->device, offer.device().name);
}

template <class Request>
Status add_alternative(const Inventory& inventory, const Request& request, const std::string& name,
                       bool admin_access, Demand& demand, int64_t& bytes) {
  const auto* device_class = inventory.classes.find(request.deviceClassName);
  if (!device_class)
    return {Code::not_found,
            "request " + name + ": device class " + request.deviceClassName + " does not exist"};
  bytes += demand_part_bytes;
  for (const auto* selectors : {&device_class->spec.selectors, &request.selectors})
    for (const auto& selector : *selectors)
      bytes += demand_part_bytes + (selector.cel ? std::ssize(selector.cel->expression) : 0);
  if (bytes > demand_bytes_max)
    return {Code::too_large, "the claims of the pod have too many requests and selectors"};
  Alternative made{.name = name,
                   .device_class = device_class,
                   .takes_all = request.allocationMode == "All",
                   .count = size_t(std::max<int64_t>(request.count, 1)),
                   .admin_access = admin_access,
                   .tolerations = &request.tolerations,
                   .capacity = request.capacity ? &*request.capacity : nullptr};
  for (const auto* selectors : {&device_class->spec.selectors, &request.selectors})
    for (const auto& selector : *selectors)
      made.selectors.emplace_back(selector.cel ? selector.cel->expression : "");
  demand.alternatives.push_back(std::move(made));
  return {};
}

}  // namespace

const resource::DeviceAttribute* Offer::attribute(const std::string& name) const {
  return find_qualified(device().attributes, name, spec().driver);
}

const core::NodeSelector* Offer::node_selector() const {
  const auto& selector = spec().nodeSelector ? spec().nodeSelector : device().nodeSelector;
  return selector ? &*selector : nullptr;
}

bool Offer::is_tied_to_node() const {
  return spec().nodeName || device().nodeName || device().bindsToNode == true;
}

bool selects_node(const core::NodeSelector& selector, const NodeState& node) {
  return std::ranges::any_of(selector.nodeSelectorTerms, [&](const auto& term) {
    return matches_term(term, node.name, node.labels);
  });
}

Offers offers_for(const Inventory& inventory, const NodeState& node) {
  const auto is_relevant = [&](const Slice* slice) {
    const auto& spec = slice->object->spec;
    return spec.perDeviceNodeSelection == true || is_available_on(spec, node);
  };
  Offers offers;
  for (const Pool& pool : inventory.pools_for(node.name)) {
    if (std::ranges::none_of(pool.slices, is_relevant)) continue;
    if (auto fault = error_of_pool(pool); !fault.empty())
      offers.unusable_pool = std::move(fault);
    else
      for (const Slice* slice : pool.slices) add_offers(inventory, pool, *slice, node, offers);
  }
  return offers;
}

bool Alternative::is_among(const std::vector<std::string>& requests) const {
  const auto parent = std::string_view(name).substr(0, name.find('/'));
  return requests.empty() || std::ranges::any_of(requests, [&](const std::string& request) {
           return request == name || request == parent;
         });
}

Result<bool> Alternative::selects(const Offer& offer, int64_t& budget) const {
  for (const Selector& selector : selectors) {
    SHOAL_ASSIGN(const bool selected, selector.selects(*offer.slice, offer.position, budget));
    if (!selected) return false;
  }
  budget -= selectors.empty();
  if (!capacity) return true;
  for (const auto& [resource, amount] : capacity->requests) {
    const auto* has = find_qualified(offer.device().capacity, resource, offer.spec().driver);
    if (!has || has->value < amount) return false;
  }
  return true;
}

bool Alternative::tolerates(const Inventory& inventory, const Offer& offer) const {
  const auto is_tolerated = [&](const resource::DeviceTaint& taint) {
    if (taint.effect != "NoSchedule" && taint.effect != "NoExecute") return true;
    return std::ranges::any_of(*tolerations, [&](const resource::DeviceToleration& each) {
      return (each.effect.empty() || each.effect == taint.effect) &&
             (each.key.empty() || each.key == taint.key) &&
             (each.operator_ == "Exists" || each.value == taint.value);
    });
  };
  for (const auto& [key, rule] : inventory.taint_rules.all)
    if (is_selected_by(*rule, offer) && !is_tolerated(rule->spec.taint)) return false;
  return std::ranges::all_of(offer.device().taints, is_tolerated);
}

Status add_demands(const Inventory& inventory, const resource::ResourceClaim& claim,
                   std::vector<Demand>& demands, int64_t& bytes) {
  for (const auto& request : claim.spec.devices.requests) {
    Demand& demand = demands.emplace_back(Demand{&claim, {}});
    if (const auto& exactly = request.exactly)
      SHOAL_TRY(add_alternative(inventory, *exactly, request.name, exactly->adminAccess == true,
                                demand, bytes));
    for (const auto& each : request.firstAvailable)
      SHOAL_TRY(
          add_alternative(inventory, each, request.name + "/" + each.name, false, demand, bytes));
  }
  return {};
}

}  // namespace shoal::scheduler
