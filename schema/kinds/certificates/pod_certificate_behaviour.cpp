// Requests for the certificates of pods.

#include "schema/base/text.hpp"
#include "schema/codec/pkix/pem.hpp"
#include "schema/codec/pkix/x509.hpp"
#include "schema/kinds/certificates/certificates.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/rules_of.hpp"
#include "schema/kinds/common/signer_name.hpp"

namespace shoal {
namespace {

using certificates::PodCertificateRequest;

constexpr size_t uid_max_bytes = 128;
constexpr size_t key_request_max_bytes = 10 << 10;
constexpr size_t chain_max_bytes = 100 << 10;

void validate_subject(const std::string& field, const std::string& name, const std::string& uid,
                      FieldErrors& errors) {
  add_invalid(errors, field + "Name", name, schema::check_dns1123_subdomain(name));
  if (uid.empty()) add_invalid(errors, field + "UID", uid, {"must not be empty"});
  if (uid.size() > uid_max_bytes) errors.push_back(schema::too_long(field + "UID", uid_max_bytes));
}

void validate_key_request(const std::string& request, FieldErrors& errors) {
  const std::string path = "spec.stubPKCS10Request";
  if (request.empty())
    errors.push_back(schema::invalid(
        "spec", "",
        "exactly one of (stubPKCS10Request) or (pkixPublicKey, proofOfPossession) must be set"));
  else if (request.size() > key_request_max_bytes)
    errors.push_back(schema::too_long(path, key_request_max_bytes));
  else if (!pkix::decode_signing_request(request).ok())
    errors.push_back(schema::invalid(path, "", "must be a valid PKCS#10 CSR"));
}

void validate_pod_request(const schema::Box& object, FieldErrors& errors) {
  const auto& spec = object.as<PodCertificateRequest>().spec;
  add_if_empty(errors, "spec.signerName", spec.signerName);
  validate_signer_name(spec.signerName, "spec.signerName", errors);
  for (const auto& [key, value] : spec.unverifiedUserAnnotations)
    validate_prefixed_key(to_lower(key), "spec.unverifiedUserAnnotations", errors);
  validate_subject("spec.pod", spec.podName, spec.podUID, errors);
  validate_subject("spec.serviceAccount", spec.serviceAccountName, spec.serviceAccountUID, errors);
  validate_subject("spec.node", spec.nodeName, spec.nodeUID, errors);
  const int32_t life_max_s = pod_certificate_life_max_s(spec.signerName);
  const int32_t life_s = spec.maxExpirationSeconds.value_or(0);
  if (life_s < pod_certificate_life_min_s || life_s > life_max_s)
    errors.push_back(schema::invalid("spec.maxExpirationSeconds", std::to_string(life_s),
                                     "must be in the range [" +
                                         std::to_string(pod_certificate_life_min_s) + ", " +
                                         std::to_string(life_max_s) + "]"));
  validate_key_request(spec.stubPKCS10Request.value_or(""), errors);
}

// Signers trust the spec, because admission has compared it with the pod.
void validate_pod_request_update(const schema::Box& next, const schema::Box& old,
                                 FieldErrors& errors) {
  const auto& spec = next.as<PodCertificateRequest>().spec;
  if (spec != old.as<PodCertificateRequest>().spec)
    errors.push_back(schema::invalid("spec", as_json(spec), "field is immutable"));
}

void keep_pod_request_spec(schema::Box& next, const schema::Box& old, WallTime) {
  next.as<PodCertificateRequest>().spec = old.as<PodCertificateRequest>().spec;
}

void validate_answers(const std::vector<meta::Condition>& conditions, FieldErrors& errors) {
  size_t answers = 0;
  for (size_t i = 0; i < conditions.size(); ++i) {
    const std::string place = "status.conditions.[" + std::to_string(i) + "]";
    const size_t known = errors.size();
    add_unless_one_of(errors, place + ".type", conditions[i].type, {"Issued", "Denied", "Failed"});
    if (errors.size() > known) continue;
    if (++answers > 1)
      add_invalid(
          errors, place + ".type", conditions[i].type,
          {R"(There may be at most one condition with type "Issued", "Denied", or "Failed")"});
    add_unless_one_of(errors, place + ".status", conditions[i].status, {"True"});
  }
  validate_conditions(conditions, "status.conditions", errors);
}

// The node checks the certificate itself.
void validate_issued(const certificates::PodCertificateRequestStatus& status, FieldErrors& errors) {
  const std::string path = "status.certificateChain";
  std::string_view rest = status.certificateChain;
  if (rest.size() > chain_max_bytes)
    return errors.push_back(schema::too_long(path, chain_max_bytes));
  if (!pkix::next_pem_block(rest))
    return add_invalid(errors, path, status.certificateChain,
                       {"issued certificate chain must contain at least one certificate"});
  constexpr const char* consistent = "must be present and consistent with the issued certificate";
  if (status.notBefore.is_zero())
    errors.push_back(schema::required("status.notBefore", consistent));
  if (status.notAfter.is_zero()) errors.push_back(schema::required("status.notAfter", consistent));
  if (status.beginRefreshAt.is_zero())
    errors.push_back(
        schema::required("status.beginRefreshAt",
                         "must be present and in the range [notbefore+10min, notafter-10min]"));
}

// A signer answers once.
void validate_pod_request_answer(const schema::Box& next_box, const schema::Box& old_box,
                                 FieldErrors& errors) {
  const auto& next = next_box.as<PodCertificateRequest>().status;
  const auto& old = old_box.as<PodCertificateRequest>().status;
  validate_answers(next.conditions, errors);
  if (!errors.empty() || next == old) return;
  const auto refuse = [&](const char* why) {
    errors.push_back(schema::invalid("status", "", why));
  };
  if (!old.conditions.empty())
    return refuse("immutable after PodCertificateRequest is issued, denied, or failed");
  if (next.conditions.empty())
    return refuse(R"(status is immutable unless transitioning to "Issued", "Denied", or "Failed")");
  if (next.conditions.front().type == "Issued") return validate_issued(next, errors);
  certificates::PodCertificateRequestStatus refusal;
  refusal.conditions = next.conditions;
  if (next != refusal)
    refuse(
        "non-condition status fields must be empty when denying or failing the "
        "PodCertificateRequest");
}

void write_request_state(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  std::string_view state = "Pending";
  for (const auto& condition : object.as<certificates::PodCertificateRequest>().status.conditions)
    if (condition.type == "Issued" || condition.type == "Denied" || condition.type == "Failed")
      state = condition.type;
  out.text(state);
}

constexpr ObjectPart pod_request_parts[] = {
    {"status", keep_pod_request_spec, validate_pod_request_answer}};
const Cell pod_certificate_cells[] = {{"State", write_request_state}};

}  // namespace

const Behaviour PodCertificateRequest::behaviour{.validate_create = validate_pod_request,
                                                 .validate_update = validate_pod_request_update,
                                                 .parts = pod_request_parts,
                                                 .cells = pod_certificate_cells};

}  // namespace shoal
