#include "node/base/message_json/message_json.hpp"

#include <gtest/gtest.h>

#include "node/base/message_json/json_sample_test.capnp.hpp"

namespace shoal::node {
namespace {

constexpr std::string_view complete_sample =
    R"({"disk_name":"a","is_up":true,"small":-3,"count":255,"share":0.5,"pause":7,)"
    R"("color":"dark_red","names":["x"],"sizes":{"k":4},"choice":{"some_text":"t"}})";

// Returns the result for the complete sample with one member replaced. "null" removes the member.
std::string error_with(std::string_view name, std::string_view value) {
  json::Value sample = *json::parse(complete_sample);
  sample.set(name, *json::parse(value));
  if (value == "null") sample.erase(name);
  return message_from_json<JsonSample>(sample).status().message();
}

TEST(MessageJson, prints_what_it_has_parsed) {
  const auto sample = parse_message<JsonSample>(complete_sample);
  ASSERT_TRUE(sample.ok()) << sample.status().message();
  EXPECT_EQ(sample->small, -3);
  EXPECT_EQ(sample->sizes.at("k"), 4);
  EXPECT_EQ(sample->note, std::nullopt);
  EXPECT_EQ(print_message(*sample), complete_sample);
}

TEST(MessageJson, refuses_each_missing_field) {
  const json::Value sample = *json::parse(complete_sample);
  for (const json::Member& member : sample.members())
    EXPECT_EQ(error_with(member.key, "null"), "the field ." + member.key + " is missing");
}

TEST(MessageJson, refuses_values_of_other_types) {
  EXPECT_EQ(error_with("disk_name", "1"), "the field .disk_name is not a text");
  EXPECT_EQ(error_with("is_up", "1"), "the field .is_up has a value that its type lacks");
  EXPECT_EQ(error_with("small", "128"), "the field .small has a value that its type lacks");
  EXPECT_EQ(error_with("count", "-1"), "the field .count has a value that its type lacks");
  EXPECT_EQ(error_with("count", "256"), "the field .count has a value that its type lacks");
  EXPECT_EQ(error_with("color", "0"), "the field .color has a value that its type lacks");
  EXPECT_EQ(error_with("names", "[1]"), "the field .names is not a text");
  EXPECT_EQ(error_with("names", R"(["a","b","c"])"), "the field .names is too long");
  EXPECT_EQ(error_with("sizes", "[]"), "the field .sizes is not an object");
  EXPECT_EQ(error_with("choice", R"({"new":1})"),
            "the field .choice has a member that this version lacks");
}

TEST(MessageJson, accepts_optional_and_unknown_fields) {
  EXPECT_EQ(error_with("note", R"("n")"), "");
  EXPECT_EQ(error_with("choice", R"({"json_nothing":{}})"), "");
  EXPECT_EQ(error_with("from_a_newer_version", "1"), "");
}

}  // namespace
}  // namespace shoal::node
