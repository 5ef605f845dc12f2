#include "tools/chaos/workload/endpoint_check.hpp"

#include <gtest/gtest.h>

#include <functional>
#include <sstream>

#include "schema/base/random.hpp"

namespace shoal::chaos {
namespace {

class AskedEndpoints : public testing::Test {
 protected:
  // Plays the callers for 40 replicas. Returns whether the endpoints recover at any moment.
  bool recover(const std::function<bool(int replica)>& works, double usual_errors = 0) {
    std::vector<Endpoint> endpoints;
    for (int i = 0; i < 40; ++i)
      endpoints.push_back(
          {1, prefix + std::to_string(i), {std::to_string(i), "web", 250ms, 1s}, usual_errors});
    check.reset();
    for (int round = 0; round < 240; ++round) {
      std::istringstream list(check.plan(endpoints));
      if (const auto state = check.state(); state.failing.empty() && !state.unasked) return true;
      std::string host;
      for (int id = 0, timeout = 0, replica = 0; list >> id >> timeout >> replica >> host;)
        for (int i = 0; i < 7; ++i) check.note(id, {0s, 1ms, works(replica), "n1", "404"});
    }
    return false;
  }
  EndpointCheck check;
  std::string prefix = "web-";
  Random random{1};
};

TEST_F(AskedEndpoints, one_replica_that_fails_all_or_some_requests_is_found) {
  EXPECT_TRUE(recover([](int) { return true; }));
  EXPECT_FALSE(recover([](int replica) { return replica != 37; }));
  EXPECT_TRUE(check.state().has_broken);
  EXPECT_TRUE(check.state().failing.at(0).starts_with("the endpoint web-37 failed"));
  int requests = 0;
  EXPECT_FALSE(recover([&](int replica) { return replica != 37 || ++requests % 10 != 0; }));
}

TEST_F(AskedEndpoints, a_replica_may_start_slowly_or_stumble_once) {
  int requests = 0;
  EXPECT_TRUE(recover([&](int replica) { return replica != 3 || ++requests > 300; }));
  requests = 0;
  EXPECT_TRUE(recover([&](int replica) { return replica != 3 || ++requests != 5; }));
}

TEST_F(AskedEndpoints, errors_as_in_the_baseline_are_tolerated) {
  EXPECT_TRUE(recover([&](int) { return random.below(10) != 0; }, 0.1));
  EXPECT_FALSE(recover([&](int replica) { return random.below(replica ? 10 : 2) != 0; }, 0.1));
  EXPECT_FALSE(recover([](int replica) { return replica != 5; }));
  check.end_baseline();
  prefix = "replaced-";
  EXPECT_TRUE(recover([](int replica) { return replica != 9; }));
  EXPECT_FALSE(recover([](int replica) { return replica > 1; }));
}

TEST_F(AskedEndpoints, timeouts_or_one_error_in_the_baseline_earn_no_excuse) {
  check.plan({{1, "web-0", {"0", "web", 250ms, 1s}}, {1, "web-1", {"1", "web", 250ms, 1s}}});
  for (int i = 0; i < 10; ++i) check.note(EndpointCheck::first_id, {0s, 1s, false});
  check.note(EndpointCheck::first_id + 1, {0s, 1ms, false});
  EXPECT_EQ(check.state().unasked, 2u);
  check.end_baseline();
  EXPECT_FALSE(recover([](int replica) { return replica != 5; }));
}

TEST_F(AskedEndpoints, a_port_of_a_pod_is_asked_only_at_its_deepest_path) {
  const std::string list = check.plan({{1, "web-0", {"/health"}, 0, 80, true},
                                       {2, "web-0", {"/shop"}, 0, 80, false},
                                       {3, "web-0", {"tcp"}, 0, 5432, true}});
  EXPECT_EQ(list.find("/health"), list.npos);
  for (const char* url : {"/shop", "tcp"}) EXPECT_NE(list.find(url), list.npos) << url;
}

TEST_F(AskedEndpoints, an_endpoint_without_answers_has_not_recovered) {
  check.plan({{1, "web-0"}});
  check.reset();
  check.plan({{1, "web-0"}});
  for (int i = 0; i < 100; ++i) check.note(EndpointCheck::first_id, {0s, 1ms, true});
  EXPECT_EQ(check.state().unasked, 1u) << "these answers belong to the previous wait";
}

}  // namespace
}  // namespace shoal::chaos
