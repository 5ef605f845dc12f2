#pragma once
// The records behind Quarantine, for the code that writes them. Pure.

#include <map>

#include "storage/log/transaction.hpp"
#include "storage/objects/quarantine.hpp"
#include "storage/objects/quarantine_record.capnp.hpp"

namespace shoal::objects {

inline constexpr size_t strikes_until_quarantine = 2;

// A hold quarantines the new objects of one resource in one namespace, and a full hold all of them.
// Its record has one strike for each name that has failed.
inline constexpr size_t strikes_until_hold = 3, strikes_until_full_hold = 6;

inline bool is_hold(const QuarantineRecord& record) {
  return record.key.ends_with('/');
}

inline bool is_quarantined(const QuarantineRecord& record) {
  return record.strikes.size() >= (is_hold(record) ? strikes_until_hold : strikes_until_quarantine);
}

// A strike against an object that is not in the replicated state yet.
struct Charge {
  std::string component, key;
  Strike strike;
};

struct StoredQuarantine {
  QuarantineRecord record;
  Revision revision;  // 0: the record does not exist

  // Returns true if the record contains the strike or needs no further one.
  bool covers(const Strike& strike) const;
  // Both transactions are refused if the record has changed since.
  log::Transaction replace_with(const QuarantineRecord& next) const;
  log::Transaction remove() const;
};

// For View::derived().
struct QuarantineRecords {
  static constexpr std::string_view sources[] = {quarantines_prefix};
  static QuarantineRecords derive(const View& view);

  // Returns an empty record if there is none.
  StoredQuarantine find(const std::string& component, const std::string& key) const;

  std::map<std::string, StoredQuarantine> all;      // by the key of the record
  std::map<std::string, Quarantine::Keys> skipped;  // by component; with the keys of its holds
  std::map<std::string, std::vector<QuarantineRecord>> holds;  // in effect, by component
};

// Unlike Quarantine::skips(), this also works for an object that the view no longer has.
bool is_held(const View& view, const std::string& component, const store::Object& object);

// Makes this node skip the objects until a record covers their strikes. Otherwise the process might
// crash again before it has recorded them. Call this before the first use of the view's cache.
void skip_until_recorded(const View& view, std::vector<Charge> charges);

}  // namespace shoal::objects
