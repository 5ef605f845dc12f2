#pragma once
// The maps that lead from a request to its backend. HAProxy has two sets of them. Commands fill the
// set that is not in use and then switch to it, so a request sees all of a change or none. Pure.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace shoal::haproxy {

// Each line has a key, a space and a value. "|" separates the parts of a value.
struct MapTexts {
  std::string addresses;  // IP that is not local: "|" and the end of PORT in the next two
  std::string hosts;      // HOST/PORT: the site, and another one for gRPC if that differs
  std::string suffixes;   // like `hosts`; the first key that ends the request's key wins
  std::string exact;      // SITE/PATH: the number of lines that rank higher, and the target
  std::string prefixes;   // like `exact`; the longest key wins
  std::string groups;     // SITE: the number of its group of lines, if it has one
  std::string targets;    // TARGET: the backend, and the values for a shared one (actions.hpp)
  bool operator==(const MapTexts&) const = default;
};

// Returns lines for the frontend. They read sess.destination, sess.is_local, txn.host and txn.path,
// and set txn.target, txn.rank and txn.group.
std::string lookup_lines();

class Maps {
 public:
  explicit Maps(MapTexts texts = {}) : texts_(std::move(texts)) {}

  // Returns the files for a new process, by name. Call this before replace().
  std::map<std::string, std::string> files() const;
  // Returns whole requests to the runtime API. After a failed one, the rest must not be sent.
  std::vector<std::string> replace(MapTexts texts);

 private:
  MapTexts texts_;
  uint64_t generation_ = 0;  // even ones are in the first set of maps
};

}  // namespace shoal::haproxy
