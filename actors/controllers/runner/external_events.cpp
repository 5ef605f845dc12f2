#include "actors/controllers/runner/external_shard.hpp"

#include "actors/controllers/decision/decision.hpp"
#include "actors/controllers/runner/external_state.hpp"
#include "storage/objects/quarantine.hpp"

namespace shoal::controllers {

Reply<store::Outcome> ExternalShard::with_audit(Reply<store::Outcome> reply,
                                                std::vector<PendingAudit> writes) const {
  if (writes.empty()) return reply;
  return Reply<store::Outcome>(
      [reply = std::move(reply), writes = std::move(writes),
       audit = external_state_->scope.audit](Result<store::Outcome> result) {
        decision::write_audits(audit, writes,
                               result.ok() ? store::to_status(*result) : result.status());
        reply.answer(std::move(result));
      });
}

// One batch at a time, or a slow webhook would collect the calls of many.
bool ExternalShard::write_events(const ShardSetup& shard, EventAggregator& events) {
  const ControllersSetup& setup = *shard.setup;
  objects::View view = setup.view();
  auto plan = events.take(view, setup.bounds.events_at_once_max);
  batch_ = std::make_unique<EventBatch>(
      EventBatch{std::move(view), std::move(plan),
                 write_context(setup, context_.wall(), context_.random().seed())});
  return admit_events(shard);
}

bool ExternalShard::continue_events(const ShardSetup& shard, const WebhookAnswered& m) {
  return note_webhook_answer(*batch_->reviews, self_, m) && admit_events(shard);
}

bool ExternalShard::admit_events(const ShardSetup& shard) {
  const ControllersSetup& setup = *shard.setup;
  const WorkMark mark(component_of(shard.row), external_state_->controller_key);
  auto proposals =
      decision::admit_events(external_state_->scope, batch_->view, batch_->plan, batch_->write);
  if (const auto& calls = batch_->write.webhook_calls; calls && calls->is_waiting()) {
    ask_webhooks(batch_->reviews.emplace(*setup.webhooks.webhook_dispatcher, calls), self_, 0);
    return false;
  }
  batch_.reset();
  for (auto& proposal : proposals)
    setup.propose(std::move(proposal.transaction), with_audit({}, std::move(proposal.audits)));
  return true;
}

}  // namespace shoal::controllers
