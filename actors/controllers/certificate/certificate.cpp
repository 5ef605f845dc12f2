#include "actors/controllers/certificate/certificate.hpp"

#include <algorithm>
#include <optional>

#include "actors/api/access/auth/certificate_parameters.hpp"
#include "actors/api/access/auth/tokens.hpp"
#include "actors/api/access/authorization/authorizer.hpp"
#include "schema/codec/pkix/signing_request.hpp"
#include "schema/kinds/common/conditions.hpp"
#include "schema/kinds/rbac/rbac.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

using certificates::CertificateSigningRequest;
using certificates::CertificateSigningRequestCondition;

// Certificates are valid from a moment before they are issued, so that machines with slow clocks
// accept them. This shortens only certificates with a long validity.
constexpr Duration issued_before = std::chrono::minutes(5);
constexpr Duration short_life = std::chrono::hours(8);

api::Caller requester(const certificates::CertificateSigningRequestSpec& spec) {
  api::Caller caller{spec.username, spec.uid, spec.groups};
  for (const auto& [name, values] : spec.extra) caller.extra[name] = values.items;
  return caller;
}

// Returns the message of the approval if the request asks for the client certificate of a node, and
// its user may get one.
std::string reason_to_approve(const objects::View& view, const CertificateSigningRequest& request) {
  const auto& spec = request.spec;
  if (!request.status.conditions.empty() || !request.status.certificate.empty()) return {};
  if (spec.signerName != pkix::kubelet_client_signer) return {};
  const auto wanted = pkix::read_signing_request(spec.request.value_or(""));
  if (!wanted.ok() || !pkix::check_for_signer(spec.signerName, spec.usages, *wanted).ok())
    return {};
  const api::Authorizer authorizer(view);
  const api::Caller caller = requester(spec);
  api::Attributes permission;
  permission.verb = "create";
  permission.group = "certificates.k8s.io";
  permission.version = "*";
  permission.resource = "certificatesigningrequests";
  permission.subresource = "selfnodeclient";
  if (spec.username == wanted->common_name && authorizer.allows(caller, permission))
    return "Auto approving self kubelet client certificate after SubjectAccessReview.";
  permission.subresource = "nodeclient";
  if (authorizer.allows(caller, permission))
    return "Auto approving kubelet client certificate after SubjectAccessReview.";
  return {};
}

// A changed permission matters to requests that nobody has decided about.
void enqueue_pending(const ObjectChange&, const objects::View& view, std::vector<ObjectName>& out) {
  const auto& kind = objects::View::kind_of<CertificateSigningRequest>();
  view.each(kind, "", [&](const objects::BoxPtr& box) {
    const auto& request = box->as<CertificateSigningRequest>();
    if (request.status.conditions.empty() && request.spec.signerName == pkix::kubelet_client_signer)
      out.push_back({&kind, "", request.metadata.name});
    return true;
  });
}

void add_condition(CertificateSigningRequest& request, std::string type, std::string reason,
                   std::string message) {
  auto& condition = request.status.conditions.emplace_back();
  condition.type = std::move(type);
  condition.status = "True";
  condition.reason = std::move(reason);
  condition.message = std::move(message);
}

objects::Unit approve(CertificateSigningRequest request, const std::string& why) {
  add_condition(request, "Approved", "AutoApproved", why);
  return objects::unit_of(objects::update_status_of(std::move(request)), why);
}

Result<std::string> sign(const CertificateSigningRequest& request, const Inputs& inputs) {
  const auto& spec = request.spec;
  const std::string pem = spec.request.value_or("");
  SHOAL_ASSIGN(const auto wanted, pkix::read_signing_request(pem));
  SHOAL_TRY(pkix::check_for_signer(spec.signerName, spec.usages, wanted));
  Duration life = certificate_life_max;
  if (spec.expirationSeconds)
    life = std::clamp<Duration>(std::chrono::seconds(*spec.expirationSeconds), certificate_life_min,
                                certificate_life_max);
  const WallTime end = inputs.now + life - (life < short_life ? Duration(0) : issued_before);
  return inputs.tokens->sign_certificate(
      {pem, wanted, spec.usages, inputs.now - issued_before, end});
}

bool is_own_signer(std::string_view signer) {
  return signer == pkix::client_signer || signer == pkix::kubelet_client_signer ||
         signer == pkix::kubelet_serving_signer;
}

objects::Unit answer(CertificateSigningRequest request, const Inputs& inputs) {
  auto certificate = sign(request, inputs);
  std::string why = "the request was approved";
  if (certificate.ok()) {
    request.status.certificate = std::move(*certificate);
  } else {
    why = certificate.status().message();
    add_condition(request, "Failed", "SignerValidationFailure", why);
  }
  return objects::unit_of(objects::update_status_of(std::move(request)), std::move(why));
}

// Returns for how long the request is still to be kept. Each decision has a time of its own. An
// approved request without a certificate is kept until its signer answers.
std::optional<Duration> time_left(const CertificateSigningRequest& request, const Inputs& inputs) {
  const api::Time& created = request.metadata.creationTimestamp;
  const auto left = [&](const std::string& fact, const api::Time& since, Duration ttl) {
    return inputs.times->stamped(fact, wall_of(since)) + ttl - inputs.now;
  };
  if (request.status.conditions.empty()) return left("created", created, pending_request_ttl);
  std::optional<Duration> least;
  for (const auto& condition : request.status.conditions) {
    if (condition.type == "Approved" && request.status.certificate.empty()) continue;
    const auto& since = condition.lastUpdateTime.is_zero() ? created : condition.lastUpdateTime;
    const Duration one = left(condition.type, since, finished_request_ttl);
    least = std::min(least.value_or(one), one);
  }
  return least;
}

}  // namespace

std::vector<Watch> CertificateController::watches() {
  return {watch<rbac::ClusterRole>(enqueue_pending),
          watch<rbac::ClusterRoleBinding>(enqueue_pending)};
}

CertificateController::Observed CertificateController::observe(const objects::View& view,
                                                               const ObjectName& object) {
  auto request = view.get<CertificateSigningRequest>("", object.name);
  if (!request || !request->metadata.deletionTimestamp.is_zero()) return {};
  auto approval = reason_to_approve(view, *request);
  return {std::move(request), std::move(approval)};
}

objects::Plan CertificateController::reconcile(const Observed& observed, const Inputs& inputs) {
  objects::Plan plan;
  if (!observed.request) return plan;
  const CertificateSigningRequest& request = *observed.request;
  const std::optional<Duration> left = time_left(request, inputs);
  const bool can_sign = inputs.tokens && inputs.tokens->sign_certificate;
  const bool approved =
      find_condition(request.status, "Approved") && !find_condition(request.status, "Denied");
  const bool to_sign = approved && !find_condition(request.status, "Failed") &&
                       request.status.certificate.empty() && can_sign &&
                       is_own_signer(request.spec.signerName);
  if (left && *left <= Duration(0))
    plan.units.push_back(objects::unit_of(objects::remove_of(request), "the request is old"));
  else if (!observed.approval.empty())
    plan.units.push_back(approve(request, observed.approval));
  else if (to_sign)
    plan.units.push_back(answer(request, inputs));
  else
    plan.requeue_after = left;
  return plan;
}

}  // namespace shoal::controllers
