#include "actors/controllers/framework/admit.hpp"

#include <algorithm>

#include "actors/api/writes/registry/managed_fields.hpp"
#include "actors/api/writes/webhook/webhook_calls.hpp"
#include "schema/base/text.hpp"

namespace shoal::controllers {
namespace {

// Counters add up, so equal ones are kept.
void merge_preconditions(std::vector<log::Precondition>& into,
                         std::vector<log::Precondition> more) {
  for (auto& precondition : more) {
    if (std::holds_alternative<log::precondition::Counter>(precondition) ||
        std::find(into.begin(), into.end(), precondition) == into.end())
      into.push_back(std::move(precondition));
  }
}

// The transaction is empty if no operation changes anything.
Result<log::Transaction> admit_unit(api::WriteContext context, const objects::View& view,
                                    const objects::Unit& unit) {
  Random random(context.seed);
  log::Transaction transaction;
  transaction.user = context.caller.user;
  const std::string manager = context.manager.name;
  for (const auto& operation : unit.operations) {
    context.seed = random.seed();
    context.manager.name = is_applied(operation) ? std::string() : manager;
    auto planned = api::plan_operation(context, view, operation);
    // A rewrite checks its own conversion, so that one bad object does not stop a migration.
    const bool rewrites = operation.verb == objects::Operation::Verb::update && !operation.object;
    if (!rewrites && context.webhook_calls && !context.webhook_calls->conversions()->failure().ok())
      return context.webhook_calls->conversions()->failure();
    if (!planned.ok()) return planned.status();
    if (planned->unchanged) continue;
    SHOAL_TRY(merge(transaction, std::move(planned->transaction)));
  }
  return transaction;
}

About target_of(const objects::Unit& unit) {
  const auto needs_it = [](const objects::Report& report) { return report.field == about_target; };
  if (std::ranges::none_of(unit.reports, needs_it)) return {};
  const auto& first = unit.operations.front();
  return {std::string(first.kind->api_version), std::string(first.kind->kind), first.namespace_,
          first.name, first.uid};
}

}  // namespace

Status merge(log::Transaction& into, log::Transaction more) {
  for (const auto& write : more.writes) {
    bool taken = std::any_of(into.writes.begin(), into.writes.end(),
                             [&](const log::Write& other) { return other.key == write.key; });
    if (taken) return {Code::internal, "one unit writes " + write.key + " twice"};
  }
  merge_preconditions(into.preconditions, std::move(more.preconditions));
  for (auto& write : more.writes) into.writes.push_back(std::move(write));
  for (auto& record : more.records) into.records.push_back(std::move(record));
  return {};
}

api::Caller caller_of(const ControllerRow& row) {
  api::Caller caller;
  caller.user = row.user();
  const std::string namespace_(split_at(caller.user, ':')[2]);
  caller.groups = {std::string(api::group_service_accounts),
                   std::string(api::group_service_accounts) + ":" + namespace_,
                   std::string(api::group_authenticated)};
  return caller;
}

std::string_view manager_of(const ControllerRow& row) {
  if (row.name == "flow-schema") return api::manager_flow_control;
  return row.name == "custom-resource" ? api::manager_server : api::manager_controllers;
}

void add_refusal(LastPlan& last, std::string why, Status status) {
  ++last.refused;
  if (last.reasons.size() < refused_kept_max)
    last.reasons.push_back({std::move(why), std::move(status)});
}

Admitted admit(const api::WriteContext& context, const objects::View& view,
               const objects::Plan& plan) {
  Admitted admitted;
  Random random(context.seed);
  api::WriteContext of_unit = context;
  for (const auto& unit : plan.units) {
    // Generated names do not depend on how far the admission of other units gets, so that they are
    // the same when the plan is admitted again with the answers of webhooks.
    of_unit.seed = random.seed();
    auto transaction = admit_unit(of_unit, view, unit);
    if (!transaction.ok()) {
      add_refusal(admitted.settled, unit.why, transaction.status());
    } else if (transaction->writes.empty() && transaction->records.empty()) {
      ++admitted.settled.committed;
    } else {
      admitted.proposals.push_back(
          {unit.why, std::move(*transaction), unit.reports, target_of(unit)});
    }
  }
  return admitted;
}

}  // namespace shoal::controllers
