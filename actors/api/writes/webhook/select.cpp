#include "actors/api/writes/webhook/select.hpp"

#include "actors/api/access/request/errors.hpp"
#include "actors/api/writes/webhook/review.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/cel/evaluate.hpp"
#include "schema/kinds/common/meta.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/model/descriptor/equal.hpp"

namespace shoal::webhook {
namespace {

// Returns null if the type has no metadata, such as the options of a connection.
const schema::Labels* labels_of(const schema::Box* object) {
  if (!object) return nullptr;
  const auto* field = object->type().find("metadata");
  if (!field || field->structure != &meta::ObjectMeta::descriptor()) return nullptr;
  return &static_cast<const meta::ObjectMeta*>(schema::member(*field, object->get()))->labels;
}

const schema::Kind& stored_form(const schema::Kind& kind) {
  return kind.stored ? *kind.stored : kind;
}

bool same_objects(const schema::Kind& a, const schema::Kind& b) {
  if (custom::as_custom(a)) return a.group == b.group && a.plural == b.plural;
  return &stored_form(a) == &stored_form(b);
}

api::ResourceName resource_of(const schema::Kind& kind) {
  return {std::string(kind.group), std::string(kind.plural), std::string(kind.kind)};
}

}  // namespace

bool is_exempt(const schema::Kind& kind) {
  return kind.group == "admissionregistration.k8s.io";
}

const std::vector<schema::KindPtr>& Selection::other_versions() {
  if (others_known_) return others_;
  others_known_ = true;
  const auto add = [&](const KindTable& table) {
    for (const auto& kind : table)
      if (kind.version != attributes_.kind.version || kind.group != attributes_.kind.group)
        if (same_objects(attributes_.kind, kind)) others_.emplace_back(&kind);
  };
  // The kinds of this program have no versions that are defined elsewhere.
  if (custom::as_custom(attributes_.kind))
    add(*attributes_.view.kinds());
  else
    add(KindTable::built_in());
  return others_;
}

schema::KindPtr Selection::matching_version(const Hook& hook) {
  const Target target = attributes_.target(attributes_.kind);
  for (const auto& rule : hook.rules)
    if (selects(rule, target)) return &attributes_.kind;
  if (!hook.equivalent) return nullptr;
  for (const auto& rule : hook.rules) {
    if (!selects_some_version(rule, target)) continue;
    for (const auto& version : other_versions())
      if (selects(rule, attributes_.target(*version))) return version;
  }
  return nullptr;
}

Result<bool> Selection::namespace_matches(const schema::LabelSelector& selector) const {
  const Target target = attributes_.target(attributes_.kind);
  if (selector.empty() || target.namespace_.empty()) return true;
  const bool is_new = target.operation == "CREATE" || target.operation == "UPDATE";
  if (is_namespace(target) && target.subresource.empty() && is_new) {
    const auto* labels = labels_of(attributes_.object);
    return labels && selector.matches(*labels);
  }
  const auto found = attributes_.view.get<core::Namespace>("", target.namespace_);
  if (!found) return api::not_found({"", "namespaces", "Namespace"}, target.namespace_);
  return selector.matches(found->metadata.labels);
}

bool Selection::object_matches(const schema::LabelSelector& selector) const {
  if (selector.empty()) return true;
  for (const auto* object : {attributes_.object, attributes_.old})
    if (const auto* labels = labels_of(object); labels && selector.matches(*labels)) return true;
  return false;
}

// One false condition is enough to skip the webhook. If a condition cannot be evaluated and none is
// false, the failure policy decides.
Result<bool> Selection::conditions_hold(const Hook& hook, const schema::Kind& version) const {
  if (hook.conditions.empty()) return true;
  const auto object = json::parse(object_json(attributes_, version, attributes_.object));
  const auto old = json::parse(object_json(attributes_, version, attributes_.old));
  const auto request = json::parse(request_json(attributes_, version));
  if (!object.ok() || !old.ok() || !request.ok())
    return Status(Code::internal, "Internal error occurred: the object cannot be read");
  const cel::Variable variables[] = {{"object", cel::Value::of(*object)},
                                     {"oldObject", cel::Value::of(*old)},
                                     {"request", cel::Value::of(*request)},
                                     {"namespaceObject", cel::Value()},  // as in Kubernetes
                                     {"authorizer", authorizer_variable(attributes_)}};
  cel::Evaluation evaluation;
  std::vector<std::string> errors;
  for (const auto& condition : hook.conditions) {
    const auto value = condition.expression.ok()
                           ? evaluation.run(*condition.expression, variables)
                           : cel::Value::error(condition.expression.status().message());
    if (value.is_false()) return false;
    if (value.is_true()) continue;
    const std::string why = value.is_error() ? value.message() : "the result is not a boolean";
    errors.push_back("expression '" + condition.text + "' resulted in error: " + why);
  }
  if (errors.empty()) return true;
  if (hook.ignores_failures) return false;
  std::string all;
  for (const auto& failure : errors) all += (all.empty() ? "" : ", ") + failure;
  return api::forbidden(resource_of(attributes_.kind), attributes_.name,
                        errors.size() == 1 ? all : "[" + all + "]");
}

Result<schema::KindPtr> Selection::version_for(const Hook& hook) {
  const schema::KindPtr version = matching_version(hook);
  if (!version || !object_matches(hook.objects)) return schema::KindPtr();
  SHOAL_ASSIGN(const bool in_namespace, namespace_matches(hook.namespaces));
  if (!in_namespace) return schema::KindPtr();
  SHOAL_ASSIGN(const bool holds, conditions_hold(hook, *version));
  return holds ? version : schema::KindPtr();
}

}  // namespace shoal::webhook
