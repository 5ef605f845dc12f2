#include "actors/apiserver/rest/reviews.hpp"

#include <utility>

#include "actors/access/authorization/authorizer.hpp"
#include "actors/apiserver/rest/token_calls.hpp"
#include "actors/writes/registry/managed_fields.hpp"
#include "schema/kinds/authorization/authorization.hpp"
#include "schema/kinds/authorization/review.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/rbac/rbac.hpp"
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

Attributes attributes_of(const authorization::ResourceAttributes& asked) {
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

Attributes attributes_of(const authorization::NonResourceAttributes& asked) {
  Attributes out;
  out.verb = asked.verb;
  out.path = asked.path;
  return out;
}

Status invalid_question(std::string field, std::string shown, std::string_view why) {
  return invalid({"authorization.k8s.io", "", ""}, "",
                 {field_invalid(std::move(field), std::move(shown), std::string(why))});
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
    if (path.ends_with("labelSelector"))
      add_invalid(causes, place + ".key", key, schema::check_label_key(key));
    else if (key.empty())
      causes.push_back(field_required(place + ".key", "must be specified"));
    if ((how == "In" || how == "NotIn") && values.empty())
      causes.push_back(field_required(place + ".values",
                                      "must be specified when `operator` is 'In' or 'NotIn'"));
    if ((how == "Exists" || how == "DoesNotExist") && !values.empty())
      causes.push_back(field_forbidden(
          place + ".values", "may not be specified when `operator` is 'Exists' or 'DoesNotExist'"));
  }
}

// Both kinds of specification have the two attributes.
template <class Spec>
Status check_question(const Spec& spec) {
  constexpr std::string_view exactly_one =
      "exactly one of nonResourceAttributes or resourceAttributes must be specified";
  const auto& resource = spec.resourceAttributes;
  const auto& other = spec.nonResourceAttributes;
  if (resource && other)
    return invalid_question(
        "spec", R"({"Path":")" + other->path + R"(","Verb":")" + other->verb + "\"}", exactly_one);
  if (!resource && !other) return invalid_question("spec", "null", exactly_one);
  if (!resource) return {};
  std::vector<Cause> causes;
  check_selector(resource->fieldSelector, "spec.resourceAttributes.fieldSelector", causes);
  check_selector(resource->labelSelector, "spec.resourceAttributes.labelSelector", causes);
  return causes.empty() ? Status()
                        : invalid({"authorization.k8s.io", "", ""}, "", std::move(causes));
}

template <class Spec>
Status answer(const objects::View& view, const Caller& caller, const Spec& spec,
              authorization::SubjectAccessReviewStatus& status) {
  SHOAL_TRY(check_question(spec));
  const auto wanted = spec.resourceAttributes ? attributes_of(*spec.resourceAttributes)
                                              : attributes_of(*spec.nonResourceAttributes);
  auto decision = Authorizer(view).decide(caller, wanted);
  status = {};
  status.allowed = decision.allowed;
  status.reason = std::move(decision.reason);
  return {};
}

Status answer_about_other(const objects::View& view,
                          const authorization::SubjectAccessReviewSpec& spec,
                          authorization::SubjectAccessReviewStatus& status) {
  if (spec.user.empty() && spec.groups.empty())
    return invalid_question("spec.user", "\"\"", "at least one of user or group must be specified");
  return answer(view, {spec.user, spec.uid, spec.groups}, spec, status);
}

Status answer_in_namespace(const objects::View& view, const std::string& namespace_,
                           authorization::LocalSubjectAccessReview& review) {
  review.metadata.namespace_ = namespace_;
  const auto& attributes = review.spec.resourceAttributes;
  if (attributes && attributes->namespace_ != namespace_)
    return invalid_question("spec.resourceAttributes.namespace",
                            "\"" + attributes->namespace_ + "\"", "must match metadata.namespace");
  return answer_about_other(view, review.spec, review.status);
}

// A question about access is not stored, so it has no name, labels or owners.
Status check_no_metadata(const schema::Box& question, const meta::ObjectMeta& metadata) {
  const bool local = question.is<authorization::LocalSubjectAccessReview>();
  if (!local && !question.is<authorization::SubjectAccessReview>() &&
      !question.is<authorization::SelfSubjectAccessReview>())
    return {};
  meta::ObjectMeta rest = metadata;
  rest.managedFields.clear();
  rest.namespace_.clear();
  if (rest == meta::ObjectMeta()) return {};
  return invalid_question("metadata", as_json(metadata),
                          local ? "must be empty except for namespace" : "must be empty");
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
  if (question.is<authorization::SelfSubjectAccessReview>()) {
    auto& review = question.as<authorization::SelfSubjectAccessReview>();
    return answer(view, context.caller, review.spec, review.status);
  }
  if (question.is<authorization::SubjectAccessReview>()) {
    auto& review = question.as<authorization::SubjectAccessReview>();
    return answer_about_other(view, review.spec, review.status);
  }
  if (question.is<authorization::LocalSubjectAccessReview>())
    return answer_in_namespace(view, call.target.namespace_,
                               question.as<authorization::LocalSubjectAccessReview>());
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
  SHOAL_TRY(check_no_metadata(question, objects::metadata_of(*call.kind, question)));
  SHOAL_TRY(fill_in(context, view, call, question));
  PlannedWrite planned;
  planned.unchanged = true;
  planned.object = std::move(question);
  return planned;
}

}  // namespace shoal::api
