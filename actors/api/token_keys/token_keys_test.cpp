#include "actors/api/token_keys/token_keys.hpp"

#include <gtest/gtest.h>

#include "actors/api/token_keys/verified_tokens.hpp"

namespace shoal::api {
namespace {

std::string token_of(const tls::PrivateKey& key, const std::string& issuer, int number = 0) {
  TokenClaims claims;
  claims.issuer = issuer;
  claims.issued = number;
  return *tls::sign_jwt(key, print_claims(claims));
}

VerifiedTokens verifier(const tls::PrivateKey& key) {
  return {{tls::VerificationKey(key.public_key())}, {"https://a"}};
}

TEST(VerifiedTokens, refuse_other_issuers_and_wrong_signatures_differently) {
  const auto key = tls::PrivateKey::generate(), other = tls::PrivateKey::generate();
  auto tokens = verifier(*key);
  EXPECT_EQ((*tokens.verify(token_of(*key, "https://a")))->issuer, "https://a");
  EXPECT_EQ(tokens.verify(token_of(*key, "https://b")).status().code(), Code::not_found);
  EXPECT_EQ(tokens.verify("static").status().code(), Code::not_found);
  EXPECT_EQ(tokens.verify(token_of(*other, "https://a")).status().code(), Code::unauthorized);
  EXPECT_EQ(tokens.size(), 1u) << "refused tokens are not remembered";
}

TEST(VerifiedTokens, remember_a_limited_number) {
  const auto key = tls::PrivateKey::generate();
  VerifiedTokens tokens({tls::VerificationKey(key->public_key())}, {"https://a"}, 4);
  const std::string used = token_of(*key, "https://a", 1000);
  const auto first = *tokens.verify(used);
  for (int i = 1; i < 20; ++i) {
    ASSERT_TRUE(tokens.verify(token_of(*key, "https://a", i)).ok());
    EXPECT_EQ(*tokens.verify(used), first) << "tokens in use are kept";
    EXPECT_LE(tokens.size(), 8u);
  }
}

TEST(TokenKeys, documents_for_relying_parties) {
  auto key = *tls::PrivateKey::generate();
  TokenKeys keys{.signer = key,
                 .accepted = {key.public_key()},
                 .issuers = {"https://a", "https://b"},
                 .audiences = {},
                 .key_set_url = "https://a/keys"};
  const auto tokens = make_tokens(keys, {});
  ASSERT_TRUE(tokens.ok());
  EXPECT_EQ((*tokens)->audiences, keys.issuers);
  EXPECT_EQ((*tokens)->documents().configuration,
            R"({"issuer":"https://a","jwks_uri":"https://a/keys",)"
            R"("response_types_supported":["id_token"],"subject_types_supported":["public"],)"
            R"("id_token_signing_alg_values_supported":["ES256"]})");
  EXPECT_EQ((*tokens)->documents().key_set,
            "{\"keys\":[" + *tls::json_web_key(key.public_key()) + "]}");
  keys.issuers = {"shoal"};
  EXPECT_EQ((*make_tokens(keys, {}))->documents().configuration, "") << "not an OpenID issuer";
}

}  // namespace
}  // namespace shoal::api
