// Checks which changes reload HAProxy, and which routes it serves while a reload waits for a quota.

#include "actors/net/tls/authority.hpp"
#include "actors/net/tls/foreign_certificates.hpp"
#include "node/ingress/haproxy_fixture.hpp"

namespace shoal::network {
namespace {

TEST_F(RealHaproxy, makes_a_hundred_plain_changes_with_few_reloads_beside_a_websocket) {
  wanted_.services["other/four"][0].endpoints = {listen_on(websocket_backend_)};
  ASSERT_NO_FATAL_FAILURE(update());
  websocket_ = open_websocket(websocket_backend_);
  std::jthread steady_client([&](const std::stop_token& stop) {
    for (; !stop.stop_requested(); std::this_thread::sleep_for(1ms)) {
      const std::string answer = ask("a.ingress.test", "/a/b");
      if (answer.ends_with("The routes have changed")) continue;  // the machine is overloaded
      ASSERT_EQ(outcome_of(answer), "default/three GET /a/b");
    }
  });
  // Each Ingress is created, gets another path and another Service, and is mostly deleted later.
  for (int step = 0; step < 100 && !HasFailure(); ++step) {
    const int number = step % 3 == 2 ? step / 3 - 3 : step / 3;
    const std::string id = fmt::format("busy/i{}", number), host = fmt::format("i{}.test", number);
    const std::string service = fmt::format("s{}", step);
    wanted_.services["busy/" + service] = {
        {.number = 80, .endpoints = {servers_.emplace_back("busy/" + service).address}}};
    ASSERT_NO_FATAL_FAILURE(
        step % 3 == 2 ? drop("ingress " + id)
                      : apply(ingress_yaml(id, host, {{step % 3 ? "/b" : "/a", service}})));
    for (const char* path : {"/a", "/b"}) check(host, path);
    ASSERT_TRUE(proxy_->delayed_objects().empty());
  }
  EXPECT_EQ(reloads(), 3u) << "the start, and two for more spare backends";
  send_text(websocket_.first, "ping");
  EXPECT_EQ(receive_until(websocket_.second, "ping"), "ping");
}

TEST_F(RealHaproxy, replaces_maps_that_are_larger_than_a_request) {
  ASSERT_NO_FATAL_FAILURE(update());
  const auto path_of = [](int round, int i) { return fmt::format("/{}/{:0>100}", round, i); };
  for (int round = 0; round < 3; ++round) {
    std::vector<routing::Field> paths;
    for (int i = 0; i < 1000; ++i) paths.emplace_back(path_of(round, i), "one");
    ASSERT_NO_FATAL_FAILURE(apply(ingress_yaml("default/big", "big.test", paths)));
    for (int each = 0; each <= round; ++each)
      for (int i = 0; i < 1000; i += 111) check("big.test", path_of(each, i));
  }
  EXPECT_EQ(reloads(), 1u);
}

TEST_F(RealHaproxy, reloads_after_a_command_has_failed) {
  wrap_program("exec $0 -db -f <(sed 's/targets-1.map/targets-0.map/' haproxy.cfg)");
  ASSERT_NO_FATAL_FAILURE(update());
  ASSERT_NO_FATAL_FAILURE(apply(ingress_yaml("default/new", "new.test", {{"/", "one"}})));
  EXPECT_EQ(reloads(), 2u);
  check("new.test", "/");
}

TEST_F(RealHaproxy, removes_a_route_although_no_new_process_starts) {
  wrap_program("exec $0 \"$@\"");
  ASSERT_NO_FATAL_FAILURE(apply(ingress_yaml("default/new", "new.test", {{"/", "one"}})));
  std::ofstream(setup_.program) << "#!/bin/sh\nexit 1\n";
  stage_.run("drop ingress default/new");
  const auto view = stage_.world().model().view();
  wanted_.table = routing::Table::of(view);
  proxy_->routes_changed();
  for (int i = 0; i < 6000 && proxy_->update(view, wanted_).ok(); ++i)
    std::this_thread::sleep_for(10ms);
  EXPECT_EQ(outcome_of(ask("new.test", "/")), "404");
}

TEST_F(RealHaproxy, reloads_after_an_upgrade_of_the_program) {
  wrap_program("exec $0 \"$@\"");
  ASSERT_NO_FATAL_FAILURE(update());
  std::ofstream(setup_.program, std::ios::app) << "# newer\n";
  ASSERT_NO_FATAL_FAILURE(update());
  EXPECT_EQ(reloads(), 2u);
}

TEST_F(RealHaproxy, closes_only_the_namespace_that_it_refuses) {
  wrap_program("! grep -q other/web targets-0.map && exec $0 \"$@\"");
  ASSERT_NO_FATAL_FAILURE(update());
  EXPECT_EQ(outcome_of(ask("other.test", "/a")), "503");
  EXPECT_EQ(outcome_of(ask("a.ingress.test", "/a")), "default/one GET /a");
  EXPECT_EQ(IngressMeasures(registry_).closed_namespaces.value(), 1);
  ASSERT_EQ(proxy_->closed_objects().size(), 1u);
  const auto& closed = *proxy_->closed_objects().begin();
  EXPECT_EQ(closed.cause, haproxy::ClosedObject::Cause::refused);
  EXPECT_TRUE(closed.namespace_ == "other" && closed.name == "web");
  ASSERT_NO_FATAL_FAILURE(apply(ingress_yaml("default/new", "new.test", {{"/", "one"}})));
  EXPECT_EQ(outcome_of(ask("other.test", "/a")), "503");
  EXPECT_EQ(reloads(), 1u);
  stage_.run("drop ingress other/web");
  ASSERT_NO_FATAL_FAILURE(apply(ingress_yaml("other/mended", "other.test", {{"/", "four"}})));
  check("other.test", "/a");
}

TEST_F(RealHaproxy, makes_plain_changes_and_closes_restricted_paths_while_a_reload_waits) {
  const auto guarded = [](const std::vector<routing::Field>& paths, const std::string& range) {
    return ingress_yaml("default/guarded", "busy.test", paths, "whitelist-source-range: " + range);
  };
  const auto outcome = [&](const std::string& path) { return outcome_of(ask("busy.test", path)); };
  ASSERT_NO_FATAL_FAILURE(use_up_reloads(guarded({{"/a", "one"}, {"/b", "one"}}, "127.0.0.1")));
  ASSERT_NO_FATAL_FAILURE(apply(guarded({{"/a", "two"}}, "127.0.0.1")));
  ASSERT_EQ(IngressMeasures(registry_).delayed_namespaces.value(), 1);
  const auto waiting = *proxy_->delayed_objects().begin();
  EXPECT_EQ(waiting.kind + " " + waiting.namespace_ + "/" + waiting.name,
            "Ingress default/guarded");
  EXPECT_EQ(outcome("/a"), "default/one GET /a") << "it keeps its previous version";
  EXPECT_EQ(outcome("/b"), "404");

  ASSERT_NO_FATAL_FAILURE(apply(ingress_yaml("default/public", "busy.test", {{"/", "three"}})));
  ASSERT_NO_FATAL_FAILURE(apply(guarded({{"/a", "two"}, {"/c", "two"}}, "10.0.0.1")));
  EXPECT_EQ(outcome("/b"), "default/three GET /b");
  for (const char* path : {"/a", "/c"})
    EXPECT_NE(ask("busy.test", path).find("must wait for a reload"), std::string::npos) << path;
  const auto& refused = IngressMeasures(registry_).requests.with({"default", "guarded", "503"});
  for (int i = 0; i < 6000 && refused.value() < 2; ++i) std::this_thread::sleep_for(10ms);
  EXPECT_EQ(refused.value(), 2u) << "the answers count for the object that waits";
  EXPECT_EQ(reloads(), 2u);

  ASSERT_NO_FATAL_FAILURE(
      apply(ingress_yaml("other/new", "new.test", {{"/", "four"}}, "limit-rps: '1'")));
  EXPECT_EQ(outcome("/c"), "403") << "the reload of another namespace includes all changes";
  EXPECT_EQ(IngressMeasures(registry_).delayed_namespaces.value(), 0);
  EXPECT_TRUE(proxy_->delayed_objects().empty());
}

TEST_F(RealHaproxy, charges_a_namespace_for_a_certificate_that_it_rejects) {
  const Address https = listen_on(Fd(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)));
  setup_.addresses[{.secure = true}] = https;
  ASSERT_NO_FATAL_FAILURE(
      use_up_reloads(ingress_yaml("default/new", "new.test", {{"/", "one"}}, "limit-rps: '1'")));
  const WallTime now = system_clock().wall();
  const auto authority = tls::Authority::create("test", now);
  const auto one = authority->issue_server("one", {.dns = {"one.test"}}, now, 1h),
             two = authority->issue_server("two", {.dns = {"two.test"}}, now, 1h);
  const auto completes_handshake = [&](const std::string& host) {
    return system(fmt::format("curl -sko /dev/null --noproxy '*' --resolve {0}:{1}:127.0.0.1 "
                              "https://{0}:{1}/",
                              host, https.port)
                      .c_str()) == 0;
  };
  wanted_.certificates["a.pem"] = {"default", " one.test", one->certificate_pem + two->key_pem};
  wanted_.certificates["b.pem"] = {"other", " two.test", two->certificate_pem + two->key_pem};
  ASSERT_NO_FATAL_FAILURE(update());
  EXPECT_EQ(reloads(), 2u);
  EXPECT_FALSE(completes_handshake("one.test"));
  EXPECT_TRUE(completes_handshake("two.test"));

