#include "actors/api/writes/webhook/admit.hpp"

#include "actors/api/access/auth/audit_trail.hpp"
#include "actors/api/access/request/errors.hpp"
#include "actors/api/writes/webhook/review.hpp"
#include "actors/api/writes/webhook/select.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/kinds/common/behaviour.hpp"
#include "schema/kinds/common/rules.hpp"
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
Status check_dry_run(const Hook& hook, const Subject& subject) {
  if (!subject.dry_run || hook.allows_dry_run) return {};
  return api::bad_request("admission webhook \"" + hook.name + "\" does not support dry run");
}

// The result of calling one webhook, as far as it is known.
struct Opinion {
  Status refused;
  Verdict verdict;  // allows the request if the webhook has failed and failures are ignored
  bool is_missing = false;
};

Opinion ask(WebhookCalls& webhook_calls, const Hook& hook, const Subject& subject,
            const schema::Kind& version, bool may_patch) {
  Opinion opinion;
  opinion.verdict.allowed = true;
  opinion.refused = check_dry_run(hook, subject);
  if (!opinion.refused.ok()) return opinion;
  const auto fail = [&](const std::string& why) {
    if (!hook.ignores_failures) opinion.refused = call_failed(hook, why);
    return opinion;
  };
  if (hook.review.empty())
    return fail(
        "could not create admission objects: webhook does not accept known AdmissionReview "
        "versions (v1, v1beta1)");
  const Question question = review_of(hook, subject, version);
  const Response* answer = webhook_calls.ask(question);
  if (!answer) {
    opinion.is_missing = true;
    return opinion;
  }
  // This node was too busy to call the webhook, and the failure policy must not ignore that.
  if (answer->status().code() == Code::too_many_requests) {
    opinion.refused = answer->status();
    return opinion;
  }
  if (!answer->ok()) return fail("failed to call webhook: " + answer->status().message());
  auto verdict = verdict_of(**answer, hook, question, may_patch);
  if (!verdict.ok()) return fail(verdict.status().message());
  opinion.verdict = std::move(*verdict);
  for (const auto& [key, value] : opinion.verdict.audit_annotations)
    if (subject.audit) subject.audit->annotate(hook.name + "/" + key, value);
  if (!opinion.verdict.allowed) opinion.refused = refuse(webhook_calls, hook.name, opinion.verdict);
  return opinion;
}

// Applies the patch to the object in the form that the webhook has seen.
Status apply_patch(const Hook& hook, const Subject& subject, const schema::Kind& version,
                   const std::string& patch, schema::Box* object) {
  const auto operations = json::parse(patch);
  if (!operations.ok()) return internal(operations.status().message());
  if (operations->is_array() && operations->elements().empty()) return {};
  if (!object)
    return internal("admission webhook \"" + hook.name +
                    "\" attempted to modify the object, which is not supported for this operation");
  SHOAL_ASSIGN(auto tree, json::parse(object_json(subject, version, object)));
  auto patched = patch::apply_json_patch(std::move(tree), *operations);
  if (!patched.ok()) return internal(patched.status().message());
  return replace_object(subject, version, *patched, *object);
}

void require_again(Rounds& rounds) {
  rounds.again.merge(rounds.called);
  rounds.called.clear();
}

}  // namespace

Status replace_object(const Subject& subject, const schema::Kind& version, const json::Value& tree,
                      schema::Box& object) {
  schema::Box next(object.type());
  const bool is_object = &object.type() == subject.kind.structure;
  if (is_object) next = schema::Box(*version.structure);
  const Status decoded = schema::decode_json_tree(tree, next.type(), next.get());
  if (!decoded.ok()) return internal(decoded.message());
  schema::apply_defaults(next.type(), next.get(), rules());
  if (is_object) {
    const Behaviour& behaviour = behaviour_of(version);
    std::vector<std::string> unknown;
    if (behaviour.prune) behaviour.prune(version, next, unknown);
    if (behaviour.apply_defaults) behaviour.apply_defaults(version, next);
    if (&version != &subject.kind)
      next = objects::convert(next, version, subject.kind, subject.converter);
  }
  // Callers refer to members of the object, so it stays where it is.
  for (const auto& field : next.type().fields) schema::copy_field(field, next.get(), object.get());
  return {};
}

Status mutate(WebhookCalls& webhook_calls, const Subject& subject, schema::Box* object,
              Rounds& rounds, std::vector<std::string>& warnings) {
  const auto hooks = webhook_calls.hooks().at(subject.view);
  if (hooks->mutating.empty() || is_exempt(subject.kind)) return {};
  const auto text = [&] { return object_json(subject, subject.kind, object); };
  if (rounds.second && text() != rounds.last_object) require_again(rounds);
  Selection selection(subject);
  for (const auto& hook : hooks->mutating) {
    if (rounds.second && !rounds.again.contains(hook.id)) continue;
    SHOAL_ASSIGN(const schema::KindPtr version, selection.version_for(hook));
    if (!version) continue;
    const Opinion opinion = ask(webhook_calls, hook, subject, *version, true);
    if (opinion.is_missing) return waiting();
    SHOAL_TRY(opinion.refused);
    for (const auto& warning : opinion.verdict.warnings) warnings.push_back(warning);
    if (!opinion.verdict.patch.empty()) {
      const std::string before = text();
      SHOAL_TRY(apply_patch(hook, subject, *version, opinion.verdict.patch, object));
      if (text() != before) {
        rounds.changed = true;
        require_again(rounds);
      }
    }
    if (hook.reinvoked) rounds.called.insert(hook.id);
  }
  if (rounds.changed) rounds.last_object = text();
  return {};
}

Status validate(WebhookCalls& webhook_calls, const Subject& subject,
                std::vector<std::string>& warnings) {
  const auto hooks = webhook_calls.hooks().at(subject.view);
  if (hooks->validating.empty() || is_exempt(subject.kind)) return {};
  Selection selection(subject);
  std::vector<Opinion> opinions;
  bool is_missing = false;
  for (const auto& hook : hooks->validating) {
    SHOAL_ASSIGN(const schema::KindPtr version, selection.version_for(hook));
    if (!version) continue;
    opinions.push_back(ask(webhook_calls, hook, subject, *version, false));
    is_missing |= opinions.back().is_missing;
  }
  if (is_missing) return waiting();
  for (const auto& opinion : opinions) {
    for (const auto& warning : opinion.verdict.warnings) warnings.push_back(warning);
    SHOAL_TRY(opinion.refused);
  }
  return {};
}

}  // namespace shoal::webhook
