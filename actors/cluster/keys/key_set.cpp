#include "actors/cluster/keys/key_set.hpp"

#include "actors/cluster/keys/message_io.hpp"
#include "schema/messages/keys.capnp.h"
#include "storage/objects/sealing/sealing.hpp"
#include "storage/store/held_body.hpp"

namespace shoal::keys {

namespace io = cluster::io;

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

std::string encode(const KeySet& keys) {
  capnp::MallocMessageBuilder message;
  auto out = message.initRoot<stored::KeySet>();
  out.setGeneration(keys.generation);
  out.setActive(keys.active);
  out.setSigner(keys.signer);
  auto data_keys = out.initDataKeys(keys.data_keys.size());
  for (unsigned i = 0; i < data_keys.size(); ++i) data_keys.set(i, io::data(keys.data_keys[i]));
  auto authorities = out.initAuthorities(keys.authorities.size());
  for (unsigned i = 0; i < authorities.size(); ++i) {
    authorities[i].setCertificate(keys.authorities[i].certificate_pem);
    authorities[i].setKey(keys.authorities[i].key_pem);
  }
  auto token_keys = out.initTokenKeys(keys.token_keys.size());
  for (unsigned i = 0; i < token_keys.size(); ++i) token_keys.set(i, keys.token_keys[i]);
  return std::string(io::flat(message).view());
}

Result<KeySet> decode_key_set(std::string_view bytes) {
  return io::read<stored::KeySet>(bytes, [](stored::KeySet::Reader in) -> Result<KeySet> {
    KeySet keys{
        .generation = in.getGeneration(), .active = in.getActive(), .signer = in.getSigner()};
    for (const auto key : in.getDataKeys()) keys.data_keys.emplace_back(io::view(key));
    for (const auto one : in.getAuthorities())
      keys.authorities.push_back({io::text(one.getCertificate()), io::text(one.getKey())});
    for (const auto key : in.getTokenKeys()) keys.token_keys.push_back(io::text(key));
    SHOAL_TRY(objects::make_keyring(keys.data_keys));
    if (keys.active >= keys.data_keys.size() || keys.signer >= keys.authorities.size() ||
        keys.token_keys.size() != keys.authorities.size())
      return Status(Code::bad_request, "a key is missing");
    return keys;
  });
}

Bytes encode(const KeyRecord& record) {
  capnp::MallocMessageBuilder message;
  auto out = message.initRoot<stored::KeyRecord>();
  out.setGeneration(record.generation);
  out.setSealed(io::data(record.sealed));
  auto envelopes = out.initEnvelopes(record.envelopes.size());
  unsigned i = 0;
  for (const auto& [pin, content] : record.envelopes) {
    envelopes[i].setPin(io::data(pin));
    envelopes[i++].setContent(io::data(content));
  }
  return io::flat(message);
}

KeyRecord record_of(const store::Snapshot& state) {
  const auto object = state.get(record_key);
  if (!object) return {};
  const auto read = [](stored::KeyRecord::Reader in) -> Result<KeyRecord> {
    KeyRecord record{in.getGeneration(), std::string(io::view(in.getSealed()))};
    for (const auto one : in.getEnvelopes())
      record.envelopes.emplace(io::view(one.getPin()), io::view(one.getContent()));
    return record;
  };
  auto record = io::read<stored::KeyRecord>(store::body_of(*object).view(), read);
  return record.ok() ? std::move(*record) : KeyRecord{.unreadable = true};
}

}  // namespace shoal::keys
