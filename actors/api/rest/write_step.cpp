#include "actors/api/rest/write_step.hpp"

#include <algorithm>

#include "actors/api/access/authorization/authorizer.hpp"
#include "actors/api/rest/apply_call.hpp"
#include "actors/api/rest/body.hpp"
#include "actors/api/rest/continue_token.hpp"
#include "actors/api/rest/filter.hpp"
#include "actors/api/rest/print.hpp"
#include "actors/api/rest/token_calls.hpp"
#include "actors/api/rest/warnings.hpp"
#include "actors/api/rest/write_step_parts.hpp"
#include "actors/api/writes/admission/admission.hpp"
#include "actors/api/writes/registry/metadata_rules.hpp"
#include "actors/api/writes/registry/scale.hpp"
#include "actors/api/writes/webhook/webhook_calls.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/kinds/common/rules.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/model/walk/defaults.hpp"
#include "schema/model/walk/validate.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/read_check.hpp"
#include "storage/planted/marks.hpp"
#include "storage/planted/planted.hpp"

namespace shoal::api {
namespace {

// Planning again can only help if a precondition did not hold.
bool worth_a_retry(store::Refusal refusal) {
  switch (refusal) {
    case store::Refusal::absent:
    case store::Refusal::uid:
    case store::Refusal::revision:
    case store::Refusal::namespace_active:
    case store::Refusal::counter:
    case store::Refusal::claim:
    case store::Refusal::missing:
      return true;
    default:
      return false;
  }
}

Answer success_of(const Call& call, const PlannedWrite& planned) {
  const auto& metadata = objects::metadata_of(*call.kind, planned.object);
  StatusDetails details;
  details.name = metadata.name;
  details.group = call.kind->group;
  details.kind = call.kind->plural;
  details.uid = metadata.uid;
  return status_answer(Status(Code::ok, "", std::move(details)), call.response_format);
}

// Pods can also be bound with the resource `bindings`, which is older than the subresource.
bool is_bindings(const Call& call) {
  return call.kind->group.empty() && call.kind->plural == "bindings";
}

// Returns the error for a patched custom resource whose `field` is present, but is not `wanted`.
Status changed_custom_type(const ExpectedType& expected, const json::Value& patched,
                           const std::string& name, const std::string& field,
                           std::string_view wanted) {
  const json::Value& found = *patched.find(field);
  if (found.text_or_empty().empty()) {
    if (field != "kind")
      return bad_request("the patch removes the apiVersion of " + name + "; leave it as it is");
    const std::string text = json::print(patched);
    return invalid({}, "",
                   {field_invalid("patch", schema::quoted(text),
                                  "Object 'Kind' is missing in '" + text + "'")});
  }

  // The error names the group and the kind that the patch has set.
  const json::Value* kind = patched.find("kind");
  const json::Value* version = patched.find("apiVersion");
  const std::string_view type = version ? version->text_or_empty() : expected.api_version;
  const size_t slash = type.find('/');
  return invalid({std::string(type.substr(0, slash == type.npos ? 0 : slash)), "",
                  std::string(kind ? kind->text_or_empty() : expected.kind)},
                 name,
                 {field_invalid(field, json::print(found), "must be " + std::string(wanted))});
}

// A patch cannot change the type of an object.
Status check_patched_type(const ExpectedType& expected, const json::Value& patched,
                          const std::string& name, FieldValidation validation) {
  for (const auto& [field, wanted] :
       {std::pair<const char*, std::string_view>("kind", expected.kind),
        {"apiVersion", expected.api_version}}) {
    const json::Value* found = patched.find(field);
    if (!found || found->text_or_empty() == wanted) continue;
    if (expected.served && custom::as_custom(*expected.served))
      return changed_custom_type(expected, patched, name, field, wanted);

    const bool is_cleared = found->is_text() && found->text().empty();
    if (is_cleared && field == std::string_view("kind")) continue;
    if (is_cleared && validation != FieldValidation::strict)
      return bad_request("the name of the object (" + name +
                         " based on URL) was undeterminable: name must be provided");
    const std::string why = std::string(field) + " must be " + std::string(wanted);
    return invalid({}, "", {field_invalid("patch", json::print(*found), why)});
  }
  return {};
}

bool is_waiting(const WriteContext& context) {
  return context.webhook_calls && context.webhook_calls->is_waiting();
}

// Objects that could not be converted lack fields, so nothing that was planned with them is used.
Status conversion_failure(const WriteContext& context) {
  return context.webhook_calls ? context.webhook_calls->conversions()->failure() : Status();
}

// The context of a write whose body has this content.
WriteContext context_of(const WriteContext& context, Body& body) {
  WriteContext own = context;
  own.manager.empty_lists = std::move(body.empty_lists);
  return own;
}

// A PUT creates a missing object of these kinds.
bool is_created_by_update(const schema::Kind& kind) {
  constexpr std::string_view names[] = {
      "ClusterRole", "ClusterRoleBinding", "Endpoints",    "Event",  "Lease", "LimitRange",
      "Role",        "RoleBinding",        "RuntimeClass", "Service"};
  return !custom::as_custom(kind) && std::ranges::count(names, kind.kind) != 0;
}

Result<PlannedWrite> create_by_update(const WriteContext& context, const objects::View& view,
                                      const Call& call, schema::Box object) {
  auto& metadata = objects::metadata_of(*call.kind, object);
  SHOAL_TRY(check_version_format(metadata));
  // The client has read an object that was deleted since.
  if (!metadata.uid.empty())
    return conflict(
        resource_name(*call.kind), call.target.name,
        wrong_uid(*call.kind, metadata.uid, call.target.namespace_, call.target.name, ""));
  metadata.resourceVersion.clear();
  SHOAL_ASSIGN(auto planned,
               plan_create(context, view, *call.kind, call.target.namespace_, std::move(object)));
  planned.created = true;
  return planned;
}

// Counts the objects of the request's collection that match the filter and follow `key`.
int64_t count_after(const objects::View& view, const Call& call, const Filter& filter,
                    const std::string& key) {
  int64_t count = 0;
  view.each(*call.kind, call.target.namespace_, [&](const objects::BoxPtr& box) {
    const auto& metadata = objects::metadata_of(*call.kind, *box);
    count += objects::key_of(*call.kind, metadata.namespace_, metadata.name) > key &&
             filter.matches(*call.kind, *box);
    return true;
  });
  return count;
}

}  // namespace

std::optional<Part> part_of(const Call& call) {
  if (!call.subresource) return Part::main;
  const std::string_view name = call.subresource->name;
  if (name == "status") return Part::status;
  const auto& parts = behaviour_of(*call.kind).parts;
  const bool named = std::ranges::find(parts, name, &ObjectPart::subresource) != parts.end();
  return named ? std::optional(Part::named) : std::nullopt;
}

Result<PlannedWrite> WriteStep::plan_one(const objects::View& view, const WriteContext& context) {
  switch (call_.target.verb) {
    case Verb::create:
      return create(view, context);
    case Verb::update:
      return update(view, context);
    case Verb::patch:
      return patch(view, context);
    case Verb::remove:
      return remove(view, context);
    default:
      return method_not_allowed();
  }
}

void WriteStep::add_warnings(Answer& answer) const {
  prepend_warnings(body_.warnings, answer.warnings);
  add_kind_warnings(call_, answer);
  if (keeps_pods_)
    answer.warnings.push_back(
        "child pods are preserved by default when jobs are deleted; set "
        "propagationPolicy=Background to remove them or set propagationPolicy=Orphan to suppress "
        "this warning");
}

bool WriteStep::prepare(const objects::View& view) {
  if (!read_) {
    read_ = read_request();
    if (read_->ok() && call_.target.verb == Verb::patch && patch_type_ != PatchType::apply)
      patch_ = read_patch(patch_type_, call_.body.view());
    return patch_ && part_of(call_);
  }
  if (const auto existing = view.get(*call_.kind, call_.target.namespace_, call_.target.name)) {
    patched_version_ = objects::metadata_of(*call_.kind, *existing).resourceVersion;
    patched_ = patched(*existing);
  }
  return false;
}

WriteDecision WriteStep::plan(const objects::View& view, const WriteContext& context) {
  now_ = context.now;
  const Status read = read_ ? *std::exchange(read_, std::nullopt) : read_request();
  auto decision = read.ok() ? decide(view, context) : status_answer(read, call_.response_format);
  auto* answer = std::get_if<Answer>(&decision);
  mark(planted::Mark::stale_answer_avoided, answer_withheld_ && !answer);
  if (!answer) return decision;
  answer_withheld_ = read.ok() && !may_answer();
  if (answer_withheld_) return NeedsCurrentView{};
  add_warnings(*answer);
  return decision;
}

bool WriteStep::may_answer() const {
  return current_ || planted::on(planted::Bug::write_answered_from_stale_view);
}

// Parses and checks the request itself. These errors are final because they do not depend on the
// state.
Status WriteStep::read_request() {
  const Verb verb = call_.target.verb;
  const bool is_custom = part_of(call_) && custom::as_custom(*call_.kind);
  if (verb == Verb::patch) {
    SHOAL_ASSIGN(patch_type_, patch_type(call_.content_type, !custom::as_custom(*call_.kind)));
  }
  const bool applies = verb == Verb::patch && patch_type_ == PatchType::apply;
  if (verb != Verb::remove && verb != Verb::remove_collection) {
    SHOAL_ASSIGN(options_, write_options(call_.query, verb, applies));
  }
  switch (verb) {
    case Verb::create:
    case Verb::update: {
      SHOAL_ASSIGN(auto media, body_media(call_.content_type, !is_custom));
      SHOAL_ASSIGN(body_, read_body(expected_body(call_), media, call_.body.view(),
                                    options_.field_validation));
      return {};
    }
    case Verb::remove:
    case Verb::remove_collection: {
      SHOAL_ASSIGN(remove_options_, remove_options(call_, options_.dry_run));
      keeps_pods_ = call_.kind->api_version == "batch/v1" && call_.kind->plural == "jobs" &&
                    !remove_options_.propagation;
      return {};
    }
    default:
      return {};
  }
}

Answer refusal_answer(const Status& status, const ResponseFormat& response_format,
                      const WriteContext& context) {
  Answer answer = status_answer(status, response_format);
  const auto* exact = context.webhook_calls ? context.webhook_calls->refusal_of(status) : nullptr;
  if (!exact) return answer;
  answer.status = exact->http;
  answer.body = exact->status_json;
  answer.warnings = exact->warnings;
  return answer;
}

WriteDecision WriteStep::decide(const objects::View& view, WriteContext context) {
  context.dry_run = options_.dry_run;
  if (context.webhook_calls) context.options = admission_options(call_, options_, remove_options_);
  if (call_.target.verb == Verb::remove_collection) {
    const objects::ReadCheck reads;
    auto decision = plan_collection(view, context);
    if (!reads.ok()) return status_answer(reads.status(), call_.response_format);
    if (is_waiting(context)) return NeedsAnswers{};
    const Status failure = conversion_failure(context);
    return failure.ok() ? std::move(decision) : status_answer(failure, call_.response_format);
  }
  const bool updates = call_.target.verb == Verb::update || call_.target.verb == Verb::patch;
  if (updates && !current_ && has_hosts(*call_.kind)) return NeedsCurrentView{};
  const objects::ReadCheck reads;
  auto planned = plan_one(view, context);
  if (!reads.ok()) return status_answer(reads.status(), call_.response_format);
  if (is_waiting(context)) return NeedsAnswers{};
  if (const Status failure = conversion_failure(context); !failure.ok())
    return status_answer(failure, call_.response_format);
  if (!planned.ok()) return refusal_answer(planned.status(), call_.response_format, context);
  planned_ = std::move(*planned);
  if (planned_->created) {
    const auto permission = check_create(view, context);
    if (!permission.ok()) return status_answer(permission, call_.response_format);
  }
  if (planned_->unchanged || options_.dry_run) return answer_planned(std::nullopt);
  ++tries_;
  planned_->transaction.user = context.caller.user;
  planned_->transaction.trace = call_.trace;
  return std::vector<log::Transaction>(1, planned_->transaction);
}

// The user was only allowed to patch the object, which does not exist.
Status WriteStep::check_create(const objects::View& view, const WriteContext& context) const {
  if (!context.by_client) return {};
  Target target = call_.target;
  target.verb = Verb::create;
  return Authorizer(view).check(context.caller, attributes_of(call_.method, target, call_.query));
}

std::optional<Answer> WriteStep::finish(const std::vector<Result<store::Outcome>>& outcomes) {
  auto answer = conclude(outcomes);
  if (answer)
    add_warnings(*answer);
  else
    // This replica has applied a transaction that was proposed after the request arrived.
    views_are_current();
  return answer;
}

std::optional<Answer> WriteStep::conclude(const std::vector<Result<store::Outcome>>& outcomes) {
  if (call_.target.verb == Verb::remove_collection) return conclude_batch(outcomes);
  Revision last;
  for (const auto& outcome : outcomes) {
    if (!outcome.ok()) return status_answer(outcome.status(), call_.response_format);
    if (outcome->committed()) {
      last = outcome->last;
      continue;
    }
    if (worth_a_retry(outcome->refusal) && tries_ < write_tries_max) return std::nullopt;
    // Clients retry a conflict, but not the refusal that stands for an exceeded quota.
    if (outcome->refusal == store::Refusal::counter && has_hosts(*call_.kind) &&
        call_.target.verb != Verb::create)
      return status_answer({Code::conflict, "routes or Gateways keep changing; try again"},
                           call_.response_format);
    return status_answer(store::to_status(*outcome), call_.response_format);
  }
  return answer_planned(last);
}

// A new object that is not stored, and is not of the kind that the path names.
Answer WriteStep::answer_issued() const {
  const auto& expected = expected_body(call_);
  Answer answer;
  answer.status = 201;
  answer.content_type = content_type(call_.response_format, false);
  answer.body =
      print_value(expected.api_version, expected.kind, planned_->object, call_.response_format);
  answer.warnings = planned_->warnings;
  return answer;
}

Answer WriteStep::answer_planned(const std::optional<Revision>& revision) {
  if (call_.subresource && call_.subresource->name == "token") return answer_issued();
  auto& planned = *planned_;
  auto& metadata = objects::metadata_of(*call_.kind, planned.object);
  if (revision) metadata.resourceVersion = std::to_string(revision->value);
  Answer answer;
  bool created = call_.target.verb == Verb::create;
  if (call_.target.verb == Verb::remove && planned.removed && !call_.kind->returns_deleted) {
    answer = success_of(call_, planned);
  } else if (created && (call_.subresource || is_bindings(call_))) {
    answer = status_answer(Status(), call_.response_format);
    answer.status = 201;
    answer.body = created_status();
  } else if (call_.subresource && call_.subresource->name == "scale") {
    auto scale = print_scale(*call_.kind, planned.object,
                             {call_.response_format, include_object(call_.query), now_});
    if (!scale.ok()) return status_answer(scale.status(), call_.response_format);
    answer.content_type = content_type(call_.response_format, false);
    answer.body = std::move(*scale);
  } else {
    answer.content_type = content_type(call_.response_format, false);
    answer.body = print_object(*call_.kind, planned.object,
                               {call_.response_format, include_object(call_.query), now_});
    if (created || planned.created) answer.status = 201;
    if (call_.target.verb == Verb::remove && !planned.removed && wants_accepted(call_))
      answer.status = 202;
  }
  answer.warnings = planned.warnings;
  return answer;
}

Result<PlannedWrite> WriteStep::create(const objects::View& view, const WriteContext& context) {
  SHOAL_TRY(body_.wrong_kind);
  if (is_bindings(call_)) return plan_binding(context, view, call_, body_.value);
  if (!call_.subresource && call_.kind->verbs == "create")
    return answer_review(context, view, call_, std::move(body_.value));
  if (!call_.subresource)
    return plan_create(context_of(context, body_), view, *call_.kind, call_.target.namespace_,
                       std::move(body_.value));
  if (call_.subresource->name == "token") return plan_token(context, view);
  if (call_.subresource->name == "binding") return plan_binding(context, view, call_, body_.value);
  if (call_.subresource->name == "eviction")
    return plan_eviction(context, view, call_, body_.value);
  return method_not_allowed();
}

Result<PlannedWrite> WriteStep::plan_token(const WriteContext& context, const objects::View& view) {
  schema::apply_defaults(body_.value.type(), body_.value.get(), rules());
  PlannedWrite planned;
  const ResourceAction action{Action::create, *call_.kind, "token", call_.target.namespace_,
                              call_.target.name};
  AdmissionRequest request{action, context, view, nullptr, &body_.value, planned};
  SHOAL_TRY(admit(request));
  SHOAL_ASSIGN(auto issued,
               request_token(context, view, call_,
                             std::move(body_.value.as<authentication::TokenRequest>())));
  planned.unchanged = true;
  planned.object = schema::Box::of(std::move(issued));
  return planned;
}

Result<PlannedWrite> WriteStep::update(const objects::View& view, const WriteContext& context) {
  Result<PlannedWrite> planned = method_not_allowed();
  const auto part = part_of(call_);
  if (part)
    SHOAL_TRY(check_version_given(view, *call_.kind, call_.target.namespace_, call_.target.name,
                                  body_.value));
  SHOAL_TRY(body_.wrong_kind);
  if (part)
    drop_repeated_owners(objects::metadata_of(*call_.kind, body_.value), false, body_.warnings);
  if (part == Part::main && is_created_by_update(*call_.kind) &&
      objects::metadata_of(*call_.kind, body_.value).name == call_.target.name &&
      !view.snapshot().get(
          objects::key_of(*call_.kind, call_.target.namespace_, call_.target.name)))
    planned = create_by_update(context_of(context, body_), view, call_, std::move(body_.value));
  else if (part)
    planned = plan_update(context_of(context, body_), view, *call_.kind, call_.target.namespace_,
                          call_.target.name, std::move(body_.value), *part);
  else if (call_.subresource->name == "scale")
    planned = plan_scale(context, view, *call_.kind, call_.target.namespace_, call_.target.name,
                         body_.value);
  else if (call_.subresource->name == "finalize")
    planned = plan_finalize(context, view, call_, body_.value);
  return planned;
}

Result<Body> WriteStep::patched(const schema::Box& existing) {
  auto expected = expected_body(call_);
  schema::Box current = existing.clone();
  if (!part_of(call_)) {
    SHOAL_ASSIGN(current, scale_to_patch(*call_.kind, existing));
  }
  auto text = print_value(expected.api_version, expected.kind, current, {});
  SHOAL_ASSIGN(auto document, json::parse(text));
  if (!patch_) patch_ = read_patch(patch_type_, call_.body.view());
  SHOAL_ASSIGN(const Patch patch, *std::exchange(patch_, std::nullopt));
  SHOAL_ASSIGN(document, patch.applied_to(std::move(document), *expected.structure));
  if (patch.type != PatchType::strategic)  // which ignores apiVersion and kind
    SHOAL_TRY(check_patched_type(expected, document, call_.target.name, options_.field_validation));
  return read_patched(expected, patch, document, options_.field_validation);
}

Result<PlannedWrite> WriteStep::patch(const objects::View& view, const WriteContext& context) {
  const auto part = part_of(call_);
  if (!part && call_.subresource->name != "scale") return method_not_allowed();
  if (patch_type_ == PatchType::apply)
    return part ? plan_apply(context, view, call_, options_)
                : plan_apply_scale(context, view, call_, options_);
  auto existing = view.get(*call_.kind, call_.target.namespace_, call_.target.name);
  if (!existing) return not_found(resource_name(*call_.kind), call_.target.name);
  auto prepared = std::exchange(patched_, std::nullopt);
  if (!prepared || patched_version_ != objects::metadata_of(*call_.kind, *existing).resourceVersion)
    prepared = patched(*existing);
  SHOAL_ASSIGN(body_, std::move(*prepared));
  if (!part) {
    SHOAL_TRY(check_patched_scale(*call_.kind, body_.value));
    return plan_scale(context, view, *call_.kind, call_.target.namespace_, call_.target.name,
                      body_.value);
  }
  SHOAL_TRY(check_uid(*call_.kind, body_.value, *existing));
  return plan_update(context_of(context, body_), view, *call_.kind, call_.target.namespace_,
                     call_.target.name, std::move(body_.value), *part);
}

Result<PlannedWrite> WriteStep::remove(const objects::View& view, const WriteContext& context) {
  if (is_forced_removal(call_)) return plan_forced_removal(context, view, call_);
  return plan_remove(context, view, *call_.kind, call_.target.namespace_, call_.target.name,
                     remove_options_);
}

WriteDecision WriteStep::plan_collection(const objects::View& view, const WriteContext& context) {
  auto list = list_options(call_.query, false);
  if (!list.ok()) return status_answer(list.status(), call_.response_format);
  auto filter = Filter::make(*call_.kind, *list);
  if (!filter.ok()) return status_answer(filter.status(), call_.response_format);
  if (!may_answer()) return NeedsCurrentView{};  // the response lists the objects that are found
  const std::string prefix = objects::prefix_of(*call_.kind, call_.target.namespace_);
  if (!list->continue_token.empty()) {
    const auto start = start_of(*list, view.revision(), prefix);
    if (!start.ok()) return status_answer(start.status(), call_.response_format);
    done_through_ = std::max(done_through_, start->after);
  }
  const size_t limit = list->limit > 0 ? static_cast<size_t>(list->limit) : SIZE_MAX;
  auto decision = plan_batch(view, context, *filter, limit);
  const auto* batch = std::get_if<std::vector<log::Transaction>>(&decision);
  if (!batch || !batch->empty()) return decision;
  ListMetadata tail{std::to_string(view.revision().value), "", 0};
  const int64_t remaining =
      deleted_.size() < limit ? 0 : count_after(view, call_, *filter, batch_end_);
  if (remaining > 0) {
    tail.continue_token = print_continue({view.revision(), batch_end_.substr(prefix.size())});
    if (filter->everything()) tail.remaining = remaining;
  }
  Answer answer;
  answer.content_type = content_type(call_.response_format, false);
  answer.body = print_list(*call_.kind, deleted_, tail,
                           {call_.response_format, IncludeObject::metadata, now_});
  return answer;
}

// Plans the deletion of the next objects. Without any left, the request is complete. After an
// error, the request ends when the objects before it were deleted.
WriteDecision WriteStep::plan_batch(const objects::View& view, const WriteContext& context,
                                    const Filter& filter, size_t limit) {
  const auto& kind = *call_.kind;
  std::vector<log::Transaction> batch;
  Status failed;
  size_t waiting = 0;
  view.each(kind, call_.target.namespace_, [&](const objects::BoxPtr& box) {
    const auto& metadata = objects::metadata_of(kind, *box);
    const auto key = objects::key_of(kind, metadata.namespace_, metadata.name);
    if (key <= done_through_ || !filter.matches(kind, *box)) return true;
    if (key > batch_end_ && deleted_.size() + waiting >= limit) return false;
    auto planned =
        plan_remove(context, view, kind, metadata.namespace_, metadata.name, remove_options_);
    // The rest is planned as well, so that webhooks are asked about all objects at once.
    if (is_waiting(context)) return ++waiting < delete_batch_max;
    if (!planned.ok()) {
      failed = planned.status();
      return false;
    }
    if (key > batch_end_) {  // otherwise this object is tried again
      batch_end_ = key;
      deleted_.push_back(box);
    }
    if (planned->unchanged || options_.dry_run) return true;
    planned->transaction.user = context.caller.user;
    planned->transaction.trace = call_.trace;
    batch.push_back(std::move(planned->transaction));
    return batch.size() < delete_batch_max;
  });
  if (waiting > 0) return NeedsAnswers{};
  if (!failed.ok() && batch.empty()) return refusal_answer(failed, call_.response_format, context);
  return batch;
}

// Objects that have changed in the meantime are planned again, together with the rest of their
// batch.
std::optional<Answer> WriteStep::conclude_batch(
    const std::vector<Result<store::Outcome>>& outcomes) {
  std::optional<store::Outcome> refused;
  for (const auto& outcome : outcomes) {
    if (!outcome.ok()) return status_answer(outcome.status(), call_.response_format);
    if (!outcome->committed()) refused = *outcome;
  }
  if (!refused) {
    done_through_ = batch_end_;
    tries_ = 0;
  } else if (++tries_ >= write_tries_max) {
    return status_answer(store::to_status(*refused), call_.response_format);
  }
  return std::nullopt;
}

}  // namespace shoal::api
