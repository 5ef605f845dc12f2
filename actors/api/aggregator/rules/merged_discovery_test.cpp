#include "actors/api/aggregator/rules/merged_discovery.hpp"

#include <gtest/gtest.h>

#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::aggregator {
namespace {

TEST(MergedDiscovery, orders_by_priority_and_then_by_maturity) {
  auto document = *json::parse(R"({"kind": "APIGroupList", "groups": [
      {"name": "own", "versions": [{"groupVersion": "own/v1"}]}]})");
  add_versions({{"a", "v1beta1", 10, 1, {}},
                {"a", "v1", 10, 1, {}},
                {"b", "v2", 1, 1, {}},
                {"b", "v1", 20, 2, {}},
                {"own", "v2", 1, 1, {}}},
               document);
  std::string order;
  for (const auto& group : document.find("groups")->elements()) {
    const auto& versions = group.find("versions")->elements();
    EXPECT_TRUE(*group.find("preferredVersion") == versions.front());
    for (const auto& version : versions) order += version.find("groupVersion")->text() + " ";
  }
  EXPECT_EQ(order, "own/v1 own/v2 b/v1 b/v2 a/v1 a/v1beta1 ");
}

TEST(MergedDiscovery, omits_values_of_wrong_types) {
  for (const auto* text : {"3", R"({"resources": 3})", R"({"resources": [3, {"name": []}]})"})
    EXPECT_TRUE(convert_resources(*json::parse(text), "g", "v1").empty()) << text;
  const auto list = *json::parse(R"({"resources": [
      {"name": "pods/load", "namespaced": "yes", "kind": 1, "verbs": ["get", {}]}]})");
  EXPECT_EQ(json::print(convert_resources(list, "g", "v1")),
            R"([{"resource":"pods","scope":"Cluster","responseKind":{},"subresources":[)"
            R"({"subresource":"load","responseKind":{"group":"g","version":"v1","kind":""},)"
            R"("verbs":["get"]}]}])");
}

}  // namespace
}  // namespace shoal::aggregator
