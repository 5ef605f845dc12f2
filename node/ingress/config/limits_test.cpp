// Tests that the limits of the Ingress close only the rules of the namespace that exceeds them.

#include "node/ingress/config/rendering_fixture.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/files.hpp"
#include "storage/objects/quarantine_records.hpp"

namespace shoal::haproxy {
namespace {

constexpr const char* expression_match = "{{path: {{type: RegularExpression, value: '{}'}}}}";

TEST_F(Rendering, counts_the_compiled_size_of_expressions) {
  given(read_file("../testdata/definitions.yaml"));
  const auto closed_with = [&](int count) {
    std::string matches;
    for (int i = 0; i < count; ++i)
      matches += fmt::format(expression_match, "/(((((((((a){2}){2}){2}){2}){2}){2}){2}){2}){2}b*" +
                                                   std::to_string(i)) +
                 ", ";
    given(shared_gateway + route_yaml("evil", "r", "z", "", matches));
    return closed_in(render());
  };
  EXPECT_EQ(closed_with(20), "");
  EXPECT_EQ(closed_with(128), "HTTPRoute evil/r ");
}

TEST_F(Rendering, charges_no_namespace_whose_share_of_a_site_another_one_changes) {
  given(read_file("../testdata/definitions.yaml"));
  const std::string simple = fmt::format(expression_match, "/x[0-9]+");
  std::string costly = "/v(a+";
  for (int i = 0; i < 1100; ++i) costly += "|a+";
  given(shared_gateway +
        route_yaml("good", "r", "z", "", fmt::format(expression_match, costly + ")")) +
        route_yaml("second", "r", "z", "", simple) + route_yaml("third", "r", "z", "", simple));
  ASSERT_EQ(closed_in(render()), "");
  Routes wide(render(), services_, 0);
  given(route_yaml("evil", "r", "z", "", simple));
  ASSERT_EQ(closed_in(render()), "HTTPRoute good/r ");
  EXPECT_EQ(wide.change(render(), services_).payers, (Names{"evil", unknown_payer}));
  Routes narrow(render(), services_, 0);
  stage_.run("drop httproute evil/r");
  EXPECT_EQ(narrow.change(render(), services_).payers, Names{unknown_payer});
}

TEST_F(Rendering, closes_only_the_tenant_that_has_too_many_matches) {
  given(read_file("../testdata/definitions.yaml"));
  const std::string paths = repeated("{{path: {{value: /{}}}}}", 1000);
  given(shared_gateway + route_yaml("evil", "big", "a", repeated("h{}.a.test", 1000), paths) +
        route_yaml("good", "small", "z", "z.test", "{path: {value: /good}}") +
        route_yaml("good", "later", "a", "z.a.test", "{path: {value: /later}}") +
        route_yaml("good", "same", "a", "h999.a.test", "{path: {value: /same}}"));
  const auto config = render();
  EXPECT_EQ(closed_in(config), "HTTPRoute evil/big ");
  const std::string paths_in_map = map_of(config, "prefixes");
  for (const char* path : {"/good/", "/later/", "/same/"})
    EXPECT_NE(paths_in_map.find(path), std::string::npos) << path;
}

TEST_F(Rendering, counts_the_copied_tests_of_each_namespace_apart) {
  given(read_file("../testdata/definitions.yaml"));
  const std::string methods = repeated("{{path: {{value: /{}}}, method: PUT}}", 1000);
  std::string yaml = shared_gateway + route_yaml("evil", "general", "a", "", methods) +
                     route_yaml("third", "general", "a", "", "{path: {value: /t}, method: PUT}");
  for (int i = 0; i < 5; ++i)
    yaml += route_yaml("good", fmt::format("r{}", i), "a", fmt::format("h{}.a.test", i),
                       "{path: {value: /good}}");
  given(yaml);
  EXPECT_EQ(closed_in(render()), "HTTPRoute evil/general ");
}

TEST_F(Rendering, reserves_copies_for_a_namespace_that_comes_after_many_greedy_ones) {
  given(read_file("../testdata/definitions.yaml"));
  const std::string methods = repeated("{{path: {{value: /{}}}, method: PUT}}", 500);
  std::string yaml = shared_gateway + route_yaml("owner", "general", "a", "", methods) +
                     route_yaml("good", "last", "a", "z.a.test", "{path: {value: /good}}");
  for (int i = 0; i < 17 * 8; ++i)
    yaml += route_yaml(fmt::format("evil{}", i / 8), fmt::format("r{}", i), "a",
                       fmt::format("h{}.a.test", i), "{path: {value: /evil}}");
  given(yaml);
  const auto config = render();
  EXPECT_EQ(closed_in(config), "HTTPRoute owner/general ");
  // An entry begins with the site, and then has the path and the number of tests that rank higher.
  const std::string paths = map_of(config, "prefixes");
  const size_t end = paths.find("/good/"), begin = paths.rfind('\n', end) + 1;
  EXPECT_NE(paths.find("\n" + paths.substr(begin, end - begin) + "/ 500|"), paths.npos);
}

TEST_F(Rendering, counts_a_long_path_as_several_matches) {
  given(read_file("../testdata/definitions.yaml"));
  const std::string paths = repeated("{{path: {{value: /{:0>1000}}}}}", 100);
  given(shared_gateway + route_yaml("evil", "long", "a", repeated("h{}.a.test", 400), paths));
  EXPECT_EQ(closed_in(render()), "HTTPRoute evil/long ");
}

TEST_F(Rendering, charges_the_work_for_equal_actions) {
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

TEST_F(Rendering, limits_the_work_of_each_namespace_for_one_request) {
  given(read_file("../testdata/definitions.yaml"));
  const std::string paths =
      repeated("{{path: {{type: RegularExpression, value: '/{}/[a-z]+'}}}}", 128);
  const std::string costly =
      repeated("{{path: {{type: RegularExpression, value: '/{}/(a+|b+|c+|d+|e+|f+)x'}}}}", 128);
  std::string yaml = shared_gateway + route_yaml("good", "r", "z", "", paths);
  given(yaml);
  const std::string alone = render().head;
  for (const char* name : {"r0", "r1", "r2", "r3"})
    yaml += route_yaml("evil", name, "z", "", costly) + route_yaml("large", name, "z", "", paths);
  given(yaml);
  const Config config = render();
  EXPECT_EQ(closed_in(config), "HTTPRoute evil/r1 HTTPRoute evil/r2 HTTPRoute evil/r3 ");
  EXPECT_NE(config.head.find(alone.substr(alone.find("(*LIMIT_MATCH="), 60)), alone.npos)
      << "the expressions of good keep their steps";
}

size_t occurrences(const std::string& text, std::string_view part) {
  size_t count = 0;
  for (size_t at = 0; (at = text.find(part, at)) != text.npos; ++at) ++count;
  return count;
}

class Passwords : public Rendering {
 protected:
  // Publishes two Ingresses with one Secret.
  void protect(const std::string& namespace_, const std::string& name, int cost, int users,
               const std::string& more = "", int year = 2020) {
    std::string file;
    for (int i = 0; i < users; ++i)
      file += fmt::format("{}{}{}:$2y$0{}${:0>53}\n", namespace_, name, i, cost, i);
    given(fmt::format("kind: Secret\nmetadata: {{namespace: {}, name: {}}}\ndata: {{auth: {}}}\n",
                      namespace_, name, encode_base64(file)));
    for (const char* suffix : {"", "-twin"})
      publish(namespace_, name + suffix, "ingress.kubernetes.io/auth-secret: " + name + more, year);
  }
};

TEST_F(Passwords, of_a_new_ingress_do_not_close_an_older_one) {
  protect("team", "old", 8, 40);
  protect("team", "new", 8, 40, "", 2021);
  const Config config = render();
  ASSERT_EQ(closed_in(config), "Ingress team/new Ingress team/new-twin ");
  EXPECT_EQ(config.closed.begin()->cause, ClosedObject::Cause::passwords);
}

TEST_F(Passwords, of_all_namespaces_have_a_limit_that_spares_a_modest_one) {
  for (int i = 0; i < 12; ++i) protect(fmt::format("evil{}", i), "s", 8, 64);
  protect("modest", "s", 5, 256, "", 2021);
  const Config config = render();
  EXPECT_EQ(occurrences(config.head, "\n  user 'modest"), 256u);
  EXPECT_EQ(occurrences(config.head, "\n  user 'evil"), 9u * 64);
}

TEST_F(Passwords, of_one_namespace_add_a_limited_time_to_a_start) {
  protect("evil", "first", 8, 40);
  protect("evil", "second", 8, 40);
  protect("evil", "third", 8, 256, ", ingress.kubernetes.io/force-ssl-redirect: 'true'");
  protect("good", "usual", 5, 256);
  const Config config = render();
  EXPECT_EQ(closed_in(config),
            "Ingress evil/second Ingress evil/second-twin Ingress evil/third "
            "Ingress evil/third-twin ");
  EXPECT_EQ(occurrences(config.head, "\n  user "), 40u + 256u);
}

TEST_F(Rendering, has_no_sections_for_closed_rules) {
  for (int i = 0; i < 1010; ++i)
    publish("big", fmt::format("s{}", i), "ingress.kubernetes.io/limit-rps: '1'");
  EXPECT_EQ(occurrences(render().head, "\nbackend limit_"), 1000u);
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
    for (const auto& [rule, match] : table.candidates({}, host))
      text += rule->object + (rule->access && rule->access->closed ? " (closed) " : " ");
    return text;
  }

  static void expect_closed(const routing::Table& table) {
    EXPECT_EQ(rules_for(table, "small.default.test"), "default/web (closed) ");
    EXPECT_EQ(rules_for(table, "unknown.test"), "good/any default/web (closed) ");
    EXPECT_EQ(rules_for(table, "small.good.test"), "good/small ");
  }
};

TEST_F(IncompleteHosts, are_closed_if_their_ingresses_would_take_too_much_memory) {
  EXPECT_EQ(rules_for(*routing::Table::of(stage_.world().model().view()), "small.default.test"),
            "default/own guest/r default/small ");
  add_ingress(repeated("{{host: big.test}}", 40'000) + ", ");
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

// A request is charged from the first line of its group until a line has chosen its backend.
TEST_F(Rendering, charges_a_request_only_for_the_lines_of_its_site) {
  given(read_file("../testdata/definitions.yaml"));
  given(shared_gateway + route_yaml("good", "r", "a", "", "{method: PUT}") +
        route_yaml("evil", "r", "z", "", "{method: PUT}, {method: POST}"));
  const std::string head = render().head;
  const auto acl_for = [&](const std::string& test) {
    const size_t end = head.find(" " + test), begin = head.rfind(' ', end - 1);
    return head.substr(begin, end - begin);
  };
  for (const char* test : {"var(txn.group) -m int 0\n", "var(txn.group) -m int 1\n"})
    EXPECT_EQ(occurrences(head, "lua.end_lines] if" + acl_for(test) + "\n"), 1u) << test;
  EXPECT_EQ(occurrences(head, acl_for("var(txn.mask),bytes(0,1)") + acl_for("'var(txn.method)'")),
            2u);
}

TEST_F(Rendering, refuses_routes_with_too_many_attachments_or_a_long_header_name) {
  given(read_file("../testdata/definitions.yaml"));
  std::string gateway = shared_gateway;
  for (int i = 0; i < 501; ++i)
    gateway += fmt::format("  - {{name: l{0}, protocol: HTTP, port: 9{0:03}}}\n", i);
  given(gateway +
        "---\nkind: HTTPRoute\nmetadata: {name: many}\nspec: {parentRefs: [{name: main}], "
        "rules: [{}], hostnames: [" +
        repeated("h{}.test", 500) + "]}\n" +
        "---\nkind: HTTPRoute\nmetadata: {name: long}\nspec: {parentRefs: [{name: main}], rules: "
        "[{filters: [{type: RequestHeaderModifier, requestHeaderModifier: {remove: [" +
        std::string(257, 'a') + "]}}]}]}\n" + route_yaml("default", "small", "z", "", "{}"));
  const auto table = routing::Table::of(stage_.world().model().view());
  for (const std::string name : {"many", "long", "small"})
    EXPECT_EQ(table->route(routing::http_routes, "default/" + name).supported_rules,
              name == "small")
        << name;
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
  EXPECT_EQ(rest.begin()->second.user, "default");
}

}  // namespace
}  // namespace shoal::haproxy
