#include "actors/api/writes/webhook/webhook_calls.hpp"

namespace shoal::webhook {

const Response* WebhookCalls::ask(ReviewRequest review_request) {
  if (const auto found = answers_.find(review_request.id); found != answers_.end())
    return &found->second;
  // An object that is not known yet cannot be shown to a webhook.
  if (conversions_->is_waiting()) return nullptr;
  auto id = review_request.id;
  open_.emplace(std::move(id), std::move(review_request));
  return nullptr;
}

std::vector<ReviewRequest> WebhookCalls::take_reviews() {
  std::vector<ReviewRequest> reviews = conversions_->take_reviews();
  for (auto& [id, review_request] : open_) reviews.push_back(std::move(review_request));
  open_.clear();
  return reviews;
}

void WebhookCalls::answer(const std::string& id, Response response) {
  if (conversions_->answer(id, response)) return;
  answers_.insert_or_assign(id, std::move(response));
}

void WebhookCalls::refuse(const Status& status, Refusal refusal) {
  refusal_.emplace(status, std::move(refusal));
}

const Refusal* WebhookCalls::refusal_of(const Status& status) const {
  return refusal_ && refusal_->first == status ? &refusal_->second : nullptr;
}

Status waiting() {
  return {Code::unavailable, "the answer of a webhook is missing"};
}

}  // namespace shoal::webhook
