#include "actors/cluster/rules/upgrade.hpp"

#include <fmt/format.h>

namespace shoal::cluster {

LevelStatus level_status(const store::Snapshot& snapshot, const std::vector<MemberId>& group) {
  return level_status(snapshot, members_of(snapshot), group);
}

LevelStatus level_status(const store::Snapshot& snapshot, const Members& members,
                         const std::vector<MemberId>& group) {
  LevelStatus status;
  status.level = snapshot.feature_level();
  status.held = snapshot.get(level_hold_key) != nullptr;
  for (const auto& [name, member] : members) {
    if (member.levels().know(status.next()))
      status.known_to_any |= !member.worker;
    else
      status.waits_for.push_back(name);
  }
  if (!status.known_to_any) status.waits_for.clear();  // there is no next level to wait for
  for (MemberId id : group) status.strangers += find_member(members, id) == nullptr;
  return status;
}

std::string to_sentence(const LevelStatus& status) {
  if (!status.known_to_any)
    return fmt::format("level {} is the newest that any member's program knows", status.level);
  if (!status.waits_for.empty())
    return fmt::format(
        "level {} waits for {}: start the newer shoald there, or remove nodes that will not return",
        status.next(), fmt::join(status.waits_for, ", "));
  if (status.held)
    return fmt::format("level {} is held back; `shoal upgrade finalize` lets it rise",
                       status.next());
  if (status.strangers)
    return fmt::format("level {} waits until all voters are registered as members", status.next());
  return fmt::format("every member knows level {}: it rises", status.next());
}

std::optional<log::Transaction> plan_raise(const store::Snapshot& snapshot,
                                           const std::vector<MemberId>& group) {
  const auto status = level_status(snapshot, group);
  if (!status.rises()) return std::nullopt;
  log::Transaction transaction;
  transaction.preconditions.push_back(log::precondition::Absent{std::string(level_hold_key)});
  snapshot.scan(members_prefix, "", [&](const store::ObjectPtr& object) {
    transaction.preconditions.push_back(
        log::precondition::AtRevision{object->key, object->revision});
    return true;
  });
  transaction.records.push_back(log::record::FeatureLevel{status.next()});
  return transaction;
}

log::Transaction hold_level() {
  log::Transaction transaction;
  transaction.preconditions.push_back(log::precondition::Absent{std::string(level_hold_key)});
  log::Write write;
  write.key = level_hold_key;
  write.uid = "hold";
  write.body = Bytes();
  transaction.writes.push_back(std::move(write));
  return transaction;
}

log::Transaction let_level_rise() {
  log::Transaction transaction;
  log::Write write;
  write.key = level_hold_key;
  transaction.writes.push_back(std::move(write));
  return transaction;
}

}  // namespace shoal::cluster
