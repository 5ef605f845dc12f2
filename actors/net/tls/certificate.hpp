#pragma once
// Certificate is a parsed X.509 certificate. Immutable, cheap to copy, thread safe. Parsing accepts
// any input and returns bad_request if it is malformed. Only verified_by() checks whether a
// certificate can be trusted.

#include <memory>
#include <string>
#include <string_view>

#include "actors/net/tls/identity.hpp"
#include "actors/net/tls/key.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::tls {

// A leaf certificate becomes valid this long before it is issued, so that machines with slow clocks
// accept it.
constexpr Duration backdate = std::chrono::hours(24);

class Certificate {
 public:
  static Result<Certificate> from_pem(std::string_view pem);  // the first certificate of the text
  static Result<Certificate> from_der(std::string_view der);
  std::string to_pem() const;
  std::string to_der() const;
  Identity identity() const;
  WallTime not_before() const;
  WallTime not_after() const;
  PublicKey public_key() const;
  std::string pin() const { return public_key().pin(); }
  std::string fingerprint() const;  // SHA-256 of the DER, in hexadecimal
  // Checks that this CA signed the certificate, and that it is valid at `now` for a TLS client or
  // server.
  enum class Use { client, server };
  Status verified_by(const Certificate& authority, Use use, WallTime now) const;
  // True when a leaf that was issued by an Authority has to be replaced: two thirds of its life are
  // over, or the wall clock was set back far behind the time at which it was issued.
  bool due_for_rotation(WallTime now) const;

  struct Impl;  // wraps X509*
  explicit Certificate(std::shared_ptr<const Impl> impl) : impl_(std::move(impl)) {}
  const Impl& impl() const { return *impl_; }

 private:
  std::shared_ptr<const Impl> impl_;
};

// Returns the fingerprints of all certificates in a text, up to the first malformed one.
std::vector<std::string> fingerprints_in(std::string_view pem);

// A certificate with its private key, as a server or client uses it. certificate_pem may include
// intermediate certificates.
struct KeyPair {
  std::string certificate_pem;
  std::string key_pem;
};

}  // namespace shoal::tls
