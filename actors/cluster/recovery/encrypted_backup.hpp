#pragma once
// Encrypts a whole backup for its recovery key, before it is uploaded (docs/internals/formats.md).
// A random key is in an envelope for the recovery key. It encrypts the file in pieces with
// AES-256-GCM. As in the STREAM construction, each piece authenticates its number and whether it is
// the last one, so no piece can be changed, moved or left out. The functions block on the disk, and
// keep one piece in memory.

#include <functional>
#include <string>

#include "actors/net/tls/key.hpp"

namespace shoal::cluster {

inline constexpr size_t encrypted_piece_bytes = 1u << 20;  // before encryption

// Returns the piece of the encrypted file with this number, counted from 0, or "" after the last
// one. It returns the same bytes for a number each time. Not thread safe.
using EncryptedPieces = std::function<Result<std::string>(uint64_t number)>;

// Verifies the file first. Returns conflict if its keys are sealed for another recovery key,
// because a restore would then need both keys.
[[nodiscard]] Result<EncryptedPieces> encrypt_backup(const std::string& file,
                                                     const tls::PublicKey& recovery_key);

bool is_encrypted_backup(const std::string& file);
// Overwrites `output`, which is incomplete after an error. Returns forbidden if the key is null or
// another one, bad_request if the file is damaged, and internal if `output` cannot be written.
[[nodiscard]] Status decrypt_backup(const std::string& file, const tls::PrivateKey* recovery_key,
                                    const std::string& output);

}  // namespace shoal::cluster
