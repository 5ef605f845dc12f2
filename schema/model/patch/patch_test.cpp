#include <gtest/gtest.h>

#include <algorithm>

#include "schema/base/golden/golden.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/model/patch/patch.hpp"
#include "schema/model/walk/sample_tables.hpp"

namespace shoal::patch {
namespace {

using json::Value;

std::string shown(const Result<Value>& result) {
  if (result) return json::print(*result);
  std::string text = "refused " + std::to_string(code_mapping(result.status().code()).http) + ": " +
                     result.status().message();
  std::replace(text.begin(), text.end(), '\n', ' ');  // results in the test data have one line
  return text;
}

Result<Value> apply(const std::string& kind, Value state, const Value& patch) {
  if (kind == "strategic")
    return apply_strategic_patch(std::move(state), patch, schema::sample::Sample::descriptor());
  if (kind == "json") return apply_json_patch(std::move(state), patch);
  return apply_merge_patch(std::move(state), patch);
}

// "state" and "patch NAME" are each followed by a line of JSON. The result is the patched state.
std::string run(const std::string& kind, Value& state, const golden::Block& block) {
  if (block.command() == "state") state = *json::parse(block.lines.at(1));
  const auto result = apply(kind, state, *json::parse(block.lines.back()));
  if (result) state = *result;
  return shown(result) + "\n";
}

TEST(Patch, transcripts_are_as_recorded) {
  for (const std::string kind : {"strategic", "json", "merge"}) {
    Value state;
    const auto run_block = [&](const golden::Block& block) { return run(kind, state, block); };
    EXPECT_EQ(golden::check_file("testdata/" + kind + ".txt", run_block), "");
  }
}

TEST(Patch, operations_are_bounded) {
  Value operations = Value::array();
  const Value test = *json::parse(R"({"op":"test","path":"/a","value":1})");
  for (size_t i = 0; i <= operations_max; ++i) operations.elements().push_back(test);
  const Value document = *json::parse(R"({"a":1})");
  EXPECT_EQ(apply_json_patch(document, operations).status(),
            Status(Code::too_large,
                   "Request entity too large: The allowed maximum operations in a JSON patch is "
                   "10000, got 10001"));
  operations.elements().pop_back();
  EXPECT_TRUE(apply_json_patch(document, operations).ok());
}

TEST(Patch, copies_are_bounded) {
  Value document = Value::object();
  document.set("a", std::string(1 << 20, 'x'));
  Value operations = Value::array();
  for (int i = 0; i < 4; ++i)
    operations.elements().push_back(
        *json::parse(R"({"op":"copy","from":"/a","path":"/b)" + std::to_string(i) + "\"}"));
  EXPECT_EQ(apply_json_patch(document, operations).status().code(), Code::too_large);
  operations.elements().resize(2);
  EXPECT_TRUE(apply_json_patch(document, operations).ok());
}

// Each operation copies a list into its innermost element, which doubles the depth.
TEST(Patch, copies_into_themselves_cannot_exhaust_the_stack) {
  std::string operations = R"([{"op":"add","path":"/x","value":[]})", innermost = "/x";
  for (size_t depth = 1; depth < 200'000; depth *= 2) {
    operations += R"(,{"op":"copy","from":"/x","path":")" + innermost + R"(/-"})";
    for (size_t i = 0; i < depth; ++i) innermost += "/0";
  }
  const auto patch = json::parse(operations + "]");
  ASSERT_TRUE(patch.ok());
  EXPECT_EQ(apply_json_patch(Value::object(), *patch).status().code(), Code::invalid);
}

}  // namespace
}  // namespace shoal::patch
