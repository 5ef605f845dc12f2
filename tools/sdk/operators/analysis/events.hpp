#pragma once
// Reads and merges the events of a watch, in JSON or protobuf, without knowing their kind. Pure;
// accepts any bytes.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::operators {

struct Identity {
  std::string name, uid;
  uint64_t revision = 0;
};
// Reads the metadata of an object in either format. Missing parts stay empty.
Identity identity_of(std::string_view object);

// Removes the complete events from the beginning of `stream`, and returns them with their framing.
std::vector<std::string> take_events(std::string& stream, bool protobuf);

// Returns what a client would learn from listing again: at most one event for each object, at the
// position of its last one. Objects that came and went have none.
std::vector<std::string> merge_events(const std::vector<std::string>& events, bool protobuf);

}  // namespace shoal::operators
