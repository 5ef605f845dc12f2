#include "actors/controllers/runner/external_shard.hpp"

#include "actors/api/writes/webhook/client/ask_all.hpp"
#include "actors/controllers/decision/decision.hpp"
#include "actors/controllers/runner/external_state.hpp"
#include "storage/objects/quarantine.hpp"

namespace shoal::controllers {
namespace {

struct UnwrittenEvents {
  std::shared_ptr<const ShardSetup> shard;
  objects::View view;
  objects::Plan plan;
  api::WriteContext write;
  Reentry actor;
  std::function<void()> proposed;
};

void admit_and_propose(const std::shared_ptr<const UnwrittenEvents>& events) {
  const ShardSetup& shard = *events->shard;
  const WorkMark mark(component_of(shard.row), shard.external_state->controller_key);
  auto proposals = decision::admit_events(shard.external_state->scope, events->view, events->plan,
                                          events->write);
  if (const auto& calls = events->write.webhook_calls; calls && calls->is_waiting())
    return webhook::ask_all(shard.setup->webhooks.webhook_dispatcher, calls, events->actor,
                            [events] { admit_and_propose(events); });
  for (auto& proposal : proposals)
    shard.setup->propose(std::move(proposal.transaction),
                         with_audit({}, std::move(proposal.ended)));
  events->proposed();
}

}  // namespace

Reply<store::Outcome> with_audit(Reply<store::Outcome> reply,
                                 std::function<void(const Status&)> audit) {
  if (!audit) return reply;
  return Reply<store::Outcome>(
      [reply = std::move(reply), audit = std::move(audit)](Result<store::Outcome> result) {
        audit(result.ok() ? store::to_status(*result) : result.status());
        reply.answer(std::move(result));
      });
}

void write_external_events(Context& context, std::shared_ptr<const ShardSetup> shard,
                           objects::View view, objects::Plan events,
                           std::function<void()> proposed) {
  auto write = write_context(*shard->setup, context.wall(), context.random().seed());
  admit_and_propose(std::make_shared<const UnwrittenEvents>(
      UnwrittenEvents{std::move(shard), std::move(view), std::move(events), std::move(write),
                      context.reentry(), std::move(proposed)}));
}

}  // namespace shoal::controllers
