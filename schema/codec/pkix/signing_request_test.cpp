#include "schema/codec/pkix/signing_request.hpp"

#include <gtest/gtest.h>

namespace shoal::pkix {
namespace {

// Made by OpenSSL: O=system:nodes, CN=system:node:n7, DNS:n7, IP:10.0.0.7.
constexpr std::string_view serving_request = R"(-----BEGIN CERTIFICATE REQUEST-----
MIIBEDCBuAIBADAwMRUwEwYDVQQKDAxzeXN0ZW06bm9kZXMxFzAVBgNVBAMMDnN5
c3RlbTpub2RlOm43MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEP1PQmZc+DEUs
QzEIbzuZeiuZPIKrjVoaJhHguWrkl7vm/QFcHBF2dg4X3FhRPWPJSE/XsyOMJ/PQ
Vn9XDPxd2aAmMCQGCSqGSIb3DQEJDjEXMBUwEwYDVR0RBAwwCoICbjeHBAoAAAcw
CgYIKoZIzj0EAwIDRwAwRAIgOJEcOFxq9IQlTei9E4MeL0B4hY7a7lgDUuLJHhKX
bAcCIBwYPhqHECLbpAuuLgAfzxQHQEo2Km6ioDGhOymEv4BA
-----END CERTIFICATE REQUEST-----
)";

TEST(SigningRequest, is_read_with_its_names) {
  const auto read = read_signing_request(serving_request);
  ASSERT_TRUE(read.ok()) << read.status().message();
  const RequestedCertificate expected{
      "system:node:n7", {"system:nodes"}, {"n7"}, {"10.0.0.7"}, {}, {}};
  EXPECT_EQ(*read, expected);
}

TEST(SigningRequest, is_refused_if_it_is_cut_short_anywhere) {
  EXPECT_EQ(read_signing_request("").status().message(),
            "PEM block type must be CERTIFICATE REQUEST");
  const size_t begin = serving_request.find('\n') + 1;
  const size_t end = serving_request.find("-----END");
  for (size_t kept = 0; kept + 4 < end - begin; kept += 13) {
    const std::string text = std::string(serving_request.substr(0, begin + kept)) + "\n" +
                             std::string(serving_request.substr(end));
    EXPECT_FALSE(read_signing_request(text).ok()) << kept;
  }
}

TEST(SigningRequest, must_follow_the_rules_of_its_signer) {
  const auto wanted = *read_signing_request(serving_request);
  const auto answer = [&](std::string_view signer, const std::vector<std::string>& usages) {
    return check_for_signer(signer, usages, wanted).message();
  };
  EXPECT_EQ(answer(kubelet_serving_signer, {"server auth", "digital signature"}), "");
  EXPECT_EQ(answer(kubelet_serving_signer, {"client auth"}),
            "usages did not match [digital signature key encipherment server auth]");
  EXPECT_EQ(answer(kubelet_client_signer, {"client auth", "digital signature"}),
            "DNS subjectAltNames are not allowed");
  EXPECT_EQ(answer(client_signer, {"client auth", "key encipherment"}), "");
  EXPECT_EQ(answer(client_signer, {"client auth", "server auth"}),
            "invalid usage for client certificate: server auth");
  EXPECT_EQ(answer(client_signer, {"digital signature"}),
            "missing required usage for client certificate: client auth");
}

}  // namespace
}  // namespace shoal::pkix
