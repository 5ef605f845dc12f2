#pragma once
// ReviewsActor (path external/reviews) sends the reviews of this node's requests to the node of the
// controller's active process. Reviews have no effects, so it repeats them for some seconds while
// no process is active. If it is killed, the requests that wait for it fail.

#include <map>

#include "node/api/sessions/rules/reviews.hpp"
#include "node/api/sessions/setup.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::sessions {

class ReviewsActor final : public Actor<ReviewsActor, ReviewsMail> {
 public:
  ReviewsActor(Context& context, std::shared_ptr<const SessionsSetup> setup)
      : Actor(context), setup_(std::move(setup)) {}
  void on(const StartReview& m);

 private:
  struct Waiting {
    ControllerReview asked;
    Reply<ReviewResponse> reply;
    MonoTime retry_until;
  };
  using WaitingPtr = std::shared_ptr<const Waiting>;

  void attempt(const WaitingPtr& waiting);
  void finish(const WaitingPtr& waiting, const Result<std::string>& response);

  const std::shared_ptr<const SessionsSetup> setup_;
  std::map<std::string, size_t> waiting_;  // the number of reviews, by controller
};

}  // namespace shoal::sessions
