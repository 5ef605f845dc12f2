// Tests that the limits of the Ingress close only the rules of the object that exceeds them.

#include "node/network/ingress/haproxy/rendering_fixture.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/files.hpp"
#include "storage/objects/quarantine_records.hpp"

namespace shoal::haproxy {
namespace {

// Has 128 matches with 16 tests each.
std::string costly_route(const std::string& name, const std::string& listener,
                         const std::string& hosts) {
  const std::string match = "{headers: [" + repeated("{{name: h{}, value: a}}", 15) + "]}";
  std::string matches = match;
  for (int i = 1; i < 128; ++i) matches += ", " + match;
  return route_yaml("evil", name, listener, hosts, matches);
}

TEST_F(Rendering, limits_the_tests_of_one_host) {
  given(read_file("../testdata/definitions.yaml"));
  given(shared_gateway + costly_route("r0", "z", "") + costly_route("r1", "z", "") +
        route_yaml("good", "r", "a", "", "{method: PUT}"));
  EXPECT_EQ(closed_in(render()), "HTTPRoute evil/r1 ");
}

TEST_F(Rendering, limits_the_copies_of_a_route_for_the_hosts_of_others) {
  given(read_file("../testdata/definitions.yaml"));
  std::string yaml = shared_gateway + costly_route("general", "a", "");
  for (int i = 0; i < 32; ++i)
    yaml += route_yaml("good", fmt::format("r{}", i), "a", fmt::format("h{}.a.test", i),
                       "{method: PUT}");
  given(yaml);
  EXPECT_EQ(closed_in(render()), "HTTPRoute evil/general ");
}

TEST_F(Rendering, limits_the_work_for_equal_actions) {
  given(read_file("../testdata/definitions.yaml"));
  std::string yaml = route_yaml("evil", "r", "z", "", repeated("{{path: {{value: /{}}}}}", 64));
  yaml.insert(yaml.find("matches:"),
              fmt::format("backendRefs: [{}], filters: [{{type: ResponseHeaderModifier, "
                          "responseHeaderModifier: {{add: [{}]}}}}], ",
                          repeated("{{name: web, port: 80}}", 16),
                          repeated("{{name: h, value: v{:0>4000}}}", 16)));
  given(shared_gateway + yaml);
  EXPECT_EQ(closed_in(render()), "HTTPRoute evil/r ");
}

TEST_F(Rendering, closes_an_ingress_whose_hashes_would_delay_a_start) {
  for (const int users : {32, 33}) {
    std::string file;
    for (int i = 0; i < users; ++i) file += fmt::format("u{0}:$2y$08${0:0>53}\n", i);
    given("kind: Secret\nmetadata: {name: s}\ndata: {auth: " + encode_base64(file) + "}\n");
    publish("default", "a", "ingress.kubernetes.io/auth-secret: s");
    const Config config = render();
    EXPECT_EQ(config.head.find("userlist") != config.head.npos, users == 32);
    EXPECT_EQ(
        Servers(config, services_, 0).render(config).find("route is closed") == std::string::npos,
        users == 32);
  }
}

TEST_F(Rendering, excludes_the_hosts_of_other_namespaces_from_the_certificate_of_a_wildcard) {
  const auto given_ingress = [&](const std::string& namespace_, int year, const std::string& spec) {
    given(
        fmt::format("kind: Ingress\nspec: {{{}}}\nmetadata: {{namespace: {}, name: a, "
                    "creationTimestamp: '{}-01-01T00:00:00Z'}}\n",
                    spec, namespace_, year));
  };
  given_ingress("good", 2020, "rules: [{host: z.shop.test}]");
  given_ingress(
      "evil", 2021,
      "tls: [{secretName: s, hosts: ['*.shop.test', " + repeated("a{}.shop.test", 1100) + "]}]");
  EXPECT_NE(certificates().render().find(" !z.shop.test"), std::string::npos);
  given_ingress("good", 2020, "rules: [" + repeated("{{host: z{}.shop.test}}", 1100) + "]");
  EXPECT_EQ(certificates().render().find("*.shop.test"), std::string::npos) << "they do not fit";
}

class IncompleteHosts : public Rendering {
 protected:
  // The namespace "default" has an Ingress, a route and the route of a guest for one host. It also
  // has a route without a host name, and so has "good".
  void SetUp() override {
    given(read_file("../testdata/definitions.yaml"));
    publish("default", "small");
    publish("good", "small");
    given(std::string(shared_gateway) +
          "  - {name: s, protocol: HTTP, port: 80, hostname: small.default.test,\n"
          "     allowedRoutes: {namespaces: {from: All}}}\n" +
          route_yaml("default", "own", "s", "small.default.test", "{path: {value: /a}}") +
          route_yaml("guest", "r", "s", "small.default.test", "{path: {value: /}}"));
    given(
        "kind: Gateway\nmetadata: {namespace: good, name: open}\nspec: {gatewayClassName: shoal, "
        "listeners: [{name: a, protocol: HTTP, port: 80, allowedRoutes: {namespaces: {from: "
        "All}}}]}\n");
    for (const char* namespace_ : {"default", "good"})
      given(fmt::format(
          "kind: HTTPRoute\nmetadata: {{namespace: {}, name: any}}\nspec: {{parentRefs: "
          "[{{namespace: good, name: open}}], rules: [{{matches: [{{path: {{value: /a}}}}]}}]}}\n",
          namespace_));
  }

