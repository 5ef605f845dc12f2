#pragma once
// An envelope is a secret that only the owner of one P-256 key can read (ECIES). The sender creates
// a key for this one envelope. The result of ECDH is used like a data key (sealing.hpp), and both
// public keys are authenticated.
//
// Format: the length of the sender's public key (u8), this key (DER), the encrypted secret.

#include <string>

#include "actors/net/tls/key.hpp"

namespace shoal::keys {

Result<std::string> seal_envelope(const tls::PublicKey& receiver, std::string_view secret);
// Accepts any bytes. Returns an error if the envelope is damaged or is for another key.
Result<std::string> open_envelope(const tls::PrivateKey& receiver, std::string_view envelope);

// The pin of a public key in DER, as the record of a member contains it.
std::string pin_of(std::string_view public_key);

}  // namespace shoal::keys
