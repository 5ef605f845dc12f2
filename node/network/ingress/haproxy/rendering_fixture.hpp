#pragma once
// A fixture for tests that render objects as a Config, without HAProxy.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "actors/controllers/testing/story.hpp"
#include "node/network/ingress/haproxy/certificate_list.hpp"
#include "node/network/ingress/haproxy/routes.hpp"

namespace shoal::haproxy {

class Rendering : public ::testing::Test {
 protected:
  void given(const std::string& yaml) { ASSERT_EQ(stage_.run("given\n" + yaml), ""); }
  Config render() {
    const auto view = stage_.world().model().view();
    const Settings settings{{{{false}, {0, 80}}, {{true}, {0, 443}}}, 3};
    return render_config(*routing::Table::of(view), view, settings, services_, {});
  }
  static std::string closed_in(const Config& config) {
    std::string text;
    for (const auto& each : config.closed)
      text += fmt::format("{} {}/{} ", each.kind, each.namespace_, each.name);
    return text;
  }
  std::string map_of(const Config& config, const std::string& name) {
    return Routes(config, services_, 0).files(config, "").at(name + "-0.map");
  }
  // Publishes NAME.NAMESPACE.test with a Service of its own.
  void publish(const std::string& namespace_, const std::string& name,
               const std::string& annotations = "", int year = 2020) {
    services_[namespace_ + "/" + name] = services_["default/web"];
    given(
        fmt::format("kind: Ingress\nmetadata: {{namespace: {0}, name: {1}, annotations: {{{2}}}, "
                    "creationTimestamp: '{3}-01-01T00:00:00Z'}}\n"
                    "spec: {{rules: [{{host: {1}.{0}.test}}], "
                    "defaultBackend: {{service: {{name: {1}, port: {{number: 80}}}}}}}}\n",
                    namespace_, name, annotations, year));
  }
  CertificateList certificates() {
    return list_certificates(
        routing::Table::of(stage_.world().model().view())->hosts(),
        [](const routing::Tls& tls) { return !tls.secret.empty(); },
        [](const CertificateUse& use) { return use.issued ? "issued\n" : use.tls->secret + "\n"; });
  }

  controllers::testing::StoryRunner stage_{std::span<const controllers::ControllerRow>()};
  Services services_{{"default/web", {{"http", 80, false, 0x0a600001, {{0x0af40001, 8080}}}}}};
};

inline constexpr const char* one_ingress = R"(kind: Ingress
metadata: {name: web}
spec:
  tls:
  - {hosts: [a.test]}
  - {hosts: ["*.b.test"], secretName: wild}
  - {hosts: [x.b.test], secretName: x}
  rules:
  - host: a.test
    http:
      paths:
      - {path: /app, pathType: Prefix, backend: {service: {name: web, port: {name: http}}}}
)";

inline constexpr const char* shared_gateway = R"(kind: GatewayClass
metadata: {name: shoal}
spec: {controllerName: shoal.dev/gateway}
---
kind: Gateway
metadata: {name: main}
spec:
  gatewayClassName: shoal
  listeners:
  - {name: a, protocol: HTTP, port: 80, hostname: "*.a.test",
     allowedRoutes: {namespaces: {from: All}}}
  - {name: z, protocol: HTTP, port: 80, hostname: z.test, allowedRoutes: {namespaces: {from: All}}}
)";

inline std::string repeated(std::string_view format, int count) {
  std::string text;
  for (int i = 0; i < count; ++i) text += (i ? ", " : "") + fmt::format(fmt::runtime(format), i);
  return text;
}

inline std::string route_yaml(const std::string& namespace_, const std::string& name,
                              const std::string& listener, const std::string& hosts,
                              const std::string& matches) {
  return fmt::format(
      "---\nkind: HTTPRoute\nmetadata: {{namespace: {}, name: {}}}\nspec:\n"
      "  parentRefs: [{{namespace: default, name: main, sectionName: {}}}]\n"
      "  hostnames: [{}]\n  rules: [{{matches: [{}]}}]\n",
      namespace_, name, listener, hosts, matches);
}

}  // namespace shoal::haproxy
