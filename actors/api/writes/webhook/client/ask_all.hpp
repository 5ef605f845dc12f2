#pragma once
// Gets the answers that a WebhookCalls object lacks. API requests and controllers use this function
// to plan a write again once the webhooks have answered.

#include <functional>
#include <memory>

#include "actors/api/writes/webhook/webhook_calls.hpp"
#include "schema/actor/incarnation_ref.hpp"

namespace shoal::webhook {

inline constexpr size_t reviews_at_once_max = 64;  // for each call of ask_all()

// Sends all pending reviews, adds the responses to `webhook_calls`, and then calls `then`. `back`
// must lead to the calling actor, and only that actor uses `webhook_calls`. The dispatcher must
// outlive the actor.
void ask_all(const std::shared_ptr<WebhookDispatcher>& webhook_dispatcher,
             std::shared_ptr<WebhookCalls> webhook_calls, Reentry back, std::function<void()> then);

// The same, but it sends `answered` to the calling actor at the end.
template <class Mail, class Message>
void ask_all(const std::shared_ptr<WebhookDispatcher>& webhook_dispatcher,
             std::shared_ptr<WebhookCalls> webhook_calls, const IncarnationRef<Mail>& self,
             Message answered) {
  ask_all(webhook_dispatcher, std::move(webhook_calls), self.reentry(),
          [self, answered] { self.send(answered); });
}

}  // namespace shoal::webhook
