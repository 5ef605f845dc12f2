#include "actors/cluster/keys/key_set.hpp"

#include "actors/cluster/keys/keys.capnp.hpp"
#include "schema/codec/mail/mail.hpp"
#include "storage/objects/sealing/sealing.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::keys {

std::shared_ptr<const objects::Keyring> KeySet::keyring(size_t index) const {
  auto ordered = data_keys;
  std::swap(ordered.at(0), ordered.at(index));
  return *objects::make_keyring(ordered);
}

std::string KeySet::trusted_pem() const {
  std::string pem;
  for (const auto& authority : authorities) pem += authority.certificate_pem;
  return pem;
}

Status check_complete(const KeySet& keys) {
  SHOAL_TRY(objects::make_keyring(keys.data_keys));
  if (keys.active >= keys.data_keys.size() || keys.signer >= keys.authorities.size() ||
      keys.token_keys.size() != keys.authorities.size())
    return {Code::bad_request, "a key is missing"};
  return {};
}

std::string encode(const KeySet& keys) {
  return std::string(mail::encode(keys).bytes.view());
}

Result<KeySet> decode_key_set(std::string_view bytes) {
  return mail::decode<KeySet>(Bytes::copy(bytes));
}

KeyRecordFields to_fields(const KeyRecord& record) {
  return {record.generation, record.sealed, record.envelopes};
}

Status from_fields(KeyRecordFields fields, KeyRecord& record) {
  record = {fields.generation, std::move(fields.sealed), std::move(fields.envelopes)};
  return {};
}

Bytes encode(const KeyRecord& record) {
  // The encoder knows the size of the fields in advance, so it writes one segment.
  return mail::encode(to_fields(record)).bytes;
}

KeyRecord record_of(const store::Snapshot& state) {
  const auto object = state.get(record_key);
  if (!object) return {};
  auto record = mail::decode<KeyRecord>(store::body_of(*object));
  return record.ok() ? std::move(*record) : KeyRecord{.unreadable = true};
}

}  // namespace shoal::keys
