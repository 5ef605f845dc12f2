#include "node/identity/kubelet_port/caller_checks.hpp"

#include <gtest/gtest.h>

#include "actors/cluster/context/request_quota.hpp"
#include "actors/runtime/supervision/system.hpp"

namespace shoal::identity {
namespace {

class Callers : public testing::Test {
 protected:
  // Returns the result, which is empty while the question is open.
  std::shared_ptr<std::optional<Code>> check(const api::Credentials& credentials,
                                             const std::string& path = "/metrics") {
    const auto result = std::make_shared<std::optional<Code>>();
    checks_->check(credentials, "GET", path,
                   Reply<Done>([result](const Result<Done>& r) { *result = r.status().code(); }));
    return result;
  }
  void answer_all(const Result<Done>& answer) {
    for (const auto& question : std::exchange(asked_, {})) question.reply.answer(answer);
  }

  ManualClock clock_;
  std::vector<CheckCaller> asked_;
  const std::shared_ptr<CallerChecks> checks_ = std::make_shared<CallerChecks>(
      [this](const CredentialsMail& m, Duration) { asked_.push_back(std::get<CheckCaller>(m)); },
      clock_);
  const api::Credentials token_{.authorization = "Bearer a"};
};

TEST_F(Callers, keep_a_permission_briefly_and_only_for_the_same_question) {
  const auto first = check(token_);
  answer_all(Done{});
  EXPECT_EQ(*first, Code::ok);
  EXPECT_EQ(*check(token_), Code::ok);
  EXPECT_FALSE(*check(token_, "/pods"));
  EXPECT_FALSE(*check({.authorization = "Bearer b"}));
  EXPECT_FALSE(*check({.certificate_user = "ann", .authorization = "Bearer a"}));
  clock_.advance(permission_life);
  const auto late = check(token_);
  answer_all(Status(Code::timeout, "no answer"));
  EXPECT_EQ(*late, Code::unavailable);
  EXPECT_FALSE(*check(token_));
}

TEST_F(Callers, need_credentials_and_cause_a_bounded_number_of_questions) {
  EXPECT_EQ(*check({}), Code::unauthorized);
  for (size_t i = 0; i < caller_checks_max; ++i) EXPECT_FALSE(*check(token_));
  EXPECT_EQ(*check(token_), Code::too_many_requests);
  answer_all(Status(Code::forbidden, "no"));
  EXPECT_FALSE(*check(token_));
}

TEST_F(Callers, have_a_bounded_number_of_remembered_permissions) {
  for (size_t i = 0; i <= permissions_max; ++i) {
    check(token_, "/" + std::to_string(i));
    answer_all(Done{});
  }
  EXPECT_EQ(*check(token_, "/" + std::to_string(permissions_max - 1)), Code::ok);
  EXPECT_FALSE(*check(token_, "/" + std::to_string(permissions_max)));
}

TEST(RequestQuota, counts_the_open_requests_of_each_worker) {
  const cluster::RequestQuota quota(1);
  RemoteMessage first, second, other;
  EXPECT_TRUE(quota.admit("a", first));
  EXPECT_FALSE(quota.admit("a", second));
  EXPECT_TRUE(quota.admit("b", other));
  first = {};
  EXPECT_TRUE(quota.admit("a", second));
}

}  // namespace
}  // namespace shoal::identity
