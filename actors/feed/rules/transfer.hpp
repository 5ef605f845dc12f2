#pragma once
// Transfer is one batch for a worker, which is sent in parts of limited size. Pure.

#include <deque>

#include "actors/cluster/feed/feed.capnp.hpp"
#include "storage/objects/keyring.hpp"
#include "storage/store/object.hpp"

namespace shoal::feed {

inline constexpr size_t part_bytes_max = 512u << 10;  // exceeded by at most one object

struct Transfer {
  std::deque<store::ObjectPtr> objects;
  std::deque<std::string> removed;
  BatchEnd end;

  // Removes the next part, and decrypts its Secrets with `keys`, which may be null. The transfer is
  // finished when a part has an `end`.
  Part take_part(const objects::Keyring* keys);
};

}  // namespace shoal::feed
