#include <gtest/gtest.h>

#include "schema/base/golden/golden.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/custom/schema.hpp"

namespace shoal::custom {
namespace {

using json::Value;

// Prunes, completes and validates an object. The result is the object, if it changed, and one line
// for each unknown field and each error.
std::string process(const std::string& text, const Value& old, const Schema& schema, Part part) {
  Value object = *json::parse(text);
  std::vector<std::string> unknown;
  prune(object, schema, &unknown);
  apply_defaults(object, schema);
  std::vector<Cause> causes;
  validate(object, old.is_null() ? nullptr : &old, schema, causes, part);
  std::string result;
  if (object != *json::parse(text)) result += json::print(object) + "\n";
  for (const std::string& line : unknown) result += line + "\n";
  for (const Cause& cause : causes)
    result += cause.reason + " " + cause.field + ": " + cause.message + "\n";
  return result.empty() ? "ok\n" : result;
}

// "schema", "old", "object NAME" and "status NAME" are each followed by a line of JSON. `old` stays
// until the next schema.
struct Story {
  std::string run(const golden::Block& block) {
    std::string result;
    for (size_t i = 0; i < block.lines.size(); i += 2) {
      const std::string &command = block.lines[i], &text = block.lines.at(i + 1);
      const Part part = command.starts_with("status") ? Part::status : Part::object;
      if (command.starts_with("schema")) {
        schema = Schema::compile(*json::parse(text));
        old = Value();
      } else if (command.starts_with("old")) {
        old = *json::parse(text);
      } else {
        result = process(text, old, *schema, part);
      }
    }
    return result;
  }
  std::shared_ptr<const Schema> schema;
  Value old;
};

TEST(Objects, are_processed_as_recorded) {
  EXPECT_EQ(golden::check_stories<Story>("testdata/objects"), "");
}

// Returns an object with many errors below a long key.
Value with_long_key(size_t key_bytes, size_t errors) {
  Value list = Value::array();
  for (size_t i = 0; i < errors; ++i) list.elements().emplace_back(static_cast<int64_t>(i));
  Value object = Value::object();
  object.set("m", Value::object()).set(std::string(key_bytes, 'k'), std::move(list));
  return object;
}

TEST(ValidateCustom, the_number_and_the_size_of_errors_are_limited) {
  const auto schema = Schema::compile(*json::parse(
      R"({"type":"object","properties":{"m":{"type":"object","additionalProperties":{
          "type":"array","items":{"type":"string"}}}}})"));
  std::vector<Cause> causes;
  validate(with_long_key(1, causes_max + 1), nullptr, *schema, causes);
  EXPECT_EQ(causes.size(), causes_max);
  causes.clear();
  validate(with_long_key(texts_max_bytes / 4, causes_max), nullptr, *schema, causes);
  EXPECT_EQ(causes.size(), 2u);
  std::vector<std::string> unknown;
  Value object = Value::object();
  for (size_t i = 0; i <= unknown_max; ++i) object.set("x" + std::to_string(i), 1);
  prune(object, *schema, &unknown);
  EXPECT_EQ(unknown.size(), unknown_max);
  EXPECT_TRUE(object.members().empty());
}

}  // namespace
}  // namespace shoal::custom
