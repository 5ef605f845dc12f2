// The plugin ValidatingAdmissionPolicy. Policies refuse requests, or warn about them, by
// expressions in the Common Expression Language.

#include <algorithm>
#include <map>

#include "actors/api/access/auth/audit_trail.hpp"
#include "actors/api/writes/admission/plugins.hpp"
#include "actors/api/writes/admission/policy_input.hpp"
#include "actors/api/writes/webhook/select.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/common/cells.hpp"

namespace shoal::api {
namespace {

using admissionregistration::ValidatingAdmissionPolicy;
using admissionregistration::ValidatingAdmissionPolicyBinding;
using admissionregistration::Validation;

constexpr size_t message_max_bytes = 5 * 1024;
constexpr size_t annotation_max_bytes = 10 * 1024;
constexpr size_t audited_failures_max = 50;

// The distinct values of each audit annotation. A policy has one for each binding and parameter.
using AuditValues = std::map<std::string, std::vector<std::string>>;

// Why a policy refuses a request.
struct Denial {
  std::string message;
  std::string reason = "Invalid";
  int64_t index = 0;  // of the validation
};

// The result of messageExpression is only used if it is a short line of text.
std::string message_of(const Validation& validation, PolicyInput& input) {
  std::string message;
  if (!validation.messageExpression.empty()) {
    const auto value = input.evaluate(validation.messageExpression);
    if (value.is(cel::Value::Kind::text)) message = trim(value.text());
    if (message.size() > message_max_bytes || message.find('\n') != std::string::npos)
      message.clear();
  }
  if (message.empty()) message = trim(validation.message);
  return message.empty() ? "failed expression: " + std::string(trim(validation.expression))
                         : message;
}

// Evaluates a policy with one parameter.
std::vector<Denial> denials_of(const ValidatingAdmissionPolicy& object, PolicyInput& input,
                               AuditValues& annotations) {
  const auto& policy = object.spec;
  std::vector<Denial> denials;
  const bool ignores_errors = policy.failurePolicy == "Ignore";
  const auto fail = [&](const std::string& why, int64_t index = 0) {
    if (!ignores_errors) denials.push_back({.message = why, .index = index});
  };
  const auto matches = input.matches(policy.matchConditions);
  if (!matches.ok()) {
    fail(matches.status().message());
    return denials;
  }
  if (!*matches) return denials;
  for (const auto& validation : policy.validations) {
    const auto value = input.evaluate(validation.expression);
    const int64_t index = &validation - policy.validations.data();
    if (value.is_error())
      fail(value.message(), index);
    else if (!value.is_true())
      denials.push_back(
          {message_of(validation, input), validation.reason.value_or("Invalid"), index});
  }
  for (const auto& annotation : policy.auditAnnotations) {
    const auto value = input.evaluate(annotation.valueExpression);
    if (value.is_error()) fail(value.message());
    if (!value.is(cel::Value::Kind::text)) continue;
    std::string text(trim(value.text()));
    size_t end = std::min(text.size(), annotation_max_bytes);
    while (end > 0 && (text[end] & 0xC0) == 0x80) --end;  // not inside a character
    text.resize(end);
    if (text.empty()) continue;
    auto& values = annotations[object.metadata.name + "/" + annotation.key];
    if (std::ranges::find(values, text) == values.end()) values.push_back(std::move(text));
  }
  return denials;
}

std::string failure_json(const ValidatingAdmissionPolicyBinding& binding, const Denial& denial) {
  json::Writer out;
  out.begin_object();
  out.plain_key("message");
  out.text(denial.message);
  out.plain_key("policy");
  out.text(binding.spec.policyName);
  out.plain_key("binding");
  out.text(binding.metadata.name);
  out.plain_key("expressionIndex");
  out.integer(denial.index);
  out.plain_key("validationActions");
  out.begin_array();
  for (const auto& action : binding.spec.validationActions) out.text(action);
  out.end_array();
  out.end_object();
  return out.take();
}

class PolicyResults {
 public:
  explicit PolicyResults(AdmissionRequest& request) : request_(request) {}

  // The first denial is the answer. The other policies are evaluated because they can warn.
  void refuse(const std::string& who, const Denial& denial) {
    if (denied_.ok())
      denied_ = status_of(who + " denied request: " + denial.message, denial.reason);
  }

  void act(const std::string& policy, const ValidatingAdmissionPolicyBinding& binding,
           const Denial& denial) {
    const std::string who =
        "ValidatingAdmissionPolicy '" + policy + "' with binding '" + binding.metadata.name + "'";
    for (const auto& action : binding.spec.validationActions) {
      if (action == "Deny") refuse(who, denial);
      if (action == "Audit" && failures_.size() < audited_failures_max)
        failures_.push_back(failure_json(binding, denial));
      if (action == "Warn")
        request_.planned.warnings.push_back("Validation failed for " + who + ": " + denial.message);
    }
  }

  void audit(const AuditValues& annotations) const {
    const auto& trail = request_.context.audit;
    if (!trail) return;
    for (const auto& [key, values] : annotations) trail->annotate(key, joined(values, ", "));
    if (!failures_.empty())
      trail->annotate("validation.policy.admission.k8s.io/validation_failure",
                      "[" + joined(failures_) + "]");
  }

  const Status& status() const { return denied_; }

 private:
  Status status_of(const std::string& message, const std::string& reason) const {
    Code code = Code::invalid;
    for (const Code each : {Code::unauthorized, Code::forbidden, Code::too_large})
      if (code_mapping(each).reason == reason) code = each;
    const Status forbidden = api::refuse(request_, message, {{"", message, ""}});
    return {code, forbidden.message(), forbidden.details()};
  }

  AdmissionRequest& request_;
  Status denied_;
  std::vector<std::string> failures_;  // for the audit log, as JSON
};

}  // namespace

Status check_policies(AdmissionRequest& request) {
  if (webhook::is_exempt(request.kind)) return {};
  const webhook::AdmissionAttributes attributes = admission_attributes(request);
  PolicyResults decision(request);
  AuditValues annotations;
  const Status usable = each_policy<ValidatingAdmissionPolicy, ValidatingAdmissionPolicyBinding>(
      attributes,
      [&](const auto& policy, const auto& binding, const Expressions& expressions,
          const schema::Kind& version, const PolicyParameter& parameter) {
        PolicyInput input(attributes, version, parameter, expressions, policy.spec.variables);
        for (const auto& denial : denials_of(policy, input, annotations))
          decision.act(policy.metadata.name, binding, denial);
      },
      [&](const auto& policy, const auto* binding, const std::string& why) {
        if (policy.spec.failurePolicy == "Ignore") return;
        std::string who = "ValidatingAdmissionPolicy '" + policy.metadata.name + "'";
        if (binding) who += " with binding '" + binding->metadata.name + "'";
        decision.refuse(who, {why});
      });
  decision.audit(annotations);
  return usable.ok() ? decision.status() : usable;
}

}  // namespace shoal::api
