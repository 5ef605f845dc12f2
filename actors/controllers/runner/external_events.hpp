#pragma once
// Writes the Events of an external controller as its service account (decision/events.hpp), and
// audits its writes.

#include "actors/controllers/runner/messages.hpp"
#include "schema/actor/context.hpp"

namespace shoal::controllers {

// Passes the outcome of a write to Proposal::ended first, if that is set. The write must be audited
// even if the actor ends before the outcome, which a program can cause at will.
Reply<store::Outcome> with_audit(Reply<store::Outcome> reply,
                                 std::function<void(const Status&)> audit);

// `events` was planned on `view`. Calls `proposed` in the actor of `context` when the webhooks have
// answered; it does not wait for outcomes. Events that wait for a webhook are lost if that actor
// ends.
void write_external_events(Context& context, std::shared_ptr<const ShardSetup> shard,
                           objects::View view, objects::Plan events,
                           std::function<void()> proposed);

}  // namespace shoal::controllers
