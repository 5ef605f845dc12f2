#pragma once
// The keys of a cluster in a backup (docs/internals/formats.md). They are sealed for a *recovery
// key*, a P-256 key that the administrator keeps away from the cluster and from its backups. Saving
// needs only the public half, so a machine that makes backups cannot open them. The seal also
// covers the digest of the state: the recovery key reveals any change of the file. Secrets are
// never logged.

#include <string>

#include "actors/cluster/identity/identity.hpp"
#include "actors/net/tls/key.hpp"
#include "storage/archive/archive.hpp"

namespace shoal::cluster {

// Creates a key in `file`, with mode 0600. Returns conflict if the file exists.
[[nodiscard]] Result<tls::PrivateKey> make_recovery_key(const std::string& file);
[[nodiscard]] Result<tls::PrivateKey> read_recovery_key(const std::string& file);
// The file may contain either half of the key.
[[nodiscard]] Result<tls::PublicKey> read_public_recovery_key(const std::string& file);

// Eight bytes in hexadecimal, by which people can tell recovery keys apart.
std::string recovery_key_id(const tls::PublicKey& key);
std::string recovery_key_id(const archive::Summary& backup);

archive::SealKeys seal_keys(Secrets secrets, tls::PublicKey recovery_key);
// Returns forbidden if the backup was sealed for another key, and bad_request if it was changed.
[[nodiscard]] Result<Secrets> open_keys(const archive::Summary& backup,
                                        const tls::PrivateKey& recovery_key);
// Whether these are the keys of the backup's cluster, from before or after any rotation.
bool are_keys_of(const Secrets& secrets, const archive::Summary& backup);

// The files of a node can be older than a rotation in its state. Returns the newer keys then, if
// they were encrypted for `node_key`. Otherwise returns `secrets`.
[[nodiscard]] Result<Secrets> newest_secrets(Secrets secrets, const link::NodeKey& node_key,
                                             const store::Snapshot& state);

struct KeyCheck {
  bool outdated = false;              // the state contains a rotation that the keys do not
  uint64_t unreadable = 0;            // Secrets that the keys do not decrypt
  std::string first_unreadable = {};  // namespace/name
};
[[nodiscard]] Result<KeyCheck> check_keys(const Secrets& secrets, const store::Snapshot& state);

}  // namespace shoal::cluster
