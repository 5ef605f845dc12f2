// Tokens and keys, also those of RFC 7515, appendix A, which other implementations check too.

#include "actors/net/tls/jwt.hpp"

#include <gtest/gtest.h>
#include <openssl/evp.h>

#include "actors/net/tls/authority.hpp"
#include "actors/net/tls/openssl_types.hpp"
#include "actors/net/tls/token.hpp"
#include "schema/base/base64.hpp"

namespace shoal::tls {
namespace {

constexpr std::string_view rfc_ec_key = R"(-----BEGIN PUBLIC KEY-----
MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEf83OJ3D2xF1Bg8vub9tLe1gHMzV7
6e8Tus9uPHvRVEXH8UTNG72bfocs3+257rn0s2ldbqkLJK2KRiMohYjlrQ==
-----END PUBLIC KEY-----
)";
constexpr std::string_view rfc_rsa_key = R"(-----BEGIN PUBLIC KEY-----
MIIBIjANBgkqhkiG9w0BAQEFAAOCAQ8AMIIBCgKCAQEAofgWCuLjybRlzo0tZWJj
NiuSfb4p4fAkd/wWJcyQoTbji9k0l8W26mPddxHmfHQp+Vaw+4qPCJrcS2mJPMEz
P1Pt0Bm4d4QlL+yRT+SFd2lZS+pCgNMsD1W/YpRPEwOWvG6b32690r2jZ47soMZo
9wGzjb/7OMg0LOL+bSf63kpaSHSXndS5z5rexMdbBYUsLA9e+KXBdQOS+UTo7WTB
EMa2R2CapHg665xsmtdVMTBQY4uDZlxvb3qCo5ZwKh9kG4LT6/I5IhlJH7aGhyxX
FvUK+DWNmoudF8NAco9/h9iaGNj8q2ethFkMLs91kzk2PAcDTW9gb54h4FRWyuXp
oQIDAQAB
-----END PUBLIC KEY-----
)";
constexpr std::string_view rfc_claims =
    "eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQogImh0dHA6Ly9leGFt"
    "cGxlLmNvbS9pc19yb290Ijp0cnVlfQ";
constexpr std::string_view rfc_ec_signature =
    "DtEhU3ljbEg8L38VWAfUAqOyKAM6-Xx-F4GawxaepmXFCgfTjDxw5djxLa8ISlSApmWQxfKTUJqPP3-Kg6NU1Q";
constexpr std::string_view rfc_rsa_signature =
    "cC4hiUPoj9Eetdgtv3hF80EGrhuB__dzERat0XF9g2VtQgr9PJbu3XOiZj5RZmh7AAuHIm4Bh-0Qc_lF5YKt_O8W2Fp5"
    "jujGbds9uJdbF9CUAr7t1dnZcAcQjbKBYNX4BAynRFdiuB--f_nZLgrnbyTyWzO75vRK5h6xBArLIARNPvkSjtQBMHlb"
    "1L07Qe7K0GarZRmB_eSN9383LcOLn6_dO--xi12jzDwusC-eOkHWEsqtFZESc6BfI7noOPqvhJ1phCnvWh6IeYI2w9QO"
    "YEUipUTI8np6LbgGY9Fs98rqVt5AXLIhWkWywlVmtVrBp0igcN_IoypGlUPQGe77Rw";

PrivateKey generate(const char* type, const char* curve) {
  KeyPtr key(curve ? EVP_PKEY_Q_keygen(nullptr, nullptr, type, curve)
                   : EVP_PKEY_Q_keygen(nullptr, nullptr, type, size_t{2048}));
  return PrivateKey(std::make_shared<const PublicKey::Impl>(PublicKey::Impl{std::move(key)}));
}

std::vector<VerificationKey> only(const PrivateKey& key) {
  return {VerificationKey(key.public_key())};
}

TEST(Jwt, tokens_of_the_standard_are_verified) {
  const auto ec = read_public_keys(rfc_ec_key), rsa = read_public_keys(rfc_rsa_key);
  ASSERT_TRUE(ec.ok() && rsa.ok());
  const std::vector<VerificationKey> keys{VerificationKey(ec->front()),
                                          VerificationKey(rsa->front())};
  const auto token = [](std::string_view algorithm, std::string_view signature) {
    const std::string header = R"({"alg":")" + std::string(algorithm) + "\"}";
    return encode_base64url(header) + "." + std::string(rfc_claims) + "." + std::string(signature);
  };
  for (const auto& good : {token("ES256", rfc_ec_signature), token("RS256", rfc_rsa_signature)}) {
    const auto claims = verify_jwt(keys, good);
    ASSERT_TRUE(claims.ok()) << claims.status().to_string();
    EXPECT_EQ(claims->substr(0, 12), R"({"iss":"joe")");
  }
  EXPECT_FALSE(verify_jwt(keys, token("RS256", rfc_ec_signature)).ok());
  EXPECT_FALSE(verify_jwt(keys, token("ES256", rfc_rsa_signature)).ok());
}

