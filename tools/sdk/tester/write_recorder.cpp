#include "tools/sdk/tester/write_recorder.hpp"

#include <fmt/format.h>

#include "actors/controllers/testing/properties.hpp"
#include "schema/base/json/lookup.hpp"
#include "storage/objects/key.hpp"

namespace shoal::tester {
namespace {

constexpr size_t changes_shown_max = 3;

bool is_event(const std::string& key) {
  return objects::split_key(key).plural == "events";
}

// Returns the fields without those that the server maintains.
Fields own_fields(json::Value tree) {
  if (auto* metadata = tree.find("metadata"))
    for (const char* key : {"managedFields", "resourceVersion", "generation"}) metadata->erase(key);
  return fields_of(tree);
}

std::string difference_text(const Difference& change) {
  if (!change.right) return change.field + " is removed";
  return fmt::format("{} = {}{}", change.field, shortened(*change.right, 40),
                     change.left ? " (was " + shortened(*change.left, 40) + ")" : "");
}

}  // namespace

WriteRecorder::WriteRecorder(Cluster& cluster, const scenario::Scenario& scenario, std::string user,
                             Story& story)
    : cluster_(cluster), scenario_(scenario), user_(std::move(user)), story_(story) {
  controllers::testing::Observer observer;
  observer.proposed = std::bind_front(&WriteRecorder::proposed, this);
  observer.committed = [this](const std::string& writer, const std::vector<std::string>& keys,
                              const objects::View& before) {
    for (const auto& key : keys) {
      if (is_event(key)) continue;
      if (writer == user_) committed(key, before);
      foreign_commits_ += writer != user_;
    }
  };
  observer.crashed = [this] {
    story_.push_back({"fault", "the controllers crash and restart"});
    note_activity();
  };
  cluster.world().set_observer(std::move(observer));
}

WriteRecorder::~WriteRecorder() {
  cluster_.world().set_observer({});
}

void WriteRecorder::proposed(uint64_t n, const log::Transaction& transaction, Fate fate) {
  const auto& writes = transaction.writes;
  if (!writes.empty() && is_event(writes.front().key)) return;
  const bool was_at_rest = cluster_.now() - active_at_ >= quiet;
  note_activity();
  if (transaction.user != user_ || writes.empty()) return;
  timer_has_written_ |= was_at_rest;
  proposals_.push_back(n);
  if (fate == Fate::commit) return;
  std::vector<std::string> names;
  for (const auto& write : writes) {
    const auto parts = objects::split_key(write.key);
    names.push_back(fmt::format("{}/{}", parts.plural, parts.name));
  }
  story_.push_back(
      {"fault", fmt::format("the write of {} {}", fmt::join(names, ", "),
                            fate == Fate::conflict ? "is refused with a conflict"
                                                   : "is delayed, and its outcome is lost")});
}

void WriteRecorder::committed(const std::string& key, const objects::View& before) {
  wrote_at_ = cluster_.now();
  const Stored old = stored_at(before, key), next = stored_at(cluster_.view(), key);
  if (!old && !next) return;
  Write write{key, id_of((next ? next : old).tree), !old};
  const std::string title = write.object.title();
  if (!next && json::at(old.tree, "metadata").find("deletionTimestamp")) {
    story_.push_back({"controller", "removes its finalizer, and " + title + " is gone"});
  } else if (!old || !next) {
    story_.push_back({"controller", (next ? "creates " : "deletes ") + title});
  } else {
    std::vector<std::string> shown;
    for (const auto& change : differences({{write.object, own_fields(old.tree)}},
                                          {{write.object, own_fields(next.tree)}}, scenario_)) {
      write.fields.push_back(change.field);
      if (shown.size() < changes_shown_max) shown.push_back(difference_text(change));
    }
    if (write.fields.size() > shown.size()) shown.push_back("...");
    story_.push_back({"controller", fmt::format("changes {}{}{}", title, shown.empty() ? "" : ": ",
                                                fmt::join(shown, ", "))});
  }
  write.ignored =
      old && next ? write.fields.empty() : scenario::ignores(scenario_, write.object.kind, "");
  writes_.push_back(std::move(write));
}

void WriteRecorder::note_actors(const ObjectId& owner,
                                const std::vector<external::DesiredActor>& actors) {
  for (const auto& actor : actors) {
    Write write{"", {"actor", owner.name + "/" + actor.name}};
    Fields fields = fields_of(json::Members{{"config", json::parse_or_null(actor.config)}});
    Fields& known = configs_.try_emplace(write.object, fields).first->second;
    for (const auto& change :
         differences({{write.object, known}}, {{write.object, fields}}, scenario_))
      write.fields.push_back(change.field);
    known = std::move(fields);
    if (write.fields.empty()) continue;
    wrote_at_ = cluster_.now();
    writes_.push_back(std::move(write));
  }
}

State WriteRecorder::state(std::set<std::string> keys) {
  for (const auto& primary : cluster_.primaries()) keys.insert(key_of(primary.name));
  for (const auto& write : writes_) keys.insert(write.key);
  std::multiset<std::pair<ObjectId, Fields>> sorted;
  for (const auto& key : keys) {
    Stored stored = stored_at(cluster_.view(), key);
    if (!stored) continue;
    ObjectId id = id_of(stored.tree);
    const auto prefix = json::text_at(json::at(stored.tree, "metadata"), "generateName");
    if (!prefix.empty()) id.name = prefix + "*";
    // Other controllers write the status of children.
    if (!cluster_.is_primary({stored.tree})) stored.tree.erase("status");
    Fields fields = own_fields(std::move(stored.tree));
    std::erase_if(fields, [&](const auto& field) {
      return controllers::testing::may_differ(field.first, !prefix.empty()) ||
             controllers::testing::records_the_past(field.first);
    });
    sorted.emplace(std::move(id), std::move(fields));
  }
  State state;
  for (const auto& [id, fields] : sorted) {
    ObjectId unique = id;
    for (int n = 2; state.contains(unique); ++n) unique.name = fmt::format("{} ({})", id.name, n);
    state[unique] = fields;
  }
  return state;
}

}  // namespace shoal::tester
