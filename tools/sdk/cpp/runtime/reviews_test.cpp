#include <gtest/gtest.h>

#include "actors/controllers/sdk/call.hpp"
#include "actors/controllers/sdk/definition.hpp"
#include "schema/base/files.hpp"
#include "schema/base/json/lookup.hpp"
#include "tools/sdk/cpp/runtime/run.hpp"
#include "versions.capnp.hpp"

namespace shoal::sdk {
namespace {

Program fleet_program() {
  Program made = program("fleet", +[](const ::Fleet&, Context<::Fleet>&) {});
  made.reviews.convert(
      +[](const AlphaFleet& old, ::Fleet& fleet) {
        fleet.spec = {old.spec.size, old.spec.owner, old.spec.pod};
      },
      +[](const ::Fleet&, AlphaFleet&) { throw std::runtime_error("no way back"); });
  made.reviews.set_defaults(+[](::Fleet& fleet) { fleet.spec.contact = "nobody"; });
  made.reviews.validate(+[](const ::Fleet& fleet, const ::Fleet* old) {
    return old && fleet.spec.replicas < old->spec.replicas ? Problems{"shrinks"} : Problems();
  });
  return made;
}

TEST(SdkReviews, the_definition_has_all_versions_and_names_the_controller) {
  EXPECT_TRUE(*json::parse(::Fleet::resource_definition) ==
              *json::parse(read_file("../../testdata/versions.crd.json")));
  const Program made = fleet_program();
  const auto definition = complete_definition(made.reviews.added_to(describe(made.controller)));
  EXPECT_EQ(json::text_at(definition, {"metadata", "annotations", "shoal.dev/validated-by"}),
            "fleet");
  EXPECT_EQ(json::text_at(definition, {"spec", "conversion", "strategy"}), "Webhook");
  EXPECT_EQ(json::text_at(json::list_at(definition, {"spec", "versions"}).at(0),
                          {"schema", "openAPIV3Schema", "properties", "spec", "properties", "pod",
                           "properties", "containers", "type"}),
            "array");
}

TEST(SdkReviews, other_versions_are_converted_through_the_primary) {
  Program made = fleet_program();
  EXPECT_TRUE(made.reviews.mismatch(made.controller).starts_with("test.shoal.dev/v1beta1 has no"));
  made.reviews.convert(
      +[](const BetaFleet&, ::Fleet&) {},
      +[](const ::Fleet& fleet, BetaFleet& old) {
        old.spec = {fleet.spec.replicas, fleet.spec.owner, fleet.spec.pod};
      });
  EXPECT_EQ(made.reviews.mismatch(made.controller), "");
  const auto convert = [&](const std::string& object, const std::string& version) {
    return made.reviews.answer(
        {1, external::ReviewTask::convert, "test.shoal.dev/" + version, {object}});
  };
  for (const std::string spec :
       {R"({"owner":""})", R"({"size":0,"owner":"a","pod":{"containers":[{"name":"c"}]}})"}) {
    const std::string rest = R"(","kind":"Fleet","metadata":{"name":"a"},"spec":)" + spec + "}";
    const std::string beta = R"({"apiVersion":"test.shoal.dev/v1beta1)" + rest;
    EXPECT_EQ(convert(R"({"apiVersion":"test.shoal.dev/v1alpha1)" + rest, "v1beta1").objects,
              std::vector{beta});
    EXPECT_EQ(convert(beta, "v1alpha1").objects.at(0), R"({"failure":"no way back"})");
  }
}

TEST(SdkReviews, defaults_and_validation_get_typed_objects) {
  const Reviews reviews = fleet_program().reviews;
  const auto defaulted =
      reviews.answer({1, external::ReviewTask::set_defaults, "", {"{}"}}).objects;
  EXPECT_EQ(defaulted.at(0).find("nobody"), std::string::npos);
  EXPECT_NE(defaulted.at(1).find("nobody"), std::string::npos);
  external::Review review{1, external::ReviewTask::validate, "", {"{}"}};
  EXPECT_EQ(reviews.answer(review).problems, Problems());
  review.objects.push_back(R"({"spec":{"replicas":2}})");
  EXPECT_EQ(reviews.answer(review).problems, Problems{"shrinks"});
  EXPECT_NE(Reviews().answer(review).error, "");
}

}  // namespace
}  // namespace shoal::sdk
