#include "node/agent/certificates/pod_certificate.hpp"

#include <gtest/gtest.h>

#include "actors/net/tls/authority.hpp"
#include "schema/kinds/certificates/certificates.hpp"

namespace shoal::agent {
namespace {

using Step = PodCertificate::Step;
const WallTime start = WallTime() + 500'000h;

// The request for the key, answered by a signer who asks for a renewal after an hour.
certificates::PodCertificateRequest answered(const PodKey& key, const char* answer) {
  tls::LeafRequest leaf;
  leaf.common_name = "pod";
  leaf.client = true;
  certificates::PodCertificateRequest request;
  request.spec.stubPKCS10Request = key.request;
  request.status.conditions.emplace_back().type = answer;
  request.status.certificateChain =
      *tls::Authority::create("signer", start)
           ->sign(leaf, tls::PrivateKey::from_pem(key.pem)->public_key(), start);
  request.status.beginRefreshAt = api::Time::from_unix_ns(to_unix_ns(start + 1h));
  return request;
}

TEST(PodCertificate, is_renewed_with_a_new_key_and_survives_a_denied_renewal) {
  const PodKey first = *generate_pod_key("ECDSAP256"), second = *generate_pod_key("ED25519");
  PodCertificate certificate;
  EXPECT_EQ(certificate.advance(nullptr, start), Step::generate_key);
  certificate.set_key(first);
  EXPECT_EQ(certificate.advance(nullptr, start), Step::create_request);
  EXPECT_FALSE(certificate.credentials().ok());
  auto request = answered(first, "Issued");
  EXPECT_EQ(certificate.advance(&request, start), Step::write_files);
  EXPECT_EQ(certificate.advance(&request, start + 59min), Step::wait);

  const WallTime due = start + 1h;
  EXPECT_EQ(certificate.advance(&request, due), Step::generate_key);
  certificate.set_key(second);
  EXPECT_EQ(certificate.advance(&request, due), Step::delete_request);
  request = answered(second, "Denied");
  EXPECT_EQ(certificate.advance(&request, due), Step::wait);
  EXPECT_EQ(certificate.credentials()->key, first.pem);
  EXPECT_EQ(certificate.delay(due), refused_certificate_retry);

  certificate.set_key(second);
  request = answered(second, "Issued");
  EXPECT_EQ(certificate.advance(&request, due), Step::write_files);
  EXPECT_EQ(certificate.credentials()->key, second.pem);
  EXPECT_EQ(certificate.delay(due), certificate_renewal_gap);
}

TEST(PodCertificate, the_number_of_requests_of_a_pod_is_limited) {
  core::VolumeProjection source;
  source.podCertificate = core::PodCertificateProjection();
  core::ProjectedVolumeSource volume;
  volume.sources.assign(pod_certificates_max + 1, source);
  core::Pod pod;
  pod.spec.volumes.emplace_back().projected = volume;
  EXPECT_EQ(certificate_sources(pod).size(), pod_certificates_max);
}

TEST(PodCertificate, refuses_a_certificate_for_another_key) {
  PodCertificate certificate;
  certificate.set_key(*generate_pod_key("ECDSAP384"));
  auto request = answered(*generate_pod_key("RSA3072"), "Issued");
  request.spec.stubPKCS10Request = certificate.pending_key().request;
  EXPECT_EQ(certificate.advance(&request, start), Step::wait);
  EXPECT_EQ(certificate.credentials().status().message(),
            "the signer did not return a certificate for the pod's key");
}

}  // namespace
}  // namespace shoal::agent
