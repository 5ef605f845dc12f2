#include <gtest/gtest.h>

#include "actors/api/oidc/jwt_authenticator.hpp"

namespace shoal::api {
namespace {

const WallTime now{std::chrono::seconds(1'000'000)};

constexpr std::string_view head = R"(
apiVersion: apiserver.config.k8s.io/v1
kind: AuthenticationConfiguration
jwt:
- issuer: {url: https://id.example.com/a, audiences: [shoal]}
)";

std::string error(std::string_view more) {
  const auto read = read_authentication_config(std::string(head) + std::string(more));
  return read.ok() ? "" : read.status().message();
}

JwtAuthenticator provider(std::string_view more) {
  return read_authentication_config(std::string(head) + std::string(more))->front();
}

// Returns the user, or why there is none.
std::string user(const JwtAuthenticator& from, std::string_view claims) {
  const std::string text =
      R"({"iss":"https://id.example.com/a","aud":["other","shoal"],"exp":1000001)" +
      std::string(claims) + "}";
  const auto caller = user_of_claims(from, text, now);
  if (!caller.ok()) return caller.status().message();
  std::string out = caller->user;
  for (const auto& group : caller->groups) out += " " + group;
  for (const auto& [key, values] : caller->extra) out += " " + key + "=" + values.front();
  return out;
}

TEST(AuthenticationConfig, names_the_wrong_field) {
  EXPECT_EQ(error("  claimMappings: {username: {claim: sub, prefix: ''}}"), "");
  EXPECT_EQ(error(""), "jwt[0].claimMappings.username: claim or expression is required");
  EXPECT_EQ(error("  claimMappings: {username: {claim: sub}}"),
            "jwt[0].claimMappings.username.prefix: prefix is required when claim is set. It can be "
            "set to an empty string to disable prefixing");
  EXPECT_EQ(error("  claimMappings: {username: {expression: claims.sub}}\n  extra: 1"),
            "jwt[0].extra: unknown field");
  EXPECT_EQ(error("  claimMappings: {username: {expression: user.name}}")
                .find("jwt[0].claimMappings.username.expression: compilation failed: "),
            0u);
  EXPECT_NE(error("  claimMappings: {username: {expression: claims.email}}")
                .find("claims.email_verified must be used"),
            std::string::npos);
}

TEST(UserOfClaims, has_the_attributes_that_the_mappings_name) {
  const auto from = provider(R"yaml(
  claimMappings:
    username: {claim: sub, prefix: "id:"}
    groups: {expression: "claims.roles.split(',')"}
    extra: [{key: example.com/team, valueExpression: "claims.team.name"}]
)yaml");
  EXPECT_EQ(user(from, R"(,"sub":"ann","roles":"dev,ops","team":{"name":"red"},"jti":"7")"),
            "id:ann dev ops authentication.kubernetes.io/credential-id=JTI=7 "
            "example.com/team=red");
  EXPECT_EQ(user(from, ""), "oidc: claim not present: sub");
}

TEST(UserOfClaims, is_refused_by_rules) {
  const auto from = provider(R"yaml(
  claimMappings:
    username: {claim: email, prefix: ""}
    groups: {claim: groups, prefix: "g:"}
  claimValidationRules:
  - {claim: tenant, requiredValue: "7"}
  - {expression: "claims.level > 2", message: the level is too low}
  userValidationRules:
  - {expression: "!user.username.startsWith('system:')"}
)yaml");
  EXPECT_EQ(user(from, R"(,"email":"a@b","tenant":"7","level":3,"groups":"x")"), "a@b g:x");
  EXPECT_EQ(user(from, R"(,"email":"a@b","tenant":"8","level":3)"),
            "oidc: required claim tenant is missing or has another value");
  EXPECT_EQ(user(from, R"(,"email":"a@b","tenant":"7","level":1)"), "oidc: the level is too low");
  EXPECT_EQ(user(from, R"(,"email":"system:x","tenant":"7","level":3)"),
            "oidc: validation expression '!user.username.startsWith('system:')' failed");
  EXPECT_EQ(user(from, R"(,"email":"a@b","email_verified":false,"tenant":"7","level":3)"),
            "oidc: email not verified");
}

TEST(UserOfClaims, needs_a_valid_token_for_this_cluster) {
  const auto from = provider("  claimMappings: {username: {claim: sub, prefix: ''}}");
  const auto refusal = [&](std::string_view claims, WallTime at) {
    return user_of_claims(from, claims, at).status().message();
  };
  constexpr std::string_view good =
      R"({"iss":"https://id.example.com/a","aud":"shoal","exp":1000001,"sub":"ann"})";
  EXPECT_EQ(refusal(good, now), "");
  EXPECT_EQ(refusal(good, now + std::chrono::seconds(1)), "oidc: token is expired");
  EXPECT_EQ(refusal(R"({"iss":"https://id.example.com/a","aud":"x","exp":1000001})", now),
            "oidc: the token is not meant for this cluster");
  EXPECT_EQ(refusal(R"({"iss":"https://id.example.com/b","aud":"shoal"})", now),
            "oidc: the token has another issuer");
}

}  // namespace
}  // namespace shoal::api