  wanted_.certificates["a.pem"] = {"heir", " one.test", one->certificate_pem + one->key_pem};
  ASSERT_NO_FATAL_FAILURE(update());
  EXPECT_EQ(reloads(), 3u) << "the next owner of the host has a quota of its own";
  EXPECT_TRUE(completes_handshake("one.test"));
}

TEST_F(RealHaproxy, changes_many_certificates_of_a_namespace_in_steps_and_without_a_reload) {
  setup_.addresses[{.secure = true}] =
      listen_on(Fd(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)));
  ASSERT_NO_FATAL_FAILURE(update());
  const WallTime now = system_clock().wall();
  const auto pair = tls::Authority::create("test", now)->issue_server("a", {.dns = {"a"}}, now, 1h);
  for (int i = 0; i < 110; ++i)
    wanted_.certificates[fmt::format("{}.pem", i)] = {
        "default", fmt::format(" h{}.test", i), pair->certificate_pem + pair->key_pem, "default"};
  proxy_->routes_changed();
  int steps = 0;
  for (; proxy_->waits(); ++steps, std::this_thread::sleep_for(10ms))
    ASSERT_EQ(proxy_->update(stage_.world().model().view(), wanted_).message(), "");
  EXPECT_GE(steps, 6);
  EXPECT_EQ(reloads(), 1u);
  const auto command = fmt::format(
      "curl -sko /dev/null --noproxy '*' --resolve h99.test:{0}:127.0.0.1 https://h99.test:{0}/",
      setup_.addresses[{.secure = true}].port);
  EXPECT_EQ(system(command.c_str()), 0);
}

