// Sends requests through the real HAProxy. reload_test.cpp has the tests of reloads.

#include "node/network/ingress/access_log.hpp"
#include "node/network/ingress/haproxy_fixture.hpp"
#include "schema/base/random.hpp"

namespace shoal::network {
namespace {

const std::string hostile_text = "it's \"a\" #%[src] $HOME\\";

TEST_F(RealHaproxy, routes_like_the_table) {
  ASSERT_NO_FATAL_FAILURE(update());
  for (const std::string host :
       {"a.gateway.test", "b.gateway.test", "x.a.gateway.test", "gateway.test", "a.ingress.test",
        "b.ingress.test", "x.b.ingress.test", "other.test"})
    for (const std::string target :
         {"/", "/a", "/ab", "/a/b", "/a/b/", "//%61%2f/b", "/a/b%20c%0a%23/d", "/b", "/b?%71=a+b",
          "/b/c?q=x&q=a+b", "/xxx", "/xx%0a"})
      for (const auto& [method, team] :
           {routing::Field{"GET", "blue"}, {"PUT", "red"}, {"GET", hostile_text}})
        check(host, target, {"team", team}, method);
}

TEST_F(RealHaproxy, keeps_the_encoding_and_the_query_when_it_changes_a_url) {
  ASSERT_NO_FATAL_FAILURE(update());
  const routing::Field cases[] = {{"/old", "http://b.gateway.test:81/n%20'w"},
                                  {"//%6fld/a%20?b", "http://b.gateway.test:81/n%20'w/a%20?b"},
                                  {"/secure/a?b", "https://other.test:8443/secure/a?b"},
                                  {"/strip", "default/one GET /"},
                                  {"/strip/%61?b", "default/one GET /%61?b"}};
  for (const auto& [target, outcome] : cases)
    EXPECT_EQ(outcome_of(ask("b.gateway.test:81", target)), outcome);
  EXPECT_EQ(outcome_of(ask("b.gateway.test:80", "/old")), "http://b.gateway.test/n%20'w");
}

TEST_F(RealHaproxy, refuses_ambiguous_requests_and_costly_expressions) {
  ASSERT_NO_FATAL_FAILURE(update());
  for (const char* path :
       {"/a/../b", "/a/%2e%2e%2fb", "/a/..;/b", "/a%5c..", "/a/%zz", "/a%00", "/a/./b"})
    EXPECT_EQ(outcome_of(ask("other.test", path)), "400") << path;
  for (const char* host : {"other.test:@b.test", "b.test/.other.test", "other.test,b.test"})
    EXPECT_EQ(outcome_of(ask(host, "/")), "400") << host;
  EXPECT_EQ(outcome_of(ask("OTHER.test.:80", "/")), "other/four GET /");
  for (const size_t size : {40, 5000})
    EXPECT_EQ(outcome_of(ask("a.gateway.test", "/" + std::string(size, 'x') + "y")), "500") << size;
}

std::string path_expression(const std::string& text) {
  return "path: {type: RegularExpression, value: '" + text + "'}";
}

TEST_F(RealHaproxy, closes_the_paths_of_an_expression_that_its_namespace_may_not_use) {
  ASSERT_NO_FATAL_FAILURE(apply("kind: Namespace\nmetadata: {name: default}\n---\n" +
                                route_yaml("HTTPRoute", "r", "r.gateway.test",
                                           {{path_expression("/v[0-9]+"), "one"},
                                            {path_expression("/api(/.*)?"), "two"},
                                            {"", "three"}})));
  EXPECT_EQ(outcome_of(ask("r.gateway.test", "/v1")), "500");
  EXPECT_EQ(outcome_of(ask("r.gateway.test", "/api/a")), "default/two GET /api/a");
  EXPECT_EQ(outcome_of(ask("r.gateway.test", "/c")), "default/three GET /c");
}

TEST_F(RealHaproxy, serves_long_paths_with_dozens_of_ordinary_expressions) {
  std::vector<routing::Field> rules;
  for (int i = 0; i < 20; ++i) {
    rules.emplace_back(path_expression(fmt::format("/api/v[0-9]+/s{}/[^/]+(/.*)?", i)), "one");
    rules.emplace_back(path_expression(fmt::format(".*\\.(jpg|png){}", i)), "two");
    rules.emplace_back(path_expression(fmt::format("/files/.*/[0-9]+-{}", i)), "three");
  }
  ASSERT_NO_FATAL_FAILURE(apply(route_yaml("HTTPRoute", "many", "m.gateway.test", rules)));
  for (const size_t size : {1, 240, 241, 242, 1500})
    for (const char* form : {"/api/v1/s19/{}/a/b", "/{}.png19", "/{}"})
      check("m.gateway.test", fmt::format(fmt::runtime(form), std::string(size, 'x')));
  check("m.gateway.test", "/files/" + std::string(240, 'x') + "/1-19");
}

TEST_F(RealHaproxy, renders_the_access_rules_of_an_ingress_only_once) {
  std::string rules = "{host: big.test}";
  for (int i = 0; i < 999; ++i) rules += ", {host: big.test}";
  const auto cpu_time_for = [&](int count) {
    std::string ranges = "::1";
    for (int i = 1; i < count; ++i) ranges += fmt::format(",{0}:{0}:{0}:{0}:{0}:{0}::", 1000 + i);
    stage_.run(fmt::format(
        "given\nkind: Ingress\nmetadata: {{name: big, annotations: {{{0}/allowlist-source-range: "
        "'{1}', {0}/denylist-source-range: '{1}'}}}}\nspec: {{rules: [{2}], "
        "defaultBackend: {{service: {{name: one, port: {{number: 80}}}}}}}}\n",
        "ingress.kubernetes.io", ranges, rules));
    const auto view = stage_.world().model().view();
    const auto table = routing::Table::of(view);
    const auto began = std::clock();
    const auto config =
        haproxy::render_config(*table, view, {setup_.addresses}, wanted_.services, {});
    EXPECT_TRUE(config.closed.empty());
    EXPECT_TRUE(config.hosts.contains({"big.test"}));
    return std::clock() - began;
  };
  const auto small = cpu_time_for(1);
  EXPECT_LT(cpu_time_for(1024), 5 * small + CLOCKS_PER_SEC / 10);
}

TEST_F(RealHaproxy, passes_only_trustworthy_headers) {
  ASSERT_NO_FATAL_FAILURE(update());
  const auto response = ask(
      "b.gateway.test", "/headers",
      "X_Forwarded_For: 1\r\nX-Forwarded-Port: 1\r\nForwarded: 1\r\nX-Real-IP: 1\r\nProxy: 1\r\n"
      "Is_Admin: 1\r\nTeam: 1\r\nConnection: upgrade, x-forwarded-for\r\nUpgrade: "
      "h2c\r\nOwn_Header: 1\r\n");
  EXPECT_EQ(between(response, "/headers HTTP/1.1\r\n", "\r\nteam"),
            "host: b.gateway.test\r\nown_header: 1\r\nx-forwarded-for: 127.0.0.1\r\n"
            "x-forwarded-host: b.gateway.test\r\nx-forwarded-proto: http");
  EXPECT_EQ(between(response, "\r\nteam: ", "\r\n"), hostile_text);
}

TEST_F(RealHaproxy, changes_endpoints_and_challenges_without_a_reload) {
  ASSERT_NO_FATAL_FAILURE(update());
  const auto set_endpoints = [&](std::vector<Address> endpoints) {
    wanted_.services["other/four"][0].endpoints = std::move(endpoints);
    proxy_->service_changed("other/four", true);
    update();
    return outcome_of(ask("other.test", "/"));
  };
  EXPECT_EQ(set_endpoints({}), "503");
  wanted_.challenges = "other.test thumb\n";
  EXPECT_EQ(set_endpoints({servers_.front().address}), "default/one GET /");
  EXPECT_TRUE(ask("other.test", "/.well-known/acme-challenge/a-b").ends_with("\r\n\r\na-b.thumb"));
  EXPECT_EQ(reloads(), 1u);
  // A larger spare backend takes 8 endpoints, but not 20.
  for (const size_t count : {8, 20}) {
    std::vector<Address> many;
    while (many.size() < count)
      many.push_back(servers_.emplace_back(std::to_string(many.size())).address);
    std::set<std::string> outcomes{set_endpoints(many)};
    for (int i = 0; i < 1000 && outcomes.size() < count; ++i)
      outcomes.insert(outcome_of(ask("other.test", "/")));
    EXPECT_EQ(outcomes.size(), count);
    EXPECT_EQ(reloads(), count == 8 ? 1u : 2u);
  }
}

TEST_F(RealHaproxy, routes_like_the_table_after_random_changes_without_a_reload) {
  Random random(GTEST_FLAG_GET(random_seed));  // 0 without --gtest_random_seed
  const auto pick = [&](const std::vector<std::string>& all) {
    return all[random.below(all.size())];
  };
  const std::vector<std::string> paths{"/", "/a", "/a/b", "/b", "/a;\\b<<"},
      services{"one", "two", "three", "missing"},
      route_hosts{"", "t.gateway.test", "u.gateway.test", "t.gateway.test, '*.u.gateway.test'"};
  // A new combination of matches with tests would need a reload.
  for (const char* name : {"general", "specific"})
    stage_.run(fmt::format("drop httproute default/{}", name));
  const std::vector<routing::Field> tested{
      {"path: {value: /a/b}, method: PUT", "one"},
      {"path: {value: /a}, headers: [{name: team, value: red}]", "two"},
      {"path: {value: /}, method: PUT", "three"}};
  ASSERT_NO_FATAL_FAILURE(apply(route_yaml("HTTPRoute", "tested", "t.gateway.test", tested)));
  for (int step = 0; step < 60 && !HasFailure(); ++step) {
    const std::string name = pick({"r0", "r1", "r2"});
    std::vector<routing::Field> rules;
    std::string yaml;
    if (const auto kind = random.below(9); kind < 2) {
      rules = {{pick(paths), pick(services)}, {pick(paths), pick(services)}};
      yaml = ingress_yaml("default/" + name,
                          pick({"", "a.ingress.test", "*.ingress.test", "new.test"}), rules, "",
                          pick({"Prefix", "Exact"}));
    } else if (kind < 4) {
      rules = {{"path: {value: '" + pick(paths) + "'}", pick(services)}};
      yaml = route_yaml("HTTPRoute", name, pick(route_hosts), rules);
    } else if (kind < 5) {  // the servers of this test do not speak HTTP/2
      rules = {{pick({"", "method: {service: a}", "method: {service: a, method: b}"}), "missing"}};
      yaml = route_yaml("GRPCRoute", name, pick(route_hosts), rules);
    } else if (kind < 7) {
      yaml = route_yaml("HTTPRoute", "tested", pick(route_hosts), tested);
    }
    const std::string dropped = pick({"ingress", "httproute", "grpcroute"}) + " default/" + name;
    SCOPED_TRACE(fmt::format("step {}: {}", step, yaml.empty() ? "drop " + dropped : yaml));
    ASSERT_NO_FATAL_FAILURE(yaml.empty() ? drop(dropped) : apply(yaml));
    for (const std::string host : {"a.ingress.test", "b.ingress.test", "new.test", "t.gateway.test",
                                   "u.gateway.test", "x.y.u.gateway.test"})
      for (const auto& path : paths) {
        const routing::Field headers[] = {
            {"team", "red"}, {"team", "blue"}, {"content-type", "application/grpc+proto"}};
        const auto& header = headers[random.below(3)];
        check(host, path, header, pick({"GET", "PUT"}));
      }
  }
  EXPECT_EQ(reloads(), 1u);
}

TEST_F(RealHaproxy, remembers_only_the_passwords_that_were_right) {
  ASSERT_EQ(stage_.run("given\n" + read_file("testdata/passwords.yaml")), "");
  ASSERT_NO_FATAL_FAILURE(update());
  const auto log_in = [&](const std::string& host, const std::string& credentials) {
    return outcome_of(ask(host, "/", "authorization: Basic " + credentials + "\r\n"));
  };
  const std::string right = "YTpi", wrong = "YTpj";  // a:b and a:c
  EXPECT_EQ(log_in("near.test", wrong), "default/one GET /") << "its address is allowed";
  for (int i = 0; i < 2; ++i) EXPECT_EQ(log_in("locked.test", wrong), "401");
  EXPECT_EQ(log_in("locked.test", right), "default/one GET /");
  EXPECT_EQ(log_in("locked.test", wrong), "401");
  EXPECT_EQ(log_in("locked.test", right), "default/one GET /");
}

TEST_F(RealHaproxy, serves_its_other_ports_while_one_is_taken) {
  Fd other_program(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const Address taken = setup_.addresses[{.number = 8}] = listen_on(other_program);
  ASSERT_NO_FATAL_FAILURE(update());
  check("other.test", "/");
  ASSERT_EQ(proxy_->port_errors().size(), 1u);
  EXPECT_TRUE(proxy_->port_errors()[0].ends_with("Address already in use"));
  proxy_.reset();  // as in a restart of shoald
  ASSERT_NO_FATAL_FAILURE(update());
  check("other.test", "/");
  other_program.reset();
  proxy_->check_health();
  ASSERT_NO_FATAL_FAILURE(update());
  EXPECT_TRUE(proxy_->port_errors().empty());
  check("other.test", "/");
  setup_.addresses[{}] = taken;
  EXPECT_EQ(outcome_of(ask("other.test", "/")), "404") << "this port serves no Ingresses";
}

TEST_F(RealHaproxy, believes_the_proxy_protocol_only_from_the_load_balancers) {
  setup_.proxies = {"127.0.0.2/32", "2001:db8::/32"};
  ASSERT_NO_FATAL_FAILURE(apply(ingress_yaml("default/near", "near.test", {{"/", "one"}},
                                             "whitelist-source-range: 192.0.2.7")));
  EXPECT_EQ(outcome_of(ask("near.test", "/")), "403");
  preamble_ = "PROXY TCP4 192.0.2.7 192.0.2.1 1234 80\r\n";
  EXPECT_EQ(outcome_of(ask("near.test", "/")), "400");
  client_ = INADDR_LOOPBACK + 1;
  EXPECT_EQ(between(ask("near.test", "/"), "x-forwarded-for: ", "\r\n"), "192.0.2.7");
  preamble_.clear();
  EXPECT_EQ(ask("near.test", "/"), "");
}

TEST_F(RealHaproxy, serves_a_gateway_with_an_address_only_there) {
  setup_.addresses[{}].ip = INADDR_ANY;
  setup_.proxies = {"127.0.0.2"};
  ASSERT_NO_FATAL_FAILURE(update());
  const auto outcomes = [&] {
    return outcome_of(ask("b.gateway.test", "/a/b")) + ", " + outcome_of(ask("other.test", "/"));
  };
  ASSERT_EQ(stage_.run("patch gateway default/main\nspec: {addresses: [{type: IPAddress}]}"), "");
  ASSERT_NO_FATAL_FAILURE(apply(
      "kind: IPAddress\nmetadata: {name: 127.0.0.9, labels: {ipaddress.kubernetes.io/managed-by: "
      "load-balancer.shoal.dev}}\nspec: {parentRef: {resource: services, namespace: default, "
      "name: " +
      routing::gateway_service_name("main") + "}}"));
  const std::string of_nodes = "default/one GET /a/b, other/four GET /";  // an Ingress has /a
  EXPECT_EQ(outcomes(), of_nodes);
  server_ = INADDR_LOOPBACK + 8;
  EXPECT_EQ(outcomes(), "default/three GET /a/b, 404");
  server_ = INADDR_LOOPBACK;
  client_ = INADDR_LOOPBACK + 1;
  preamble_ = "PROXY TCP4 192.0.2.7 127.0.0.9 1234 80\r\n";
  EXPECT_EQ(outcomes(), of_nodes);
  server_ = INADDR_LOOPBACK + 8;
  ASSERT_NO_FATAL_FAILURE(drop("gateway default/main"));
  EXPECT_EQ(outcomes(), "404, 404");
}

TEST_F(RealHaproxy, listens_on_ipv6_too) {
  setup_.addresses[{}].ip = INADDR_ANY;
  for (int start = 0; start < 2; ++start) {
    proxy_.reset();
    ASSERT_NO_FATAL_FAILURE(update());
    const Fd link(socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0));
    const sockaddr_in6 to{AF_INET6, htons(setup_.addresses[{}].port), 0, in6addr_loopback};
    ASSERT_EQ(connect(link.get(), reinterpret_cast<const sockaddr*>(&to), sizeof to), 0);
    send_text(link, "GET / HTTP/1.1\r\nhost: other.test\r\nconnection: close\r\n\r\n");
    EXPECT_EQ(between(receive_until(link, ""), "x-forwarded-for: ", "\r\n"), "::1");
    EXPECT_EQ(between(ask("other.test", "/"), "x-forwarded-for: ", "\r\n"), "127.0.0.1");
  }
}

TEST_F(RealHaproxy, has_an_access_log_of_bounded_size) {
  const std::string path = setup_.data_dir + "/logs/access.log";
  AccessLog log(path, registry_, 150);
  const std::string line =
      R"({"time":"t","status":200,"duration_ms":7,"route":"a/b","client":"c"})";
  for (int i = 0; i < 7; ++i) {
    std::vector<std::string_view> lines{line, "[ALERT] x", "[NOTICE] y"};
    log.take(lines);
    EXPECT_EQ(lines, std::vector<std::string_view>{"[ALERT] x"});
  }
  EXPECT_EQ(read_file(path), line + "\n");
  EXPECT_EQ(read_file(path + ".1").size(), 3 * (line.size() + 1));
  EXPECT_EQ(IngressMetrics(registry_).requests.with({"a", "b", "200"}).value(), 7u);
}

}  // namespace
}  // namespace shoal::network
