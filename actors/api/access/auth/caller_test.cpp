#include "actors/api/access/auth/caller.hpp"

#include <gtest/gtest.h>

namespace shoal::api {
namespace {

TokenAnswer knows_one(std::string_view token) {
  TokenAnswer answer;
  answer.from_state = token == "new";
  if (token == "right") answer.caller = Caller{"robot", "7", {"system:serviceaccounts"}};
  return answer;
}

TEST(Authenticate, a_request_without_credentials_is_anonymous) {
  auto who = authenticate({}, knows_one);
  EXPECT_TRUE(who.status.ok());
  EXPECT_EQ(who.caller.user, "system:anonymous");
  EXPECT_FALSE(who.caller.in_group(group_authenticated));
}

TEST(Authenticate, a_wrong_token_is_refused_and_not_anonymous) {
  auto who = authenticate({"", {}, "Bearer wrong"}, knows_one);
  EXPECT_EQ(who.status.code(), Code::unauthorized);
}

TEST(Authenticate, a_refusal_reports_whether_a_newer_view_could_change_it) {
  EXPECT_FALSE(authenticate({"", {}, "Bearer wrong"}, knows_one).from_state);
  EXPECT_TRUE(authenticate({"", {}, "Bearer new"}, knows_one).from_state);
}

TEST(Authenticate, the_bearer_scheme_is_case_insensitive) {
  for (const char* header : {"Bearer right", " bearer right", "BEARER right more"})
    EXPECT_EQ(authenticate({"", {}, header}, knows_one).caller.user, "robot") << header;
  for (const char* header : {"Basic right", "Bearer", "Bearer ", "right"})
    EXPECT_EQ(authenticate({"", {}, header}, knows_one).caller.user, "system:anonymous") << header;
}

TEST(Authenticate, a_valid_token_is_accepted_with_an_invalid_certificate) {
  EXPECT_EQ(authenticate({"", {}, "Bearer right", true}, knows_one).caller.user, "robot");
  EXPECT_EQ(authenticate({"", {}, "", true}, knows_one).status.code(), Code::unauthorized);
}

TEST(Authenticate, a_certificate_names_user_and_groups) {
  auto who = authenticate({"admin", {"system:masters"}, ""}, knows_one);
  EXPECT_TRUE(who.caller.in_group(group_masters));
  EXPECT_TRUE(who.caller.in_group(group_authenticated));
}

}  // namespace
}  // namespace shoal::api
