#include "actors/api/writes/webhook/client/ask_all.hpp"

namespace shoal::webhook {
namespace {

// The pending reviews of one WebhookCalls. Belongs to the actor.
struct ReviewBatch : std::enable_shared_from_this<ReviewBatch> {
  // Not owned: the dispatcher's own thread may release the batch, and cannot join itself.
  WebhookDispatcher* webhook_dispatcher = nullptr;
  std::shared_ptr<WebhookCalls> webhook_calls;
  Reentry back;
  std::function<void()> then;
  std::vector<ReviewRequest> waiting;
  size_t under_way = 0;

  void go_on() {
    if (waiting.empty() && under_way == 0) return then();
    while (!waiting.empty() && under_way < reviews_at_once_max) {
      ReviewRequest next = std::move(waiting.back());
      waiting.pop_back();
      ++under_way;
      const std::string id = next.id;
      webhook_dispatcher->ask(std::move(next), [self = shared_from_this(), id](Response response) {
        self->back.post([self, id, response = std::move(response)] { self->note(id, response); },
                        "webhook");
      });
    }
  }

  void note(const std::string& id, const Response& response) {
    webhook_calls->answer(id, response);
    --under_way;
    go_on();
  }
};

}  // namespace

void ask_all(const std::shared_ptr<WebhookDispatcher>& webhook_dispatcher,
             std::shared_ptr<WebhookCalls> webhook_calls, Reentry back,
             std::function<void()> then) {
  auto batch = std::make_shared<ReviewBatch>();
  batch->webhook_dispatcher = webhook_dispatcher.get();
  batch->waiting = webhook_calls->take_reviews();
  batch->webhook_calls = std::move(webhook_calls);
  batch->back = std::move(back);
  batch->then = std::move(then);
  batch->go_on();
}

}  // namespace shoal::webhook
