#pragma once
// The keys that a cluster can rotate, and their stored forms (schema/messages/keys.capnp). Decoding
// accepts any bytes. Never log a KeySet.

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/cluster/rules/join_token.hpp"
#include "actors/net/tls/certificate.hpp"
#include "storage/objects/keyring.hpp"
#include "storage/store/snapshot.hpp"

namespace shoal::keys {

inline constexpr std::string_view record_key = cluster::keys_record_key;
// Old data keys are kept for the history of watches, and for old snapshots.
inline constexpr size_t data_keys_max = 1024;

struct KeySet {
  uint64_t generation = 0;                // 0: the keys with which the cluster was created
  std::vector<std::string> data_keys;     // newest first; never empty
  uint32_t active = 0;                    // above 0 until every member can get the newest key
  std::vector<tls::KeyPair> authorities;  // one; during a rotation, the old and the new one
  // Private keys (PEM) for service account tokens. Each is created and removed together with the
  // authority of the same index.
  std::vector<std::string> token_keys;
  uint32_t signer = 0;  // index of the authority and of the token key that sign

  // Encrypts with data_keys[index], and decrypts with all of them.
  std::shared_ptr<const objects::Keyring> keyring(size_t index) const;
  // The certificates of all authorities, as PEM.
  std::string trusted_pem() const;
};
// Returns an error unless all keys that the indexes refer to exist. Decoding calls it.
Status check_complete(const KeySet& keys);
std::string encode(const KeySet& keys);
Result<KeySet> decode_key_set(std::string_view bytes);

struct KeyRecord {
  uint64_t generation = 0;
  std::string sealed;
  std::map<std::string, std::string> envelopes;  // by the pin of a member
  bool unreadable = false;  // it exists, but is malformed; it may contain keys that are in use
};
Bytes encode(const KeyRecord& record);
// Returns an empty record if the keys were never rotated.
KeyRecord record_of(const store::Snapshot& state);

}  // namespace shoal::keys
