#include "actors/controllers/decision/fights.hpp"

#include <algorithm>

#include "schema/apply/managers.hpp"

namespace shoal::decision {
namespace {

constexpr size_t field_bytes_max = 256;

WallTime end_of_pause(const Memory::Contest& contest) {
  if (contest.repairs < fight_repairs) return contest.last;
  const int doublings = static_cast<int>(std::min(contest.repairs - fight_repairs, 16u));
  return contest.last + std::min(fight_pause_min * (1 << doublings), fight_pause_max);
}

// The first path that has no other one below it.
apply::FieldSet first_leaf(const apply::FieldSet& fields) {
  const auto& node = fields.nodes().front();
  apply::FieldSet leaf;
  const bool is_leaf = node.below.empty();
  leaf.append({node.element, is_leaf, is_leaf ? apply::FieldSet() : first_leaf(node.below)});
  return leaf;
}

}  // namespace

std::optional<Fight> taken_field(const Place& place, const meta::ObjectMeta& before,
                                 const meta::ObjectMeta& after, const std::string& own) {
  for (const auto& entry : before.managedFields) {
    if (entry.manager == own) continue;
    const auto kept = std::ranges::find_if(after.managedFields, [&](const auto& other) {
      return other.manager == entry.manager && other.operation == entry.operation &&
             other.subresource == entry.subresource && other.apiVersion == entry.apiVersion;
    });
    const bool stays = kept != after.managedFields.end();
    if (stays && kept->fieldsV1 == entry.fieldsV1) continue;
    const apply::FieldSet lost = apply::subtract(
        apply::fields_of(entry), stays ? apply::fields_of(*kept) : apply::FieldSet());
    if (lost.empty()) continue;
    Fight fight{place.text(), "", entry.manager};
    first_leaf(lost).each_path(
        [&](const std::string& path) { fight.field = path.substr(0, field_bytes_max); });
    return fight;
  }
  return std::nullopt;
}

bool is_paused(const Memory& memory, const std::string& key, WallTime now) {
  const auto found = memory.contests.find(key);
  return found != memory.contests.end() && now < end_of_pause(found->second);
}

void note_repair(Memory& memory, const std::string& key, const std::string& version, Fight fight,
                 WallTime now) {
  if (memory.contests.size() >= contests_max && !memory.contests.contains(key)) return;
  Memory::Contest& contest = memory.contests[key];
  if (contest.version == version) return;
  contest = {std::move(fight), version, contest.repairs + 1, now};
}

void expire_contests(Memory& memory, WallTime now) {
  std::erase_if(memory.contests, [&](const auto& entry) {
    const WallTime last = entry.second.last;
    return now < last || now - last >= fight_forgotten_after;  // the clock may have been set back
  });
}

void report_fights(Decided& decided, WallTime now) {
  for (const auto& [key, contest] : decided.memory.contests) {
    if (contest.repairs < fight_repairs) continue;
    decided.fights.push_back(contest.fight);
    const WallTime pause = end_of_pause(contest);
    const Duration wait = (pause > now ? pause : contest.last + fight_forgotten_after) - now;
    decided.plan.requeue_after = std::min(decided.plan.requeue_after.value_or(wait), wait);
  }
}

}  // namespace shoal::decision
