#pragma once
// Gets the answers that a WebhookCalls object lacks. API requests and controllers use this function
// to plan a write again once the webhooks have answered.

#include <functional>
#include <memory>

#include "actors/api/writes/webhook/webhook_calls.hpp"
#include "schema/actor/context.hpp"

namespace shoal::webhook {

inline constexpr size_t questions_at_once_max = 64;  // for each call of ask_all()

// Asks all open questions, adds the answers to the WebhookCalls, and then calls `then`. That object
// is used only in the actor that `back` leads to, which must be the caller. The dispatcher must
// outlive that actor.
void ask_all(const std::shared_ptr<WebhookDispatcher>& webhook_dispatcher,
             std::shared_ptr<WebhookCalls> webhook_calls, Reentry back, std::function<void()> then);

}  // namespace shoal::webhook
