#include "actors/cluster/keys/node_keys.hpp"

#include <algorithm>

#include "actors/cluster/keys/envelope.hpp"
#include "storage/objects/sealing/sealing.hpp"

namespace shoal::keys {

NodeKeys::Known::Known(KeySet set)
    : keys(std::make_shared<const KeySet>(std::move(set))), keyring(keys->keyring(keys->active)) {}

NodeKeys::NodeKeys(KeySet known, tls::PrivateKey node_key, std::function<store::Snapshot()> state)
    : node_key_(std::move(node_key)),
      public_key_(node_key_.public_key().to_der()),
      state_(std::move(state)),
      known_(std::move(known)) {}

// A node without an envelope may have received the newest data key when it joined.
Result<KeySet> NodeKeys::unlock(const KeyRecord& record) const {
  auto keyring = known_.keyring;
  if (const auto own = record.envelopes.find(pin_of(public_key_)); own != record.envelopes.end()) {
    SHOAL_ASSIGN(const auto data_key, open_envelope(node_key_, own->second));
    SHOAL_ASSIGN(keyring, objects::make_keyring({data_key}));
  }
  SHOAL_ASSIGN(const auto bytes, keyring->open(record_key, record.sealed));
  return decode_key_set(bytes);
}

NodeKeys::Known NodeKeys::refreshed() const {
  Lock lock(mutex_);
  const auto state = state_();
  const auto object = state.get(record_key);
  if (!object || seen_ == object->revision) return known_;
  seen_ = object->revision;
  auto stored = unlock(record_of(state));
  if (!stored.ok()) return known_;
  if (stored->generation > known_.keys->generation) return known_ = Known(std::move(*stored));
  // After several restores, an older generation can have data keys that this node has never seen.
  KeySet own = *known_.keys;
  for (const auto& key : stored->data_keys)
    if (!std::ranges::count(own.data_keys, key)) own.data_keys.push_back(key);
  return known_ = Known(std::move(own));
}

Bytes NodeKeys::seal(std::string_view object_key, std::string_view text) const {
  return refreshed().keyring->seal(object_key, text);
}

Result<std::string> NodeKeys::open(std::string_view object_key, std::string_view sealed) const {
  return refreshed().keyring->open(object_key, sealed);
}

}  // namespace shoal::keys
