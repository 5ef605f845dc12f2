#include <gtest/gtest.h>

#include "actors/api/rest/testing.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::api {
namespace {

constexpr const char* definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

// A log with the kind Widget of example.com, whose second version has one field more.
class Widgets : public testing::Log {
 public:
  Widgets() {
    write(testing::call("POST", definitions,
                        R"({"metadata":{"name":"widgets.example.com"},"spec":{
          "group":"example.com","scope":"Namespaced","names":{"plural":"widgets","kind":"Widget"},
          "versions":[
          {"name":"v1","served":true,"storage":true,"subresources":{"status":{}},
           "schema":{"openAPIV3Schema":{"type":"object","properties":{
             "spec":{"type":"object","properties":{"a":{"type":"string","default":"one"}}},
             "status":{"type":"object","x-kubernetes-preserve-unknown-fields":true}}}}},
          {"name":"v2","served":true,"storage":false,
           "schema":{"openAPIV3Schema":{"type":"object","properties":{"spec":{"type":"object",
             "properties":{"a":{"type":"string"},"b":{"type":"string"}}}}}}}]}})"));
    Call status = testing::call("PATCH", std::string(definitions) + "/widgets.example.com/status",
                                R"({"status":{"acceptedNames":{"plural":"widgets","kind":"Widget"},
                         "conditions":[{"type":"Established","status":"True"}]}})");
    for (const auto& subresource : status.kind->subresources)
      if (subresource.name == "status") status.subresource = &subresource;
    write(std::move(status));
  }

  Answer send(std::string method, const std::string& version, std::string_view body,
              std::string manager) {
    const bool creates = method == "POST", applies = method == "APPLY";
    Call made = testing::call(
        applies ? "PATCH" : std::move(method),
        "/apis/example.com/" + version + "/namespaces/default/widgets" + (creates ? "" : "/w"),
        body, {{"fieldManager", std::move(manager)}});
    if (applies) made.content_type = "application/apply-patch+yaml";
    made.kind = view().find_kind("example.com", version, "widgets");
    return write(std::move(made));
  }
};

std::string widget(std::string_view version, std::string_view spec) {
  return R"({"apiVersion":"example.com/)" + std::string(version) +
         R"(","kind":"Widget","metadata":{"name":"w"},"spec":)" + std::string(spec) + "}";
}

std::string fields_in(const Answer& answer) {
  const auto object = json::parse(answer.body);
  const json::Value* entries = object ? object->find("metadata")->find("managedFields") : nullptr;
  std::string text;
  if (!entries) return text;
  for (const json::Value& entry : entries->elements())
    text += entry.find("manager")->text() + " " + entry.find("operation")->text() + " " +
            entry.find("apiVersion")->text() + " " + json::print(*entry.find("fieldsV1")) + "\n";
  return text;
}

TEST(CustomApply, records_who_set_which_field_of_a_custom_resource) {
  Widgets log;
  const auto created = log.send("POST", "v1", widget("v1", "{}"), "x");
  EXPECT_EQ(created.status, 201) << created.body;
  EXPECT_EQ(fields_in(created), "x Update example.com/v1 {\"f:spec\":{\".\":{},\"f:a\":{}}}\n");
  const auto refused = log.send("APPLY", "v1", widget("v1", R"({"a":"two"})"), "y");
  EXPECT_EQ(refused.status, 409);
  EXPECT_NE(refused.body.find(R"(conflict with \"x\" using example.com/v1: .spec.a)"),
            std::string::npos)
      << refused.body;
  const auto applied = log.send("APPLY", "v1", widget("v1", R"({"a":"one"})"), "y");
  EXPECT_EQ(fields_in(applied),
            "y Apply example.com/v1 {\"f:spec\":{\"f:a\":{}}}\n"
            "x Update example.com/v1 {\"f:spec\":{\".\":{},\"f:a\":{}}}\n");
}

TEST(CustomApply, an_object_shows_only_what_its_stored_version_can_hold) {
  Widgets log;
  const auto created = log.send("POST", "v2", widget("v2", R"({"b":"lost"})"), "x");
  EXPECT_NE(created.body.find(R"("spec":{"a":"one"})"), std::string::npos) << created.body;
}

TEST(CustomApply, fails_if_the_last_configuration_has_no_place_for_a_field) {
  Widgets log;
  EXPECT_EQ(log.send("APPLY", "v1", widget("v1", R"({"a":"1"})"), "x").status, 201);
  const auto failed = log.send("APPLY", "v2", widget("v2", R"({"a":"1","b":"2"})"), "x");
  EXPECT_EQ(failed.status, 500);
  EXPECT_NE(failed.body.find("failed to prune fields: failed to convert merged object to last "
                             "applied version: .spec.b: field not declared in schema"),
            std::string::npos)
      << failed.body;
}

TEST(CustomApply, keeps_the_entries_if_a_patch_cannot_be_converted) {
  Widgets log;
  const auto created = log.send("POST", "v1", widget("v1", "{}"), "x");
  const auto patched = log.send("PATCH", "v2", R"({"spec":{"b":"2"}})", "x");
  EXPECT_EQ(patched.status, 200) << patched.body;
  EXPECT_EQ(fields_in(patched), fields_in(created));
}

}  // namespace
}  // namespace shoal::api
