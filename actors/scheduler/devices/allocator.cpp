#include "actors/scheduler/devices/allocator.hpp"

#include <algorithm>
#include <span>

#include "actors/scheduler/model/match.hpp"

namespace shoal::scheduler {
namespace {

constexpr int64_t comparisons_per_unit = 16;  // of the budget

// Returns the field that keeps this scheduler from allocating the device, or null.
const char* unsupported_field(const resource::Device& device) {
  if (device.allowMultipleAllocations == true) return "allowMultipleAllocations";
  return device.bindingConditions.empty() ? nullptr : "bindingConditions";
}

class DeviceSearch {
 public:
  DeviceSearch(const Inventory& inventory, const std::vector<Demand>& demands, const Offers& offers,
               int64_t& budget, std::vector<Pick>& picks)
      : inventory_(inventory),
        demands_(demands),
        offers_(offers),
        counters_(offers.counters),
        budget_(budget),
        picks_(picks) {}

  Verdict run() {
    if (std::ranges::all_of(demands_, [&](auto& each) { return is_possible(each); }) && satisfy(0))
      return {};
    if (error_.empty() && budget_ <= 0)
      error_ = "there are too many combinations of devices; use narrower selectors";
    if (!offers_.unusable_pool.empty()) detail_ += "; " + offers_.unusable_pool;
    const std::string& why = error_.empty() ? unsupported_ : error_;
    return Refusal{
        {"cannot allocate all claims" + (why.empty() ? "" : ": " + why)}, false, detail_};
  }

 private:
  struct Candidates {
    std::vector<const Offer*> usable;
    size_t matching = 0, needed = 0;
  };

  // Computed on demand, so that an error in an alternative that is not needed does no harm.
  const Candidates& candidates_of(const Alternative& alternative) {
    const auto [at, added] = candidates_.try_emplace(&alternative);
    Candidates& found = at->second;
    if (!added) return found;
    for (const Offer& offer : offers_.all) {
      const auto selected = alternative.selects(offer, budget_);
      if (!selected.ok())
        error_ = "request " + alternative.name + ": " + selected.status().message();
      if (!selected.ok()) break;
      if (!*selected) continue;
      ++found.matching;
      if (const char* field = unsupported_field(offer.device()))
        unsupported_ = "devices with " + std::string(field) + " are not supported";
      else if ((alternative.admin_access || !offer.allocated) &&
               alternative.tolerates(inventory_, offer))
        found.usable.push_back(&offer);
    }
    found.needed = alternative.takes_all ? std::max<size_t>(found.matching, 1) : alternative.count;
    if (alternative.takes_all && !offers_.unusable_pool.empty()) found.usable.clear();
    return found;
  }

  bool is_possible(const Demand& demand) {
    std::string shortage;
    for (const auto& alternative : demand.alternatives) {
      const auto& [usable, matching, needed] = candidates_of(alternative);
      if (usable.size() >= needed) return true;
      shortage = "request " + alternative.name + " needs " + std::to_string(needed) + "; " +
                 std::to_string(usable.size()) + " of " + std::to_string(matching) +
                 " matching devices are available";
    }
    detail_ = "claim " + demand.claim->metadata.name + ": " + shortage;
    return false;
  }

  // Satisfies the demands from this position on.
  bool satisfy(size_t next) {
    if (next == demands_.size()) return true;
    const Demand& demand = demands_[next];
    const size_t of_claim =
        std::ranges::count(picks_, demand.claim, [](auto& pick) { return pick.demand->claim; });
    for (const auto& alternative : demand.alternatives) {
      const auto& [usable, matching, needed] = candidates_of(alternative);
      if (of_claim + needed > devices_per_claim_max || picks_.size() + needed > devices_per_pod_max)
        unsupported_ = "a claim can have at most 32 devices, and a pod 256";
      else if (choose(next, alternative, usable, needed))
        return true;
    }
    return false;
  }

  // The order of a request's devices does not matter, so the search continues after the last one.
  bool choose(size_t next, const Alternative& alternative, std::span<const Offer* const> offers,
              size_t missing) {
    if (missing == 0) return satisfy(next + 1);
    for (; offers.size() >= missing && error_.empty() && --budget_ > 0;
         offers = offers.subspan(1)) {
      const Pick pick{&demands_[next], &alternative, offers.front()};
      budget_ -= std::ssize(picks_) / comparisons_per_unit;
      if (is_taken(pick) || !meets_constraints(pick)) continue;
      picks_.push_back(pick);
      if (consume(pick, true) && choose(next, alternative, offers.subspan(1), missing - 1))
        return true;
      consume(pick, false);
      picks_.pop_back();
    }
    return false;
  }

