#pragma once
// Creates the keyring of a cluster. It encrypts with AES-256-GCM and a data key. The object's key
// (group, resource, namespace and name) is authenticated together with the text, so an encrypted
// body cannot be moved to another object. The nonce is computed from the text and the object's key
// with HMAC-SHA-256. Different texts therefore have different nonces. Equal texts of one object
// give equal results, which is the only thing that encrypted bodies reveal.
//
// Format of an encrypted body (docs/internals/formats.md): version u8 = 1, id of the data key u32
// (little-endian), nonce 12 bytes, ciphertext, tag 16 bytes.

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/objects/keyring.hpp"

namespace shoal::objects {

inline constexpr size_t data_key_bytes = 32;

// The first key encrypts, and all keys decrypt. To change the key, add the new one at the front and
// keep the others until nothing encrypted with them is left. Returns bad_request if there is no key
// or if one has the wrong length.
Result<std::shared_ptr<const Keyring>> make_keyring(const std::vector<std::string>& data_keys);

// The id that encrypted bodies contain. It reveals nothing about the key.
uint32_t data_key_id(std::string_view data_key);
// Returns the id of the key that has encrypted a body; nothing if it has another format.
std::optional<uint32_t> sealed_with(std::string_view sealed);

}  // namespace shoal::objects
