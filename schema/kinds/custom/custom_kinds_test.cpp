#include <gtest/gtest.h>

#include "schema/kinds/apiextensions/apiextensions.hpp"
#include "schema/kinds/apiextensions/custom.hpp"
#include "schema/kinds/custom/custom_behaviour.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/kinds/custom/version_order.hpp"
#include "schema/kinds/kind_table.hpp"
#include "schema/model/walk/access_path.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "schema/model/walk/json_encode.hpp"

namespace shoal::custom {
namespace {

apiextensions::CustomResourceDefinition definition(std::string_view text) {
  apiextensions::CustomResourceDefinition made;
  const auto status =
      schema::decode_json(text, made.descriptor(), &made, {schema::Strictness::strict, true});
  EXPECT_TRUE(status.ok()) << status.to_string();
  return made;
}

apiextensions::CustomResourceDefinition widgets() {
  return definition(R"({"metadata":{"name":"widgets.example.com"},
    "spec":{"group":"example.com","scope":"Namespaced",
      "names":{"plural":"widgets","kind":"Widget"},
      "versions":[
        {"name":"v1beta1","served":true,"storage":true,"deprecated":true,
         "schema":{"openAPIV3Schema":{"type":"object","properties":{
           "spec":{"type":"object","properties":{"old":{"type":"string"},"size":{"type":"integer"}}}}}}},
        {"name":"v1","served":true,"storage":false,
         "additionalPrinterColumns":[{"name":"Size","type":"integer","jsonPath":".spec.size"}],
         "schema":{"openAPIV3Schema":{"type":"object","properties":{
           "spec":{"type":"object","properties":{"size":{"type":"integer","default":7}}}}}}},
        {"name":"v2","served":false,"storage":false}]},
    "status":{"acceptedNames":{"plural":"widgets","singular":"widget","kind":"Widget"},
      "conditions":[{"type":"Established","status":"True"}]}})");
}

schema::Box object(const schema::Kind& kind, std::string_view text) {
  schema::Box box(*kind.structure);
  EXPECT_TRUE(schema::decode_json(text, *kind.structure, box.get()).ok());
  return box;
}

std::string text_of(const schema::Kind& kind, const schema::Box& box) {
  json::Writer out;
  schema::encode_json_object({kind.api_version, kind.kind, {}}, *kind.structure, box.get(), out);
  return out.take();
}

TEST(CustomKind, a_definition_adds_a_kind_for_each_served_version) {
  const KindTable table(kinds_of(widgets()));
  EXPECT_EQ(table.size(), KindTable::built_in().size() + 2);
  const auto newest = table.find("example.com", "v1", "widgets");
  const auto stored = table.find_stored("example.com", "widgets");
  ASSERT_TRUE(newest && stored);
  EXPECT_EQ(stored->version, "v1beta1");
  EXPECT_EQ(newest->stored, stored.get());
  EXPECT_EQ(table.find_any_version("example.com", "Widget")->version, "v1");
  EXPECT_FALSE(table.find("example.com", "v2", "widgets"));
  EXPECT_EQ(as_custom(*stored)->deprecation,
            "example.com/v1beta1 Widget is deprecated; use example.com/v1 Widget");
  EXPECT_EQ(as_custom(*newest)->openapi_name, "com.example.v1.Widget");
}

TEST(CustomKind, is_served_only_after_its_definition_was_established) {
  auto refused = widgets();
  refused.status.conditions.front().status = "False";
  EXPECT_TRUE(kinds_of(refused).empty());
}

TEST(CustomKind, stays_valid_as_long_as_it_is_held) {
  schema::KindPtr kind = kinds_of(widgets()).front();  // nothing else holds it any more
  EXPECT_EQ(kind->plural, "widgets");
  EXPECT_EQ(kind->columns.back().name, "Size");
  EXPECT_EQ(kind->stored->version, "v1beta1");
}

TEST(CustomKind, each_version_shows_its_own_fields) {
  const auto kinds = kinds_of(widgets());
  const auto box = object(*kinds[1], R"({"metadata":{"name":"a"},"spec":{"old":"x","size":1}})");
  EXPECT_EQ(text_of(*kinds[0], in_version(*kinds[0], box)),
            R"({"kind":"Widget","apiVersion":"example.com/v1","metadata":{"name":"a"},)"
            R"("spec":{"size":1}})");
}

TEST(CustomKind, a_stored_object_gets_the_form_of_the_present_definition) {
  auto changed = widgets();
  std::swap(changed.spec.versions[0].storage, changed.spec.versions[1].storage);
  const auto kind = kinds_of(changed).front();
  auto box = object(*kind, R"({"spec":{"old":"x"}})");
  restore(*kind, box);
  EXPECT_EQ(box.as<CustomResource>().spec.text(), R"({"size":7})");
}

TEST(CustomResource, unknown_fields_are_reported_and_the_order_of_fields_does_not_matter) {
  const auto kind = kinds_of(widgets()).front();
  auto box = object(*kind, R"({"spec":{"size":2,"nope":1},"zzz":{"b":1,"a":2}})");
  std::vector<std::string> errors;
  custom_behaviour().prune(*kind, box, errors);
  EXPECT_EQ(errors,
            (std::vector<std::string>{R"(unknown field "spec.nope")", R"(unknown field "zzz")"}));
  EXPECT_EQ(box.as<CustomResource>().spec.text(), R"({"size":2})");
  EXPECT_TRUE(box.as<CustomResource>().otherMembers.is_zero());
}

TEST(CustomResource, scalars_inside_json_are_read_and_written_by_their_path) {
  CustomResource resource;
  const auto& type = resource.descriptor();
  EXPECT_FALSE(schema::get_at(type, &resource, ".spec.replicas"));
  EXPECT_TRUE(schema::set_at(type, &resource, ".spec.replicas", json::Value(3)).ok());
  EXPECT_EQ(resource.spec.text(), R"({"replicas":3})");
  EXPECT_EQ(schema::text_at(type, &resource, "spec.replicas"), "3");
  EXPECT_TRUE(schema::set_at(type, &resource, ".size", json::Value("big")).ok());
  EXPECT_EQ(schema::text_at(type, &resource, ".size"), "big");
}

TEST(VersionOrder, prefers_stable_and_new_versions) {
  const std::string_view order[] = {"v10",     "v2",        "v1",        "v11beta2", "v10beta3",
                                    "v3beta1", "v12alpha1", "v11alpha2", "foo1",     "foo10"};
  for (size_t i = 0; i + 1 < std::size(order); ++i) {
    EXPECT_TRUE(is_preferred(order[i], order[i + 1])) << order[i];
    EXPECT_FALSE(is_preferred(order[i + 1], order[i])) << order[i];
  }
}

}  // namespace
}  // namespace shoal::custom
