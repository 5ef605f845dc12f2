#include "actors/api/writes/webhook/webhook_calls.hpp"

namespace shoal::webhook {

const Response* WebhookCalls::ask(Question question) {
  if (const auto found = answers_.find(question.id); found != answers_.end()) return &found->second;
  // An object that is not known yet cannot be shown to a webhook.
  if (conversions_->is_waiting()) return nullptr;
  auto id = question.id;
  open_.emplace(std::move(id), std::move(question));
  return nullptr;
}

std::vector<Question> WebhookCalls::take_questions() {
  std::vector<Question> questions = conversions_->take_questions();
  for (auto& [id, question] : open_) questions.push_back(std::move(question));
  open_.clear();
  asking_ += questions.size();
  return questions;
}

void WebhookCalls::answer(const std::string& id, Response response) {
  if (asking_ > 0) --asking_;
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
