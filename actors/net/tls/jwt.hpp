#pragma once
// JSON Web Tokens and JSON Web Keys, for service accounts. The algorithm follows from the key:
// RS256 for RSA, and ES256, ES384 or ES512 for the curves P-256, P-384 and P-521. The claims are
// JSON text that this file does not interpret: authentication decides who may use a token and until
// when.

#include <string>
#include <string_view>
#include <vector>

#include "actors/net/tls/key.hpp"
#include "schema/base/result.hpp"

namespace shoal::tls {

constexpr size_t token_bytes_max = 16 * 1024;

// Returns a stable key id, the `kid` of tokens: the base64url of the SHA-256 hash of the public
// key, as in Kubernetes.
std::string key_id(const PublicKey& key);

// Returns the algorithm of tokens that are signed with this key. Returns Code::invalid if there is
// none.
Result<std::string> jwt_algorithm(const PublicKey& key);

// Returns the compact serialization. `claims_json` is signed unchanged.
Result<std::string> sign_jwt(const PrivateKey& key, std::string_view claims_json);

// The same with any header. Its `alg` must be jwt_algorithm().
Result<std::string> sign_jws(const PrivateKey& key, std::string_view header_json,
                             std::string_view payload);

struct VerificationKey {
  explicit VerificationKey(PublicKey public_key)
      : id(key_id(public_key)), key(std::move(public_key)) {}
  std::string id;
  PublicKey key;
};
// Returns the claims if one of the keys signed the token, otherwise unauthorized. If the token
// names a key, only that key is tried. The caller must check dates and audiences.
Result<std::string> verify_jwt(const std::vector<VerificationKey>& keys, std::string_view token);

// Returns the claims without checking the signature, or an empty string if the text is not a token.
// They may only be used to decide who can check the token.
std::string unverified_claims(std::string_view token);

// Returns the key as a JSON Web Key, for relying parties that verify tokens.
Result<std::string> json_web_key(const PublicKey& key);

// Reads a JSON Web Key Set. Skips keys that cannot verify tokens. Returns Code::invalid if there is
// none.
Result<std::vector<VerificationKey>> read_key_set(std::string_view json);

// Reads all keys of a PEM text: public keys, and those of certificates and private keys. Other
// blocks are skipped. Returns Code::invalid if there is none.
Result<std::vector<PublicKey>> read_public_keys(std::string_view pem);

}  // namespace shoal::tls
