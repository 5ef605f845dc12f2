#pragma once
// The objects of the store. An Object is immutable and shared: reads, lists, watch events, the
// cache of decoded objects and snapshots all point to the same one.

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "schema/base/bytes.hpp"
#include "schema/base/ids.hpp"
#include "storage/log/object_header.hpp"

namespace shoal::store {

struct Object {
  std::string key;  // group/resource/namespace/name, or group/resource/name
  Uid uid;
  Revision revision;  // metadata.resourceVersion: the revision of the last write
  Revision created;   // the revision of the write that created the object
  uint32_t flags = 0;
  std::vector<log::IndexKey> indexes;
  // The body is a Cap'n Proto message without resourceVersion, which is `revision`. It may be held
  // as a delta, so that only the functions of object_body.hpp read it.
  log::Encoding raw_encoding = log::Encoding::plain;
  Bytes raw_body;
};
using ObjectPtr = std::shared_ptr<const Object>;

// A change of one key. `before` is null if the object was created, `after` if it was deleted.
struct Change {
  Revision revision;  // the resourceVersion of the watch event, also for a deletion
  ObjectPtr before;
  ObjectPtr after;
  const std::string& key() const { return after ? after->key : before->key; }
};

}  // namespace shoal::store
