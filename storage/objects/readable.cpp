#include "storage/objects/readable.hpp"

#include "storage/objects/key.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::objects {
namespace {

Status try_to_read(const View& view, const std::string& key) {
  const ReadCheck reads;
  const KeyParts parts = split_key(key);
  if (const auto kind = view.find_stored_kind(parts.group, parts.plural))
    view.get(*kind, parts.namespace_, parts.name);
  return reads.status();
}

}  // namespace

bool is_unreadable(const View& view, const std::string& key) {
  const Status status = try_to_read(view, key);
  ReadCheck::note_handled(status);
  return !status.ok();
}

}  // namespace shoal::objects
