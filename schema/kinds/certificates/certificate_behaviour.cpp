// Requests for certificates.

#include <algorithm>
#include <set>

#include "schema/kinds/certificates/certificates.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/signer_name.hpp"
#include "schema/pkix/pem.hpp"

namespace shoal {
namespace {

// Approvers rely on knowing who made the request, so only the server fills it in.
void prepare_signing_request(schema::Box& object, const Author& author) {
  auto& spec = object.as<certificates::CertificateSigningRequest>().spec;
  spec.username = author.user;
  spec.uid = author.uid;
  spec.groups = author.groups;
  spec.extra.clear();
}

void prepare_signing_request_update(schema::Box& next, const schema::Box& old) {
  next.as<certificates::CertificateSigningRequest>().spec =
      old.as<certificates::CertificateSigningRequest>().spec;
}

constexpr size_t uid_length_max = 128;

void validate_pod_request(const certificates::PodCertificateRequestSpec& spec,
                          const std::string& path, FieldErrors& errors) {
  validate_signer_name(spec.signerName, path + ".signerName", errors);
  const std::pair<const char*, const std::string&> names[] = {
      {".podName", spec.podName},
      {".serviceAccountName", spec.serviceAccountName},
      {".nodeName", spec.nodeName}};
  for (const auto& [field, name] : names)
    if (!name.empty())
      add_invalid(errors, path + field, name, schema::check_dns1123_subdomain(name));
  const std::pair<const char*, const std::string&> uids[] = {
      {".podUID", spec.podUID},
      {".serviceAccountUID", spec.serviceAccountUID},
      {".nodeUID", spec.nodeUID}};
  for (const auto& [field, uid] : uids)
    if (uid.size() > uid_length_max)
      errors.push_back(schema::too_long(path + field, uid_length_max));
  const int32_t life_max_s = pod_certificate_life_max_s(spec.signerName);
  const int32_t life_s = spec.maxExpirationSeconds.value_or(0);
  if (life_s < pod_certificate_life_min_s || life_s > life_max_s)
    errors.push_back(schema::invalid(path + ".maxExpirationSeconds", std::to_string(life_s),
                                     "must be in the range [" +
                                         std::to_string(pod_certificate_life_min_s) + ", " +
                                         std::to_string(life_max_s) + "]"));
}

// Signers trust the spec, because admission has compared it with the pod.
void validate_pod_request_update(const schema::Box& next, const schema::Box& old,
                                 FieldErrors& errors) {
  using certificates::PodCertificateRequest;
  if (!(next.as<PodCertificateRequest>().spec == old.as<PodCertificateRequest>().spec))
    errors.push_back(schema::forbidden("spec", "field is immutable"));
}

void keep_pod_request_spec(schema::Box& next, const schema::Box& old, WallTime) {
  using certificates::PodCertificateRequest;
  next.as<PodCertificateRequest>().spec = old.as<PodCertificateRequest>().spec;
}

// A signer answers once. The node checks the certificate itself.
void validate_pod_request_answer(const schema::Box& next_box, const schema::Box& old_box,
                                 FieldErrors& errors) {
  const auto& next = next_box.as<certificates::PodCertificateRequest>().status;
  const auto& old = old_box.as<certificates::PodCertificateRequest>().status;
  if (next == old) return;
  if (!old.conditions.empty())
    return errors.push_back(schema::forbidden(
        "status", "immutable after PodCertificateRequest is issued, denied, or failed"));
  const bool answered = next.conditions.size() == 1 && next.conditions[0].status == "True";
  const std::string answer = answered ? next.conditions[0].type : "";
  if (answer == "Denied" || answer == "Failed") return;
  if (answer != "Issued")
    return errors.push_back(schema::required(
        "status.conditions", "exactly one of Issued, Denied and Failed must be True"));
  if (next.certificateChain.empty()) errors.push_back(schema::required("status.certificateChain"));
  for (const auto& [field, time] : {std::pair("status.notBefore", next.notBefore),
                                    {"status.notAfter", next.notAfter},
                                    {"status.beginRefreshAt", next.beginRefreshAt}})
    if (time.is_zero()) errors.push_back(schema::required(field));
}

constexpr ObjectPart pod_request_parts[] = {
    {"status", keep_pod_request_spec, validate_pod_request_answer}};

using Conditions = std::vector<certificates::CertificateSigningRequestCondition>;

void set_times(Conditions& conditions, const Conditions& old, WallTime now) {
  const api::Time time = api::Time::from_unix_ns(to_unix_ns(now));
  for (auto& condition : conditions) {
    if (condition.lastUpdateTime.is_zero()) condition.lastUpdateTime = time;
    if (!condition.lastTransitionTime.is_zero()) continue;
    condition.lastTransitionTime = time;
    for (const auto& before : old)
      if (before.type == condition.type && before.status == condition.status &&
          !before.lastTransitionTime.is_zero())
        condition.lastTransitionTime = before.lastTransitionTime;
  }
}

size_t count_conditions(const Conditions& conditions, std::string_view type) {
  return static_cast<size_t>(std::ranges::count(
      conditions, type, &certificates::CertificateSigningRequestCondition::type));
}

// An approver decides with conditions. Everything else stays as it is.
void prepare_approval(schema::Box& next_box, const schema::Box& old_box, WallTime now) {
  auto& next = next_box.as<certificates::CertificateSigningRequest>();
  const auto& old = old_box.as<certificates::CertificateSigningRequest>();
  auto conditions = std::move(next.status.conditions);
  next.status = old.status;
  next.status.conditions = std::move(conditions);
  set_times(next.status.conditions, old.status.conditions, now);
}

// A signer adds the certificate or a failure, but cannot decide.
void prepare_signer_status(schema::Box& next_box, const schema::Box& old_box, WallTime now) {
  auto& next = next_box.as<certificates::CertificateSigningRequest>().status.conditions;
  const auto& old = old_box.as<certificates::CertificateSigningRequest>().status.conditions;
  for (std::string_view type : {"Approved", "Denied"}) {
    if (count_conditions(next, type) != count_conditions(old, type)) continue;
    auto from = old.begin();
    for (auto& condition : next) {
      if (condition.type != type) continue;
      while (from->type != type) ++from;
      condition = *from++;
    }
  }
  set_times(next, old, now);
}

void refuse_condition(const char* what, std::string_view type, FieldErrors& errors) {
  errors.push_back(schema::forbidden("status.conditions", std::string("updates may not ") + what +
                                                              " a condition of type \"" +
                                                              std::string(type) + "\""));
}

void validate_approval(const schema::Box& next_box, const schema::Box& old_box,
                       FieldErrors& errors) {
  const auto& next = next_box.as<certificates::CertificateSigningRequest>().status.conditions;
  const auto& old = old_box.as<certificates::CertificateSigningRequest>().status.conditions;
  for (std::string_view type : {"Approved", "Denied", "Failed"})
    if (count_conditions(next, type) < count_conditions(old, type))
      refuse_condition("remove", type, errors);
  std::set<std::string_view> types;
  for (size_t i = 0; i < next.size(); ++i) {
    const std::string place = item_path("status", "conditions", i);
    add_if_empty(errors, place + ".type", next[i].type);
    const bool decides =
        next[i].type == "Approved" || next[i].type == "Denied" || next[i].type == "Failed";
    std::vector<std::string> allowed = {"False", "True", "Unknown"};
    if (decides) allowed = {"True"};
    if (next[i].status.empty())
      errors.push_back(schema::required(place + ".status"));
    else if (std::ranges::count(allowed, next[i].status) == 0)
      errors.push_back(
          schema::not_supported(place + ".status", schema::quoted(next[i].status), allowed));
    if (!types.insert(next[i].type).second)
      errors.push_back(schema::duplicate(place + ".type", schema::quoted(next[i].type)));
  }
  if (count_conditions(next, "Approved") > 0 && count_conditions(next, "Denied") > 0)
    errors.push_back(schema::invalid(
        "status.conditions",
        schema::quoted(R"({conditions[{"type": "Approved"}], conditions[{"type": "Denied"}]})"),
        R"(must specify at most one of: `conditions[{"type": "Approved"}]`, )"
        R"(`conditions[{"type": "Denied"}]`)"));
}

void validate_signer_status(const schema::Box& next_box, const schema::Box& old_box,
                            FieldErrors& errors) {
  validate_approval(next_box, old_box, errors);
  const auto& next = next_box.as<certificates::CertificateSigningRequest>().status;
  const auto& old = old_box.as<certificates::CertificateSigningRequest>().status;
  for (std::string_view type : {"Approved", "Denied"})
    if (count_conditions(next.conditions, type) > count_conditions(old.conditions, type))
      refuse_condition("add", type, errors);
  if (!old.certificate.empty() && next.certificate != old.certificate)
    errors.push_back(schema::forbidden("status.certificate",
                                       "updates may not modify existing certificate content"));
  if (next.certificate.empty() || next.certificate == old.certificate) return;
  std::string_view rest = next.certificate;
  const auto block = next_pem_block(rest);
  if (!block || block->type != "CERTIFICATE")
    errors.push_back(schema::invalid(
        "status.certificate", "\"<certificate data>\"",
        block ? "only CERTIFICATE PEM blocks are allowed, found " + schema::quoted(block->type)
              : "must contain at least one CERTIFICATE PEM block"));
}

constexpr ObjectPart signing_request_parts[] = {
    {"approval", prepare_approval, validate_approval, true},
    {"status", prepare_signer_status, validate_signer_status}};

void write_requested_duration(const schema::Box& object, const Ages& ages, json::Writer& out) {
  const auto& seconds = object.as<certificates::CertificateSigningRequest>().spec.expirationSeconds;
  out.text(seconds ? human_duration(std::chrono::seconds(*seconds)) : std::string(cell_none));
}

void write_decisions(const schema::Box& object, const Ages& ages, json::Writer& out) {
  const auto& status = object.as<certificates::CertificateSigningRequest>().status;
  std::vector<std::string> words;
  for (std::string_view type : {"Approved", "Denied", "Failed"})
    for (const auto& condition : status.conditions)
      if (condition.type == type && words.empty()) words.emplace_back(type);
  if (words.empty()) words.emplace_back("Pending");
  if (!status.certificate.empty()) words.emplace_back("Issued");
  out.text(joined(words));
}

void write_request_state(const schema::Box& object, const Ages& ages, json::Writer& out) {
  std::string_view state = "Pending";
  for (const auto& condition : object.as<certificates::PodCertificateRequest>().status.conditions)
    if (condition.type == "Issued" || condition.type == "Denied" || condition.type == "Failed")
      state = condition.type;
  out.text(state);
}

const schema::Rules pod_request_rules[] = {
    rules_of<certificates::PodCertificateRequestSpec, nullptr, validate_pod_request>()};
const Cell signing_request_cells[] = {{"RequestedDuration", write_requested_duration},
                                      {"Condition", write_decisions}};
const Cell pod_certificate_cells[] = {{"State", write_request_state}};

}  // namespace

const Behaviour certificates::CertificateSigningRequest::behaviour{
    .prepare_create = prepare_signing_request,
    .prepare_update = prepare_signing_request_update,
    .parts = signing_request_parts,
    .cells = signing_request_cells};
const Behaviour certificates::PodCertificateRequest::behaviour{
    .rules = pod_request_rules,
    .validate_update = validate_pod_request_update,
    .parts = pod_request_parts,
    .cells = pod_certificate_cells};

}  // namespace shoal
