#include <gtest/gtest.h>

#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/custom/definition.hpp"
#include "schema/custom/json_path.hpp"
#include "schema/custom/schema.hpp"
#include "schema/model/walk/fuzz.hpp"

namespace shoal::custom {
namespace {

const std::vector<std::string> schemas = {
    R"({"type":"object","properties":{"spec":{"type":"object","required":["a"],)"
    R"("default":{"a":"x"},"properties":{"a":{"type":"string","pattern":"^[a-z]+$",)"
    R"("maxLength":9,"enum":["x","y"]},"n":{"type":"integer","format":"int32","minimum":1,)"
    R"("multipleOf":2},"l":{"type":"array","x-kubernetes-list-type":"map",)"
    R"("x-kubernetes-list-map-keys":["k"],"items":{"type":"object","required":["k"],)"
    R"("properties":{"k":{"type":"string"},"v":{"type":"integer","default":5}}}}}}}})",
    R"({"type":"object","x-kubernetes-preserve-unknown-fields":true,)"
    R"("properties":{"spec":{"type":"object",)"
    R"("additionalProperties":{"x-kubernetes-int-or-string":true,)"
    R"("anyOf":[{"type":"integer"},{"type":"string"}]}},"e":{"type":"object",)"
    R"("x-kubernetes-embedded-resource":true,"x-kubernetes-preserve-unknown-fields":true}}})",
    R"({"type":"object","properties":{"spec":{"type":"object",)"
    R"("properties":{"a":{"type":"string","format":"date-time","nullable":true},)"
    R"("b":{"type":"number"}},"oneOf":[{"required":["a"]},{"required":["b"]}],)"
    R"("not":{"properties":{"b":{"maximum":0}}},)"
    R"("x-kubernetes-validations":[{"rule":"!has(self.a) || self.b > 1.0",)"
    R"("message":"m"}]}}})"};
const std::vector<std::string> objects = {
    R"({"apiVersion":"g/v1","kind":"W","metadata":{"name":"a"},"spec":{"a":"x","n":4,)"
    R"("l":[{"k":"a"},{"k":"b","v":null}]}})",
    R"({"spec":{"a":"2024-01-01T00:00:00Z","b":1.5,"c":"5%"},"e":{"kind":"K"},"x":[1,)"
    R"({"y":null}]})"};

TEST(SchemaFuzz, valid_schemas_can_be_used) {
  const std::vector<std::string> words = {
      "\"type\":\"array\"", "\"items\":{}", "null",  "{}", "[]",
      "\"default\":",       "1e99",         "\"(\"", "-1", "\"x-kubernetes-list-type\":\"set\""};
  size_t valid = 0;
  schema::Fuzz(1, schemas, words).run(3'000, [&](const std::string& text) {
    const auto schema = json::parse(text);
    if (!schema || !schema->is_object()) return;
    valid += validate_schema(*schema, "s", false).empty();
    std::vector<std::string> warnings;
    warn(*schema, warnings);
    const auto compiled = Schema::compile(*schema);
    for (const std::string& source : objects) {
      json::Value object = *json::parse(source);
      prune(object, *compiled);
      apply_defaults(object, *compiled);
      std::vector<Cause> causes;
      validate(object, nullptr, *compiled, causes);
      ASSERT_LE(causes.size(), causes_max);
    }
  });
  EXPECT_GT(valid, 10u);
}

TEST(SchemaFuzz, any_object_is_pruned_and_validated) {
  const std::vector<std::string> words = {
      "null", "{}", "[[]]", "\"spec\":", "1.0", "true", "{\"k\":\"a\"},"};
  std::vector<std::shared_ptr<const Schema>> compiled;
  for (const std::string& schema : schemas)
    compiled.push_back(Schema::compile(*json::parse(schema)));
  size_t accepted = 0;
  schema::Fuzz(2, objects, words).run(10'000, [&](const std::string& text) {
    const auto parsed = json::parse(text);
    if (!parsed || !parsed->is_object()) return;
    for (const auto& schema : compiled) {
      json::Value object = *parsed;
      prune(object, *schema);
      apply_defaults(object, *schema);
      json::Value again = object;
      std::vector<std::string> unknown;
      prune(again, *schema, &unknown);
      apply_defaults(again, *schema);
      ASSERT_EQ(again, object) << text;
      ASSERT_TRUE(unknown.empty()) << text;
      std::vector<Cause> causes;
      validate(object, &*parsed, *schema, causes);
      accepted += causes.empty();
    }
  });
  EXPECT_GT(accepted, 100u);
}

TEST(JsonPathFuzz, any_path_is_parsed_or_refused) {
  const json::Value object = *json::parse(objects[0]);
  const std::vector<std::string> paths = {R"(.spec.l[?(@.k=="a")].v)", "..k", ".spec.l[-1:].k",
                                          ".spec['a']", ".spec.l[*].v"};
  schema::Fuzz(3, paths, {"[?(@", ")]", "..", "[*]", "[-9223372036854775808]", "\\"})
      .run(20'000,
           [&](const std::string& text) { printer_cell(object, JsonPath::parse(text), "string"); });
}

}  // namespace
}  // namespace shoal::custom
