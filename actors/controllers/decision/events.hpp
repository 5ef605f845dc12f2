#pragma once
// Admits the Events of an external controller. They are written later than its decision, and the
// warnings of shoald can quote the program, so each one is authorized, admitted and audited when it
// is written. Pure, except that it passes events to Scope::audit.

#include "actors/controllers/decision/scope.hpp"
#include "actors/controllers/framework/admit.hpp"

namespace shoal::decision {

// `events` is the result of EventAggregator::take(). An update that counts a repeated Event needs
// only the verb create. `context` is as for decide(), also if webhooks must be asked.
std::vector<controllers::Proposal> admit_events(const Scope& scope, const objects::View& view,
                                                const objects::Plan& events,
                                                api::WriteContext context);

}  // namespace shoal::decision
