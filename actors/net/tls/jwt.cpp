#include "actors/net/tls/jwt.hpp"

#include <openssl/bn.h>
#include <openssl/ecdsa.h>
#include <openssl/evp.h>
#include <openssl/sha.h>
#include <simdjson.h>

#include <array>

#include "actors/net/tls/openssl_types.hpp"
#include "schema/base/base64.hpp"

namespace shoal::tls {
namespace {

using SignaturePtr = std::unique_ptr<ECDSA_SIG, Deleter<ECDSA_SIG_free>>;

struct Algorithm {
  std::string_view name;
  std::string_view curve;  // OpenSSL's name; empty: RSA
  Hash hash;
  int number_bytes;  // size of each of the two numbers in an ECDSA signature
};
constexpr Algorithm algorithms[] = {
    {"ES256", "prime256v1", Hash::sha256, 32},
    {"ES384", "secp384r1", Hash::sha384, 48},
    {"ES512", "secp521r1", Hash::sha512, 66},
    {"RS256", "", Hash::sha256, 0},
};

const Algorithm* algorithm_of(const PublicKey& key) {
  const EVP_PKEY* pkey = key.impl().key.get();
  std::array<char, 64> curve{};
  size_t size = 0;
  if (EVP_PKEY_get_base_id(pkey) == EVP_PKEY_EC) {
    if (!EVP_PKEY_get_group_name(pkey, curve.data(), curve.size(), &size)) return nullptr;
  } else if (EVP_PKEY_get_base_id(pkey) != EVP_PKEY_RSA) {
    return nullptr;
  }
  for (const Algorithm& algorithm : algorithms)
    if (algorithm.curve == std::string_view(curve.data(), size)) return &algorithm;
  return nullptr;
}

Status refused(std::string why) {
  return Status(Code::unauthorized, "token refused: " + why);
}

// JOSE signatures contain the two numbers of an ECDSA signature as raw bytes, X.509 signatures as
// DER.
Result<std::string> to_jose(std::string_view der, int number_bytes) {
  auto bytes = reinterpret_cast<const unsigned char*>(der.data());
  SignaturePtr signature(d2i_ECDSA_SIG(nullptr, &bytes, static_cast<long>(der.size())));
  std::string raw(static_cast<size_t>(2 * number_bytes), '\0');
  auto out = reinterpret_cast<unsigned char*>(raw.data());
  if (!signature || BN_bn2binpad(ECDSA_SIG_get0_r(signature.get()), out, number_bytes) < 0 ||
      BN_bn2binpad(ECDSA_SIG_get0_s(signature.get()), out + number_bytes, number_bytes) < 0) {
    return openssl_error(Code::internal, "signing a token");
  }
  return raw;
}

std::string to_der(std::string_view raw, int number_bytes) {
  auto bytes = reinterpret_cast<const unsigned char*>(raw.data());
  SignaturePtr signature(ECDSA_SIG_new());
  ECDSA_SIG_set0(signature.get(), BN_bin2bn(bytes, number_bytes, nullptr),
                 BN_bin2bn(bytes + number_bytes, number_bytes, nullptr));
  unsigned char* data = nullptr;
  int size = i2d_ECDSA_SIG(signature.get(), &data);
  if (size <= 0) return {};
  std::string der(reinterpret_cast<char*>(data), static_cast<size_t>(size));
  OPENSSL_free(data);
  return der;
}

bool verifies(const PublicKey& key, std::string_view name, std::string_view message,
              const std::string& signature) {
  // The token must not choose how its signature is checked.
  const Algorithm* algorithm = algorithm_of(key);
  if (!algorithm || algorithm->name != name) return false;
  if (!algorithm->number_bytes) return key.verify(message, signature, algorithm->hash);
  if (signature.size() != 2 * static_cast<size_t>(algorithm->number_bytes)) return false;
  return key.verify(message, to_der(signature, algorithm->number_bytes), algorithm->hash);
}

struct Header {
  std::string algorithm;
  std::string key_id;  // empty: the token does not name its key
};

Result<Header> read_header(const std::string& json) {
  simdjson::dom::parser parser;
  simdjson::dom::object header;
  if (parser.parse(json).get_object().get(header) != simdjson::SUCCESS)
    return refused("its header is not JSON");
  std::string_view algorithm, id;
  if (header["alg"].get_string().get(algorithm) != simdjson::SUCCESS)
    return refused("it names no algorithm");
  if (header["crit"].error() == simdjson::SUCCESS) return refused("it has critical extensions");
  if (header["kid"].get_string().get(id) != simdjson::SUCCESS) id = {};
  return Header{std::string(algorithm), std::string(id)};
}

// The parts of a token, which are separated by dots.
struct Parts {
  std::string_view header, claims, signature;
  std::string_view signed_text;  // header and claims
};

Result<Parts> split(std::string_view token) {
  if (token.size() > token_bytes_max) return refused("too long");
  const size_t first = token.find('.');
  const size_t second = first == token.npos ? first : token.find('.', first + 1);
  if (second == token.npos) return refused("not three parts");
  return Parts{token.substr(0, first), token.substr(first + 1, second - first - 1),
               token.substr(second + 1), token.substr(0, second)};
}

}  // namespace

std::string key_id(const PublicKey& key) {
  std::string der = key.to_der();
  unsigned char digest[SHA256_DIGEST_LENGTH];
  SHA256(reinterpret_cast<const unsigned char*>(der.data()), der.size(), digest);
  return encode_base64url({reinterpret_cast<const char*>(digest), sizeof digest});
}

Result<std::string> jwt_algorithm(const PublicKey& key) {
  if (const Algorithm* algorithm = algorithm_of(key)) return std::string(algorithm->name);
  return Status(Code::invalid, "tokens are signed with RSA, P-256, P-384 or P-521 keys");
}

Result<std::string> sign_jwt(const PrivateKey& key, std::string_view claims_json) {
  SHOAL_ASSIGN(const std::string name, jwt_algorithm(key.public_key()));
  const std::string header =
      R"({"alg":")" + name + R"(","kid":")" + key_id(key.public_key()) + "\"}";
  return sign_jws(key, header, claims_json);
}

