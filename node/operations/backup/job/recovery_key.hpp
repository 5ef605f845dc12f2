#pragma once
// The recovery key that a cluster creates for itself. Its private half is stored encrypted with a
// key that only nodes can derive, so a user who may read Secrets cannot open backups. That key
// comes from the newest data key, so a node that has left before a rotation cannot open a recovery
// key that was created after it.

#include "actors/cluster/backup/rules/settings.hpp"
#include "actors/net/tls/key.hpp"

namespace shoal::backup {

// All data keys of the cluster, the newest first. Never empty.
using DataKeys = std::vector<std::string>;

// Returns the entries of key_secret with a new key.
Result<Entries> new_recovery_key(const DataKeys& data_keys);

// The error is `invalid`, and says how to replace the key.
Result<tls::PublicKey> public_half(const Entries& key);
// Fails like public_half(), and with `gone` if the user has supplied the key.
Result<tls::PrivateKey> private_half(const Entries& key, const DataKeys& data_keys);

}  // namespace shoal::backup
