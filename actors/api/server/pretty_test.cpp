#include "actors/api/server/answer.hpp"

#include <gtest/gtest.h>

#include "actors/api/server/testing.hpp"

namespace shoal::api {
namespace {

constexpr const char* json_type = "application/json";

std::string answer_to(const std::string& agent, const std::string& parameter,
                      const std::string& type = json_type,
                      const std::string& path = "/api/v1/nodes") {
  Call call;
  call.target.path = path;
  call.user_agent = agent;
  if (!parameter.empty()) call.query = {{"pretty", parameter}};
  auto under = std::make_shared<testing::RecordingExchange>();
  // Lists consist of several pieces.
  pretty(call, under)
      ->respond({200, {{"content-type", type}}, Bytes::copy(R"({"a":)"), {Bytes::copy("[1]}")}});
  return under->body;
}

TEST(Pretty, output_is_indented_only_for_human_clients) {
  const std::string compact = R"({"a":[1]})", indented = "{\n  \"a\": [\n    1\n  ]\n}";
  EXPECT_EQ(answer_to("kubectl/v1.37.1", ""), compact);
  EXPECT_EQ(answer_to("kubectl/v1.37.1", "true"), indented);
  EXPECT_EQ(answer_to("kubectl/v1.37.1", "yes"), compact);
  EXPECT_EQ(answer_to("curl/7.88.1", ""), indented);
  EXPECT_EQ(answer_to("curl/7.88.1", "false"), compact);
  EXPECT_EQ(answer_to("curl/7.88.1", "", "application/yaml"), compact);
  EXPECT_EQ(answer_to("curl/7.88.1", "", json_type, "/openapi/v2"), compact);
}

}  // namespace
}  // namespace shoal::api
