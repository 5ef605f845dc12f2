#include "node/ingress/config/config.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "actors/controllers/testing/story.hpp"
#include "node/ingress/config/certificate_list.hpp"
#include "node/ingress/config/pacing.hpp"
#include "node/ingress/config/routes.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/files.hpp"
#include "schema/base/golden/golden.hpp"

namespace shoal::haproxy {
namespace {

class Rendering : public ::testing::Test {
 protected:
  void given(const std::string& yaml) { ASSERT_EQ(stage_.run("given\n" + yaml), ""); }
  Config render(routing::ListenerPort second_port = {true}) {
    const auto view = stage_.world().model().view();
    const Settings settings{{{{false}, {0, 80}}, {second_port, {0, 443}}}, 3, 4};
    return render_config(*routing::Table::of(view), view, settings, services_, {}, false);
  }
  static std::string closed_in(const Config& config) {
    std::string text;
    for (const auto& each : config.closed)
      text += fmt::format("{} {}/{} ", each.kind, each.namespace_, each.name);
    return text;
  }
  std::string map_of(const Config& config, const std::string& name) {
    return Routes(config, services_, 0).files(config).at(name + "-0.map");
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

  controllers::testing::Stage stage_{std::span<const controllers::ControllerRow>()};
  Services services_{{"default/web", {{"http", 80, false, 0x0a600001, {{0x0af40001, 8080}}}}}};
};

constexpr const char* one_ingress = R"(kind: Ingress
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

TEST_F(Rendering, gives_the_files_of_one_ingress) {
  given(one_ingress);
  const auto config = render();
  std::string text = config.head + Servers(config, services_, 0).render(config);  // no spares
  for (const auto& [name, content] : Routes(config, services_, 0).files(config))
    if (name.ends_with(".map")) text += "\n# " + name + "\n" + content;
  text += "\n# certificates.list\n" + certificates().render();
  EXPECT_EQ(golden::check_text("testdata/one_ingress.cfg", text), "");
}

using Names = std::set<std::string>;

TEST_F(Rendering, tells_whose_changes_need_a_reload) {
  given(one_ingress);
  Routes routes(render(), services_, 0);
  const auto change = [&] { return routes.change(render(), services_); };
  EXPECT_TRUE(change().map_requests.empty());
  publish("a", "plain");
  EXPECT_EQ(change().payers, Names());
  publish("b", "filtered", "nginx.ingress.kubernetes.io/permanent-redirect: 'http://x.test'");
  publish("c", "guarded", "nginx.ingress.kubernetes.io/whitelist-source-range: 10.0.0.1");
  EXPECT_EQ(change().payers, (Names{"b", "c"}));
  EXPECT_EQ(change().waiting.at("c").name, "guarded");
  stage_.run("drop ingress b/filtered");
  EXPECT_EQ(change().payers, Names{"c"});
}

TEST_F(Rendering, charges_a_namespace_for_the_spares_that_it_has_taken_but_not_for_others) {
  given(one_ingress);
  Routes routes(render(), services_, 0);
  const size_t count = spare_shapes[0].count_min;
  for (size_t i = 0; i <= count / 2; ++i) publish("greedy", fmt::format("s{}", i));
  EXPECT_EQ(routes.change(render(), services_).payers, Names{"greedy"});
  for (size_t i = 0; i < count / 2; ++i) publish(fmt::format("modest{}", i), "s");
  EXPECT_EQ(routes.change(render(), services_).payers, Names{"greedy"});
  // A spare is never used again.
  stage_.run("drop ingress modest0/s");
  publish("late", "s");
  EXPECT_EQ(routes.change(render(), services_).payers, (Names{cluster_payer, "greedy"}));
  const Spares next = routes.servers().spares().refilled();
  EXPECT_EQ(next.count(0), 4 * count);
  EXPECT_EQ(next.refilled().count(0), 2 * count);
}

// A match with lines, for the root of a site.
std::shared_ptr<const SiteMatch> line_of(const std::string& namespace_, const std::string& key) {
  SiteMatch match;
  match.id = match.key = key;
  match.object.namespace_ = namespace_;
  match.has_lines = true;
  return std::make_shared<const SiteMatch>(std::move(match));
}

TEST_F(Rendering, closes_no_match_while_that_of_another_namespace_waits) {
  Config config = render();
  const auto first = line_of("a", "first"), theirs = line_of("victim", "theirs");
  config.hosts = {{HostKey{"a.test", {}}, 0}};
  config.groups = {{"first", "theirs"}};
  config.sites = {{first, theirs}};
  Routes routes(config, services_, 0);
  config.sites[0] = {line_of("a", "edited"), theirs};
  const RouteChange change = routes.change(config, services_);
  EXPECT_EQ(change.payers, std::set<std::string>{"a"});
  for (const std::string& request : change.map_requests)
    EXPECT_EQ(request.find(config.waiting_action), request.npos) << request;
}

TEST_F(Rendering, has_no_spares_without_routes) {
  EXPECT_EQ(Routes(render(), services_, 0).servers().spares().count(0), 0u);
}

TEST_F(Rendering, enables_a_new_endpoint_before_it_disables_the_old_one) {
  given(one_ingress);
  Servers servers(render(), services_, 0);
  services_["default/web"][0].endpoints = {{0x0af40002, 8080}};
  std::vector<std::string> commands;
  ASSERT_TRUE(servers.update(services_, {"default/web"}, commands));
  ASSERT_EQ(commands.size(), 6u);
  EXPECT_TRUE(commands.front().ends_with("-get/s2 addr 10.244.0.2 port 8080"));
  EXPECT_TRUE(commands.back().ends_with("-any/s1 state maint"));
}

TEST_F(Rendering, adds_a_certificate_before_it_deletes_its_predecessor) {
  given(one_ingress);
  const auto before = certificates();
  EXPECT_TRUE(certificate_commands(before, before).empty());
  ASSERT_EQ(stage_.run("patch ingress default/web\nspec: {tls: [{hosts: [a.test, c.test]}]}"), "");
  std::string verbs;
  for (const auto& command : certificate_commands(before, certificates()))
    verbs += command.request.substr(0, 3) + " ";
  EXPECT_EQ(verbs, "new set com add del del del del del del ");
}

TEST_F(Rendering, closes_the_rules_beyond_the_limit_of_a_namespace) {
  given(one_ingress);
  std::string yaml =
      "kind: Ingress\nmetadata: {name: big, namespace: big}\nspec:\n  rules:\n  - host: big.test\n "
      "   http:\n      paths:\n";
  for (int i = 0; i < 1001; ++i) {
    yaml += fmt::format(
        "      - {{path: /{0}, pathType: Exact, backend: {{service: {{name: s{0}, port: {{number: "
        "80}}}}}}}}\n",
        i);
    auto& port = services_[fmt::format("big/s{}", i)].emplace_back(ServicePort{.number = 80});
    for (uint32_t ip = 1; ip < 40; ++ip) port.endpoints.push_back({ip, 80});
  }
  given(yaml);
  const auto config = render();
  EXPECT_EQ(closed_in(config), "Ingress big/big ");
  EXPECT_EQ(std::ranges::count_if(config.actions,
                                  [](const auto& each) { return !each.second.service.empty(); }),
            1001);
  EXPECT_EQ(std::ranges::count(map_of(config, "exact"), '\n'), 2 * 1001) << "for both ports";
  const auto sections = Servers(config, services_, 0).render(config);
  EXPECT_NE(sections.find("server s15 "), sections.npos);
  EXPECT_EQ(sections.find("server s16 "), sections.npos);
}

constexpr const char* shared_gateway = R"(kind: GatewayClass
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

std::string repeated(std::string_view format, int count) {
  std::string text;
  for (int i = 0; i < count; ++i) text += (i ? ", " : "") + fmt::format(fmt::runtime(format), i);
  return text;
}

std::string route_yaml(const std::string& namespace_, const std::string& name,
                       const std::string& listener, const std::string& hosts,
                       const std::string& matches) {
  return fmt::format(
      "---\nkind: HTTPRoute\nmetadata: {{namespace: {}, name: {}}}\nspec:\n"
      "  parentRefs: [{{namespace: default, name: main, sectionName: {}}}]\n"
      "  hostnames: [{}]\n  rules: [{{matches: [{}]}}]\n",
      namespace_, name, listener, hosts, matches);
}

// Adds a plain rule to the result of route_yaml().
std::string with_plain_rule(std::string yaml) {
  return yaml.insert(yaml.find("rules: [") + 8, "{matches: [{path: {value: /plain}}]}, ");
}

TEST_F(Rendering, charges_the_namespace_that_has_combined_its_matches_with_those_of_another_one) {
  given(read_file("../testdata/definitions.yaml"));
  given(shared_gateway);
  // The match of "moved" ranks lower in the first case, and higher in the second.
  for (const auto& [own_hosts, other_hosts] : {routing::Field{"", "h.a.test"}, {"h.a.test", ""}}) {
    const std::string still = route_yaml("still", "r", "a", other_hosts, "{method: POST}");
    given(route_yaml("moved", "r", "z", "", "{method: PUT}") + still);
    Routes routes(render(), services_, 0);
    given(route_yaml("moved", "r", "a", own_hosts, "{method: PUT}") + with_plain_rule(still));
    for (int repeated = 0; repeated < 2; ++repeated)
      EXPECT_EQ(routes.change(render(), services_).payers, Names{"moved"}) << own_hosts;
    stage_.run("drop httproute moved/r");
    EXPECT_EQ(routes.change(render(), services_).payers, Names());
  }
}

TEST_F(Rendering, closes_no_match_while_that_of_another_namespace_rises_above_it) {
  given(read_file("../testdata/definitions.yaml"));
  given(shared_gateway + route_yaml("good", "r", "a", "", "{path: {value: /a}, method: PUT}") +
        route_yaml("evil", "r", "a", "", "{method: POST}"));
  Routes routes(render(), services_, 0);
  given(route_yaml("evil", "r", "a", "h.a.test", "{method: POST}"));
  const Config config = render();
  const RouteChange change = routes.change(config, services_);
  EXPECT_EQ(change.payers, Names{"evil"});
  EXPECT_FALSE(change.waiting.contains("good"));
  for (const std::string& request : change.map_requests)
    EXPECT_EQ(request.find(config.waiting_action), request.npos) << request;
}

TEST_F(Rendering, charges_for_a_gateway_only_if_it_belongs_to_the_namespace_of_the_route) {
  given(read_file("../testdata/definitions.yaml"));
  for (const auto& [owner, payer] :
       {routing::Field{"guest", unknown_payer}, {"default", "default"}}) {
    stage_.run("drop gateway default/main");
    given(route_yaml(owner, "r", "z", "", "{method: PUT}"));
    Routes routes(render(), services_, 0);
    given(shared_gateway);
    EXPECT_EQ(routes.change(render(), services_).payers, Names{payer});
    stage_.run("drop httproute " + owner + "/r");
  }
}

TEST_F(Rendering, neither_charges_nor_closes_a_rule_whose_grant_another_namespace_revokes) {
  given(read_file("../testdata/definitions.yaml"));
  services_["partner/web"] = services_["default/web"];
  const std::string grant = R"(---
kind: ReferenceGrant
metadata: {namespace: partner, name: g}
spec:
  from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: default}]
  to: [{group: "", kind: Service}]
)";
  given(shared_gateway + grant + R"(---
kind: HTTPRoute
metadata: {name: split}
spec:
  parentRefs: [{name: main, sectionName: z}]
  rules: [{backendRefs: [{name: web, port: 80}, {namespace: partner, name: web, port: 80}]}]
)");
  const Config before = render();
  const auto of_partner = std::ranges::find_if(
      before.actions, [](const auto& each) { return each.second.service == "partner/web"; });
  ASSERT_NE(of_partner, before.actions.end());
  Routes routes(before, services_, 0);
  stage_.run("drop referencegrant partner/g");
  const RouteChange revoked = routes.change(render(), services_);
  EXPECT_EQ(revoked.payers, Names{unknown_payer});
  EXPECT_TRUE(revoked.map_requests.empty()) << "the previous version of the rule still serves";
  ASSERT_EQ(revoked.server_commands.size(), 4u);
  for (const std::string& command : revoked.server_commands)
    EXPECT_TRUE(command.starts_with("set server " + of_partner->first) &&
                command.ends_with("maint"))
        << command;
  given(grant);
  const RouteChange granted = routes.change(render(), services_);
  EXPECT_EQ(granted.payers, Names());
  EXPECT_EQ(granted.server_commands.size(), 8u);
}

