#pragma once
// The keys and values of object versions in the state database (docs/internals/formats.md). Each
// value has a checksum. Pure.

#include <optional>
#include <string>

#include "storage/engine/engine.hpp"
#include "storage/store/watch_window.hpp"

namespace shoal::store {

// The key, 0x00, and the inverted revision as 8 bytes, big-endian. The newest version of an object
// therefore comes first.
std::string version_key(std::string_view key, Revision revision);

// A version of an object. `object` is null if it was deleted at this revision.
struct Version {
  std::string key;
  Revision revision;
  ObjectPtr object;
  Revision first_of_transaction;
  Revision transaction_last;
  WallTime time{};
};

Bytes print_version(std::string_view stored_key, const HistoryEntry& recorded);
// `similar` is an object that may have a similar body (object_body.hpp), or null.
std::optional<Version> parse_version(std::string_view stored_key, std::string_view value,
                                     const Object* similar = nullptr);

// True if a row of objects or records is as it was written: its checksum is right and it can be
// parsed.
bool is_whole(engine::Family family, std::string_view key, std::string_view value);
Status damaged_state(std::string_view what);

}  // namespace shoal::store
