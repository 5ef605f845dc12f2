#pragma once
// Plans the steps of a rotation as transactions (docs/how-to/key-rotation.md). The functions depend
// only on their arguments, except that new keys are random. `keys` must be at least as new as
// `state`. Preconditions refuse a transaction that was planned on an outdated state. A transaction
// without writes means that there is nothing to do.

#include "actors/cluster/keys/key_rotation.capnp.hpp"
#include "actors/cluster/keys/key_set.hpp"
#include "storage/log/transaction.hpp"

namespace shoal::keys {

inline constexpr std::string_view secrets_prefix = "/secrets/";
// An entry of the Secret that holds the recovery key. Its value is the decimal id of the data key
// that the recovery key is sealed for. No rotation drops that data key.
inline constexpr const char* needed_key_entry = "data-key-id";

// `step` is "data-key", "ca start", "ca switch", "ca finish" or "all". Returns conflict if the step
// is not possible now; the message says what to do.
Result<log::Transaction> plan_step(const store::Snapshot& state, const KeySet& keys,
                                   std::string_view step, WallTime now);

// Stores the public key (DER) of a member, so that it can get new keys while it is down.
log::Transaction plan_publication(const store::Snapshot& state, const NodeName& node,
                                  const std::string& public_key);
// Deletes the public keys of removed members.
log::Transaction plan_cleanup(const store::Snapshot& state);

// Adds missing envelopes. When every member has one, activates the newest data key.
log::Transaction plan_distribution(const store::Snapshot& state, const KeySet& keys);

// Encrypts some Secrets with the active data key, beginning after the object key `after`.
inline constexpr size_t batch_secrets_max = 64;
inline constexpr size_t batch_bytes_max = 1u << 20;  // exceeded by at most one Secret
log::Transaction plan_encryption(const store::Snapshot& state, const KeySet& keys,
                                 std::string_view after);

RotationStatus rotation_status(const store::Snapshot& state, const KeySet& keys);

}  // namespace shoal::keys
