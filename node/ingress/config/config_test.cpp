#include "node/ingress/config/config.hpp"

#include "node/ingress/config/rendering_fixture.hpp"
#include "schema/base/files.hpp"
#include "schema/base/golden/golden.hpp"

namespace shoal::haproxy {
namespace {

TEST_F(Rendering, gives_the_files_of_one_ingress) {
  given(one_ingress);
  const auto config = render();
  std::string text = config.head + Servers(config, services_, 0).render(config);  // no spares
  for (const auto& [name, content] : Routes(config, services_, 0).files(config))
    if (name.ends_with(".map")) text += "\n# " + name + "\n" + content;
  text += "\n# certificates.list\n" + certificates().render();
  EXPECT_EQ(golden::check_text("testdata/one_ingress.cfg", text), "");
}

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

}  // namespace
}  // namespace shoal::haproxy
