#include "storage/objects/quarantine.hpp"

#include <algorithm>

#include "schema/base/mutex.hpp"
#include "schema/codec/mail/mail.hpp"
#include "storage/objects/quarantine_records.hpp"
#include "storage/objects/view.hpp"
#include "storage/store/object_body.hpp"
#include "storage/store/resource_filter.hpp"

namespace shoal::objects {
namespace {

struct UnrecordedCharges {
  Mutex mutex;
  std::vector<Charge> all GUARDED_BY(mutex);
};

std::string quarantine_key(const std::string& component, const std::string& key) {
  return std::string(quarantines_prefix) + component + "/" + key;
}

// A damaged record counts as one without strikes, so it is replaced or expires.
QuarantineRecord quarantine_in(const store::Object& object) {
  auto decoded = mail::decode<QuarantineRecord>(store::body_of(object));
  QuarantineRecord record = decoded.ok() ? std::move(*decoded) : QuarantineRecord{};
  const std::string name = object.key.substr(quarantines_prefix.size());
  record.component = name.substr(0, name.find('/'));
  record.key = name.substr(name.find('/') + 1);
  return record;
}

bool hold_covers(const QuarantineRecord& hold, const store::Object& object) {
  if (!object.key.starts_with(hold.key)) return false;
  if (object.created.value > hold.held_since || hold.strikes.size() >= strikes_until_full_hold)
    return true;
  // A pod counts as new until it has a node.
  return hold.key.starts_with("/pods/") &&
         std::ranges::none_of(object.indexes, [](auto& each) { return each.index == "node"; });
}

// The last result of skipped_with_holds() for each component.
struct HeldKeys {
  struct Entry {
    std::shared_ptr<const QuarantineRecords> records;
    Revision last_change;  // of the held resources
    std::shared_ptr<const Quarantine::Keys> keys;
  };
  Mutex mutex;
  std::map<std::string, Entry> by_component GUARDED_BY(mutex);
};

std::shared_ptr<const Quarantine::Keys> skipped_with_holds(
    const View& view, const std::shared_ptr<const QuarantineRecords>& records,
    const std::string& component) {
  const auto& holds = records->holds.at(component);
  Revision last_change;
  for (const auto& hold : holds)
    last_change =
        std::max(last_change, view.snapshot().last_change(store::ResourceFilter::bit_of(hold.key)));
  const auto cache = cache_local<HeldKeys>(view);
  Lock lock(cache->mutex);
  auto& entry = cache->by_component[component];
  if (entry.records == records && entry.last_change == last_change) return entry.keys;
  lock.unlock();  // other components must not wait for the scan
  auto keys = std::make_shared<Quarantine::Keys>(records->skipped.at(component));
  for (const auto& hold : holds)
    view.snapshot().scan(hold.key, {}, [&](const store::ObjectPtr& object) {
      if (hold_covers(hold, *object)) keys->insert(object->key);
      return true;
    });
  lock.lock();
  entry = {records, last_change, keys};
  return keys;
}

}  // namespace

Quarantine::Quarantine(const View& view, std::string component) : component_(std::move(component)) {
  static const Keys none;
  auto records = view.derived<QuarantineRecords>();
  if (records->holds.contains(component_)) {
    skipped_ = skipped_with_holds(view, records, component_);
    return;
  }
  const auto found = records->skipped.find(component_);
  const Keys* keys = found == records->skipped.end() ? &none : &found->second;
  skipped_ = {std::move(records), keys};
}

bool is_held(const View& view, const std::string& component, const store::Object& object) {
  const auto records = view.derived<QuarantineRecords>();
  const auto found = records->holds.find(component);
  return found != records->holds.end() &&
         std::ranges::any_of(found->second, [&](auto& hold) { return hold_covers(hold, object); });
}

bool StoredQuarantine::covers(const Strike& strike) const {
  return is_quarantined(record) || std::ranges::any_of(record.strikes, [&](const Strike& each) {
           return each.id == strike.id && each.node == strike.node;
         });
}

log::Transaction StoredQuarantine::remove() const {
  const std::string key = quarantine_key(record.component, record.key);
  log::Transaction transaction;
  if (revision == Revision())
    transaction.preconditions.push_back(log::precondition::Absent{key});
  else
    transaction.preconditions.push_back(log::precondition::AtRevision{key, revision});
  transaction.writes.push_back({.key = key, .uid = "quarantine"});
  return transaction;
}

log::Transaction StoredQuarantine::replace_with(const QuarantineRecord& next) const {
  log::Transaction transaction = remove();
  transaction.writes.front().body = mail::encode(next).bytes;
  return transaction;
}

QuarantineRecords QuarantineRecords::derive(const View& view) {
  QuarantineRecords records;
  view.snapshot().scan(quarantines_prefix, {}, [&](const store::ObjectPtr& object) {
    const auto& stored = records.all[object->key] = {quarantine_in(*object), object->revision};
    if (!is_quarantined(stored.record)) return true;
    records.skipped[stored.record.component].insert(stored.record.key);
    if (is_hold(stored.record)) records.holds[stored.record.component].push_back(stored.record);
    return true;
  });
  // A charge ends for good, because a release removes its strike from the record again.
  const auto charges = cache_local<UnrecordedCharges>(view);
  const Lock lock(charges->mutex);
  std::erase_if(charges->all, [&](const Charge& each) {
    return records.find(each.component, each.key).covers(each.strike);
  });
  for (const auto& each : charges->all) records.skipped[each.component].insert(each.key);
  return records;
}

StoredQuarantine QuarantineRecords::find(const std::string& component,
                                         const std::string& key) const {
  const auto found = all.find(quarantine_key(component, key));
  return found == all.end() ? StoredQuarantine{{component, key}} : found->second;
}

void skip_until_recorded(const View& view, std::vector<Charge> charges) {
  const auto unrecorded = cache_local<UnrecordedCharges>(view);
  const Lock lock(unrecorded->mutex);
  unrecorded->all = std::move(charges);
}

}  // namespace shoal::objects
