#include "actors/api/writes/webhook/admit.hpp"

#include "actors/api/access/auth/audit_trail.hpp"
#include "actors/api/access/request/errors.hpp"
#include "actors/api/writes/webhook/review.hpp"
#include "actors/api/writes/webhook/select.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/kinds/apiextensions/apiextensions.hpp"
#include "schema/kinds/apiextensions/custom.hpp"
#include "schema/kinds/common/behaviour.hpp"
#include "schema/kinds/common/rules.hpp"
#include "schema/kinds/external/reviews.hpp"
#include "schema/model/descriptor/copy.hpp"
#include "schema/model/patch/patch.hpp"
#include "schema/model/walk/defaults.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "storage/objects/versions.hpp"

namespace shoal::webhook {
namespace {

Status internal(const std::string& why) {
  StatusDetails details;
  details.causes.push_back({"", why, ""});
  return {Code::internal, "Internal error occurred: " + why, std::move(details)};
}

Status call_failed(const Hook& hook, const std::string& why) {
  return internal("failed calling webhook \"" + hook.name + "\": " + why);
}

// Returns an error if the request is a dry run and the webhook has side effects.
Status check_dry_run(const Hook& hook, const AdmissionAttributes& attributes) {
  if (!attributes.dry_run || hook.allows_dry_run) return {};
  return api::bad_request("admission webhook \"" + hook.name + "\" does not support dry run");
}

// The result of calling one webhook, as far as it is known.
struct HookResult {
  Status refused;
  // Allows the request if the webhook has failed and failures are ignored.
  AdmissionResponse admission;
  bool is_missing = false;
};

HookResult ask(WebhookCalls& webhook_calls, const Hook& hook, const AdmissionAttributes& attributes,
               const schema::Kind& version, bool may_patch) {
  HookResult result;
  result.admission.allowed = true;
  result.refused = check_dry_run(hook, attributes);
  if (!result.refused.ok()) return result;
  const auto fail = [&](const std::string& why) {
    if (!hook.ignores_failures) result.refused = call_failed(hook, why);
    return result;
  };
  if (hook.review.empty())
    return fail(
        "could not create admission objects: webhook does not accept known AdmissionReview "
        "versions (v1, v1beta1)");
  const ReviewRequest review_request = review_of(hook, attributes, version);
  const Response* answer = webhook_calls.ask(review_request);
  if (!answer) {
    result.is_missing = true;
    return result;
  }
  // This node was too busy to call the webhook, and the failure policy must not ignore that.
  if (answer->status().code() == Code::too_many_requests) {
    result.refused = answer->status();
    return result;
  }
  const bool is_controller = hook.id.empty();
  if (is_controller && !answer->ok()) {
    result.refused = answer->status();
    return result;
  }
  if (!answer->ok()) return fail("failed to call webhook: " + answer->status().message());
  auto admission = read_admission_response(**answer, hook, review_request, may_patch);
  if (!admission.ok()) return fail(admission.status().message());
  result.admission = std::move(*admission);
  for (const auto& [key, value] : result.admission.audit_annotations)
    if (attributes.audit) attributes.audit->annotate(hook.name + "/" + key, value);
  const std::string refuser =
      (is_controller ? "controller \"" : "admission webhook \"") + hook.name + '"';
  if (!result.admission.allowed) result.refused = refuse(webhook_calls, refuser, result.admission);
  return result;
}

// Applies the patch to the object in the form that the webhook has seen.
Status apply_patch(const Hook& hook, const AdmissionAttributes& attributes,
                   const schema::Kind& version, const std::string& patch, schema::Box* object) {
  const auto operations = json::parse(patch);
  if (!operations.ok()) return internal(operations.status().message());
  if (operations->is_array() && operations->elements().empty()) return {};
  if (!object)
    return internal("admission webhook \"" + hook.name +
                    "\" attempted to modify the object, which is not supported for this operation");
  SHOAL_ASSIGN(auto tree, json::parse(object_json(attributes, version, object)));
  auto patched = patch::apply_json_patch(std::move(tree), *operations);
  if (!patched.ok()) return internal(patched.status().message());
  return replace_object(attributes, version, *patched, *object);
}

void require_again(ReinvocationState& reinvocation) {
  reinvocation.again.merge(reinvocation.called);
  reinvocation.called.clear();
}

// Finalizers, owners and the status can change while the program is down, so that deletions finish.
bool changes_content(const AdmissionAttributes& attributes) {
  if (!attributes.object || !attributes.subresource.empty()) return false;
  if (!attributes.old) return true;
  const auto& next = attributes.object->as<custom::CustomResource>();
  const auto& old = attributes.old->as<custom::CustomResource>();
  const auto differs = [](const api::Json& a, const api::Json& b) {
    return a != b && json::parse_or_null(a.text()) != json::parse_or_null(b.text());
  };
  return differs(next.spec, old.spec) || differs(next.otherMembers, old.otherMembers) ||
         next.metadata.labels != old.metadata.labels ||
         next.metadata.annotations != old.metadata.annotations;
}

struct ControllerHook {
  Hook hook;                // it has no id
  schema::KindPtr version;  // the storage version; null: no controller is asked
};

ControllerHook controller_hook(const AdmissionAttributes& attributes, std::string_view annotation,
                               std::string_view task) {
  const auto* kind = custom::as_custom(attributes.kind);
  if (!kind) return {};
  const auto definition =
      attributes.view.get<apiextensions::CustomResourceDefinition>("", kind->definition);
  const auto* controller = definition ? definition->metadata.annotations.get(annotation) : nullptr;
  if (!controller || !changes_content(attributes)) return {};
  ControllerHook found;
  found.hook.name = *controller;
  found.hook.address.url = external::review_url(*controller, task);
  found.hook.review = "v1";
  found.version = attributes.view.find_stored_kind(kind->group, kind->plural);
  if (!found.version || found.version->version == kind->version) found.version = kind;
  return found;
}

Status default_by_controller(WebhookCalls& webhook_calls, const AdmissionAttributes& attributes,
                             schema::Box* object, ReinvocationState& reinvocation) {
  const auto [hook, version] = controller_hook(attributes, external::defaulted_by, "default");
  if (!version || reinvocation.is_second_pass) return {};
  const HookResult result = ask(webhook_calls, hook, attributes, *version, true);
  if (result.is_missing) return waiting();
  if (!result.refused.ok() || result.admission.patch.empty()) return result.refused;
  reinvocation.changed = true;
  return apply_patch(hook, attributes, *version, result.admission.patch, object);
}

}  // namespace

Status validate_by_controller(WebhookCalls& webhook_calls, const AdmissionAttributes& attributes) {
  const auto [hook, version] = controller_hook(attributes, external::validated_by, "validate");
  if (!version) return {};
  const HookResult result = ask(webhook_calls, hook, attributes, *version, false);
  return result.is_missing ? waiting() : result.refused;
}

Status replace_object(const AdmissionAttributes& attributes, const schema::Kind& version,
                      const json::Value& tree, schema::Box& object) {
  schema::Box next(object.type());
  const bool is_object = &object.type() == attributes.kind.structure;
  if (is_object) next = schema::Box(*version.structure);
  const Status decoded = schema::decode_json_tree(tree, next.type(), next.get());
  if (!decoded.ok()) return internal(decoded.message());
  schema::apply_defaults(next.type(), next.get(), rules());
  if (is_object) {
    const Behaviour& behaviour = behaviour_of(version);
    std::vector<std::string> unknown;
    if (behaviour.prune) behaviour.prune(version, next, unknown);
    if (behaviour.apply_defaults) behaviour.apply_defaults(version, next);
    if (&version != &attributes.kind)
      next = objects::convert(next, version, attributes.kind, attributes.converter);
  }
  // Callers refer to members of the object, so it stays where it is.
  for (const auto& field : next.type().fields) schema::copy_field(field, next.get(), object.get());
  return {};
}

Status mutate(WebhookCalls& webhook_calls, const AdmissionAttributes& attributes,
              schema::Box* object, ReinvocationState& reinvocation,
              std::vector<std::string>& warnings) {
  SHOAL_TRY(default_by_controller(webhook_calls, attributes, object, reinvocation));
  const auto hooks = webhook_calls.hooks().at(attributes.view);
  if (hooks->mutating.empty() || is_exempt(attributes.kind)) return {};
  const auto text = [&] { return object_json(attributes, attributes.kind, object); };
  if (reinvocation.is_second_pass && text() != reinvocation.last_object)
    require_again(reinvocation);
  Selection selection(attributes);
  for (const auto& hook : hooks->mutating) {
    if (reinvocation.is_second_pass && !reinvocation.again.contains(hook.id)) continue;
    SHOAL_ASSIGN(const schema::KindPtr version, selection.version_for(hook));
    if (!version) continue;
    const HookResult result = ask(webhook_calls, hook, attributes, *version, true);
    if (result.is_missing) return waiting();
    SHOAL_TRY(result.refused);
    for (const auto& warning : result.admission.warnings) warnings.push_back(warning);
    if (!result.admission.patch.empty()) {
      const std::string before = text();
      SHOAL_TRY(apply_patch(hook, attributes, *version, result.admission.patch, object));
      if (text() != before) {
        reinvocation.changed = true;
        require_again(reinvocation);
      }
    }
    if (hook.reinvoked) reinvocation.called.insert(hook.id);
  }
  if (reinvocation.changed) reinvocation.last_object = text();
  return {};
}

Status validate(WebhookCalls& webhook_calls, const AdmissionAttributes& attributes,
                std::vector<std::string>& warnings) {
  SHOAL_TRY(validate_by_controller(webhook_calls, attributes));
  const auto hooks = webhook_calls.hooks().at(attributes.view);
  if (hooks->validating.empty() || is_exempt(attributes.kind)) return {};
  Selection selection(attributes);
  std::vector<HookResult> results;
  bool is_missing = false;
  for (const auto& hook : hooks->validating) {
    SHOAL_ASSIGN(const schema::KindPtr version, selection.version_for(hook));
    if (!version) continue;
    results.push_back(ask(webhook_calls, hook, attributes, *version, false));
    is_missing |= results.back().is_missing;
  }
  if (is_missing) return waiting();
  for (const auto& result : results) {
    for (const auto& warning : result.admission.warnings) warnings.push_back(warning);
    SHOAL_TRY(result.refused);
  }
  return {};
}

}  // namespace shoal::webhook
