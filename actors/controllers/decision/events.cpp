#include "actors/controllers/decision/decision.hpp"

#include "actors/api/rest/print.hpp"
#include "actors/api/writes/webhook/webhook_calls.hpp"
#include "actors/controllers/decision/draft_builder.hpp"

namespace shoal::decision {
namespace {

Draft draft_of_event(const Access& access, const objects::Operation& operation) {
  Draft draft{RequestTarget{operation.kind, operation.namespace_, operation.name}};
  draft.wanted = RequestTarget{operation.kind, operation.namespace_, ""}.request("create");
  draft.refused = access.check(draft.wanted);
  if (access.scope().audit.policy)
    draft.body = api::print_object(*operation.kind, operation.object, {});
  draft.operation.verb = operation.verb;
  draft.operation.object = operation.object.clone();
  draft.stored = access.view().get(*operation.kind, operation.namespace_, operation.name);
  return draft;
}

}  // namespace

std::vector<controllers::Proposal> admit_events(const Scope& scope, const objects::View& view,
                                                const objects::Plan& events,
                                                api::WriteContext context) {
  Access access(scope, view, context.seed.variant(2));
  if (!access.caller().ok()) return {};
  context.caller = *access.caller();
  Random random(context.seed);
  std::vector<controllers::Proposal> proposals;
  std::vector<std::pair<std::shared_ptr<const AuditRecord>, Status>> refused;
  for (const objects::Unit& unit : events.units) {
    const Draft draft = draft_of_event(access, unit.operations.front());
    const auto record = access.record(draft.wanted, draft.body);
    context.seed = random.seed();
    context.audit = record ? record->trail : nullptr;
    auto planned = draft.refused.ok() ? admit_draft(access, context, draft, "")
                                      : Result<api::PlannedWrite>(draft.refused);
    if (!planned.ok() && record) refused.emplace_back(record, planned.status());
    if (!planned.ok() || planned->unchanged) continue;
    proposals.push_back({unit.why, std::move(planned->transaction), {}});
    proposals.back().transaction.user = context.caller.user;
    if (!record) continue;
    std::string response;
    if (record->wants_response())
      response = api::print_object(*draft.target.kind, planned->object, {});
    proposals.back().audits.push_back({record->request, record->trail, 201, std::move(response)});
  }
  if (context.webhook_calls && context.webhook_calls->is_waiting()) return {};
  for (const auto& [record, status] : refused) record->end(status, 201);
  return proposals;
}

void write_audits(const Audit& audit, const std::vector<controllers::PendingAudit>& writes,
                  const Status& outcome) {
  for (const auto& write : writes)
    AuditRecord{audit, write.request, write.trail}.end(outcome, write.http_if_ok, write.response);
}

}  // namespace shoal::decision
