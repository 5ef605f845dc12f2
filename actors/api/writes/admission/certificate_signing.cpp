// The plugins CertificateApproval, CertificateSigning and CertificateSubjectRestriction. A user who
// decides about a request for a certificate needs the verb `approve` for its signer. A user who
// writes the certificate, or reports that the request has failed, needs the verb `sign`. Nobody can
// ask for a certificate of the group system:masters, which may do everything.
// The plugin ClusterTrustBundleAttest requires the verb `attest` to set the roots of a signer.

#include <algorithm>

#include "actors/api/access/authorization/authorizer.hpp"
#include "actors/api/writes/admission/plugins.hpp"
#include "schema/codec/pkix/signing_request.hpp"
#include "schema/kinds/certificates/certificates.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::api {
namespace {

using certificates::CertificateSigningRequest;

// Whether a client changes a subresource of a request for a certificate.
bool changes(const AdmissionRequest& request, std::string_view subresource) {
  return request.context.by_client && request.action == Action::update &&
         request.subresource == subresource && request.object->is<CertificateSigningRequest>();
}

bool has_verb(const AdmissionRequest& request, std::string verb, const std::string& signer) {
  Attributes wanted;
  wanted.verb = std::move(verb);
  wanted.group = "certificates.k8s.io";
  wanted.resource = "signers";
  wanted.name = signer;
  const Authorizer authorizer(request.view);
  if (authorizer.allows(request.context.caller, wanted)) return true;
  wanted.name = signer.substr(0, signer.find('/')) + "/*";  // all signers of a domain
  return authorizer.allows(request.context.caller, wanted);
}

bool has_failed(const CertificateSigningRequest& request) {
  const auto& conditions = request.status.conditions;
  return std::any_of(conditions.begin(), conditions.end(),
                     [](const auto& condition) { return condition.type == "Failed"; });
}

Status require_signer(const AdmissionRequest& request, const std::string& signer) {
  if (has_verb(request, "sign", signer)) return {};
  return refuse(request,
                "user not permitted to sign requests with signerName " + schema::quoted(signer));
}

}  // namespace

Status check_approval(AdmissionRequest& request) {
  if (!changes(request, "approval")) return {};
  const auto& signer = request.old->as<CertificateSigningRequest>().spec.signerName;
  if (has_verb(request, "approve", signer)) return {};
  return refuse(request,
                "user not permitted to approve requests with signerName " + schema::quoted(signer));
}

Status check_signing(AdmissionRequest& request) {
  if (request.context.by_client && request.subresource == "status" && request.old &&
      request.old->is<certificates::PodCertificateRequest>())
    return require_signer(request,
                          request.old->as<certificates::PodCertificateRequest>().spec.signerName);
  if (!changes(request, "status")) return {};
  const auto& old = request.old->as<CertificateSigningRequest>();
  const auto& next = request.object->as<CertificateSigningRequest>();
  if (next.status.certificate == old.status.certificate && has_failed(next) == has_failed(old))
    return {};
  return require_signer(request, old.spec.signerName);
}

Status check_attestation(AdmissionRequest& request) {
  using certificates::ClusterTrustBundle;
  if (!request.context.by_client || !request.object || !request.object->is<ClusterTrustBundle>())
    return {};
  const auto& signer = request.object->as<ClusterTrustBundle>().spec.signerName;
  if (signer.empty() || has_verb(request, "attest", signer)) return {};
  return refuse(request, "user not permitted to attest for signerName " + schema::quoted(signer));
}

Status check_requested_groups(AdmissionRequest& request) {
  if (!request.creates<CertificateSigningRequest>()) return {};
  const auto& spec = request.object->as<CertificateSigningRequest>().spec;
  if (spec.signerName != pkix::client_signer) return {};
  const auto wanted = pkix::read_signing_request(spec.request.value_or(""));
  if (!wanted.ok()) return refuse(request, "failed to parse CSR: " + wanted.status().message());
  const auto& groups = wanted->organizations;
  if (std::ranges::find(groups, group_masters) == groups.end()) return {};
  return refuse(request, "use of " + std::string(pkix::client_signer) +
                             " signer with system:masters group is not allowed");
}

}  // namespace shoal::api
