// Requests for service account tokens, and their use. The signature of these tokens is "signed".

#include "actors/api/rest/token_calls.hpp"

#include <gtest/gtest.h>

#include "actors/api/access/auth/tokens.hpp"
#include "actors/api/rest/testing.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/node.hpp"

namespace shoal::api {
namespace {

using testing::call;
using testing::Log;

constexpr std::string_view mark = "signed";
constexpr std::string_view accounts = "/api/v1/namespaces/default/serviceaccounts";

std::shared_ptr<const Tokens> made_tokens() {
  auto tokens = std::make_shared<Tokens>();
  tokens->issuers = {"https://shoal"};
  tokens->audiences = {"https://shoal", "api"};
  tokens->sign = [](const std::string& claims) { return std::string(mark) + claims; };
  tokens->verify = [](std::string_view token) -> Result<std::shared_ptr<const TokenClaims>> {
    if (!token.starts_with(mark)) return Status(Code::not_found, "another issuer");
    SHOAL_ASSIGN(auto claims, read_claims(token.substr(mark.size())));
    return std::make_shared<const TokenClaims>(std::move(claims));
  };
  tokens->find_static = [](std::string_view token) {
    return token == "robot" ? std::optional(Caller{"robot", "7", {"machines"}}) : std::nullopt;
  };
  return tokens;
}

class TokenCalls : public ::testing::Test {
 protected:
  TokenCalls() {
    log_.tokens = made_tokens();
    create(accounts, R"({"metadata":{"name":"builder"}})");
    create("/api/v1/nodes", R"({"metadata":{"name":"n1"}})");
  }

  void create(std::string_view path, std::string_view body) {
    const auto answer = log_.write(call("POST", path, body));
    EXPECT_EQ(answer.status, 201) << answer.body;
  }

  json::Value ask(const std::string& path, std::string_view body) {
    Call made = call("POST", path, body);
    for (const auto& sub : made.kind->subresources)
      if (sub.name == made.target.subresource) made.subresource = &sub;
    return *json::parse(log_.write(std::move(made)).body);
  }
  // Returns the new token, or the error message.
  std::string request(const std::string& spec, const std::string& metadata = "{}") {
    const auto answer = ask(std::string(accounts) + "/builder/token",
                            R"({"metadata":)" + metadata + R"(,"spec":)" + spec + "}");
    const auto* message = answer.find("message");
    return std::string((message ? message : answer.find("status")->find("token"))->text_or_empty());
  }
  // Returns the status of a TokenReview.
  std::string review(const std::string& token, const std::string& audiences = "[]") {
    json::Value spec = json::Value::object();
    spec.set("token", token);
    spec.set("audiences", *json::parse(audiences));
    json::Value body = json::Value::object();
    body.set("spec", std::move(spec));
    return json::print(
        *ask("/apis/authentication.k8s.io/v1/tokenreviews", json::print(body)).find("status"));
  }
  TokenAnswer use(const std::string& token, shoal::Duration later = {}) {
    return check_token(*log_.tokens, log_.view(), log_.context().now + later, token);
  }
  void make_pod(std::string_view name, std::string_view account) {
    create("/api/v1/namespaces/default/pods",
           R"({"metadata":{"name":")" + std::string(name) + R"("},"spec":{"serviceAccountName":")" +
               std::string(account) +
               R"(","nodeName":"n1","containers":[{"name":"a","image":"a"}]}})");
  }

  Log log_;
};