TEST_F(Rendering, lets_no_namespace_multiply_the_tests_of_another_one) {
  given(read_file("../testdata/definitions.yaml"));
  const std::string methods = repeated("{{path: {{value: /{}}}, method: PUT}}", 500);
  std::string yaml = shared_gateway +
                     route_yaml("good", "shared", "a", repeated("h{}.a.test", 8), methods) +
                     route_yaml("good", "private", "z", "", "{method: PUT}");
  for (int i = 0; i < 8; ++i)
    yaml += route_yaml("evil", fmt::format("r{}", i), "a", fmt::format("h{}.a.test", i), "{}");
  given(yaml);
  EXPECT_EQ(closed_in(render()), "");
}

TEST_F(Rendering, charges_a_quota_if_a_removal_uncovers_the_matches_of_another_namespace) {
  given(read_file("../testdata/definitions.yaml"));
  // The copies of these matches suffice for only eight hosts of one namespace.
  const std::string methods = repeated("{{path: {{value: /{}}}, method: PUT}}", 500);
  std::string yaml = shared_gateway + route_yaml("good", "general", "a", "", methods);
  for (int i = 0; i < 10; ++i)
    yaml += route_yaml("evil", fmt::format("r{}", i), "a", fmt::format("h{}.a.test", i),
                       "{method: POST}");
  given(yaml);
  Routes routes(render(), services_, 0);
  stage_.run("drop httproute evil/r0");
  EXPECT_EQ(routes.change(render(), services_).payers, Names{unknown_payer});
}