TEST_F(RealHaproxy, refuses_a_costly_key_exchange) {
  const auto address = listen_on(Fd(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)));
  setup_.addresses[{.secure = true}] = address;
  const auto pair = tls::foreign_certificate(tls::named_curve_key);
  wanted_.certificates["a.pem"] = {"default", " a", pair.certificate_pem + pair.key_pem};
  ASSERT_NO_FATAL_FAILURE(update());
  EXPECT_EQ(tls::chosen_group(address.port, "1_2", "P-384:P-256:X25519"), "X25519");
  EXPECT_EQ(tls::chosen_group(address.port, "1_3", "ffdhe8192"), "");
}

TEST_F(RealHaproxy, lets_no_request_bypass_a_match_that_waits_for_a_reload) {
  const auto route = [](const std::string& name, const std::vector<routing::Field>& rules) {
    return route_yaml("HTTPRoute", name, "w.gateway.test", rules);
  };
  const auto for_team = [](const std::string& path, const std::string& team) {
    return "path: {value: " + path + "}, headers: [{name: team, value: " + team + "}]";
  };
  const auto outcome = [&](const std::string& path) {
    return outcome_of(ask("w.gateway.test", path, "team: red\r\n"));
  };
  ASSERT_NO_FATAL_FAILURE(
      use_up_reloads(route("main", {{for_team("/x", "red"), "two"}, {"", "one"}})));
  ASSERT_NO_FATAL_FAILURE(apply(route("main", {{for_team("/x", "red"), "three"}, {"", "one"}})));
  EXPECT_EQ(outcome("/x"), "default/two GET /x") << "it keeps its previous version";
  ASSERT_NO_FATAL_FAILURE(apply(route("canary", {{for_team("/", "red"), "three"}})));
  EXPECT_EQ(outcome("/y"), "default/one GET /y") << "an addition closes nothing";

  const routing::Field new_path{"path: {value: /new}", "three"};
  ASSERT_NO_FATAL_FAILURE(apply(route("pair", {{for_team("/new", "red"), "missing"}, new_path})));
  ASSERT_NO_FATAL_FAILURE(apply(route("main", {{for_team("/x", "blue"), "two"}, {"", "one"}})));
  for (int repeated = 0; repeated < 2; ++repeated, update()) {
    EXPECT_EQ(outcome("/new"), "503");
    EXPECT_EQ(outcome("/x"), "503");
    EXPECT_EQ(outcome("/y"), "default/one GET /y");
  }
  EXPECT_EQ(reloads(), 2u);
}