  bool is_taken(const Pick& pick) const {
    return std::ranges::any_of(picks_, [&](const Pick& other) {
      const bool observes = pick.alternative->admin_access || other.alternative->admin_access;
      return other.offer == pick.offer && (!observes || other.demand->claim == pick.demand->claim);
    });
  }

  bool meets_constraints(const Pick& pick) {
    for (const auto& [requests, match, distinct] : pick.demand->claim->spec.devices.constraints) {
      const int64_t units = 1 + std::ssize(requests) / comparisons_per_unit;
      budget_ -= units;
      if (!pick.alternative->is_among(requests)) continue;
      const std::string name = match.value_or(distinct.value_or(""));
      const auto* value = pick.offer->attribute(name);
      if (!value) return false;
      for (const Pick& other : picks_) {
        if (other.demand->claim != pick.demand->claim) continue;
        budget_ -= units;
        if (!other.alternative->is_among(requests)) continue;
        if ((*value == *other.offer->attribute(name)) != match.has_value()) return false;
        if (match) break;  // the others have the same value
      }
    }
    return true;
  }

  // Takes from the shared counters, or gives back. Returns false if one of them is overdrawn.
  bool consume(const Pick& pick, bool take) {
    if (pick.alternative->admin_access) return true;
    bool enough = true;
    for (const auto& [key, amount] : pick.offer->consumes) {
      auto& left = counters_[key];
      take ? left -= amount : left += amount;
      enough = enough && left >= api::Quantity();
    }
    return enough;
  }

  const Inventory& inventory_;
  const std::vector<Demand>& demands_;
  const Offers& offers_;
  std::map<std::string, api::Quantity> counters_;
  int64_t& budget_;
  std::vector<Pick>& picks_;
  std::map<const Alternative*, Candidates> candidates_;  // for lookups only
  std::string error_, unsupported_;
  std::string detail_ =
      "no combination of the available devices meets all requests and constraints";
};

// Narrows `term` to the nodes that can reach the device.
void restrict_nodes(const Offer& offer, const NodeState& node, core::NodeSelectorTerm& term) {
  const auto add = [](auto& all, const std::vector<core::NodeSelectorRequirement>& more) {
    for (const auto& each : more)
      if (std::find(all.begin(), all.end(), each) == all.end()) all.push_back(each);
  };
  if (offer.is_tied_to_node()) return add(term.matchFields, {{"metadata.name", "In", {node.name}}});
  if (!offer.node_selector()) return;
  for (const auto& own : offer.node_selector()->nodeSelectorTerms) {
    if (!matches_term(own, node.name, node.labels)) continue;
    add(term.matchExpressions, own.matchExpressions);
    return add(term.matchFields, own.matchFields);
  }
}

}  // namespace

Verdict allocate(const Inventory& inventory, const std::vector<Demand>& demands,
                 const Offers& offers, int64_t& budget, std::vector<Pick>& picks) {
  return DeviceSearch(inventory, demands, offers, budget, picks).run();
}

resource::AllocationResult allocation_of(const resource::ResourceClaim& claim,
                                         const std::vector<Pick>& picks, const NodeState& node) {
  resource::AllocationResult allocation;
  core::NodeSelectorTerm term;
  std::vector<const Alternative*> chosen;
  for (const auto& [demand, alternative, offer] : picks) {
    if (demand->claim != &claim) continue;
    auto& result = allocation.devices.results.emplace_back();
    result.request = alternative->name;
    result.driver = offer->spec().driver;
    result.pool = offer->spec().pool.name;
    result.device = offer->device().name;
    result.tolerations = *alternative->tolerations;
    if (alternative->admin_access) result.adminAccess = true;
    restrict_nodes(*offer, node, term);
    if (chosen.empty() || chosen.back() != alternative) chosen.push_back(alternative);
  }
  for (const auto* alternative : chosen)
    for (const auto& config : alternative->device_class->spec.config)
      allocation.devices.config.push_back({"FromClass", {alternative->name}, config.opaque});
  for (const auto& config : claim.spec.devices.config)
    if (std::ranges::any_of(chosen, [&](auto* each) { return each->is_among(config.requests); }))
      allocation.devices.config.push_back({"FromClaim", config.requests, config.opaque});
  if (!term.matchFields.empty() || !term.matchExpressions.empty())
    allocation.nodeSelector.emplace().nodeSelectorTerms = {std::move(term)};
  return allocation;
}

}  // namespace shoal::scheduler