TEST_F(Rendering, does_not_charge_a_namespace_for_the_hosts_of_another_one) {
  given(read_file("../testdata/definitions.yaml"));
  const std::string methods = repeated("{{path: {{value: /{}}}, method: PUT}}", 500);
  std::string yaml = shared_gateway + route_yaml("good", "general", "a", "", methods) +
                     route_yaml("good", "own", "z", "z.test", "{method: PUT}");
  for (int i = 0; i < 10; ++i)
    yaml += route_yaml("evil", fmt::format("r{}", i), "a", fmt::format("h{}.a.test", i), "{}");
  given(yaml);
  EXPECT_EQ(closed_in(render()), "HTTPRoute good/general ") << "only for the hosts of evil";
}

TEST_F(Rendering, does_not_charge_the_owner_of_a_gateway_for_hosts_that_a_guest_names_at_one_port) {
  given(read_file("../testdata/definitions.yaml"));
  const std::string paths = repeated("{{path: {{value: /{}}}}}", 1000);
  given(shared_gateway +
        std::string("  - {name: b, protocol: HTTP, port: 8080, hostname: '*.a.test'}\n") +
        route_yaml("default", "general", "b", "", paths) +
        route_yaml("default", "own", "z", "z.test", "{}") +
        route_yaml("guest", "r", "a", repeated("h{}.a.test", 600), "{}"));
  EXPECT_EQ(closed_in(render({false, 8080})), "HTTPRoute default/general ")
      << "only for the hosts of the guest";
}

