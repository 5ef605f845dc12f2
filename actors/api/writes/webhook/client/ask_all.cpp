#include "actors/api/writes/webhook/client/ask_all.hpp"

namespace shoal::webhook {
namespace {

struct AwaitedReviews {
  ReviewBatch batch;
  Reentry back;
  std::function<void()> then;
};

void continue_reviews(const std::shared_ptr<AwaitedReviews>& awaited) {
  if (awaited->batch.complete()) return awaited->then();
  awaited->batch.ask_more([awaited](const std::string& id, const Response& response) {
    const auto note = [awaited, id, response] {
      awaited->batch.answer(id, response);
      continue_reviews(awaited);
    };
    awaited->back.post(note, "webhook");
  });
}

}  // namespace

void ReviewBatch::ask_more(const Deliver& deliver) {
  while (!waiting_.empty() && in_flight_ < reviews_at_once_max) {
    ReviewRequest next = std::move(waiting_.back());
    waiting_.pop_back();
    ++in_flight_;
    const std::string id = next.id;
    dispatcher_.ask(std::move(next), [deliver, id](Response response) { deliver(id, response); });
  }
}

void ReviewBatch::answer(const std::string& id, Response response) {
  calls_->answer(id, std::move(response));
  --in_flight_;
}

void ask_all(const std::shared_ptr<WebhookDispatcher>& webhook_dispatcher,
             std::shared_ptr<WebhookCalls> webhook_calls, Reentry back,
             std::function<void()> then) {
  continue_reviews(std::make_shared<AwaitedReviews>(
      AwaitedReviews{ReviewBatch(*webhook_dispatcher, std::move(webhook_calls)), std::move(back),
                     std::move(then)}));
}

}  // namespace shoal::webhook
