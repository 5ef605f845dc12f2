#include "node/network/ingress/host_certificates.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "actors/controllers/testing/story.hpp"
#include "actors/net/tls/authority.hpp"
#include "actors/net/tls/foreign_certificates.hpp"
#include "schema/base/base64.hpp"

namespace shoal::network {
namespace {

class SecretOfAHost : public ::testing::Test {
 protected:
  // Returns the text that HAProxy gets, which is empty for an invalid Secret.
  std::string served_for(const std::string& chain) {
    controllers::testing::StoryRunner stage{std::span<const controllers::ControllerRow>()};
    EXPECT_EQ(stage.run(fmt::format("given\nkind: Ingress\nmetadata: {{name: a}}\n"
                                    "spec: {{tls: [{{hosts: [a.test], secretName: a}}]}}\n---\n"
                                    "kind: Secret\nmetadata: {{name: a}}\n"
                                    "data: {{tls.crt: '{}', tls.key: '{}'}}\n",
                                    encode_base64(chain), encode_base64(leaf_.key_pem))),
              "");
    const auto view = stage.world().model().view();
    const auto list = HostCertificates().list(view, *routing::Hosts::of(view), std::nullopt, now_);
    return list.empty() ? "" : list.begin()->second.pem;
  }

  const WallTime now_ = system_clock().wall();
  const tls::Authority authority_ = *tls::Authority::create("test", now_);
  const tls::KeyPair leaf_ = *authority_.issue_server("a", {.dns = {"a.test"}}, now_, 1h);
  const std::string key_ = tls::PrivateKey::from_pem(leaf_.key_pem)->to_pem();
  const std::string issuer_ = authority_.certificate().to_pem();
};

TEST_F(SecretOfAHost, gives_each_certificate_once) {
  std::string chain;
  for (int i = 0; i < 100; ++i) chain += "-----BEGIN CERTIFICATE-----x\n";
  EXPECT_EQ(served_for(chain + leaf_.certificate_pem + "a comment\n" + issuer_),
            leaf_.certificate_pem + issuer_ + key_);
}

TEST_F(SecretOfAHost, has_at_most_ten_certificates) {
  std::string chain = leaf_.certificate_pem;
  for (int i = 1; i < 10; ++i) chain += issuer_;
  EXPECT_EQ(served_for(chain), chain + key_);
  EXPECT_EQ(served_for(chain + issuer_), "");
}

TEST_F(SecretOfAHost, has_no_certificate_with_an_unnamed_curve_or_a_weak_key) {
  for (const char* key : {tls::named_curve_key, tls::unnamed_curve_key, "rsa:512"})
    EXPECT_EQ(
        served_for(leaf_.certificate_pem + tls::foreign_certificate(key).certificate_pem).empty(),
        key != tls::named_curve_key)
        << key;
}

}  // namespace
}  // namespace shoal::network
