#include "actors/controllers/ingress/ingress.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/ingress/routes.hpp"
#include "actors/controllers/testing/story.hpp"

namespace shoal::controllers {
namespace {

TEST(Ingress, does_what_the_stories_say) {
  std::vector<ControllerRow> rows{row<IngressController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

TEST(IngressRoutes, prefer_the_most_specific_host_and_path) {
  testing::Stage stage{std::span<const ControllerRow>()};
  ASSERT_EQ(stage.run(R"(given
kind: Ingress
metadata: {name: web}
spec:
  rules:
  - http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: any}}}]}
  - host: "*.example.com"
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: wildcard}}}]}
  - host: www.example.com
    http:
      paths:
      - {path: /a/, pathType: Prefix, backend: {service: {name: short}}}
      - {path: /a/b, pathType: Prefix, backend: {service: {name: long}}}
      - {path: /a/b, pathType: Exact, backend: {service: {name: exact}}}
---
kind: Ingress
metadata: {name: thief, namespace: other}
spec:
  rules:
  - host: x.example.com
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: thief}}}]}
)"),
            "");
  const auto routes = IngressRoutes::derive(stage.world().model().view());
  const std::array<std::string, 3> cases[] = {{"www.example.com", "/a", "default/short"},
                                              {"www.example.com", "/a/bc", "default/short"},
                                              {"www.example.com", "/a/b", "default/exact"},
                                              {"www.example.com", "/a/b/", "default/long"},
                                              {"www.example.com", "/ab", ""},
                                              {"x.example.com", "/a", "default/wildcard"},
                                              {"y.x.example.com", "/", "default/any"},
                                              {"example.com", "/", "default/any"},
                                              {"", "/", "default/any"}};
  for (const auto& [host, path, service] : cases) {
    const auto* backend = routes.find(host, path);
    EXPECT_EQ(backend ? backend->service : "", service) << host << path;
  }
}

}  // namespace
}  // namespace shoal::controllers
