#pragma once
// Authority is a certificate authority (CA) of the cluster. It creates its own certificate (P-256,
// valid for 10 years), issues server and client certificates (valid for 24 hours by default), and
// signs certificate signing requests. The time is an argument; keys and serial numbers are random.
// Immutable, thread safe.

#include <string>
#include <string_view>
#include <vector>

#include "actors/net/tls/certificate.hpp"
#include "actors/net/tls/key.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::tls {

constexpr Duration authority_life = std::chrono::hours(24 * 3652);
constexpr Duration leaf_life = std::chrono::hours(24);
// An authority is rarely replaced, so it must be valid even if the clock of the node that created
// it was ahead.
constexpr Duration authority_backdate = std::chrono::hours(24 * 365);

struct ServerNames {
  std::vector<std::string> dns;
  std::vector<std::string> ips;  // textual IPv4 or IPv6
  std::vector<std::string> emails = {}, uris = {};
};

struct LeafRequest {
  std::string common_name;                 // the user
  std::vector<std::string> organizations;  // the groups
  ServerNames names;                       // subjectAltName, may be empty
  bool server = false;                     // extendedKeyUsage serverAuth
  bool client = false;                     // extendedKeyUsage clientAuth
  Duration life = leaf_life;
};

// The content of a PEM certificate signing request whose own signature was verified.
struct SigningRequest {
  std::string common_name;
  std::vector<std::string> organizations;
  ServerNames names;
  PublicKey public_key;
};
Result<SigningRequest> parse_signing_request(std::string_view pem);
Result<std::string> make_signing_request(const PrivateKey& key, const LeafRequest& request);

// How to answer a certificate signing request. Only the key and the subject come from the request.
struct SigningOrder {
  std::string_view request_pem;
  // The expected subject. A request with another subject is refused, so that the certificate cannot
  // belong to another user than the one that was approved.
  std::string common_name;
  std::vector<std::string> organizations;
  ServerNames names;
  bool digital_signature = false, key_encipherment = false;  // keyUsage
  bool server = false, client = false;                       // extendedKeyUsage
  WallTime not_before{}, not_after{};  // shortened to the validity of the authority
};

class Authority {
 public:
  static Result<Authority> create(std::string_view common_name, WallTime now);
  static Result<Authority> create(std::string_view common_name, PrivateKey key, WallTime now);
  static Result<Authority> from_pem(std::string_view certificate_pem, std::string_view key_pem);

  const Certificate& certificate() const { return certificate_; }
  const PrivateKey& key() const { return key_; }
  std::string pin() const { return certificate_.pin(); }

  // Issues a certificate for a key that the caller owns. Returns its PEM.
  Result<std::string> sign(const LeafRequest& request, const PublicKey& key, WallTime now) const;
  // Returns the PEM. Code::bad_request: the request is malformed, or differs from the order.
  Result<std::string> sign_request(const SigningOrder& order) const;
  // Issues a certificate with a new key.
  Result<KeyPair> issue(const LeafRequest& request, WallTime now) const;
  Result<KeyPair> issue_server(std::string_view common_name, ServerNames names, WallTime now,
                               Duration life = leaf_life) const;
  Result<KeyPair> issue_client(std::string_view user, std::vector<std::string> groups, WallTime now,
                               Duration life = leaf_life) const;

 private:
  Authority(Certificate certificate, PrivateKey key)
      : certificate_(std::move(certificate)), key_(std::move(key)) {}
  Certificate certificate_;
  PrivateKey key_;
};

}  // namespace shoal::tls