Result<std::string> sign_jws(const PrivateKey& key, std::string_view header_json,
                             std::string_view payload) {
  SHOAL_TRY(jwt_algorithm(key.public_key()).status());
  const Algorithm& algorithm = *algorithm_of(key.public_key());
  std::string token = encode_base64url(header_json) + "." + encode_base64url(payload);
  SHOAL_ASSIGN(std::string signature, key.sign(token, algorithm.hash));
  if (algorithm.number_bytes) {
    SHOAL_ASSIGN(signature, to_jose(signature, algorithm.number_bytes));
  }
  return token + "." + encode_base64url(signature);
}

Result<std::string> verify_jwt(const std::vector<VerificationKey>& keys, std::string_view token) {
  SHOAL_ASSIGN(const Parts parts, split(token));
  auto header_json = decode_base64url(parts.header);
  auto claims = decode_base64url(parts.claims);
  auto signature = decode_base64url(parts.signature);
  if (!header_json.ok() || !claims.ok() || !signature.ok()) return refused("malformed");
  SHOAL_ASSIGN(const Header header, read_header(*header_json));
  for (const VerificationKey& candidate : keys) {
    if (!header.key_id.empty() && candidate.id != header.key_id) continue;
    if (verifies(candidate.key, header.algorithm, parts.signed_text, *signature))
      return std::move(claims).value();
  }
  return refused("no key signed it");
}

std::string unverified_claims(std::string_view token) {
  const auto parts = split(token);
  auto claims = parts.ok() ? decode_base64url(parts->claims) : Result<std::string>(parts.status());
  return claims.ok() ? std::move(*claims) : std::string();
}

}  // namespace shoal::tls
