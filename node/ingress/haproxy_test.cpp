// Sends requests through the real HAProxy. reload_test.cpp has the tests of reloads.

#include "node/ingress/access_log.hpp"
#include "node/ingress/config/request_work.hpp"
#include "node/ingress/haproxy_fixture.hpp"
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

// PCRE2 does not count the alternatives that fail. HAProxy ends itself if a request takes 2 s.
TEST_F(RealHaproxy, survives_expressions_that_scan_the_path_many_times_in_each_step) {
  std::string scans = "[a-z]*b";
  for (int i = 0; i < 100; ++i) scans += "|[a-z]*b";
  std::vector<routing::Field> rules;
  for (int i = 0; i < 9; ++i)
    rules.emplace_back(path_expression(fmt::format("/.*?(?:{}){}", scans, i)), "one");
  ASSERT_NO_FATAL_FAILURE(apply(route_yaml("HTTPRoute", "slow", "s.gateway.test", rules)));
  EXPECT_EQ(outcome_of(ask("s.gateway.test", "/" + std::string(4000, 'a'))), "500");
}

class SlowRequests : public RealHaproxy {
 protected:
  // An overloaded machine may give HAProxy less than its share, so the tests forgive no debt. A
  // fast machine may need less than 5 ms. Each thread keeps its own accounts, so they use one.
  void change_script(const std::string& start = "") {
    std::string script(haproxy::request_time_lua());
    for (const auto& [from, to] : {routing::Field{"0.25", "0"}, {"0.005", "0.001"}})
      script.replace(script.find(from), from.size(), to);
    std::ofstream(setup_.data_dir + "/time.lua") << start << script;
    chmod((setup_.data_dir + "/time.lua").c_str(), 0644);
    wrap_program("exec $0 -db -f <(sed 's/nbthread .*/nbthread 1/; s|time.lua|" + setup_.data_dir +
                 "/&|' haproxy.cfg)");
  }

  // Takes about 20 ms for path('a', 3900).
  static std::string slow_route(const std::string& hosts) {
    std::string group = "a";
    for (int i = 0; i < 2000; ++i) group += "\\B";
    return route_yaml("HTTPRoute", "slow", hosts,
                      {{path_expression("/(?:" + group + ")*a"), "missing"}});
  }

  // HAProxy caches the result for each path.
  std::string path(char letter, size_t size) {
    return "/" + std::string(size, letter) + std::to_string(++sent_);
  }

  // Afterwards, requests come from an address that has not taken part.
  bool flood_is_refused(uint32_t addresses, size_t path_size, const std::string& query = "") {
    std::string outcome;
    for (int i = 0; i < 20'000 && outcome != "503"; ++i) {
      client_ = INADDR_LOOPBACK + 1 + sent_ % addresses;
      outcome = outcome_of(ask("s.gateway.test", path('a', path_size) + query));
    }
    client_ = INADDR_LOOPBACK;
    return outcome == "503";
  }

  const std::string fast_ingress = ingress_yaml("other/fast", "fast.test", {{"/[a-z]+", "four"}},
                                                "use-regex: 'true'", "ImplementationSpecific");
  uint32_t sent_ = 0;
};

