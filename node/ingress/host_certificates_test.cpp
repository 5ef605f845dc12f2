#include "node/ingress/host_certificates.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "actors/controllers/testing/story.hpp"
#include "actors/net/tls/authority.hpp"
#include "schema/base/base64.hpp"

namespace shoal::network {
namespace {

TEST(HostCertificates, contain_each_certificate_of_a_secret_once) {
  const WallTime now = system_clock().wall();
  const auto authority = tls::Authority::create("test", now);
  const auto pair = authority->issue_server("a", {.dns = {"a.test"}}, now, 1h);
  const std::string issuer = authority->certificate().to_pem();
  std::string chain;
  for (int i = 0; i < 100; ++i) chain += "-----BEGIN CERTIFICATE-----x\n";
  chain += pair->certificate_pem + "a comment\n" + issuer;
  controllers::testing::Stage stage{std::span<const controllers::ControllerRow>()};
  ASSERT_EQ(stage.run(fmt::format("given\nkind: Ingress\nmetadata: {{name: a}}\n"
                                  "spec: {{tls: [{{hosts: [a.test], secretName: a}}]}}\n---\n"
                                  "kind: Secret\nmetadata: {{name: a}}\n"
                                  "data: {{tls.crt: '{}', tls.key: '{}'}}\n",
                                  encode_base64(chain), encode_base64(pair->key_pem))),
            "");
  const auto view = stage.world().model().view();
  const auto list = HostCertificates().list(view, *routing::Hosts::of(view), std::nullopt, now);
  ASSERT_EQ(list.size(), 1u);
  EXPECT_EQ(list.begin()->second.pem, pair->certificate_pem + issuer + pair->key_pem);
}

}  // namespace
}  // namespace shoal::network
