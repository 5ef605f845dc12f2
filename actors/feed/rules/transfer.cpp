#include "actors/feed/rules/transfer.hpp"

#include "actors/cluster/feed/receiver.hpp"
#include "actors/feed/rules/visible.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::feed {
namespace {

constexpr size_t sent_overhead_bytes = 128;

SentObject sent_form(const store::Object& object, const objects::Keyring* keys) {
  SentObject sent{object.key, object.uid, object.revision, object.created, object.flags};
  for (const auto& [index, value] : object.indexes)
    if (index == node_index) sent.node = value;
  sent.encoding = uint8_t(store::encoding_of(object));
  sent.body = store::body_of(object);
  if (store::encoding_of(object) != log::Encoding::encrypted || sent.body.empty()) return sent;
  if (!keys) return sent_form(*unreadable_form(object), keys);
  const auto opened = keys->open(object.key, sent.body.view());
  if (!opened.ok()) return sent_form(*unreadable_form(object), keys);
  sent.encoding = uint8_t(log::Encoding::packed);
  sent.body = Bytes::copy(*opened);
  return sent;
}

}  // namespace

Part Transfer::take_part(const objects::Keyring* keys) {
  Part part;
  size_t bytes = 0;
  for (; !removed.empty() && bytes < part_bytes_max; removed.pop_front())
    bytes += sent_overhead_bytes + part.removed.emplace_back(std::move(removed.front())).size();
  for (; !objects.empty() && bytes < part_bytes_max; objects.pop_front()) {
    const SentObject& sent = part.objects.emplace_back(sent_form(*objects.front(), keys));
    bytes += sent_overhead_bytes + sent.key.size() + sent.body.size();
  }
  if (removed.empty() && objects.empty()) part.end = std::move(end);
  return part;
}

}  // namespace shoal::feed
