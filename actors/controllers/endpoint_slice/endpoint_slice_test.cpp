#include "actors/controllers/endpoint_slice/endpoint_slice.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/endpoint_slice/endpoints.hpp"
#include "actors/controllers/endpoint_slice/service_pods.hpp"
#include "actors/controllers/endpoint_slice/slice_mirror.hpp"
#include "actors/controllers/testing/story.hpp"

namespace shoal::controllers {
namespace {

TEST(EndpointSlice, does_what_the_stories_say) {
  std::vector<ControllerRow> rows{row<EndpointSliceController>(), row<EndpointsController>(),
                                  row<EndpointSliceMirror>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

TEST(ServiceIndex, matches_whole_selectors_at_the_revision_of_the_view) {
  testing::StoryRunner runner{std::span<const ControllerRow>()};
  const auto add = [&](const std::string& name, const std::string& selector) {
    ASSERT_EQ(runner.run("given\nkind: Service\nmetadata: {name: " + name +
                         "}\nspec: {ports: [{port: 80}], selector: {" + selector + "}}"),
              "");
  };
  add("all", "app: shop");
  add("manual", "");
  add("db", "app: shop, tier: db");
  add("web", "app: shop, tier: web");
  add("web-canary", "app: shop, tier: web, track: canary");
  add("web-canary-2", "app: shop, tier: web, track: canary");
  meta::ObjectMeta pod;
  pod.namespace_ = "default";
  pod.labels["app"] = "shop";
  pod.labels["tier"] = "web";
  using Names = std::vector<std::string>;
  const auto before = runner.world().model().view();
  EXPECT_EQ(services_of(before, pod), (Names{"all", "web"}));
  ASSERT_EQ(runner.run("patch service default/db\nspec: {selector: {tier: web}}"), "");
  EXPECT_EQ(services_of(runner.world().model().view(), pod), (Names{"all", "db", "web"}));
  EXPECT_EQ(services_of(before, pod), (Names{"all", "web"}));
  pod.namespace_ = "kube-system";
  EXPECT_EQ(services_of(before, pod), Names());
}

}  // namespace

}  // namespace shoal::controllers
