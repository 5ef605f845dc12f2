// Creates the recovery key, and seals and opens its private half.

#include "node/operations/backup/job/recovery_key.hpp"

#include "actors/cluster/keys/envelope.hpp"
#include "actors/cluster/keys/rotation.hpp"
#include "schema/base/base64.hpp"
#include "storage/objects/sealing/sealing.hpp"

namespace shoal::backup {
namespace {

Result<tls::PrivateKey> wrapping_key(std::string_view data_key) {
  return tls::PrivateKey::derive(data_key, "envelope of the recovery key");
}

Status damaged_key() {
  return {Code::invalid, std::string("the Secret ") + key_secret +
                             " is damaged; replace it with `shoal backup key --new`"};
}

}  // namespace

Result<Entries> new_recovery_key(const DataKeys& data_keys) {
  SHOAL_ASSIGN(const auto key, tls::PrivateKey::generate());
  SHOAL_ASSIGN(const auto wrapping, wrapping_key(data_keys.front()));
  SHOAL_ASSIGN(const auto sealed, keys::seal_envelope(wrapping.public_key(), key.to_pem()));

  return Entries{{public_key_entry, key.public_key().to_pem()},
                 {sealed_key_entry, encode_base64(sealed)},
                 {keys::needed_key_entry, std::to_string(objects::data_key_id(data_keys.front()))}};
}

Result<tls::PublicKey> public_half(const Entries& key) {
  const std::string* pem = key.get(public_key_entry);
  auto half = tls::PublicKey::from_pem(pem ? *pem : "");
  if (!half.ok()) return damaged_key();
  return half;
}

Result<tls::PrivateKey> private_half(const Entries& key, const DataKeys& data_keys) {
  SHOAL_ASSIGN(const auto expected, public_half(key));

  const std::string* text = key.get(sealed_key_entry);
  if (!text)
    return Status(Code::gone, "the cluster has only the public half of your own recovery key");
  const auto sealed = decode_base64(*text);
  if (!sealed.ok()) return damaged_key();

  // The envelope was sealed for the data key that was the newest at that time.
  for (const auto& data_key : data_keys) {
    SHOAL_ASSIGN(const auto wrapping, wrapping_key(data_key));
    const auto pem = keys::open_envelope(wrapping, *sealed);
    if (!pem.ok()) continue;
    auto half = tls::PrivateKey::from_pem(*pem);
    if (half.ok() && half->public_key() == expected) return half;
  }
  return damaged_key();
}

}  // namespace shoal::backup
