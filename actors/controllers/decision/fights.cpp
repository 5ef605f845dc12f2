#include "actors/controllers/decision/fights.hpp"

#include <algorithm>

#include "schema/apply/managers.hpp"
#include "schema/base/backoff.hpp"

namespace shoal::decision {
namespace {

constexpr size_t field_bytes_max = 256;

WallTime end_of_pause(const Memory::RepairHistory& history) {
  if (history.repairs < fight_repairs) return history.last;
  return history.last +
         exponential_backoff(fight_pause_min, fight_pause_max, history.repairs - fight_repairs + 1);
}

// The first path that has no other one below it.
apply::FieldSet first_leaf(const apply::FieldSet& fields) {
  const auto& node = fields.nodes().front();
  apply::FieldSet leaf;
  const bool is_leaf = node.below.empty();
  leaf.append({node.element, is_leaf, is_leaf ? apply::FieldSet() : first_leaf(node.below)});
  return leaf;
}

std::string first_path(const apply::FieldSet& fields) {
  std::string first;
  first_leaf(fields).each_path(
      [&](const std::string& path) { first = path.substr(0, field_bytes_max); });
  return first;
}

apply::FieldSet owned_fields(const meta::ObjectMeta& metadata, const std::string& manager) {
  apply::FieldSet fields;
  for (const auto& entry : metadata.managedFields)
    if (entry.manager == manager) fields = apply::unite(fields, apply::fields_of(entry));
  return fields;
}

// Returns the only client that has set a field since the last repair. Built-in controllers only
// react to the repair. A client that has done nothing but remove fields remains unknown.
std::string only_updater(const meta::ObjectMeta& metadata, const std::string& own, WallTime since) {
  const auto second = api::Time::from_unix_ns(to_unix_ns(since));
  std::set<std::string> names;
  for (const auto& entry : metadata.managedFields)
    if (entry.operation == apply::operation_update && entry.time >= second &&
        entry.manager != own && entry.manager != api::manager_controllers)
      names.insert(entry.manager);
  return names.size() == 1 ? *names.begin() : "";
}

bool is_about(const Memory::RepairHistory& history, const Fight& fight) {
  return history.fight.removed == fight.removed &&
         (!fight.removed || history.fight.field == fight.field);
}

}  // namespace

std::optional<Fight> taken_field(const RequestTarget& target, const meta::ObjectMeta& before,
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
    return Fight{target.text(), first_path(lost), entry.manager};
  }
  return std::nullopt;
}

std::optional<Fight> added_field(Memory& memory, const RequestTarget& target,
                                 const meta::ObjectMeta& before, const meta::ObjectMeta& after,
                                 const std::string& own) {
  const apply::FieldSet had = owned_fields(before, own), has = owned_fields(after, own);
  if (!apply::subtract(had, has).empty()) {
    forget_added_field(memory, target.key());
    return std::nullopt;
  }
  const apply::FieldSet added = apply::subtract(has, had);
  if (added.empty()) return std::nullopt;
  Fight fight{target.text(), first_path(added), "", true};
  if (const auto known = memory.histories.find(target.key()); known != memory.histories.end())
    fight.manager = only_updater(before, own, known->second.last);
  return fight;
}

void forget_added_field(Memory& memory, const std::string& key) {
  const auto known = memory.histories.find(key);
  if (known != memory.histories.end() && known->second.fight.removed) memory.histories.erase(known);
}

void confirm_repairs(Memory& memory, bool committed) {
  for (auto& [key, history] : memory.histories) {
    if (!history.unconfirmed) continue;
    history.unconfirmed = false;
    if (committed) continue;
    --history.repairs;
    history.version.clear();
  }
}

bool is_paused(const Memory& memory, const std::string& key, const Fight& fight, WallTime now) {
  const auto found = memory.histories.find(key);
  return found != memory.histories.end() && is_about(found->second, fight) &&
         now < end_of_pause(found->second);
}

void note_repair(Memory& memory, const std::string& key, const std::string& version, Fight fight,
                 WallTime now) {
  if (memory.histories.size() >= histories_max && !memory.histories.contains(key)) return;
  Memory::RepairHistory& history = memory.histories[key];
  // A new field is normal, and must not hide a fight over another one.
  if (history.version == version || (fight.removed && !history.fight.removed && history.repairs))
    return;
  const uint32_t earlier = is_about(history, fight) ? history.repairs : 0;
  const bool unconfirmed = fight.removed;
  history = {std::move(fight), version, earlier + 1, now, unconfirmed};
}

void expire_histories(Memory& memory, WallTime now) {
  std::erase_if(memory.histories, [&](const auto& entry) {
    const WallTime last = entry.second.last;
    return now < last || now - last >= fight_forgotten_after;  // the clock may have been set back
  });
}

void report_fights(Decided& decided, WallTime now) {
  for (const auto& [key, history] : decided.memory.histories) {
    if (history.repairs < fight_repairs) continue;
    decided.fights.push_back(history.fight);
    const WallTime pause = end_of_pause(history);
    const Duration wait = (pause > now ? pause : history.last + fight_forgotten_after) - now;
    decided.plan.requeue_after = std::min(decided.plan.requeue_after.value_or(wait), wait);
  }
}

}  // namespace shoal::decision
