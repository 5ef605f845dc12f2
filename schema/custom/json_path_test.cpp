#include <gtest/gtest.h>

#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/custom/json_path.hpp"
#include "schema/custom/scale.hpp"

namespace shoal::custom {
namespace {

const char* const widget = R"({"metadata":{"name":"w","labels":{"a.b/c":"l"}},
  "spec":{"replicas":3,"ratio":1.5,"on":true,"list":[{"n":1},{"n":2},{"n":3}],"when":"2024-01-01T00:00:00Z"},
  "status":{"conditions":[{"type":"Ready","status":"True"},{"type":"Old","status":"False"}]}})";

std::string cell(std::string_view path, std::string_view type = "string") {
  return json::print(printer_cell(*json::parse(widget), JsonPath::parse(path), type));
}

TEST(JsonPath, finds_the_values_of_printer_columns) {
  EXPECT_EQ(cell(".spec.replicas", "integer"), "3");
  EXPECT_EQ(cell(".spec.replicas"), "\"3\"");
  EXPECT_EQ(cell(".spec.ratio", "integer"), "1");
  EXPECT_EQ(cell(".spec.ratio", "number"), "1.5");
  EXPECT_EQ(cell(".spec.on", "boolean"), "true");
  EXPECT_EQ(cell(".spec.when", "date"), "\"2024-01-01T00:00:00Z\"");
  EXPECT_EQ(cell(".spec.list"), R"("[{\"n\":1},{\"n\":2},{\"n\":3}]")");
  EXPECT_EQ(cell(".spec.missing"), "null");
  EXPECT_EQ(cell(".spec.on", "integer"), "null");
  EXPECT_EQ(cell(R"(.status.conditions[?(@.type=="Ready")].status)"), "\"True\"");
  EXPECT_EQ(cell(".status.conditions[?(@.type != 'Ready')].status"), "\"False\"");
  EXPECT_EQ(cell(".spec.list[?(@.n>=2)].n"), "\"2\"");
  EXPECT_EQ(cell(".spec.list[?(@.n)].n"), "\"1\"");
  EXPECT_EQ(cell(".spec.list[1].n"), "\"2\"");
  EXPECT_EQ(cell(".spec.list[-1].n"), "\"3\"");
  EXPECT_EQ(cell(".spec.list[1:].n"), "\"2\"");
  EXPECT_EQ(cell(".spec.list[*].n"), "\"1\"");
  EXPECT_EQ(cell(".metadata.labels['a.b/c']"), "\"l\"");
  EXPECT_EQ(cell(R"(.metadata.labels.a\.b/c)"), "\"l\"");
  EXPECT_EQ(cell("..status"), R"("{\"conditions\":[{\"type\":\"Ready\",\"status\":\"True\"},)"
                              R"({\"type\":\"Old\",\"status\":\"False\"}]}")");
}

TEST(JsonPath, invalid_paths_find_nothing) {
  for (const char* path : {"spec", ".spec[", ".spec[?(@.a==)]", ".spec[x]", ".spec]", "..", ".a[1"})
    EXPECT_FALSE(JsonPath::parse(path).is_valid()) << path;
}

std::string scale_faults(const std::string& object, Part part = Part::object) {
  const ScalePaths paths{".spec.replicas", ".status.replicas", ".status.selector"};
  std::vector<Cause> causes;
  validate_scale(*json::parse(object), paths, part, causes);
  std::string text;
  for (const Cause& cause : causes) text += cause.field + ": " + cause.message + "\n";
  return text;
}

TEST(Scale, replicas_are_small_numbers) {
  EXPECT_EQ(scale_faults(R"({"spec":{"replicas":3},"status":{"selector":"a=b"}})"), "");
  EXPECT_EQ(scale_faults(R"({"spec":{"replicas":-1},"status":{"replicas":2147483648}})"),
            ".spec.replicas: Invalid value: -1: should be a non-negative integer\n"
            ".status.replicas: Invalid value: 2147483648: should be less than or "
            "equal to "
            "2147483647\n");
  EXPECT_EQ(scale_faults(R"({"spec":{"replicas":-1},"status":{"replicas":"x"}})", Part::status),
            ".status.replicas: Invalid value: 0: .status.replicas accessor error: x "
            "is of the type "
            "string, expected int64\n");
}

}  // namespace
}  // namespace shoal::custom