// Runs no process. It rejects the certificate "broken", and accepts all other commands.
struct FakeHaproxy : node::Child {
  Status write_file(const std::string&, std::string_view) override { return {}; }
  void remove_files(const std::function<bool(const std::string&)>&) override {}
  std::string serving_version() override { return version; }
  std::set<uint64_t> draining() const override { return replaced; }
  Status start(const std::vector<std::string>&, const std::string& next) override {
    if (is_slow) return {Code::timeout, "it was not ready in time"};
    if (!std::exchange(version, next).empty()) replaced.insert(replaced.size());
    return {};
  }
  Status check(const std::vector<std::string>&, Duration) override {
    ++checks;
    return {};
  }
  Result<std::string> ask(std::string_view request, Duration) const override {
    if (unanswered && request.starts_with(*unanswered)) return std::string();
    if (request.find("broken") != request.npos) return std::string("Can't update it\n\n");
    const bool is_about_tls = request.find(" ssl ") != request.npos;
    return std::string(is_about_tls ? "New empty certificate, Transaction, Success!\n\n" : "\n");
  }
  void kill() override {}
  uid_t user_id() const override { return 0; }

  std::string version;
  std::set<uint64_t> replaced;
  std::optional<std::string> unanswered;  // requests that begin with this get an empty answer
  bool is_slow = false;
  int checks = 0;
};

TEST_F(RealHaproxy, suspects_no_namespace_if_a_start_times_out) {
  auto child = std::make_unique<FakeHaproxy>();
  FakeHaproxy& fake = *child;
  fake.is_slow = true;
  proxy_ = std::make_unique<Haproxy>(setup_, std::move(child));
  const auto view = stage_.world().model().view();
  wanted_.table = routing::Table::of(view);
  EXPECT_EQ(proxy_->update(view, wanted_).code(), Code::timeout);
  EXPECT_EQ(fake.checks, 0) << "each would delay the changes of endpoints";
  fake.is_slow = false;
  ASSERT_NO_FATAL_FAILURE(update());
  EXPECT_EQ(reloads(), 1u);
  EXPECT_TRUE(proxy_->closed_objects().empty());
}

// The namespace "default" has used up its quota, so only a failed command causes a reload.
class EmptyAnswer : public RealHaproxy {
 protected:
  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(RealHaproxy::SetUp());
    setup_.draining_of_namespace_max = 1;
    auto child = std::make_unique<FakeHaproxy>();
    fake_ = child.get();
    proxy_ = std::make_unique<Haproxy>(setup_, std::move(child));
    update();
    apply(ingress_yaml("default/limited", "limited.test", {{"/", "one"}}, "limit-rps: '1'"));
    ASSERT_EQ(reloads(), 2u);
  }

  FakeHaproxy* fake_ = nullptr;
};

TEST_F(EmptyAnswer, to_a_change_of_routes_or_endpoints_causes_a_reload) {
  const auto change_route_and_endpoint = [&](uint16_t port) {
    apply(ingress_yaml("default/new", "new.test", {{fmt::format("/{}", port), "one"}}));
    wanted_.services["other/four"][0].endpoints = {{INADDR_LOOPBACK, port}};
    proxy_->service_changed("other/four", true);
    update();
  };
  change_route_and_endpoint(1);
  EXPECT_EQ(reloads(), 2u);
  fake_->unanswered = "";
  change_route_and_endpoint(2);
  EXPECT_EQ(reloads(), 4u);
}

TEST_F(EmptyAnswer, to_a_certificate_causes_a_reload_within_the_quota_of_its_namespace) {
  wanted_.certificates["a.pem"] = {"default", " one.test", "first"};
  update();
  EXPECT_EQ(reloads(), 2u);
  fake_->unanswered = "commit ssl cert";
  wanted_.certificates["a.pem"].pem = "second";
  update();
  EXPECT_EQ(reloads(), 2u);
  wanted_.certificates["b.pem"] = {"other", " two.test", "third"};
  update();
  EXPECT_EQ(reloads(), 3u);
}

// An open transaction would make HAProxy reject the certificates of other namespaces.
TEST_F(EmptyAnswer, to_the_abort_of_a_transaction_causes_a_reload) {
  fake_->unanswered = "abort ssl cert";
  wanted_.certificates["a.pem"] = {"default", " one.test", "broken"};
  update();
  EXPECT_EQ(reloads(), 3u);
}

}  // namespace
}  // namespace shoal::network