TEST(Jwt, keys_of_the_standard_are_printed) {
  const auto ec = json_web_key(read_public_keys(rfc_ec_key)->front());
  EXPECT_NE(ec->find(R"("crv":"P-256","alg":"ES256",)"
                     R"("x":"f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU",)"
                     R"("y":"x_FEzRu9m36HLN_tue659LNpXW6pCyStikYjKIWI5a0"})"),
            ec->npos)
      << *ec;
  const auto rsa = json_web_key(read_public_keys(rfc_rsa_key)->front());
  EXPECT_NE(rsa->find(R"("alg":"RS256","n":"ofgWCuLjybRlzo0tZWJjNiuSfb4p4fAkd_wWJcyQ)"), rsa->npos)
      << *rsa;
  EXPECT_TRUE(rsa->ends_with(R"(","e":"AQAB"})")) << *rsa;
}

TEST(Jwt, every_kind_of_key_signs) {
  const std::pair<PrivateKey, std::string> keys[] = {{generate("RSA", nullptr), "RS256"},
                                                     {generate("EC", "P-256"), "ES256"},
                                                     {generate("EC", "P-384"), "ES384"},
                                                     {generate("EC", "P-521"), "ES512"}};
  for (const auto& [key, algorithm] : keys) {
    EXPECT_EQ(*jwt_algorithm(key.public_key()), algorithm);
    const auto token = sign_jwt(key, R"({"sub":"a"})");
    ASSERT_TRUE(token.ok()) << token.status().to_string();
    const auto claims = verify_jwt(only(key), *token);
    ASSERT_TRUE(claims.ok()) << algorithm << claims.status().to_string();
    EXPECT_EQ(*claims, R"({"sub":"a"})");
  }
  EXPECT_FALSE(jwt_algorithm(generate("EC", "P-224").public_key()).ok());
}

TEST(Jwt, any_altered_character_and_any_other_key_are_refused) {
  const auto key = PrivateKey::generate(), other = PrivateKey::generate();
  const std::string token = *sign_jwt(*key, R"({"sub":"x"})");
  for (size_t i = 0; i < token.size(); ++i) {
    std::string changed = token;
    changed[i] = changed[i] == 'A' ? 'B' : 'A';
    EXPECT_FALSE(verify_jwt(only(*key), changed).ok()) << i;
  }
  EXPECT_FALSE(verify_jwt(only(*other), token).ok());
  auto renamed = only(*key);
  renamed.front().id = "other";
  EXPECT_FALSE(verify_jwt(renamed, token).ok()) << "the token names its key";
}

TEST(Jwt, a_token_cannot_choose_the_verification_algorithm) {
  const auto key = PrivateKey::generate();
  const std::string unsigned_token =
      encode_base64url(R"({"alg":"none"})") + "." + encode_base64url("{}") + ".";
  EXPECT_FALSE(verify_jwt(only(*key), unsigned_token).ok());
  const std::string body = encode_base64url(R"({"alg":"HS256"})") + "." + encode_base64url("{}");
  EXPECT_FALSE(verify_jwt(only(*key), body + "." + encode_base64url(std::string(64, 'x'))).ok());
}

TEST(Jwt, key_files_may_contain_several_kinds_of_keys) {
  const auto authority = Authority::create("ca", wall_from_unix_ns(1'800'000'000'000'000'000));
  const auto key = PrivateKey::generate();
  const auto keys = read_public_keys(std::string(rfc_rsa_key) + authority->certificate().to_pem() +
                                     key->to_pem());
  ASSERT_TRUE(keys.ok()) << keys.status().to_string();
  ASSERT_EQ(keys->size(), 3u);
  EXPECT_EQ(keys->at(1), authority->key().public_key());
  EXPECT_EQ(keys->at(2), key->public_key());
  EXPECT_FALSE(read_public_keys("no key").ok());
}

}  // namespace
}  // namespace shoal::tls
