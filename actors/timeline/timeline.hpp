#pragma once
// Builds the timeline of an object from the journals of the nodes. It contains the writes of the
// object and of its dependents, and their effects and causes. Steps are connected only by the
// revisions that their writers have recorded, never by time. Pure.

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "schema/kinds/live_inspection.hpp"
#include "storage/journal/journal.capnp.hpp"

namespace shoal::timeline {

// At most this many of the newest steps are kept, plus up to the same number of their causes.
inline constexpr size_t steps_max = 2000;

struct Subject {
  std::string key;  // earlier objects with this key are included
  // The uids of the object and of all its dependents that exist now. Empty: it does not exist.
  std::vector<Uid> family;
  Revision created;  // of the object that exists
  WallTime created_at{};
  WallTime since{};  // earlier writes appear only as causes
};

struct Journals {
  std::map<NodeName, journal::Page> pages;
  std::vector<NodeName> silent;  // the members that did not answer
};

struct Reader {
  std::string user;
  bool sees_other_users = false;
  // Returns the kind of the object with this key, or nothing if the user may not get the object.
  std::function<std::string(std::string_view key)> readable_kind;
};

live::TimelineStatus build(const Subject& subject, const Journals& journals, const Reader& reader);

}  // namespace shoal::timeline