TEST_F(Rendering, does_not_charge_a_guest_for_the_host_of_a_listener_that_it_names) {
  given(read_file("../testdata/definitions.yaml"));
  const std::string paths = repeated("{{path: {{value: /{}}}}}", 1000);
  given(shared_gateway +
        std::string("  - {name: b, protocol: HTTP, port: 8080, hostname: '*.a.test'}\n"
                    "  - {name: own, protocol: HTTP, port: 8080, hostname: z.a.test}\n") +
        route_yaml("default", "general", "b", "", paths) +
        route_yaml("default", "own", "own", "", paths) +
        route_yaml("guest", "r", "a", "z.a.test, " + repeated("h{}.a.test", 300), "{}"));
  EXPECT_EQ(closed_in(render({false, 8080})), "HTTPRoute default/general ");
}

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

TEST_F(Rendering, closes_the_hosts_of_ingresses_that_would_take_too_much_memory) {
  publish("evil", "small");
  publish("good", "small");
  given(fmt::format(
      "kind: Ingress\nmetadata: {{namespace: evil, name: too-big, annotations: "
      "{{nginx.ingress.kubernetes.io/app-root: /{}}}}}\nspec: {{rules: [{}, {{host: "
      "small.evil.test}}], defaultBackend: {{service: {{name: small, port: {{number: 80}}}}}}}}\n",
      std::string(1000, 'a'), repeated("{{host: big.test}}", 40'000)));
  const auto table = routing::Table::of(stage_.world().model().view());
  for (const char* host : {"big.test", "small.evil.test"}) {
    const auto found = table->candidates({}, host);
    ASSERT_EQ(found.size(), 1u) << host;
    EXPECT_TRUE(found[0].rule->access && found[0].rule->access->closed) << host;
  }
  EXPECT_FALSE(table->candidates({}, "small.good.test").at(0).rule->access);
  EXPECT_EQ(table->ingress_report("evil/too-big").closed.size(), 1u);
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

}  // namespace
}  // namespace shoal::haproxy