  void add_ingress(const std::string& rules) {
    given(fmt::format(
        "kind: Ingress\nmetadata: {{name: web, creationTimestamp: '2021-01-01T00:00:00Z', "
        "annotations: {{nginx.ingress.kubernetes.io/app-root: /{}}}}}\nspec: {{rules: [{}"
        "{{host: small.default.test}}, {{host: small.good.test}}, {{}}], "
        "defaultBackend: {{service: {{name: small, port: {{number: 80}}}}}}}}\n",
        std::string(1000, 'a'), rules));
  }

  static std::string rules_for(const routing::Table& table, const std::string& host) {
    std::string text;
    const routing::ListenerPort port;  // g++ 16 crashes on {} in the range of the loop
    for (const auto& [rule, match] : table.candidates(port, host))
      text += rule->object + (rule->access && rule->access->closed ? " (closed) " : " ");
    return text;
  }

  static void expect_closed(const routing::Table& table) {
    EXPECT_EQ(rules_for(table, "small.default.test"), "default/web (closed) ");
    EXPECT_EQ(rules_for(table, "unknown.test"), "good/any default/web (closed) ");
    EXPECT_EQ(rules_for(table, "small.good.test"), "good/small ");
  }
};

TEST_F(IncompleteHosts, are_closed_if_an_ingress_exceeds_a_limit) {
  EXPECT_EQ(rules_for(*routing::Table::of(stage_.world().model().view()), "small.default.test"),
            "default/own guest/r default/small ");
  add_ingress(repeated("{{host: big.test}}", 1000) + ", ");
  const auto table = routing::Table::of(stage_.world().model().view());
  expect_closed(*table);
  EXPECT_EQ(rules_for(*table, "big.test"), "default/web (closed) ");
  EXPECT_EQ(table->ingress_report("default/web").closed.size(), 1u);
}

TEST_F(IncompleteHosts, are_closed_if_an_ingress_with_annotations_is_quarantined) {
  add_ingress("");
  const objects::View view(stage_.world().model().view().snapshot(),
                           std::make_shared<objects::Cache>());
  objects::skip_until_recorded(view, {{"routes", "networking.k8s.io/ingresses/default/web"}});
  expect_closed(*routing::Table::of(view));
}

TEST_F(Rendering, refuses_routes_with_too_many_parts_or_a_long_header_name) {
  given(read_file("../testdata/definitions.yaml"));
  given(shared_gateway + route_yaml("evil", "hosts", "a", repeated("h{}.a.test", 17), "{}") +
        route_yaml("evil", "matches", "a", "", repeated("{{path: {{value: /{}}}}}", 129)) +
        "---\nkind: HTTPRoute\nmetadata: {name: long}\nspec: {parentRefs: [{name: main}], rules: "
        "[{filters: [{type: RequestHeaderModifier, requestHeaderModifier: {remove: [" +
        std::string(257, 'a') + "]}}]}]}\n" +
        route_yaml("good", "r", "a", repeated("h{}.a.test", 16), repeated("{{}}", 128)));
  const auto table = routing::Table::of(stage_.world().model().view());
  EXPECT_EQ(table->route(routing::http_routes, "default/long").supported_rules, 0u);
  EXPECT_EQ(render().namespaces, (std::set<std::string>{"default", "good"}));
}

TEST_F(Rendering, keeps_a_long_path_out_of_the_maps) {
  std::string yaml = one_ingress;
  given(yaml.insert(yaml.find("/app") + 1, 50'000, 'a'));
  const auto config = render();
  EXPECT_LT(map_of(config, "prefixes").size(), 1000u);
  EXPECT_NE(config.head.find("var(txn.path),bytes(0,4096)"), config.head.npos);
  EXPECT_LT(config.head.size(), 20'000u);
}

TEST_F(Rendering, blames_the_namespace_of_a_secret_and_not_the_gateway_that_uses_it) {
  given(read_file("../testdata/definitions.yaml"));
  std::string yaml = shared_gateway;
  for (const char* tenant : {"evil", "good"})
    yaml += fmt::format(
        "  - {{name: {0}, protocol: HTTPS, port: 443, hostname: {0}.test,\n"
        "     tls: {{certificateRefs: [{{namespace: {0}, name: s}}]}}}}\n",
        tenant);
  for (const char* tenant : {"evil", "good"})
    yaml += fmt::format(
        "---\nkind: ReferenceGrant\nmetadata: {{namespace: {}, name: g}}\nspec:\n"
        "  from: [{{group: gateway.networking.k8s.io, kind: Gateway, namespace: default}}]\n"
        "  to: [{{group: '', kind: Secret}}]\n",
        tenant);
  given(yaml);
  const CertificateList rest = certificates().without({"evil"});
  ASSERT_EQ(rest.size(), 1u);
  EXPECT_EQ(rest.begin()->second.filters, " good.test");
}

}  // namespace
}  // namespace shoal::haproxy
