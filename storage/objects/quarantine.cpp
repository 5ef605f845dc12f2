#include "storage/objects/quarantine.hpp"

#include <algorithm>
#include <mutex>

#include "schema/codec/mail/mail.hpp"
#include "storage/objects/cache_local.hpp"
#include "storage/objects/quarantine_records.hpp"
#include "storage/store/held_body.hpp"

namespace shoal::objects {
namespace {

struct UnrecordedCharges {
  std::mutex mutex;
  std::vector<Charge> all;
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

}  // namespace

Quarantine::Quarantine(const View& view, std::string component) : component_(std::move(component)) {
  static const Keys none;
  auto records = view.derived<QuarantineRecords>();
  const auto found = records->skipped.find(component_);
  const Keys* keys = found == records->skipped.end() ? &none : &found->second;
  skipped_ = {std::move(records), keys};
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
    if (is_quarantined(stored.record))
      records.skipped[stored.record.component].insert(stored.record.key);
    return true;
  });
  // A charge ends for good, because a release removes its strike from the record again.
  const auto charges = cache_local<UnrecordedCharges>(view);
  const std::lock_guard lock(charges->mutex);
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
  const std::lock_guard lock(unrecorded->mutex);
  unrecorded->all = std::move(charges);
}

}  // namespace shoal::objects
