#pragma once
// The warning for a valid object that will not work. `shoal check` parses it, so its form must not
// change (docs/compatibility.md). Pure.

#include <string>

namespace shoal {

// A change of the object removes the obstacle.
inline constexpr const char* fails_as_written = "will not work as written";
// The cluster needs something more, such as a driver or a pool of addresses.
inline constexpr const char* fails_in_this_cluster = "will not work in this cluster";

struct Obstacle {
  const char* verdict;  // one of the two above
  std::string field;    // "spec.storageClassName", "metadata.annotations[KEY]"
  std::string problem;  // one sentence that begins in lower case, without a period
  std::string remedy;   // an imperative that begins in upper case, without a period

  std::string warning() const {
    return verdict + (": " + field) + ": " + problem + ". " + remedy + ".";
  }
};

}  // namespace shoal
