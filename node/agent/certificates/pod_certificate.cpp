#include "node/agent/certificates/pod_certificate.hpp"

#include <fmt/format.h>
#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/rsa.h>
#include <openssl/x509.h>

#include "actors/net/tls/openssl_types.hpp"
#include "schema/base/time.hpp"
#include "schema/kinds/certificates/certificates.hpp"
#include "schema/kinds/common/signer_name.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/node.hpp"

namespace shoal::agent {
namespace {

EVP_PKEY* new_key(std::string_view type) {
  if (type == "RSA3072") return EVP_RSA_gen(3072);
  if (type == "RSA4096") return EVP_RSA_gen(4096);
  if (type == "ECDSAP256") return EVP_EC_gen("P-256");
  if (type == "ECDSAP384") return EVP_EC_gen("P-384");
  if (type == "ECDSAP521") return EVP_EC_gen("P-521");
  if (type == "ED25519") return EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519");
  return nullptr;
}

}  // namespace

Result<PodKey> generate_pod_key(std::string_view type) {
  tls::KeyPtr key(new_key(type));
  const tls::SigningRequestPtr request(X509_REQ_new());
  const tls::BioPtr der(BIO_new(BIO_s_mem()));
  const EVP_MD* digest = type == "ED25519" ? nullptr : EVP_sha256();  // Ed25519 has its own
  if (!key || !X509_REQ_set_pubkey(request.get(), key.get()) ||
      X509_REQ_sign(request.get(), key.get(), digest) <= 0 ||
      !i2d_X509_REQ_bio(der.get(), request.get()))
    return tls::openssl_error(Code::internal, "cannot generate a key of type " + std::string(type));
  using Impl = tls::PrivateKey::Impl;
  return PodKey{tls::PrivateKey(std::make_shared<const Impl>(Impl{std::move(key)})).to_pem(),
                tls::bio_text(der.get())};
}

bool is_issued_to(std::string_view chain_pem, const PodKey& key) {
  const auto leaf = tls::Certificate::from_pem(chain_pem);
  const auto own = tls::PrivateKey::from_pem(key.pem);
  return leaf.ok() && own.ok() && leaf->public_key() == own->public_key();
}

PodCertificate::Step PodCertificate::advance(const certificates::PodCertificateRequest* request,
                                             WallTime now) {
  if (!pending_) return now < request_at_ ? Step::wait : Step::generate_key;
  if (!request) return Step::create_request;
  if (!request->metadata.deletionTimestamp.is_zero()) return Step::wait;
  if (request->spec.stubPKCS10Request != pending_->request) return Step::delete_request;
  const auto& status = request->status;
  if (status.conditions.empty()) return Step::wait;
  if (const auto& answer = status.conditions.front(); answer.type != "Issued")
    return refuse(fmt::format("PodCertificateRequest {}: {}: {}: {}", request->metadata.name,
                              answer.type, answer.reason, answer.message),
                  now);
  if (!is_issued_to(status.certificateChain, *pending_))
    return refuse("the signer did not return a certificate for the pod's key", now);
  issued_ = Credentials{std::exchange(pending_, {})->pem, status.certificateChain};
  refusal_.clear();
  const std::chrono::seconds left(status.beginRefreshAt.unix_s() - unix_seconds(now));
  request_at_ =
      now + std::clamp(left, certificate_renewal_gap,
                       std::chrono::seconds(pod_certificate_life_max_s(request->spec.signerName)));
  return Step::write_files;
}

PodCertificate::Step PodCertificate::refuse(std::string why, WallTime now) {
  pending_.reset();
  refusal_ = std::move(why);
  request_at_ = now + refused_certificate_retry;
  return Step::wait;
}

Duration PodCertificate::delay(WallTime now) const {
  return pending_ ? signer_check_gap : Duration(request_at_ - now);
}

Result<Credentials> PodCertificate::credentials() const {
  if (issued_) return *issued_;
  return Status(Code::unavailable, refusal_.empty()
                                       ? "the signer has not issued the pod's certificate yet"
                                       : refusal_);
}

std::vector<std::pair<std::string, const core::PodCertificateProjection*>> certificate_sources(
    const core::Pod& pod) {
  std::vector<std::pair<std::string, const core::PodCertificateProjection*>> found;
  for (const auto& volume : pod.spec.volumes) {
    if (!volume.projected) continue;
    for (const auto& source : volume.projected->sources)
      if (source.podCertificate && found.size() < pod_certificates_max)
        found.emplace_back(fmt::format("pod-{}-{}", pod.metadata.uid, found.size()),
                           &*source.podCertificate);
  }
  return found;
}

Result<objects::Operation> plan_certificate_request(const objects::View& view, const core::Pod& pod,
                                                    const std::string& name,
                                                    const core::PodCertificateProjection& source,
                                                    const PodKey& key) {
  const auto account =
      view.get<core::ServiceAccount>(pod.metadata.namespace_, pod.spec.serviceAccountName);
  const auto node = view.get<core::Node>("", pod.spec.nodeName);
  if (!account) return Status(Code::not_found, "the pod's service account does not exist");
  if (!node) return Status(Code::not_found, "the pod's node does not exist");
  certificates::PodCertificateRequest request;
  request.metadata.namespace_ = pod.metadata.namespace_;
  request.metadata.name = name;
  auto& owner = request.metadata.ownerReferences.emplace_back();
  owner.apiVersion = "v1";
  owner.kind = "Pod";
  auto& spec = request.spec;
  spec.podName = owner.name = pod.metadata.name;
  spec.podUID = owner.uid = pod.metadata.uid;
  spec.serviceAccountName = account->metadata.name;
  spec.serviceAccountUID = account->metadata.uid;
  spec.nodeName = node->metadata.name;
  spec.nodeUID = node->metadata.uid;
  spec.signerName = source.signerName;
  spec.maxExpirationSeconds = source.maxExpirationSeconds;
  spec.unverifiedUserAnnotations = source.userAnnotations;
  spec.stubPKCS10Request = key.request;
  objects::Operation create;
  create.kind = &objects::View::kind_of<certificates::PodCertificateRequest>();
  create.namespace_ = pod.metadata.namespace_;
  create.name = name;
  create.object = schema::Box::of(std::move(request));
  return create;
}

}  // namespace shoal::agent
