#include "actors/cluster/keys/envelope.hpp"

#include <openssl/evp.h>

#include "actors/net/tls/openssl_types.hpp"
#include "schema/base/sha256.hpp"
#include "storage/objects/sealing/sealing.hpp"

namespace shoal::keys {
namespace {

Result<std::shared_ptr<const objects::Keyring>> agree(const tls::PrivateKey& own,
                                                      const tls::PublicKey& other) {
  const tls::KeyContextPtr context(EVP_PKEY_CTX_new(own.impl().key.get(), nullptr));
  std::string shared(objects::data_key_bytes, '\0');
  size_t size = shared.size();
  if (!context || EVP_PKEY_derive_init(context.get()) != 1 ||
      EVP_PKEY_derive_set_peer(context.get(), other.impl().key.get()) != 1 ||
      EVP_PKEY_derive(context.get(), reinterpret_cast<uint8_t*>(shared.data()), &size) != 1)
    return tls::openssl_error(Code::bad_request, "key agreement");
  shared.resize(size);
  return objects::make_keyring({shared});
}

}  // namespace

Result<std::string> seal_envelope(const tls::PublicKey& receiver, std::string_view secret) {
  SHOAL_ASSIGN(const auto once, tls::PrivateKey::generate());
  SHOAL_ASSIGN(const auto keyring, agree(once, receiver));
  const std::string sender = once.public_key().to_der();
  const Bytes sealed = keyring->seal(sender + receiver.to_der(), secret);
  return static_cast<char>(sender.size()) + sender + std::string(sealed.view());
}

Result<std::string> open_envelope(const tls::PrivateKey& receiver, std::string_view envelope) {
  if (envelope.empty()) return Status(Code::bad_request, "the envelope is empty");
  const std::string sender(envelope.substr(1, static_cast<uint8_t>(envelope[0])));
  SHOAL_ASSIGN(const auto sender_key, tls::PublicKey::from_der(sender));
  SHOAL_ASSIGN(const auto keyring, agree(receiver, sender_key));
  return keyring->open(sender + receiver.public_key().to_der(), envelope.substr(1 + sender.size()));
}

std::string pin_of(std::string_view public_key) {
  const auto digest = sha256(public_key);
  return {digest.begin(), digest.end()};
}

}  // namespace shoal::keys
