#pragma once
// SharedBases chooses the base for the delta of a new body (object_body.hpp). The previous version
// is often a poor base: a running pod is much more like another running pod of its ReplicaSet than
// like itself before it started. Objects whose names differ only after the last hyphen, and whose
// bodies have about the same size, therefore share a base. It keeps at most 16 MiB of bodies alive.
// The choice affects only the use of memory. Pure; not thread safe.

#include <array>
#include <string_view>

#include "storage/store/object_body.hpp"

namespace shoal::store {

class SharedBases {
 public:
  // Like set_body(). The key of the object must be set.
  void hold(DeltaObject& object, log::Encoding encoding, std::string_view body,
            const Object* similar);

 private:
  struct Group {
    uint64_t hash = 0;
    Bytes base;
  };
  std::array<Group, 1024> groups_;  // by hash; a new group replaces an old one
};

}  // namespace shoal::store
