#include <gtest/gtest.h>

#include "schema/base/golden/golden.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/custom/definition.hpp"
#include "schema/custom/openapi.hpp"

namespace shoal::custom {
namespace {

using json::Value;

std::string faults_of(const Value& schema, bool has_status) {
  std::string result;
  for (const Cause& cause : validate_schema(schema, "s", has_status))
    result += cause.reason + " " + cause.field + ": " + cause.message + "\n";
  std::vector<std::string> warnings;
  warn(schema, warnings);
  for (const std::string& warning : warnings) result += "warning: " + warning + "\n";
  return result.empty() ? "ok\n" : result;
}

// "schema NAME" and "status NAME" are each followed by a schema. The second is for a version with
// the subresource status.
std::string run_schema(const golden::Block& block) {
  return faults_of(*json::parse(block.body()), block.command().starts_with("status "));
}

TEST(Definition, schemas_are_validated_as_recorded) {
  EXPECT_EQ(golden::check_file("testdata/schemas.txt", run_schema), "");
}

TEST(Definition, selectable_fields_are_scalars) {
  const Value schema = *json::parse(
      R"({"type":"object","properties":{"metadata":{"type":"object","properties":{"name":{"type":"string"}}},
          "spec":{"type":"object","properties":{"a":{"type":"string"},"o":{"type":"object"}}}}})");
  std::vector<std::string> messages;
  for (const Cause& cause :
       validate_selectable_fields({".spec.a", ".spec.o", ".spec.b", ".spec['a']", "spec", ".spec.a",
                                   ".metadata.name", ".spec."},
                                  schema, "f"))
    messages.push_back(cause.field + ": " + cause.message);
  const std::vector<std::string> expected = {
      "f[1].jsonPath: Invalid value: \".spec.o\": must point to a field of type string, boolean or "
      "integer. Enum string fields and strings with formats are allowed.",
      "f[2].jsonPath: Invalid value: \".spec.b\": is an invalid path: does not refer to a valid "
      "field",
      "f[3].jsonPath: Invalid value: \".spec['a']\": is an invalid path: array notation is not "
      "allowed",
      "f[4].jsonPath: Invalid value: \"spec\": is an invalid path: expected [ or . but got: spec",
      "f[5].jsonPath: Duplicate value: \".spec.a\"",
      "f[6].jsonPath: Invalid value: \".metadata.name\": must not point to fields in metadata",
      "f[7].jsonPath: Invalid value: \".spec.\": is an invalid path: unexpected end of JSON path"};
  EXPECT_EQ(messages, expected);
}

TEST(OpenApi, objects_and_embedded_resources_get_a_type) {
  const KindName kind{"stable.example.com", "v1", "CronTab"};
  EXPECT_EQ(openapi_name(kind), "com.example.stable.v1.CronTab");
  const Value schema = openapi_schema(
      *json::parse(R"({"type":"object","properties":{"spec":{"type":"object","description":"d",
          "x-kubernetes-embedded-resource":true,"required":["kind"]}}})"),
      kind);
  const Value* properties = schema.find("properties");
  EXPECT_TRUE(properties->find("metadata")->find("allOf"));
  const Value* spec = properties->find("spec");
  EXPECT_EQ(*spec->find("description"), Value("d"));
  EXPECT_EQ(*spec->find("required"), *json::parse(R"(["kind","apiVersion"])"));
  EXPECT_TRUE(spec->find("properties")->find("apiVersion"));
  EXPECT_EQ(*schema.find("x-kubernetes-group-version-kind"),
            *json::parse(R"([{"group":"stable.example.com","kind":"CronTab","version":"v1"}])"));
}

}  // namespace
}  // namespace shoal::custom
