// Requests for certificates.

#include <algorithm>
#include <set>

#include "schema/kinds/certificates/certificates.hpp"
#include "schema/kinds/certificates/trust_anchors.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/common/paths.hpp"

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

// An approver changes only the conditions.
void prepare_approval(schema::Box& next_box, const schema::Box& old_box, WallTime now) {
  auto& next = next_box.as<certificates::CertificateSigningRequest>();
  const auto& old = old_box.as<certificates::CertificateSigningRequest>();
  auto conditions = std::move(next.status.conditions);
  next.status = old.status;
  next.status.conditions = std::move(conditions);
  set_times(next.status.conditions, old.status.conditions, now);
}

// A signer adds the certificate or a failure, but cannot approve or deny.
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
  add_invalid(errors, "status.certificate", "<certificate data>",
              check_certificates(next.certificate));
}

constexpr ObjectPart signing_request_parts[] = {
    {"approval", prepare_approval, validate_approval, true},
    {"status", prepare_signer_status, validate_signer_status}};

void write_requested_duration(const schema::Box& object, const AgeFormatter& ages,
                              json::Writer& out) {
  const auto& seconds = object.as<certificates::CertificateSigningRequest>().spec.expirationSeconds;
  out.text(seconds ? human_duration(std::chrono::seconds(*seconds)) : std::string(cell_none));
}

void write_decisions(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  const auto& status = object.as<certificates::CertificateSigningRequest>().status;
  std::vector<std::string> words;
  const auto has = [&](const char* type) { return count_conditions(status.conditions, type) > 0; };
  words.emplace_back(has("Denied") ? "Denied" : has("Approved") ? "Approved" : "Pending");
  if (has("Failed")) words.emplace_back("Failed");
  if (!status.certificate.empty()) words.emplace_back("Issued");
  out.text(joined(words));
}

const Cell signing_request_cells[] = {{"RequestedDuration", write_requested_duration},
                                      {"Condition", write_decisions}};

}  // namespace

const Behaviour certificates::CertificateSigningRequest::behaviour{
    .prepare_create = prepare_signing_request,
    .prepare_update = prepare_signing_request_update,
    .parts = signing_request_parts,
    .cells = signing_request_cells};
}  // namespace shoal
