#include "schema/apply/type_rules.hpp"

#include <gtest/gtest.h>

#include "schema/apply/compare.hpp"
#include "schema/apply/tree.hpp"
#include "schema/base/json/parse.hpp"

namespace shoal::apply {
namespace {

// The fields that a configuration sets, or what is wrong with it.
std::string fields(std::string_view schema, std::string_view object) {
  const auto compiled = custom::Schema::compile(*json::parse(schema));
  std::vector<std::string> errors;
  const FieldSet found = fields_of(*json::parse(object), rule_of(*compiled), errors);
  return errors.empty() ? print_fields(found) : undeclared(errors).message();
}

std::string modified(std::string_view schema, std::string_view before, std::string_view after) {
  const auto compiled = custom::Schema::compile(*json::parse(schema));
  const auto changes = compare(rule_of(*compiled), *json::parse(before), *json::parse(after));
  return print_fields(changes.modified) + " " + print_fields(changes.removed);
}

constexpr std::string_view lists = R"({"type":"object","properties":{"spec":{"type":"object",
  "properties":{
    "ports":{"type":"array","x-kubernetes-list-type":"map",
      "x-kubernetes-list-map-keys":["port","protocol"],"items":{"type":"object","properties":{
        "port":{"type":"integer"},"protocol":{"type":"string","default":"TCP"},
        "name":{"type":"string"}}}},
    "tags":{"type":"array","x-kubernetes-list-type":"set","items":{"type":"string"}},
    "steps":{"type":"array","items":{"type":"object","properties":{"run":{"type":"string"}}}},
    "whole":{"type":"object","x-kubernetes-map-type":"atomic","properties":{"a":{"type":"string"}}},
    "size":{"x-kubernetes-int-or-string":true},
    "labels":{"type":"object","additionalProperties":{"type":"string"}}}}}})";

TEST(SchemaRules, lists_and_maps_are_merged_as_the_schema_says) {
  EXPECT_EQ(fields(lists, R"({"spec":{"ports":[{"port":80,"name":"web"}],"tags":["a"],
                              "steps":[{"run":"x"}],"whole":{"a":"b"},"size":"1","labels":{"l":"1"}}})"),
            R"({"f:spec":{"f:labels":{"f:l":{}},"f:ports":{"k:{\"port\":80,\"protocol\":\"TCP\"}":)"
            R"({".":{},"f:name":{},"f:port":{}}},"f:size":{},"f:steps":{},"f:tags":{"v:\"a\"":{}},)"
            R"("f:whole":{}}})");
}

TEST(SchemaRules, fields_that_the_schema_does_not_declare_are_refused) {
  EXPECT_EQ(fields(lists, R"({"spec":{"nope":1}})"), ".spec.nope: field not declared in schema");
  EXPECT_EQ(fields(lists, R"({"metadata":{"name":"a","nope":1}})"),
            ".metadata.nope: field not declared in schema");
}

TEST(SchemaRules, unknown_fields_that_are_kept_belong_to_whoever_sets_them) {
  constexpr std::string_view open = R"({"type":"object","properties":{"spec":{"type":"object",
    "x-kubernetes-preserve-unknown-fields":true,"properties":{"known":{"type":"object",
      "properties":{"a":{"type":"string"}}}}}}})";
  EXPECT_EQ(fields(open, R"({"spec":{"known":{"a":"1","b":{"c":2}},"other":{"x":{"y":[1]}}}})"),
            R"({"f:spec":{"f:known":{"f:a":{},"f:b":{".":{},"f:c":{}}},)"
            R"("f:other":{".":{},"f:x":{".":{},"f:y":{}}}}})");
  EXPECT_EQ(modified(open, R"({"spec":{"x":{"y":1}}})", R"({"spec":{"x":[1]}})"),
            R"({"f:spec":{"f:x":{}}} {"f:spec":{"f:x":{"f:y":{}}}})");
}

TEST(SchemaRules, embedded_objects_have_metadata_of_their_own) {
  constexpr std::string_view embedded = R"({"type":"object","properties":{"template":{
    "type":"object","x-kubernetes-embedded-resource":true,"properties":{"spec":{"type":"object"}}}}})";
  EXPECT_EQ(fields(embedded, R"({"template":{"apiVersion":"v1","kind":"Pod","metadata":{
                                 "labels":{"a":"b"}},"spec":{"x":1}}})"),
            R"({"f:template":{"f:apiVersion":{},"f:kind":{},"f:metadata":{"f:labels":{"f:a":{}}},)"
            R"("f:spec":{"f:x":{}}}})");
  EXPECT_EQ(fields(embedded, R"({"template":{"metadata":{"nope":1}}})"),
            ".template.metadata.nope: field not declared in schema");
}

}  // namespace
}  // namespace shoal::apply
