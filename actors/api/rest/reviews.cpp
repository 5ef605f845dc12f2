#include "actors/api/rest/write_step_parts.hpp"

#include <utility>

#include "actors/api/access/authorization/authorizer.hpp"
#include "actors/api/rest/token_calls.hpp"
#include "actors/api/writes/registry/managed_fields.hpp"
#include "schema/kinds/authorization/authorization.hpp"
#include "schema/kinds/authorization/review.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/rbac/rbac.hpp"
#include "schema/model/walk/select.hpp"
#include "schema/model/walk/validate.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::api {
namespace {

// Returns a field selector as text. Requirements that are not for a single value are left out,
// which can only make the answer stricter.
std::string text_of(const authorization::FieldSelectorAttributes& selector) {
  std::string text = selector.rawSelector;
  for (const auto& requirement : selector.requirements)
    if (requirement.operator_ == "In" && requirement.values.size() == 1)
      text += (text.empty() ? "" : ",") + requirement.key + "=" + requirement.values.front();
  return text;
}

Attributes reviewed_attributes(const authorization::ResourceAttributes& asked) {
  Attributes out;
  out.verb = asked.verb;
  out.group = asked.group;
  out.version = asked.version;
  out.resource = asked.resource;
  out.subresource = asked.subresource;
  out.namespace_ = asked.namespace_;
  out.name = asked.name;
  if (asked.fieldSelector) out.field_selector = text_of(*asked.fieldSelector);
  return out;
}

Attributes reviewed_attributes(const authorization::NonResourceAttributes& asked) {
  Attributes out;
  out.verb = asked.verb;
  out.path = asked.path;
  return out;
}

// A selector consists of either text or requirements.
template <class Selector>
void check_selector(const schema::Boxed<Selector>& selector, std::string path,
                    std::vector<Cause>& causes) {
  if (!selector) return;
  const bool text = !selector->rawSelector.empty(), list = !selector->requirements.empty();
  if (text && list)
    causes.push_back(field_invalid(path + ".rawSelector", schema::quoted(selector->rawSelector),
                                   "may not specified at the same time as requirements"));
  if (!text && !list)
    causes.push_back(
        field_required(path + ".requirements",
                       "when " + path + " is specified, requirements or rawSelector is required"));
  for (size_t i = 0; i < selector->requirements.size(); ++i) {
    const auto& [key, how, values] = selector->requirements[i];
    const std::string place = item_path(path, "requirements", i);
    if (path.ends_with("labelSelector")) {
      add_invalid(causes, place + ".key", key, schema::check_label_key(key));
      for (size_t n = 0; n < values.size(); ++n)
        add_invalid(causes, item_path(place, "values", n), values[n],
                    schema::check_label_value(values[n]));
    } else if (key.empty()) {
      causes.push_back(field_required(place + ".key", "must be specified"));
    }
    if ((how == "In" || how == "NotIn") && values.empty())
      causes.push_back(field_required(place + ".values",
                                      "must be specified when `operator` is 'In' or 'NotIn'"));
    if ((how == "Exists" || how == "DoesNotExist") && !values.empty())
      causes.push_back(field_forbidden(
          place + ".values", "may not be specified when `operator` is 'Exists' or 'DoesNotExist'"));
  }
}

std::string shown(const schema::Boxed<authorization::NonResourceAttributes>& other) {
  if (!other) return "null";
  return "{\"Path\":" + schema::quoted(other->path) + ",\"Verb\":" + schema::quoted(other->verb) +
         "}";
}

template <class Spec>
void check_question(const Spec& spec, std::vector<Cause>& causes) {
  const auto& resource = spec.resourceAttributes;
  if (resource.has_value() == spec.nonResourceAttributes.has_value())
    causes.push_back(field_invalid(
        "spec", shown(spec.nonResourceAttributes),
        "exactly one of nonResourceAttributes or resourceAttributes must be specified"));
  if constexpr (requires { spec.user; })
    if (spec.user.empty() && spec.groups.empty())
      add_invalid(causes, "spec.user", "", {"at least one of user or group must be specified"});
  if (!resource) return;
  check_selector(resource->fieldSelector, "spec.resourceAttributes.fieldSelector", causes);
  check_selector(resource->labelSelector, "spec.resourceAttributes.labelSelector", causes);
}

// An access review is not stored, so it has no name, labels or owners.
template <class Review>
Status check_review(const Review& review) {
  constexpr bool local = std::is_same_v<Review, authorization::LocalSubjectAccessReview>;
  std::vector<Cause> causes;
  check_question(review.spec, causes);
  meta::ObjectMeta rest = review.metadata;
  rest.managedFields.clear();
  rest.namespace_.clear();
  if (rest != meta::ObjectMeta())
    causes.push_back(field_invalid("metadata", as_json(review.metadata),
                                   local ? "must be empty except for namespace" : "must be empty"));
  const auto& resource = review.spec.resourceAttributes;
  if (local && resource && resource->namespace_ != review.metadata.namespace_)
    add_invalid(causes, "spec.resourceAttributes.namespace", resource->namespace_,
                {"must match metadata.namespace"});
  if (const auto& other = review.spec.nonResourceAttributes; local && other)
    causes.push_back(field_invalid("spec.nonResourceAttributes", shown(other),
                                   "disallowed on this kind of request"));
  return causes.empty() ? Status()
                        : invalid({"authorization.k8s.io", "", ""}, "", std::move(causes));
}

bool is_understood(const meta::FieldSelectorRequirement& requirement) {
  return (requirement.operator_ == "In" || requirement.operator_ == "NotIn") &&
         requirement.values.size() == 1;
}

bool is_understood(const meta::LabelSelectorRequirement& requirement) {
  const std::string& how = requirement.operator_;
  return how == "In" || how == "NotIn" || how == "Exists" || how == "DoesNotExist";
}

// Adds a remark if the decision has not used all of the selector.
template <class Parsed, class Selector>
void report_ignored(const schema::Boxed<Selector>& selector, const std::string& name,
                    std::string& remarks) {
  if (!selector) return;
  const auto used = static_cast<size_t>(std::ranges::count_if(
      selector->requirements, [](const auto& one) { return is_understood(one); }));
  if (used == selector->requirements.size() && Parsed::parse(selector->rawSelector).ok()) return;
  remarks += (remarks.empty() ? "" : "; ") + ("spec.resourceAttributes." + name) +
             (used == 0 ? "" : " partially") + " ignored due to parse error";
}

template <class Review>
Status answer(const objects::View& view, const Caller& caller, Review& review) {
  SHOAL_TRY(check_review(review));
  const auto& resource = review.spec.resourceAttributes;
  auto decision = Authorizer(view).decide(
      caller, resource ? reviewed_attributes(*resource)
                       : reviewed_attributes(*review.spec.nonResourceAttributes));
  review.status = {};
  auto& status = review.status;
  status.allowed = decision.allowed;
  status.reason = std::move(decision.reason);
  if (!resource) return {};
  report_ignored<schema::FieldSelector>(resource->fieldSelector, "fieldSelector",
                                        status.evaluationError);
  report_ignored<schema::LabelSelector>(resource->labelSelector, "labelSelector",
                                        status.evaluationError);
  return {};
}

template <class Review>
Status answer_about_other(const objects::View& view, Review& review) {
  return answer(view, {review.spec.user, review.spec.uid, review.spec.groups}, review);
}

Status list_rules(const objects::View& view, const Caller& caller,
                  authorization::SelfSubjectRulesReview& review) {
  const std::string namespace_ = std::exchange(review.spec.namespace_, {});
  if (namespace_.empty()) return bad_request("no namespace on request");
  std::vector<std::string> missing;
  for (const auto& rule : Authorizer(view).rules_of(caller, namespace_, &missing)) {
    if (!rule.resources.empty())
      review.status.resourceRules.push_back(
          {rule.verbs, rule.apiGroups, rule.resources, rule.resourceNames});
    if (!rule.nonResourceURLs.empty())
      review.status.nonResourceRules.push_back({rule.verbs, rule.nonResourceURLs});
  }
  review.status.incomplete = !missing.empty();
  review.status.evaluationError = joined_errors(missing);
  return {};
}

Status not_answered(const schema::Kind& kind, std::string_view why) {
  return {Code::method_not_allowed,
          std::string(kind.kind) + " is not supported yet: " + std::string(why), StatusDetails()};
}

void fill_in_user(const WriteContext& context, authentication::SelfSubjectReview& review) {
  review.metadata.creationTimestamp = api::Time::from_unix_ns(to_unix_ns(context.now));
  describe_user(context.caller, review.status.userInfo);
}

Status fill_in(const WriteContext& context, const objects::View& view, const Call& call,
               schema::Box& question) {
  if (question.is<authentication::SelfSubjectReview>()) {
    fill_in_user(context, question.as<authentication::SelfSubjectReview>());
    return {};
  }
  if (question.is<authorization::SelfSubjectAccessReview>())
    return answer(view, context.caller, question.as<authorization::SelfSubjectAccessReview>());
  if (question.is<authorization::SubjectAccessReview>())
    return answer_about_other(view, question.as<authorization::SubjectAccessReview>());
  if (question.is<authorization::LocalSubjectAccessReview>()) {
    auto& review = question.as<authorization::LocalSubjectAccessReview>();
    review.metadata.namespace_ = call.target.namespace_;
    return answer_about_other(view, review);
  }
  if (question.is<authorization::SelfSubjectRulesReview>())
    return list_rules(view, context.caller, question.as<authorization::SelfSubjectRulesReview>());
  if (question.is<authentication::TokenReview>())
    return review_token(context, view, question.as<authentication::TokenReview>());
  return not_answered(*call.kind, "this server does not answer it");
}

}  // namespace

Result<PlannedWrite> answer_review(const WriteContext& context, const objects::View& view,
                                   const Call& call, schema::Box question) {
  // The other reviews are answered with a new object.
  if (!question.is<authentication::SelfSubjectReview>() &&
      !question.is<authorization::SelfSubjectRulesReview>())
    objects::metadata_of(*call.kind, question).managedFields =
        managed_fields(context, {*call.kind, nullptr, question, ""}, {});
  SHOAL_TRY(fill_in(context, view, call, question));
  PlannedWrite planned;
  planned.unchanged = true;
  planned.object = std::move(question);
  return planned;
}

}  // namespace shoal::api
