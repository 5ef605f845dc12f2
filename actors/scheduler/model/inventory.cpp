#include "actors/scheduler/model/inventory.hpp"

#include <algorithm>

#include "schema/kinds/resource/resource.hpp"

namespace shoal::scheduler {
namespace {

std::pair<NodeName, std::string> place_of_slice(const resource::ResourceSlice& slice) {
  return {slice.spec.nodeName.value_or(""), slice.spec.driver + "/" + slice.spec.pool.name};
}

std::vector<std::string> devices_held_by(const resource::ResourceClaim* claim) {
  std::vector<std::string> ids;
  if (claim && claim->status.allocation)
    for (const auto& each : claim->status.allocation->devices.results)
      if (each.adminAccess != true)
        ids.push_back(each.driver + "/" + each.pool + "/" + each.device);
  return ids;
}

}  // namespace

void Inventory::put_slice(const std::string& name,
                          std::shared_ptr<const resource::ResourceSlice> slice) {
  if (const auto old = slices_.extract(name)) {
    const auto place = place_of_slice(*old.mapped().object);
    places_.erase(places_.find(place));
    pools_[place.second].erase(name);
    if (pools_[place.second].empty()) pools_.erase(place.second);
  }
  if (!slice) return;
  pools_[places_.insert(place_of_slice(*slice))->second].insert(name);
  slices_[name] = {std::move(slice)};
}

std::vector<Pool> Inventory::pools_for(const NodeName& node) const {
  std::vector<Pool> pools;
  std::set<std::string_view> seen;
  for (const NodeName& place : {node, NodeName()})
    for (auto at = places_.lower_bound({place, ""}); at != places_.end() && at->first == place;
         ++at)
      if (seen.insert(at->second).second) pools.push_back({at->second});
  const auto generation = [](const Slice* slice) { return slice->object->spec.pool.generation; };
  for (Pool& pool : pools) {
    for (const auto& name : pools_.at(pool.key)) pool.slices.push_back(&slices_.at(name));
    const Slice* newest = std::ranges::max(pool.slices, {}, generation);
    std::erase_if(pool.slices, [&](auto* slice) { return generation(slice) < generation(newest); });
    pool.complete = std::ssize(pool.slices) == newest->object->spec.pool.resourceSliceCount;
  }
  return pools;
}

bool Inventory::is_allocated(const std::string& pool, const std::string& device) const {
  return allocated_.contains(pool + "/" + device);
}

void Inventory::set_claim(const std::string& key, ClaimPtr next) {
  for (const auto& id : devices_held_by(claim(key))) allocated_.erase(allocated_.find(id));
  for (auto& id : devices_held_by(next.get())) allocated_.insert(std::move(id));
  claims_.put(key, std::move(next));
}

void Inventory::put_claim(const std::string& key, ClaimPtr claim) {
  stored_.erase(key);
  set_claim(key, std::move(claim));
}

void Inventory::assume(const std::string& key, ClaimPtr claim) {
  stored_.try_emplace(key, claims_.all.at(key));
  set_claim(key, std::move(claim));
}

void Inventory::forget_assumed() {
  for (auto& [key, claim] : stored_) set_claim(key, std::move(claim));
  stored_.clear();
}

}  // namespace shoal::scheduler
