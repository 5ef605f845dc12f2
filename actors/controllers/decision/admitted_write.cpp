#include "actors/controllers/decision/draft_builder.hpp"

#include <algorithm>

#include "actors/api/rest/disk_space.hpp"
#include "actors/api/writes/admission/admission.hpp"
#include "actors/api/writes/admission/quota_usage.hpp"
#include "actors/controllers/decision/fights.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::decision {
namespace {

using Action = objects::Operation::Verb;

// plan_operation() would be wrong here: it lets a built-in controller approve a certificate by
// writing its status.
Result<api::PlannedWrite> plan_as_client(const api::WriteContext& context,
                                         const objects::View& view, const Draft& draft) {
  const RequestTarget& target = draft.target;
  const objects::Operation& operation = draft.operation;
  if (operation.verb == Action::create)
    return api::plan_create(context, view, *target.kind, target.namespace_,
                            operation.object.clone());
  if (operation.verb != Action::remove)
    return api::plan_update(context, view, *target.kind, target.namespace_, target.name,
                            operation.object.clone(),
                            operation.verb == Action::update ? api::Part::main : api::Part::status);
  api::RemoveOptions options;
  options.uid = operation.uid;
  if (operation.expected) options.resource_version = std::to_string(operation.expected.value);
  options.propagation = operation.propagation;
  return api::plan_remove(context, view, *target.kind, target.namespace_, target.name, options);
}

// A draft for an object that has changed since the reconcile's view cannot be committed. On that
// view, it gets the precondition that says so.
const objects::View& view_to_admit_on(const Access& access, const Draft& draft) {
  if (draft.operation.verb == Action::create) return access.latest();
  const std::string key = draft.target.key();
  const auto before = access.view().snapshot().get(key), now = access.latest().snapshot().get(key);
  return before && now && before->revision == now->revision ? access.latest() : access.view();
}

Status check_space(const Access& access, const Draft& draft, const api::PlannedWrite& planned) {
  const auto& shortage = access.scope().shortage;
  const auto& writes = planned.transaction.writes;
  if (!shortage || planned.unchanged || writes.empty() || !writes.front().body) return {};
  const Action action = draft.operation.verb;
  if (action != Action::create && !(action == Action::update && draft.applied)) return {};
  api::Call call;
  call.kind = draft.target.kind;
  call.target.verb = action == Action::create ? api::Verb::create : api::Verb::patch;
  call.body = *writes.front().body;
  return api::check_disk_space(call, shortage(), access.view());
}

// The garbage collector deletes an object whose owners are gone, and keeps an owner that is
// blocked. It must not do for a controller what the controller may not do itself. These are the
// rules of Kubernetes' admission plugin OwnerReferencesPermissionEnforcement.
Status check_owners(const Access& access, const Draft& draft, const meta::ObjectMeta& next,
                    const std::string& primary_uid) {
  const RequestTarget& target = draft.target;
  const std::vector<meta::OwnerReference> none;
  const auto& before =
      draft.stored ? objects::metadata_of(*target.kind, *draft.stored).ownerReferences : none;
  if (next.ownerReferences == before) return {};
  const auto needs = [&](const api::Attributes& wanted, std::string_view for_what) {
    const Status allowed = access.check(wanted);
    if (allowed.ok()) return allowed;
    return Status(Code::forbidden, allowed.message() + "; " + std::string(for_what) + " needs it");
  };
  if (draft.stored) SHOAL_TRY(needs(target.request("delete"), "a change of ownerReferences"));
  for (const meta::OwnerReference& owner : next.ownerReferences) {
    if (!owner.blockOwnerDeletion.value_or(false) || owner.uid == primary_uid ||
        std::ranges::find(before, owner) != before.end())
      continue;
    const schema::KindPtr kind = controllers::kind_of_owner(access.view(), owner);
    if (!kind)
      return {Code::forbidden, target.text() + " cannot block the deletion of an owner of the " +
                                   "unknown kind " + owner.kind};
    const RequestTarget blocked{kind, kind->namespaced ? target.namespace_ : "", owner.name};
    SHOAL_TRY(needs(blocked.request("update", "finalizers"), "blockOwnerDeletion"));
  }
  return {};
}

api::WriteContext without_plugin(api::WriteContext context, std::string name) {
  auto disabled =
      *(context.disabled_plugins ? context.disabled_plugins : *api::choose_plugins({}, {}));
  disabled.push_back(std::move(name));
  context.disabled_plugins = std::make_shared<const std::vector<std::string>>(std::move(disabled));
  return context;
}

bool needs_more_quota(const Draft& update) {
  auto before = api::quota_usage(*update.target.kind, *update.stored);
  for (const auto& [resource, amount] :
       api::quota_usage(*update.target.kind, update.operation.object))
    if (amount > before[resource]) return true;
  return false;
}

}  // namespace

Result<api::PlannedWrite> admit_draft(const Access& access, api::WriteContext context,
                                      const Draft& draft, const std::string& primary_uid) {
  const std::string manager = access.scope().manager();
  context.by_client = !access.scope().built_in;
  context.manager = {draft.applied ? "" : manager, draft.wanted.subresource};
  const bool removes = draft.operation.verb == Action::remove;
  context.options = json::Value::object();
  if (removes)
    context.options.set("propagationPolicy",
                        draft.operation.propagation == objects::Propagation::foreground
                            ? "Foreground"
                            : "Background");
  else
    context.options.set("fieldManager", manager);
  SHOAL_ASSIGN(api::PlannedWrite planned,
               plan_as_client(context, view_to_admit_on(access, draft), draft));
  if (removes) return planned;
  SHOAL_TRY(check_owners(access, draft, objects::metadata_of(*draft.target.kind, planned.object),
                         primary_uid));
  SHOAL_TRY(check_space(access, draft, planned));
  return planned;
}

Result<Draft> draft_replacement(const Access& access, api::WriteContext context,
                                const Draft& update, const Status& refusal) {
  const RequestTarget& target = update.target;
  const auto& stored = objects::metadata_of(*target.kind, *update.stored);
  const auto& next = objects::metadata_of(*target.kind, update.operation.object);
  context.dry_run = true;
  context.audit = nullptr;
  // A replacement must not evade a policy or a webhook that refuses the update.
  api::WriteContext lenient = without_plugin(context, "ValidatingAdmissionPolicy");
  lenient.webhook_calls = nullptr;
  if (admit_draft(access, std::move(lenient), update, "").status().code() != Code::invalid)
    return refusal;
  Draft draft{target};
  // The child has this configuration already, and admission has changed it, as it does with the
  // tolerations of a Pod. The same would happen to each replacement.
  if (stored.annotations == next.annotations &&
      !taken_field(target, stored, next, access.scope().manager()))
    return draft;
  SHOAL_TRY(access.check(target.request("create")));
  draft.operation = objects::create_of(*target.kind, update.replacement.clone());
  // A quota counts both the old and the new child, although one that is not larger will fit.
  if (!needs_more_quota(update)) context = without_plugin(context, "ResourceQuota");
  const Status created = admit_draft(access, context, draft, "").status();  // checks the name last
  if (created.code() != Code::already_exists) SHOAL_TRY(created);
  draft.wanted = target.request("delete");
  draft.refused = access.check(draft.wanted);
  draft.operation = objects::remove_unchanged(*target.kind, stored);
  // The pods of the old and the new child must not run at the same time.
  draft.operation.propagation = objects::Propagation::foreground;
  return draft;
}

}  // namespace shoal::decision
