#pragma once
// Controllers get the responses of webhooks as WebhookAnswered messages.

#include "actors/api/writes/webhook/client/ask_all.hpp"
#include "actors/controllers/runner/controllers.capnp.hpp"
#include "schema/actor/incarnation_ref.hpp"

namespace shoal::controllers {

// Sends the reviews that may begin now. Their messages to `self` carry `number`.
template <class Mail>
void ask_webhooks(webhook::ReviewBatch& batch, const IncarnationRef<Mail>& self, uint64_t number) {
  batch.ask_more([self, number](const std::string& id, const webhook::Response& response) {
    self.send(WebhookAnswered{number, id, response.status(), response.ok() ? *response : ""});
  });
}

// Notes the response, and sends further reviews. Returns true if the batch is complete.
template <class Mail>
bool note_webhook_answer(webhook::ReviewBatch& batch, const IncarnationRef<Mail>& self,
                         const WebhookAnswered& m) {
  batch.answer(m.review, answer_in(m));
  ask_webhooks(batch, self, m.number);
  return batch.complete();
}

}  // namespace shoal::controllers
