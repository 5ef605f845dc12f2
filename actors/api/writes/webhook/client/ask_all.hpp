#pragma once
// Gets the answers that a WebhookCalls object lacks. API requests and controllers use this function
// to plan a write again once the webhooks have answered.

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/api/writes/webhook/webhook_calls.hpp"
#include "schema/actor/context.hpp"

namespace shoal::webhook {

inline constexpr size_t reviews_at_once_max = 64;  // for each ReviewBatch

// The pending reviews of one WebhookCalls. It belongs to an actor, and the dispatcher must outlive
// that actor.
class ReviewBatch {
 public:
  using Deliver = std::function<void(const std::string& id, const Response& response)>;

  ReviewBatch(WebhookDispatcher& dispatcher, std::shared_ptr<WebhookCalls> calls)
      : dispatcher_(dispatcher), calls_(std::move(calls)), waiting_(calls_->take_reviews()) {}

  // Sends as many reviews as may be in flight. `deliver` runs on any thread, and must pass the
  // response to the actor, which calls answer() and then this function again.
  void ask_more(const Deliver& deliver);
  void answer(const std::string& id, Response response);
  bool complete() const { return waiting_.empty() && in_flight_ == 0; }

 private:
  // Not owned: the dispatcher's own thread may release the batch, and cannot join itself.
  WebhookDispatcher& dispatcher_;
  std::shared_ptr<WebhookCalls> calls_;
  std::vector<ReviewRequest> waiting_;
  size_t in_flight_ = 0;
};

// Sends all pending reviews, adds the responses to `webhook_calls`, and then calls `then`. `back`
// must lead to the calling actor, and only that actor uses `webhook_calls`. The dispatcher must
// outlive the actor.
void ask_all(const std::shared_ptr<WebhookDispatcher>& webhook_dispatcher,
             std::shared_ptr<WebhookCalls> webhook_calls, Reentry back, std::function<void()> then);

}  // namespace shoal::webhook
