#pragma once
// The recovery key that a cluster creates for itself. Its private half is stored in an envelope for
// a key that only nodes can derive, so a user who may read Secrets cannot open backups.
// `data_key` is cluster::Secrets::data_key, which no rotation changes.

#include "actors/backup/rules/settings.hpp"
#include "actors/net/tls/key.hpp"

namespace shoal::backup {

// Returns the entries of key_secret with a new key.
Result<Entries> new_recovery_key(std::string_view data_key);

// The error is `invalid`, and says how to replace the key.
Result<tls::PublicKey> public_half(const Entries& key);
// Also returns `gone` if the key is the user's own.
Result<tls::PrivateKey> private_half(const Entries& key, std::string_view data_key);

}  // namespace shoal::backup
