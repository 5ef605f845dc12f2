#include "actors/cluster/identity/entry_tags.hpp"

#include <utility>

#include "actors/net/tls/token.hpp"
#include "schema/base/sha256.hpp"
#include "storage/store/binary.hpp"

namespace shoal::cluster {

EntryTags::EntryTags(std::string_view secret, ClusterEpoch epoch)
    : key_(hmac_sha256(secret, "shoal: log entries of epoch " + std::to_string(epoch.value))) {}

std::string EntryTags::tag(const raft::Entry& entry, Term previous) const {
  std::string text;
  store::put_int(text, entry.index.value);
  store::put_int(text, entry.term.value);
  store::put_int(text, previous.value);
  store::put_int(text, static_cast<uint8_t>(entry.kind));
  return hmac_sha256(key_, text += entry.data.view());
}

raft::Message EntryTags::add(raft::Message message) const {
  Term previous = message.log_term;
  for (raft::Entry& entry : message.entries)
    entry.data =
        Bytes::copy(tag(entry, std::exchange(previous, entry.term)).insert(0, entry.data.view()));
  return message;
}

std::optional<raft::Message> EntryTags::remove(raft::Message message) const {
  Term previous = message.log_term;
  for (raft::Entry& entry : message.entries) {
    if (entry.data.size() < hmac_bytes) return std::nullopt;
    const Bytes tagged = entry.data;
    const size_t size = tagged.size() - hmac_bytes;
    entry.data = tagged.slice(0, size);
    const std::string expected = tag(entry, std::exchange(previous, entry.term));
    if (!tls::constant_time_equal(tagged.view().substr(size), expected)) return std::nullopt;
  }
  return message;
}

}  // namespace shoal::cluster