TEST_F(SlowRequests, close_only_the_rules_of_their_namespace_and_only_for_similar_requests) {
  change_script();
  ASSERT_NO_FATAL_FAILURE(apply(slow_route("s.gateway.test") + "---\n" + fast_ingress));
  ASSERT_TRUE(flood_is_refused(1, 3900));
  check("s.gateway.test", path('b', 3900));
  ASSERT_TRUE(flood_is_refused(50'000, 3900));
  EXPECT_EQ(outcome_of(ask("s.gateway.test", path('b', 3900))), "503");
  check("s.gateway.test", path('b', 1500));
  check("fast.test", path('a', 3900));
  EXPECT_TRUE(flood_is_refused(50'000, 1500)) << "shorter requests are slow, too";
}

TEST_F(SlowRequests, with_long_queries_do_not_close_a_host) {
  change_script();
  ASSERT_NO_FATAL_FAILURE(apply(route_yaml("HTTPRoute", "query", "s.gateway.test",
                                           {{"queryParams: [{name: q, value: a}]", "one"}})));
  std::string pairs;
  for (int i = 0; i < 15'000; ++i) pairs += "&%";
  // HAProxy keeps the parameters of the last query.
  for (std::string outcome; outcome != "503" && sent_ < 20'000;) {
    client_ = INADDR_LOOPBACK + ++sent_;
    outcome = outcome_of(ask("s.gateway.test", fmt::format("/?{}{}", sent_, pairs)));
  }
  ASSERT_LT(sent_, 20'000u);
  check("s.gateway.test", "/?&&=x&q=a", {"cookie", std::string(4000, 'c')});
}

TEST_F(SlowRequests, for_a_shared_host_do_not_close_a_private_one_that_uses_its_lines) {
  change_script();
  std::string guest = slow_route("s.gateway.test");
  guest.replace(guest.find("name: main"), 0, "namespace: default, ");
  guest.replace(guest.find("name: slow"), 0, "namespace: other, ");
  const std::vector<routing::Field> rules{{"method: GET", "one"}};
  ASSERT_NO_FATAL_FAILURE(apply(
      "kind: Gateway\nmetadata: {name: main}\nspec: {gatewayClassName: shoal, listeners: [{name: "
      "http, protocol: HTTP, port: 80, hostname: '*.gateway.test', allowedRoutes: {namespaces: "
      "{from: All}}}]}\n---\n" +
      guest + "---\n" + route_yaml("HTTPRoute", "own", "s.gateway.test", rules)));
  ASSERT_NO_FATAL_FAILURE(
      apply(route_yaml("HTTPRoute", "own", "s.gateway.test, p.gateway.test", rules)));
  ASSERT_EQ(reloads(), 1u);
  ASSERT_TRUE(flood_is_refused(50'000, 3900));
  check("p.gateway.test", path('a', 3900));
}

TEST_F(SlowRequests, do_not_include_the_time_of_other_threads) {
  change_script(
      "local clock, others = os.clock, 0\n"
      "function os.clock() others = others + 1 return clock() + others end\n");
  ASSERT_NO_FATAL_FAILURE(apply(fast_ingress));
  for (int i = 0; i < 100; ++i) check("fast.test", path('a', 1));
}

TEST_F(RealHaproxy, survives_an_expression_that_backtracks_without_a_quantifier) {
  std::string choices = "/[]|[:digit:]|]";
  for (int i = 0; i < 50; ++i) choices += fmt::format("([a{}]|.)", i);
  ASSERT_NO_FATAL_FAILURE(apply(
      route_yaml("HTTPRoute", "slow", "s.gateway.test", {{path_expression(choices), "one"}})));
  EXPECT_EQ(outcome_of(ask("s.gateway.test", "/1" + std::string(60, 'a'))), "500");
  for (const char* start : {"/|", "/]", "/(", "/!"})  // the class stays as it is
    check("s.gateway.test", start + std::string(50, 'a'));
}

TEST_F(RealHaproxy, counts_each_round_of_a_repeated_group_as_a_step) {
  std::string group = "a";
  for (int i = 0; i < 2000; ++i) group += "\\B";
  std::vector<routing::Field> rules(100, {path_expression("/(?:" + group + ")*a"), "one"});
  ASSERT_NO_FATAL_FAILURE(apply(route_yaml("HTTPRoute", "slow", "s.gateway.test", rules)));
  check("s.gateway.test", "/aaaa");
  EXPECT_EQ(outcome_of(ask("s.gateway.test", "/" + std::string(3900, 'a'))), "500");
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

TEST_F(RealHaproxy, serves_2000_bytes_with_20_expressions_that_need_a_step_for_each_byte) {
  std::vector<routing::Field> rules;
  for (int i = 0; i < 5; ++i) {
    rules.emplace_back(path_expression(fmt::format("/v[0-9]+/(.*)/edit{}", i)), "one");
    rules.emplace_back(path_expression(fmt::format("/[^/]+/.*\\.(js|css){}", i)), "two");
    rules.emplace_back(path_expression(fmt::format(".*/[0-9]+{}", i)), "three");
    rules.emplace_back(fmt::format("headers: [{{name: cookie, type: RegularExpression, "
                                   "value: '.*session{}=[a-z0-9]+.*'}}]",
                                   i),
                       "one");
  }
  ASSERT_NO_FATAL_FAILURE(apply(route_yaml("HTTPRoute", "many", "m.gateway.test", rules)));
  for (const size_t size : {300, 1100, 1990}) {
    const std::string filler(size, 'x');
    for (const char* form : {"/v1/{}/edit4", "/v1/edit0/{}", "/v1/{}.css4", "/v1/{}/14", "/v1/{}"})
      check("m.gateway.test", fmt::format(fmt::runtime(form), filler));
    for (const char* form : {"session4=a; {}", "{}session4=a", "session0=;{}"})
      check("m.gateway.test", "/", {"cookie", fmt::format(fmt::runtime(form), filler)});
  }
}

TEST_F(RealHaproxy, closes_only_the_literal_start_of_an_expression_that_is_too_costly) {
  std::string costly = "(a+";
  for (int i = 0; i < 1300; ++i) costly += "|a+";
  costly += ")";
  const auto outcome = [&](const char* host, const char* path) {
    return outcome_of(ask(host, path));
  };
  ASSERT_NO_FATAL_FAILURE(
      apply(route_yaml("HTTPRoute", "big", "c.gateway.test",
                       {{path_expression("/v" + costly), "two"}, {"", "one"}}) +
            "---\n" +
            ingress_yaml("default/big", "c.test", {{"/v/" + costly, "two"}, {"/", "one"}},
                         "use-regex: 'true'", "ImplementationSpecific")));
  ASSERT_EQ(proxy_->closed_objects().size(), 2u);
  for (const auto& object : proxy_->closed_objects())
    EXPECT_EQ(object.cause, haproxy::ClosedObject::Cause::request_work);
  EXPECT_EQ(outcome("c.gateway.test", "/va"), "503");
  EXPECT_EQ(outcome("c.gateway.test", "/Va"), "default/one GET /Va");
  EXPECT_EQ(outcome("c.test", "/V/a"), "503");
  EXPECT_EQ(outcome("c.test", "/va"), "default/one GET /va");
}

TEST_F(RealHaproxy, renders_the_access_rules_of_an_ingress_only_once) {
  std::string rules = "{host: big.test}";
  for (int i = 0; i < 5000; ++i) rules += ", {host: big.test}";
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
        haproxy::render_config(*table, view, {setup_.addresses}, wanted_.services, {}, false);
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

TEST_F(RealHaproxy, removes_many_challenges_without_a_reload) {
  const auto answers = [&](const std::string& host) {
    return ask(host, "/.well-known/acme-challenge/a").ends_with("\r\n\r\na.thumb");
  };
  for (const std::string kept : {"first.test", "second.test"}) {
    for (int i = 0; i < 200; ++i) wanted_.challenges += "h" + std::to_string(i) + ".test thumb\n";
    ASSERT_NO_FATAL_FAILURE(update());
    EXPECT_TRUE(answers("h7.test"));
    wanted_.challenges = kept + " thumb\n";
    ASSERT_NO_FATAL_FAILURE(update());
    EXPECT_FALSE(answers("h7.test"));
    EXPECT_TRUE(answers(kept));
  }
  EXPECT_FALSE(answers("first.test"));
  EXPECT_EQ(reloads(), 1u);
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
  const std::vector<routing::Field> tested{
      {"path: {value: /a/b}, method: PUT", "one"},
      {"path: {value: /a}, headers: [{name: team, value: red}]", "two"},
      {"path: {value: /}, method: PUT", "three"}};
  // Routes with tests may lose and regain rules and hosts.
  for (const char* name : {"general", "specific"})
    stage_.run(fmt::format("drop httproute default/{}", name));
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
      std::ranges::copy_if(tested, std::back_inserter(rules),
                           [&](auto&) { return random.below(3); });
      if (!rules.empty()) yaml = route_yaml("HTTPRoute", "tested", pick(route_hosts), rules);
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

TEST_F(RealHaproxy, leaves_room_for_others_beside_a_backend_that_hangs) {
  setup_.open_files_max = 64;  // 32 requests, of which a namespace gets 24
  const Fd hanging(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  wanted_.services["other/four"][0].endpoints = {listen_on(hanging)};
  ASSERT_NO_FATAL_FAILURE(update());
  std::vector<Fd> held;
  for (int i = 0; i < 24; ++i) {
    held.push_back(send_request("other.test", "/"));
    held.emplace_back(accept4(hanging.get(), nullptr, nullptr, SOCK_CLOEXEC));
  }
  EXPECT_EQ(outcome_of(ask("other.test", "/")), "503");
  EXPECT_EQ(outcome_of(ask("a.ingress.test", "/a")), "default/one GET /a");
}

TEST_F(RealHaproxy, limits_the_password_hashes_of_a_namespace_but_not_its_known_users) {
  ASSERT_EQ(stage_.run("given\n" + read_file("testdata/passwords.yaml")), "");
  ASSERT_NO_FATAL_FAILURE(update());
  const auto log_in = [&](const std::string& host, const std::string& credentials) {
    return outcome_of(ask(host, "/", "authorization: Basic " + credentials + "\r\n"));
  };
  const std::string right = "YTpi", wrong = "YTpj";  // a:b and a:c
  EXPECT_EQ(log_in("near.test", wrong), "default/one GET /") << "its address is allowed";
  for (int i = 0; i < 2; ++i) EXPECT_EQ(log_in("locked.test", wrong), "401");
  EXPECT_EQ(log_in("locked.test", right), "default/one GET /");
  std::set<std::string> outcomes;
  for (int round = 0; round < 20 && !outcomes.contains("503"); ++round) {
    std::vector<Fd> guesses;
    for (int i = 0; i < 50; ++i, ++client_)  // new addresses have no limit of their own yet
      guesses.push_back(send_request("locked.test", "/", "authorization: Basic " + wrong + "\r\n"));
    for (const auto& link : guesses) outcomes.insert(outcome_of(receive_until(link, "")));
  }
  EXPECT_EQ(outcomes, (std::set<std::string>{"401", "503"}));
  EXPECT_EQ(log_in("locked.test", right), "default/one GET /");
}

TEST_F(RealHaproxy, lets_a_new_client_log_in_while_others_guess_passwords) {
  ASSERT_EQ(stage_.run("given\n" + read_file("testdata/passwords.yaml")), "");
  ASSERT_NO_FATAL_FAILURE(update());
  const auto log_in = [&](uint32_t client, const std::string& credentials) {
    client_ = INADDR_LOOPBACK + client;
    return outcome_of(ask("locked.test", "/", "authorization: Basic " + credentials + "\r\n"));
  };
  for (uint32_t guess = 0; guess < 200; ++guess)
    EXPECT_NE(log_in(1 + guess % 20, "YTpj"), "default/one GET /");
  EXPECT_EQ(log_in(99, "YTpi"), "default/one GET /");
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
  EXPECT_EQ(IngressMeasures(registry_).requests.with({"a", "b", "200"}).value(), 7u);
}

}  // namespace
}  // namespace shoal::network
