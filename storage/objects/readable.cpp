#include "storage/objects/readable.hpp"

#include "storage/objects/key.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::objects {

bool is_unreadable(const View& view, const std::string& key) {
  const KeyParts parts = split_key(key);
  const Status status = read_leniently([&] {
    if (const auto kind = view.find_stored_kind(parts.group, parts.plural))
      view.get(*kind, parts.namespace_, parts.name);
  });
  return !status.ok();
}

Status read_leniently(const std::function<void()>& read) {
  Status status;
  {
    const ReadCheck reads;
    read();
    status = reads.status();
  }
  ReadCheck::note_handled(status);
  return status;
}

}  // namespace shoal::objects
