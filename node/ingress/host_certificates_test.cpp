#include "node/ingress/host_certificates.hpp"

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
    controllers::testing::Stage stage{std::span<const controllers::ControllerRow>()};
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
  const std::string issuer_ = authority_.certificate().to_pem();
};

TEST_F(SecretOfAHost, gives_each_certificate_once) {
  std::string chain;
  for (int i = 0; i < 100; ++i) chain += "-----BEGIN CERTIFICATE-----x\n";
  EXPECT_EQ(served_for(chain + leaf_.certificate_pem + "a comment\n" + issuer_),
            leaf_.certificate_pem + issuer_ + leaf_.key_pem);
}

TEST_F(SecretOfAHost, has_at_most_ten_certificates) {
  std::string chain = leaf_.certificate_pem;
  for (int i = 1; i < 10; ++i) chain += issuer_;
  EXPECT_EQ(served_for(chain), chain + leaf_.key_pem);
  EXPECT_EQ(served_for(chain + issuer_), "");
}

TEST_F(SecretOfAHost, has_no_certificate_with_an_unnamed_curve_or_a_weak_key) {
  for (const char* key : {tls::named_curve_key, tls::unnamed_curve_key, "rsa:512"})
    EXPECT_EQ(
        served_for(leaf_.certificate_pem + tls::foreign_certificate(key).certificate_pem).empty(),
        key != tls::named_curve_key)
        << key;
}

TEST_F(SecretOfAHost, waits_if_many_of_its_namespace_change_at_once) {
  controllers::testing::Stage stage{std::span<const controllers::ControllerRow>()};
  const auto publish = [&](const std::string& namespace_, int first, int end,
                           const std::string& prefix = "s") {
    for (int i = first; i < end; ++i)
      ASSERT_EQ(stage.run(fmt::format(
                    "given\nkind: Ingress\nmetadata: {{namespace: {0}, name: s{1}}}\n"
                    "spec: {{tls: [{{hosts: [h{1}.{0}.test], secretName: {4}{1}}}]}}\n---\n"
                    "kind: Secret\nmetadata: {{namespace: {0}, name: {4}{1}}}\n"
                    "data: {{tls.crt: '{2}', tls.key: '{3}'}}\n",
                    namespace_, i, encode_base64(leaf_.certificate_pem),
                    encode_base64(leaf_.key_pem), prefix)),
                "");
  };
  HostCertificates certificates;
  const auto listed = [&] {
    const auto view = stage.world().model().view();
    return certificates.list(view, *routing::Hosts::of(view), std::nullopt, now_).size();
  };
  publish("large", 0, 30);
  EXPECT_EQ(listed(), 30u) << "the first list is complete";
  publish("large", 30, 60);
  publish("small", 0, 1);
  EXPECT_EQ(listed(), 30u + 20 + 1);
  EXPECT_FALSE(certificates.is_complete());
  EXPECT_EQ(listed(), 61u);
  EXPECT_TRUE(certificates.is_complete());
  publish("large", 0, 60, "renamed");
  EXPECT_EQ(listed(), 61u) << "hosts keep their certificates while they wait";
  EXPECT_FALSE(certificates.is_complete());
}

TEST(DeferredCertificates, leave_no_wildcard_with_old_exceptions) {
  haproxy::CertificateList before, wanted{{{"a", {"a", " host", "pem", "a"}}}};
  for (int i = 10; i < 31; ++i) {
    before[fmt::format("old{}", i)] = {"a", fmt::format(" *.h{}", i), "pem", "a"};
    wanted[fmt::format("new{}", i)] = {"a", fmt::format(" *.h{0} !x.h{0}", i), "pem", "a"};
  }
  EXPECT_TRUE(haproxy::defer_changes(before, wanted));
  EXPECT_EQ(wanted.size(), 20u);
  EXPECT_TRUE(wanted.contains("new29")) << "wildcards come first";
}

TEST(DeferredCertificates, leave_their_hosts_the_old_ones_unless_these_have_other_hosts) {
  haproxy::CertificateList before, wanted;
  for (int i = 10; i < 40; ++i) {
    before[fmt::format("old{}", i)] = {"a", fmt::format(" h{}", i), "pem", "a"};
    wanted[fmt::format("new{}", i)] = {"a", fmt::format(" h{0} added{0}", i), "pem", "a"};
  }
  before["old38"].filters += " released";
  before["old39"].namespace_ = "revoked";
  EXPECT_TRUE(haproxy::defer_changes(before, wanted));
  for (int i = 10; i < 40; ++i) {
    EXPECT_EQ(wanted.contains(fmt::format("new{}", i)), i < 30) << i;
    EXPECT_EQ(wanted.contains(fmt::format("old{}", i)), i >= 30 && i < 38) << i;
  }
}

}  // namespace
}  // namespace shoal::network
