#include "actors/cluster/recovery/backup_keys.hpp"

#include <filesystem>

#include "actors/cluster/keys/envelope.hpp"
#include "actors/cluster/keys/node_keys.hpp"
#include "actors/cluster/keys/rotation.hpp"
#include "actors/net/tls/pem_file.hpp"
#include "schema/base/files.hpp"
#include "schema/base/sha256.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::cluster {
namespace {

// Sealed keys are the id of the recovery key, the fingerprint, and the envelope.
constexpr size_t key_id_length = 16;
constexpr size_t fingerprint_length = 64;

// A hash of the keys with which the cluster was founded. All nodes keep them.
std::string fingerprint_of(const Secrets& secrets) {
  return sha256_hex(secrets.cluster + secrets.ca_certificate_pem + secrets.ca_key_pem +
                    secrets.service_account_key_pem + secrets.data_key);
}

// Only the generation and the data keys of the result are meant to be used.
Result<keys::KeySet> data_keys_of(const Secrets& secrets) {
  if (secrets.rotated_keys.empty()) return keys::KeySet{.data_keys = {secrets.data_key}};
  auto rotated = keys::decode_key_set(secrets.rotated_keys);
  if (rotated.ok()) return rotated;
  return Status(Code::bad_request, "identity/keys is damaged; copy it from another node");
}

Status no_recovery_key(const std::string& file) {
  return {Code::invalid, file + " is not a recovery key; `shoal snapshot new-key` creates one"};
}

}  // namespace

Result<tls::PrivateKey> make_recovery_key(const std::string& file) {
  std::error_code error;
  if (std::filesystem::exists(file, error)) return Status(Code::conflict, file + " already exists");
  SHOAL_ASSIGN(auto key, tls::PrivateKey::generate());
  SHOAL_TRY(write_private_file(file, key.to_pem()));
  return key;
}

Result<tls::PrivateKey> read_recovery_key(const std::string& file) {
  SHOAL_ASSIGN(const auto pem, tls::read_private_file(file, tls::Readers::everybody));
  if (auto key = tls::PrivateKey::from_pem(pem); key.ok()) return key;
  if (!tls::PublicKey::from_pem(pem).ok()) return no_recovery_key(file);
  return Status(Code::invalid, file + " is only the public half of the recovery key");
}

Result<tls::PublicKey> read_public_recovery_key(const std::string& file) {
  SHOAL_ASSIGN(const auto pem, tls::read_private_file(file, tls::Readers::everybody));
  const auto whole = tls::PrivateKey::from_pem(pem);
  auto key = whole.ok() ? whole->public_key() : tls::PublicKey::from_pem(pem);
  // Envelopes work only with keys of one curve.
  if (!key.ok() || !keys::seal_envelope(*key, "").ok()) return no_recovery_key(file);
  return key;
}

std::string recovery_key_id(const tls::PublicKey& key) {
  return sha256_hex(key.to_der()).substr(0, key_id_length);
}

std::string recovery_key_id(const archive::Summary& backup) {
  auto id = backup.sealed_keys.substr(0, key_id_length);
  std::erase_if(id, [](unsigned char c) { return !std::isxdigit(c); });  // it is printed
  return id;
}

archive::SealKeys seal_keys(Secrets secrets, tls::PublicKey recovery_key) {
  return [=](const std::string& digest) -> Result<std::string> {
    SHOAL_ASSIGN(const auto envelope,
                 keys::seal_envelope(recovery_key, digest + std::string(encode(secrets).view())));
    return recovery_key_id(recovery_key) + fingerprint_of(secrets) + envelope;
  };
}

Result<Secrets> open_keys(const archive::Summary& backup, const tls::PrivateKey& recovery_key) {
  if (const auto given = recovery_key_id(recovery_key.public_key());
      given != recovery_key_id(backup))
    return Status(Code::forbidden, "the backup needs the recovery key " + recovery_key_id(backup) +
                                       ", but the given one is " + given);
  const std::string_view sealed = backup.sealed_keys;
  const auto envelope = sealed.substr(std::min(sealed.size(), key_id_length + fingerprint_length));
  const auto opened = keys::open_envelope(recovery_key, envelope);
  if (!opened.ok() || !opened->starts_with(backup.digest))
    return Status(Code::bad_request, "the backup was changed after it was saved");
  return decode_secrets(Bytes::copy(opened->substr(backup.digest.size())));
}

bool are_keys_of(const Secrets& secrets, const archive::Summary& backup) {
  const std::string_view sealed = backup.sealed_keys;
  return sealed.substr(std::min(sealed.size(), key_id_length)).starts_with(fingerprint_of(secrets));
}

Result<Secrets> newest_secrets(Secrets secrets, const link::NodeKey& node_key,
                               const store::Snapshot& state) {
  SHOAL_ASSIGN(const auto known, data_keys_of(secrets));
  SHOAL_ASSIGN(auto own, tls::PrivateKey::from_pem(node_key.private_pem));
  const auto newest = keys::NodeKeys(known, std::move(own), [&] { return state; }).current();
  if (newest->generation > 0) secrets.rotated_keys = keys::encode(*newest);
  return secrets;
}

Result<KeyCheck> check_keys(const Secrets& secrets, const store::Snapshot& state) {
  SHOAL_ASSIGN(const auto known, data_keys_of(secrets));
  const auto keyring = known.keyring(0);
  KeyCheck check{.outdated = keys::record_of(state).generation > known.generation};
  state.scan(keys::secrets_prefix, "", [&](const store::ObjectPtr& secret) {
    if (store::encoding_of(*secret) == log::Encoding::encrypted &&
        !keyring->open(secret->key, store::body_of(*secret).view()).ok() && ++check.unreadable == 1)
      check.first_unreadable =
          std::string_view(secret->key).substr(std::string_view(keys::secrets_prefix).size());
    return true;
  });
  return check;
}

}  // namespace shoal::cluster