TEST_F(TokenCalls, a_token_identifies_its_service_account) {
  const auto claims = *json::parse(request("{}").substr(mark.size()));
  EXPECT_EQ(claims.find("sub")->text(), "system:serviceaccount:default:builder");
  EXPECT_EQ(json::print(*claims.find("aud")), R"(["https://shoal","api"])");
  EXPECT_EQ(claims.find("exp")->integer() - claims.find("iat")->integer(), 3600);
  const auto* own = claims.find("kubernetes.io");
  EXPECT_EQ(own->find("namespace")->text(), "default");
  EXPECT_EQ(own->find("serviceaccount")->find("name")->text(), "builder");
  const auto answer = use(request("{}"));
  ASSERT_TRUE(answer.caller) << answer.error;
  EXPECT_EQ(answer.caller->groups,
            (std::vector<std::string>{"system:serviceaccounts", "system:serviceaccounts:default"}));
  EXPECT_EQ(answer.caller->extra.count("authentication.kubernetes.io/credential-id"), 1u);
}

TEST_F(TokenCalls, refusals_have_the_messages_of_kubernetes) {
  const std::string invalid = "TokenRequest.authentication.k8s.io \"\" is invalid: ";
  EXPECT_EQ(request(R"({"expirationSeconds":599})"),
            invalid +
                "spec.expirationSeconds: Invalid value: 599: may not specify a duration less "
                "than 10 minutes");
  EXPECT_EQ(request(R"({"expirationSeconds":4294967297})"),
            invalid +
                "spec.expirationSeconds: Invalid value: 4294967297: may not specify a "
                "duration larger than 2^32 seconds");
  EXPECT_EQ(request("{}", R"({"name":"other"})"),
            "TokenRequest.authentication.k8s.io \"builder\" is invalid: metadata.name: Invalid "
            "value: \"other\": must match the service account name if specified");
  EXPECT_EQ(request(R"({"boundObjectRef":{"kind":"Pod","apiVersion":"v1","name":"none"}})"),
            "pods \"none\" not found");
  EXPECT_EQ(request(R"({"boundObjectRef":{"kind":"Job","apiVersion":"batch/v1","name":"a"}})"),
            "cannot bind token to object of type batch/v1, Kind=Job");
  make_pod("other", "builder");
  EXPECT_EQ(
      request(R"({"boundObjectRef":{"kind":"Pod","apiVersion":"v1","name":"other","uid":"1"}})"),
      "Operation cannot be fulfilled on Pod \"other\": the UID in the bound object reference (1) "
      "does not match the UID in record. The object might have been deleted and then recreated");
}

TEST_F(TokenCalls, a_bound_token_becomes_invalid_when_its_pod_is_deleted) {
  make_pod("web", "builder");
  const auto token = request(R"({"boundObjectRef":{"kind":"Pod","apiVersion":"v1","name":"web"}})");
  const auto answer = use(token);
  ASSERT_TRUE(answer.caller) << answer.error;
  const auto& extra = answer.caller->extra;
  EXPECT_EQ(extra.at("authentication.kubernetes.io/pod-name").front(), "web");
  EXPECT_EQ(extra.at("authentication.kubernetes.io/node-name").front(), "n1");
  Query now = {{"gracePeriodSeconds", "0"}};
  (void)log_.write(call("DELETE", "/api/v1/namespaces/default/pods/web", "", now));
  EXPECT_EQ(use(token).error, "service account token has been invalidated");
  EXPECT_TRUE(use(token).from_state) << "a newer replica may know the pod";
  make_pod("web", "builder");
  EXPECT_NE(use(token).error.find("does not match service account pod ref claim"),
            std::string::npos);
}

TEST_F(TokenCalls, a_token_is_valid_for_a_limited_time) {
  const auto token = request(R"({"expirationSeconds":600})");
  EXPECT_TRUE(use(token, 600s).caller);
  EXPECT_EQ(use(token, 661s).error, "service account token has expired");
  EXPECT_FALSE(use(token, 661s).from_state);
  EXPECT_EQ(use(token, -61s).error, "service account token is not valid yet");
}

TEST_F(TokenCalls, default_tokens_of_pods_have_an_extended_lifetime) {
  make_pod("web", "builder");
  const auto pod = log_.view().get<core::Pod>("default", "web");
  const auto now = log_.context().now;
  const auto issued = issue_pod_token(*log_.tokens, log_.view(), *pod, "", 3607, now, 1);
  ASSERT_TRUE(issued.ok());
  EXPECT_EQ(issued->expires, now + 3607s);
  EXPECT_TRUE(use(issued->token, 24h * 364).caller);
  const auto other = issue_pod_token(*log_.tokens, log_.view(), *pod, "vault", 3607, now, 1);
  EXPECT_FALSE(use(other->token).caller);
}

TEST_F(TokenCalls, reviews_check_audiences) {
  const auto token = request(R"({"audiences":["vault"]})");
  EXPECT_EQ(review(token),
            R"({"user":{},"error":"[invalid bearer token, token audiences [\"vault\"] is invalid )"
            R"(for the target audiences [\"https://shoal\" \"api\"]]"})");
  const auto good = review(token, R"(["other","vault"])");
  EXPECT_TRUE(good.starts_with(
      R"({"authenticated":true,"user":{"username":"system:serviceaccount:default:builder","uid":")"))
      << good;
  EXPECT_TRUE(good.ends_with(R"("audiences":["vault"]})")) << good;
  EXPECT_EQ(review("nonsense"), R"({"user":{},"error":"invalid bearer token"})");
  EXPECT_EQ(review("robot"),
            R"({"authenticated":true,"user":{"username":"robot","uid":"7","groups":["machines",)"
            R"("system:authenticated"]},"audiences":["https://shoal","api"]})");
  EXPECT_EQ(review("robot", R"(["vault"])"), R"({"user":{},"error":"invalid bearer token"})");
}

TEST_F(TokenCalls, a_stored_token_is_valid_as_long_as_the_secret_contains_it) {
  const auto account = log_.view().get<core::ServiceAccount>("default", "builder");
  TokenClaims claims;
  claims.issuer = legacy_issuer;
  claims.subject = account_user("default", "builder");
  claims.namespace_ = "default";
  claims.account = {"builder", account->metadata.uid};
  claims.secret = TokenObject{"key", ""};
  const std::string token = std::string(mark) + print_claims(claims);
  EXPECT_EQ(use(token).error, "Token has been invalidated");
  json::Value body = *json::parse(R"({"metadata":{"name":"key"},"stringData":{}})");
  body.find("stringData")->set("token", token);
  create("/api/v1/namespaces/default/secrets", json::print(body));
  EXPECT_TRUE(use(token, 24h * 3650).caller) << use(token).error;
  (void)log_.write(call("PATCH", "/api/v1/namespaces/default/secrets/key",
                        R"({"stringData":{"token":"other"}})"));
  EXPECT_EQ(use(token).error, "Token does not match server's copy");
}

TEST_F(TokenCalls, a_bootstrap_token_is_a_secret_of_the_system) {
  const std::string token = "abcdef.0123456789abcdef";
  EXPECT_TRUE(use(token).from_state) << "a newer replica may have the secret";
  create("/api/v1/namespaces", R"({"metadata":{"name":"kube-system"}})");
  create("/api/v1/namespaces/kube-system/secrets",
         R"({"metadata":{"name":"bootstrap-token-abcdef"},"type":"bootstrap.kubernetes.io/token",)"
         R"("stringData":{"token-id":"abcdef","token-secret":"0123456789abcdef",)"
         R"("usage-bootstrap-authentication":"true","expiration":"2023-11-14T23:00:00Z",)"
         R"("auth-extra-groups":"system:bootstrappers:workers"}})");
  const auto answer = use(token);
  ASSERT_TRUE(answer.caller) << answer.error;
  EXPECT_EQ(answer.caller->user, "system:bootstrap:abcdef");
  EXPECT_EQ(answer.caller->groups,
            (std::vector<std::string>{"system:bootstrappers", "system:bootstrappers:workers"}));
  EXPECT_FALSE(use("abcdef.0123456789abcdeg").caller);
  EXPECT_FALSE(use(token, 1h).caller) << "it has expired";
}

}  // namespace
}  // namespace shoal::api
