#include "node/api/sessions/reviews_actor.hpp"

#include "actors/controllers/runner/external_controller.hpp"
#include "node/api/sessions/rules/shard_holder.hpp"
#include "schema/codec/mail/mail.hpp"

namespace shoal::sessions {
namespace {

constexpr Duration review_retry_gap = 100ms, review_retries_max = 5s;
constexpr Duration review_deadline = 12s;  // longer than that of the session
// The writers of a controller's kinds can fill its places while it hangs, but no others.
constexpr size_t waiting_reviews_max = 512;  // for each controller

Result<std::string> response_in(const Result<cluster::ControllerAnswer>& answer,
                                const ControllerReview& asked) {
  if (!answer.ok()) return answer.status();
  SHOAL_ASSIGN(const auto message, mail::decode<external::FromProgram>(answer->reviewed));
  const auto* reviewed = std::get_if<external::Reviewed>(&message);
  if (!reviewed) return Status(Code::internal, "its node has sent an unexpected message");
  return webhook_response(asked, *reviewed);
}

}  // namespace

void ReviewsActor::on(const StartReview& m) {
  auto asked = external::read_review(m.url, m.body);
  if (!asked.ok()) return m.reply.answer(asked.status());
  size_t& count = waiting_[asked->controller];
  if (count >= waiting_reviews_max)
    return m.reply.answer(Status(Code::too_many_requests,
                                 "too many requests wait for the controller " + asked->controller));
  ++count;
  attempt(std::make_shared<Waiting>(
      Waiting{std::move(*asked), m.reply, context().now() + review_retries_max}));
}

void ReviewsActor::attempt(const WaitingPtr& waiting) {
  const ControllerReview& asked = waiting->asked;
  const objects::View view = setup_->controllers->view();
  const auto controller = find_reviewer(view, asked);
  if (!controller.ok()) return finish(waiting, controller.status());
  const NodeName node = view.snapshot().shard_host(controllers::external_shard(asked.controller));
  if (node != setup_->node() && !is_fit(view.snapshot(), node))
    return finish(waiting, no_active_process());
  const auto answered = [this, waiting](const Result<cluster::ControllerAnswer>& answer) {
    finish(waiting, response_in(answer, waiting->asked));
  };
  const auto& metadata = (*controller)->metadata;
  setup_->ask_node(node,
                   {metadata.name, metadata.generation, metadata.uid,
                    mail::encode(external::ToProgram(asked.review)).bytes,
                    reply_here<cluster::ControllerAnswer>(review_deadline, answered)},
                   review_deadline);
}

void ReviewsActor::finish(const WaitingPtr& waiting, const Result<std::string>& response) {
  const Code code = response.status().code();
  const bool may_pass = code == Code::unavailable || code == Code::too_many_requests;
  if (may_pass && context().now() < waiting->retry_until) {
    context().later(review_retry_gap, [this, waiting] { attempt(waiting); }, "retry");
    return;
  }
  const std::string& controller = waiting->asked.controller;
  if (--waiting_[controller] == 0) waiting_.erase(controller);
  if (response.ok()) return waiting->reply.answer(ReviewResponse{*response});
  waiting->reply.answer(Status(code, "the request needs the controller \"" + controller +
                                         "\": " + response.status().message()));
}

}  // namespace shoal::sessions
