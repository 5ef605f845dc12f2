#include "actors/controllers/framework/pending_writes.hpp"

#include <algorithm>

namespace shoal::controllers {
namespace {

// Checks the preconditions about objects. The other preconditions are checked when the transaction
// is applied.
struct Holds {
  const store::Snapshot& now;
  bool operator()(const log::precondition::Absent& g) const { return !now.get(g.key); }
  bool operator()(const log::precondition::HasUid& g) const {
    auto found = now.get(g.key);
    return found && found->uid == g.uid;
  }
  bool operator()(const log::precondition::AtRevision& g) const {
    auto found = now.get(g.key);
    return found && found->revision == g.revision;
  }
  template <class Other>
  bool operator()(const Other&) const {
    return true;
  }
};

}  // namespace

bool PendingWrites::begin(const ObjectName& name, const std::vector<std::string>& keys) {
  for (const auto& key : keys) {
    auto found = postponed_.find(key);
    if (found == postponed_.end()) continue;
    found->second.insert(name);
    return false;
  }
  for (const auto& key : keys) postponed_[key];
  return true;
}

std::set<ObjectName> PendingWrites::end(const std::vector<std::string>& keys) {
  std::set<ObjectName> names;
  for (const auto& key : keys) {
    auto found = postponed_.find(key);
    if (found == postponed_.end()) continue;
    names.merge(found->second);
    postponed_.erase(found);
  }
  return names;
}

std::vector<std::string> written_keys(const log::Transaction& transaction) {
  std::vector<std::string> keys;
  for (const auto& write : transaction.writes) keys.push_back(write.key);
  return keys;
}

bool is_overtaken(const log::Transaction& transaction, const store::Snapshot& now) {
  return !std::all_of(
      transaction.preconditions.begin(), transaction.preconditions.end(),
      [&](const auto& precondition) { return std::visit(Holds{now}, precondition); });
}

}  // namespace shoal::controllers
