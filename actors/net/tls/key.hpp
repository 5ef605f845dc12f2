#pragma once
// PrivateKey and PublicKey are used for nodes, certificate authorities and the signing of service
// account tokens. This program creates only P-256 keys, but it also reads RSA keys and other
// curves. Copies share the immutable OpenSSL key; thread safe. After a move, the source may only be
// assigned or destroyed.

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "schema/base/result.hpp"

namespace shoal::tls {

enum class Hash : uint8_t { sha256, sha384, sha512 };

class PublicKey {
 public:
  static Result<PublicKey> from_pem(std::string_view pem);
  static Result<PublicKey> from_der(std::string_view spki_der);
  std::string to_pem() const;
  std::string to_der() const;  // SubjectPublicKeyInfo
  // "sha256:" and 64 hex digits: the hash of the SubjectPublicKeyInfo. Join tokens and other nodes
  // use it to identify the key.
  std::string pin() const;
  // Verifies an ECDSA signature in DER format, or an RSA signature (PKCS #1 v1.5). Returns false if
  // it does not match or is malformed.
  bool verify(std::string_view message, std::string_view signature, Hash hash = Hash::sha256) const;
  bool operator==(const PublicKey& other) const { return to_der() == other.to_der(); }
  struct Impl;  // wraps EVP_PKEY*; defined for this folder's sources only
  explicit PublicKey(std::shared_ptr<const Impl> impl) : impl_(std::move(impl)) {}
  const Impl& impl() const { return *impl_; }

 private:
  std::shared_ptr<const Impl> impl_;
};

class PrivateKey {
 public:
  static Result<PrivateKey> generate();  // P-256
  // A P-256 key that depends only on the arguments. `secret` must have at least 32 random bytes.
  static Result<PrivateKey> derive(std::string_view secret, std::string_view purpose);
  static Result<PrivateKey> from_pem(std::string_view pem);
  std::string to_pem() const;  // PKCS#8, unencrypted: never log it
  PublicKey public_key() const;
  // Returns a signature in the format that PublicKey::verify expects.
  Result<std::string> sign(std::string_view message, Hash hash = Hash::sha256) const;
  using Impl = PublicKey::Impl;
  explicit PrivateKey(std::shared_ptr<const Impl> impl) : impl_(std::move(impl)) {}
  const Impl& impl() const { return *impl_; }

 private:
  std::shared_ptr<const Impl> impl_;
};

}  // namespace shoal::tls
