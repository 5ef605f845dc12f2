#include "tools/sdk/project/manifests/breaking_changes.hpp"

#include <gtest/gtest.h>

#include "schema/codec/yaml/yaml.hpp"

namespace shoal::project {
namespace {

// The cluster stores one object of v1, whose size is 5.
std::string broken_by(const std::string& schema, const std::string& version = "v1") {
  const auto definition = [](const std::string& name, const std::string& rest) {
    return *yaml::parse("{status: {storedVersions: [v1]}, spec: {versions: [{name: " + name +
                        ", schema: {openAPIV3Schema: {type: object, " + rest + "}}}]}}");
  };
  const auto found = breaking_changes(
      definition("v1", "properties: {size: {type: integer}, unused: {type: string}}"),
      definition(version, schema), [](const std::string&, const auto& visit) {
        visit(*yaml::parse("{metadata: {name: a}, size: 5}"));
        return Status();
      });
  return found->empty() ? "" : found->front();
}

TEST(BreakingChanges, only_a_change_that_harms_a_stored_object_counts) {
  EXPECT_EQ(broken_by("properties: {size: {type: integer, maximum: 5}}"), "");
  EXPECT_EQ(broken_by("properties: {count: {type: integer}}"), "a (v1) would lose \"size\"");
  for (const char* schema :
       {"properties: {size: {type: integer, maximum: 4}}", "properties: {size: {type: string}}",
        "required: [b], properties: {size: {type: integer}, b: {type: string}}"})
    EXPECT_TRUE(broken_by(schema).starts_with("a (v1) would be invalid")) << schema;
  EXPECT_TRUE(
      broken_by("properties: {size: {type: integer}}", "v2").starts_with("v1 is in status"));
}

}  // namespace
}  // namespace shoal::project
