// Observes the proposals and the commits of a World.

#include "tools/sdk/tester/write_recorder.hpp"

#include <fmt/format.h>

#include "actors/controllers/testing/properties.hpp"
#include "schema/base/json/lookup.hpp"
#include "storage/objects/key.hpp"

namespace shoal::tester {
namespace {

// A line of the story shows this many fields of an update, each with short values.
constexpr size_t changes_shown_max = 3;
constexpr size_t changed_value_bytes_max = 40;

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
  std::string text = change.field + " = " + shortened(*change.right, changed_value_bytes_max);
  if (change.left) text += " (was " + shortened(*change.left, changed_value_bytes_max) + ")";
  return text;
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
      if (writer == user_)
        committed(key, before);
      else
        ++foreign_commits_;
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

void WriteRecorder::proposed(uint64_t number, const log::Transaction& transaction, Fate fate) {
  const auto& writes = transaction.writes;
  if (!writes.empty() && is_event(writes.front().key)) return;
  const bool was_at_rest = cluster_.now() - active_at_ >= quiet;
  note_activity();

  if (transaction.user != user_ || writes.empty()) return;
  if (was_at_rest) timer_has_written_ = true;
  proposals_.push_back(number);

  if (fate == Fate::commit) return;
  std::vector<std::string> names;
  for (const auto& write : writes) {
    const auto parts = objects::split_key(write.key);
    names.push_back(fmt::format("{}/{}", parts.plural, parts.name));
  }
  const char* effect =
      fate == Fate::conflict ? "is refused with a conflict" : "is delayed, and its outcome is lost";
  story_.push_back({"fault", fmt::format("the write of {} {}", fmt::join(names, ", "), effect)});
}

void WriteRecorder::committed(const std::string& key, const objects::View& before) {
  wrote_at_ = cluster_.now();
  const Stored old = stored_at(before, key);
  const Stored next = cluster_.at(key);
  if (!old && !next) return;

  Write write{.key = key, .object = id_of(next ? next.tree : old.tree), .creates = !old};
  const std::string title = write.object.title();
  if (old && next)
    record_update(old, next, write);
  else if (next)
    story_.push_back({"controller", "creates " + title});
  else if (is_terminating(old.tree))
    story_.push_back({"controller", "removes its finalizer, and " + title + " is gone"});
  else
    story_.push_back({"controller", "deletes " + title});

  write.ignored =
      old && next ? write.fields.empty() : scenario::ignores(scenario_, write.object.kind, "");
  writes_.push_back(std::move(write));
}

// Fills in Write::fields, and tells the story of the update.
void WriteRecorder::record_update(const Stored& old, const Stored& next, Write& write) {
  const State before = {{write.object, own_fields(old.tree)}};
  const State after = {{write.object, own_fields(next.tree)}};
  std::vector<std::string> shown;
  for (const auto& change : differences(before, after, scenario_)) {
    write.fields.push_back(change.field);
    if (shown.size() < changes_shown_max) shown.push_back(difference_text(change));
  }
  if (write.fields.size() > shown.size()) shown.push_back("...");

  story_.push_back({"controller", fmt::format("changes {}{}{}", write.object.title(),
                                              shown.empty() ? "" : ": ", fmt::join(shown, ", "))});
}

void WriteRecorder::note_actors(const ObjectId& owner,
                                const std::vector<external::DesiredActor>& actors) {
  for (const auto& actor : actors) {
    const ObjectId id = id_of_actor(owner, actor);
    const Fields config = fields_of_actor(actor);
    configs_.try_emplace(id, config);  // the first config is not a change

    Write write{.object = id};
    for (const auto& change : differences({{id, configs_[id]}}, {{id, config}}, scenario_))
      write.fields.push_back(change.field);
    configs_[id] = config;

    if (write.fields.empty()) continue;
    wrote_at_ = cluster_.now();
    writes_.push_back(std::move(write));
  }
}

State WriteRecorder::state(std::set<std::string> keys) {
  for (const auto& primary : cluster_.primaries()) keys.insert(key_of(primary.name));
  for (const auto& write : writes_) keys.insert(write.key);

  // Generated names differ between runs, so such objects are named by their prefix.
  std::map<ObjectId, std::multiset<Fields>> objects_by_id;
  for (const auto& key : keys) {
    Stored stored = cluster_.at(key);
    if (!stored) continue;
    ObjectId id = id_of(stored.tree);
    const auto prefix = json::text_at(stored.tree, {"metadata", "generateName"});
    const bool has_generated_name = !prefix.empty();
    if (has_generated_name) id.name = prefix + "*";

    // Other controllers write the status of children.
    if (!cluster_.is_primary({stored.tree})) stored.tree.erase("status");
    Fields fields = own_fields(std::move(stored.tree));
    std::erase_if(fields, [&](const auto& field) {
      const auto& [path, value] = field;
      return controllers::testing::may_differ(path, has_generated_name) ||
             controllers::testing::records_the_past(path);
    });
    objects_by_id[id].insert(std::move(fields));
  }

  // Objects with the same prefix are numbered in the order of their content.
  State state;
  for (const auto& [id, objects] : objects_by_id)
    for (const Fields& fields : objects) {
      ObjectId unique = id;
      for (int n = 2; state.contains(unique); ++n) unique.name = fmt::format("{} ({})", id.name, n);
      state[unique] = fields;
    }
  return state;
}

}  // namespace shoal::tester
