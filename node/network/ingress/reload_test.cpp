// Checks which changes reload HAProxy, and which routes it serves if a reload fails.

#include "node/network/ingress/haproxy_fixture.hpp"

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

TEST_F(RealHaproxy, removes_and_closes_routes_although_no_new_process_starts) {
  wrap_program("exec $0 \"$@\"");
  ASSERT_NO_FATAL_FAILURE(apply(ingress_yaml("default/new", "new.test", {{"/", "one"}})));
  std::ofstream(setup_.program) << "#!/bin/sh\nexit 1\n";
  stage_.run("drop ingress default/new");
  stage_.run("given\n" +
             ingress_yaml("other/guarded", "other.test", {{"/admin", "four"}},
                          "whitelist-source-range: 10.0.0.1") +
             "---\n" +
             route_yaml("HTTPRoute", "tested", "b.gateway.test",
                        {{"path: {value: /a}, method: GET", "one"}}));
  const auto view = stage_.world().model().view();
  wanted_.table = routing::Table::of(view);
  proxy_->routes_changed();
  for (int i = 0; i < 6000 && proxy_->update(view, wanted_).ok(); ++i)
    std::this_thread::sleep_for(10ms);
  EXPECT_EQ(outcome_of(ask("new.test", "/")), "404");
  EXPECT_EQ(outcome_of(ask("other.test", "/admin")), "503");
  EXPECT_EQ(outcome_of(ask("b.gateway.test", "/a/b")), "503");
  check("other.test", "/");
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
  EXPECT_EQ(IngressMetrics(registry_).closed_namespaces.value(), 1);
  ASSERT_EQ(proxy_->closed_objects().size(), 1u);
  const auto& closed = *proxy_->closed_objects().begin();
  EXPECT_TRUE(closed.is_refused);
  EXPECT_TRUE(closed.namespace_ == "other" && closed.name == "web");
  ASSERT_NO_FATAL_FAILURE(apply(ingress_yaml("default/new", "new.test", {{"/", "one"}})));
  EXPECT_EQ(outcome_of(ask("other.test", "/a")), "503");
  EXPECT_EQ(reloads(), 1u);
  stage_.run("drop ingress other/web");
  ASSERT_NO_FATAL_FAILURE(apply(ingress_yaml("other/mended", "other.test", {{"/", "four"}})));
  check("other.test", "/a");
}

// Runs no process. It accepts all commands.
struct FakeHaproxy : Child {
  Status write_file(const std::string&, std::string_view) override { return {}; }
  void remove_files(const std::function<bool(const std::string&)>&) override {}
  std::string serving_version() override { return version; }
  std::vector<Status> open_sockets() override { return {Status()}; }
  Status start(const std::vector<std::string>&, const std::string& next) override {
    if (is_slow) return {Code::timeout, "it was not ready in time"};
    version = next;
    return {};
  }
  Status check(const std::vector<std::string>&, Duration) override {
    ++checks;
    return {};
  }
  Result<std::string> ask(std::string_view request, Duration) const override {
    if (unanswered && request.starts_with(*unanswered)) return std::string();
    const bool is_about_tls = request.find(" ssl ") != request.npos;
    return std::string(is_about_tls ? "New empty certificate, Transaction, Success!\n\n" : "\n");
  }
  void kill() override {}
  uid_t user_id() const override { return 0; }

  std::string version;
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

TEST_F(RealHaproxy, keeps_the_interval_between_reloads_but_not_for_plain_changes) {
  setup_.reload_interval = 1h;
  proxy_ = std::make_unique<Haproxy>(setup_, std::make_unique<FakeHaproxy>());
  ASSERT_NO_FATAL_FAILURE(update());
  ASSERT_NO_FATAL_FAILURE(apply(ingress_yaml("default/new", "new.test", {{"/", "one"}})));
  stage_.run("given\n" + ingress_yaml("default/new", "new.test", {{"/", "one"}}, "limit-rps: '1'"));
  const auto view = stage_.world().model().view();
  wanted_.table = routing::Table::of(view);
  proxy_->routes_changed();
  for (int i = 0; i < 20; ++i, std::this_thread::sleep_for(10ms))
    ASSERT_TRUE(proxy_->update(view, wanted_).ok());
  EXPECT_TRUE(proxy_->waits());
  EXPECT_EQ(reloads(), 1u);
}

class EmptyAnswer : public RealHaproxy {
 protected:
  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(RealHaproxy::SetUp());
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

TEST_F(EmptyAnswer, to_a_certificate_causes_a_reload) {
  wanted_.certificates["a.pem"] = {"default", " one.test", "first"};
  update();
  EXPECT_EQ(reloads(), 2u);
  fake_->unanswered = "commit ssl cert";
  wanted_.certificates["a.pem"].pem = "second";
  update();
  EXPECT_EQ(reloads(), 3u);
}

}  // namespace
}  // namespace shoal::network
