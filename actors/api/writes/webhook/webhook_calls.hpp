#pragma once
// WebhookCalls holds the reviews of one request and their responses. Planning a request is a
// function of the state and of these responses. If a response is missing, the function records the
// review here and returns waiting(). The actor sends the reviews, adds the responses, and plans
// again. A response is used only for the identical review. Used by one thread at a time.

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/api/writes/webhook/conversions.hpp"
#include "actors/api/writes/webhook/review_request.hpp"
#include "schema/base/status.hpp"

namespace shoal::webhook {

class HookTable;

// A refusal exactly as the webhook has expressed it. Status has no codes for all of its reasons.
struct Refusal {
  int http = 0;
  std::string status_json;  // a metav1.Status
  std::vector<std::string> warnings;
};

class WebhookCalls {
 public:
  explicit WebhookCalls(std::shared_ptr<HookTable> hooks) : hooks_(std::move(hooks)) {}
  HookTable& hooks() const { return *hooks_; }

  // Returns the response. If it is not known yet, records the review and returns null.
  const Response* ask(ReviewRequest review_request);
  bool is_waiting() const { return !open_.empty() || conversions_->is_waiting(); }
  // Returns the reviews without a response, each once.
  std::vector<ReviewRequest> take_reviews();
  void answer(const std::string& id, Response response);

  // The custom resources that the request needs in other versions.
  const std::shared_ptr<Conversions>& conversions() const { return conversions_; }

  // Stores the original form of a refusal. refusal_of() finds it by the Status that the caller
  // returns.
  void refuse(const Status& status, Refusal refusal);
  const Refusal* refusal_of(const Status& status) const;

 private:
  std::shared_ptr<HookTable> hooks_;
  std::shared_ptr<Conversions> conversions_ = std::make_shared<Conversions>();
  std::map<std::string, ReviewRequest> open_;
  std::map<std::string, Response> answers_;
  std::optional<std::pair<Status, Refusal>> refusal_;
};

// API requests and controllers call webhooks through this.
struct Webhooks {
  std::shared_ptr<WebhookDispatcher> webhook_dispatcher;  // null: webhooks are not called
  std::shared_ptr<HookTable> hooks;

  // Returns null if webhooks are not called.
  std::shared_ptr<WebhookCalls> new_webhook_calls() const {
    return webhook_dispatcher ? std::make_shared<WebhookCalls>(hooks) : nullptr;
  }
};

// The result of a function that needs more answers. The caller passes it on.
Status waiting();

}  // namespace shoal::webhook
