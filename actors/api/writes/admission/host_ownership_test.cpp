// Limits, warnings and races. The stories of the Ingress controller test single updates.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "actors/api/rest/testing.hpp"

namespace shoal::api {
namespace {

// The Gateway default/main has the listener "a" without a host name. The namespace victim owns
// v.test.
class HostRaces : public ::testing::Test {
 protected:
  using Transactions = std::vector<log::Transaction>;
  static constexpr const char* ingresses = "/apis/networking.k8s.io/v1/namespaces/{}/ingresses{}";

  void SetUp() override {
    define("GatewayClass", "gatewayclasses", "Cluster");
    define("Gateway", "gateways", "Namespaced");
    define("HTTPRoute", "httproutes", "Namespaced");
    write(call("POST", "/api/v1/nodes",
               R"({"metadata":{"name":"n1","labels":{"shoal.dev/ingress":"true"}}})"));
    for (const std::string name : {"victim", "guest"})
      write(call("POST", "/api/v1/namespaces", R"({"metadata":{"name":")" + name + "\"}}"));
    create("gatewayclasses", "GatewayClass", R"({"controllerName":"shoal.dev/gateway"})");
    create("namespaces/default/gateways", "Gateway", R"({"gatewayClassName":"shoal"})");
    write(listen("a"));
    for (const std::string namespace_ : {"default", "guest"}) {
      create("namespaces/" + namespace_ + "/httproutes", "HTTPRoute", "{}");
      write(route(namespace_, "old.test"));
    }
    write(publish("victim", "v.test"));
  }

  Call call(const std::string& method, const std::string& path, const std::string& body) const {
    Call made = testing::call(method, path, body);
    made.kind = log_.view().find_kind(made.target.group, made.target.version, made.target.plural);
    for (const auto& part : made.kind->subresources)
      if (part.name == made.target.subresource) made.subresource = &part;
    return made;
  }
  void write(Call request) {
    const Answer answer = log_.write(std::move(request));
    EXPECT_LT(answer.status, 300) << answer.body;
  }
  void define(const std::string& kind, const std::string& plural, const std::string& scope) {
    const std::string path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    const std::string name = plural + ".gateway.networking.k8s.io";
    const auto names = fmt::format(R"({{"plural":"{}","kind":"{}"}})", plural, kind);
    write(
        call("POST", path,
             R"({"metadata":{"annotations":{"api-approved.kubernetes.io":"unapproved"},"name":")" +
                 name + R"("},"spec":{"scope":")" + scope + R"(","names":)" + names +
                 R"(,"group":"gateway.networking.k8s.io","versions":[{"name":"v1",
                   "served":true,"storage":true,"schema":{"openAPIV3Schema":{"type":"object",
                   "x-kubernetes-preserve-unknown-fields":true}}}]}})"));
    write(call("PATCH", path + "/" + name + "/status",
               R"({"status":{"conditions":[{"type":"Established","status":"True"}],
               "acceptedNames":)" +
                   names + "}}"));
  }
  void create(const std::string& path, const std::string& kind, const std::string& spec) {
    write(call("POST", gateway_api_ + path,
               fmt::format(R"({{"apiVersion":"gateway.networking.k8s.io/v1","kind":"{}",
                           "metadata":{{"name":"{}"}},"spec":{}}})",
                           kind, kind == "GatewayClass" ? "shoal" : "main", spec)));
  }

  Call publish(const std::string& namespace_, const std::string& host) const {
    return call(
        "POST", fmt::format(ingresses, namespace_, ""),
        R"({"metadata":{"name":")" + host + R"("},"spec":{"rules":[{"host":")" + host + "\"}]}}");
  }
  // Gives the Gateway this listener without a host name, and another one with `host`.
  Call listen(const std::string& name, const std::string& from = "Same",
              const std::string& host = "own.test") const {
    return call("PATCH", gateway_api_ + "namespaces/default/gateways/main",
                fmt::format(R"({{"spec":{{"listeners":[{{"name":"{}","protocol":"HTTP","port":80,
                            "allowedRoutes":{{"namespaces":{{"from":"{}"}}}}}},
                            {{"name":"named","protocol":"HTTP","port":80,"hostname":"{}"}}]}}}})",
                            name, from, host));
  }
  // The route asks for the listener "b".
  Call route(const std::string& namespace_, const std::string& host) const {
    return call("PATCH", gateway_api_ + "namespaces/" + namespace_ + "/httproutes/main",
                R"({"spec":{"parentRefs":[{"namespace":"default","name":"main","sectionName":"b"}],
                "hostnames":[")" +
                    host + "\"]}}");
  }

  // Commits `fast` between the plan and the commit of `slow`, and describes how `slow` ends.
  std::string race(Call slow, Call fast) {
    WriteStep step(std::move(slow));
    step.views_are_current();
    const WriteContext context = log_.context();
    auto decision = step.plan(log_.view(), context);
    write(std::move(fast));
    for (int plans = 1;; ++plans) {
      const auto* refusal = std::get_if<Answer>(&decision);
      const auto answer = refusal ? std::optional(*refusal)
                                  : step.finish(log_.commit_all(std::get<Transactions>(decision)));
      if (answer) return fmt::format("{} after plan {}", answer->status, plans);
      decision = step.plan(log_.view(), context);
    }
  }

  const std::string gateway_api_ = "/apis/gateway.networking.k8s.io/v1/";
  testing::Log log_;
};

using HostAdmission = HostRaces;

TEST_F(HostAdmission, refuses_an_ingress_beyond_its_limits) {
  const auto status_with = [&](int count, const std::string& its_class) {
    std::string rules = "{}";
    for (int i = 1; i < count; ++i) rules += ",{}";
    const auto body = fmt::format(
        R"({{"metadata":{{"generateName":"a"}},"spec":{{"ingressClassName":"{}","rules":[{}]}}}})",
        its_class, rules);
    return log_.write(call("POST", fmt::format(ingresses, "default", ""), body)).status;
  };
  EXPECT_EQ(status_with(1000, "shoal"), 201);
  EXPECT_EQ(status_with(1001, "shoal"), 403);
  EXPECT_EQ(status_with(1001, "other"), 201);
}

TEST_F(HostAdmission, warns_of_a_gateway_without_a_class_or_a_pool) {
  const auto warnings_for = [&](const std::string& spec) {
    const auto path = gateway_api_ + "namespaces/default/gateways/main";
    return log_.write(call("PATCH", path, R"({"spec":)" + spec + "}"), true).warnings;
  };
  EXPECT_TRUE(warnings_for("{}").empty());
  EXPECT_TRUE(warnings_for(R"({"addresses":[{"value":"192.0.2.1"}]})")
                  .at(0)
                  .starts_with("will not work in this cluster: spec.addresses: "));
  EXPECT_EQ(warnings_for(R"({"gatewayClassName":"other"})"),
            std::vector<std::string>{"will not work as written: spec.gatewayClassName: the "
                                     "GatewayClass other does not exist. Set it to shoal."});
}

TEST_F(HostAdmission, warns_of_a_second_gateway_at_the_addresses_of_the_nodes) {
  const auto warnings_for = [&](const std::string& name, const std::string& addresses) {
    const auto body = fmt::format(
        R"({{"apiVersion":"gateway.networking.k8s.io/v1","kind":"Gateway","metadata":
        {{"name":"{}"}},"spec":{{"gatewayClassName":"shoal","addresses":[{}]}}}})",
        name, addresses);
    return log_.write(call("POST", gateway_api_ + "namespaces/guest/gateways", body)).warnings;
  };
  EXPECT_TRUE(log_.write(listen("b")).warnings.empty());
  EXPECT_TRUE(warnings_for("own", R"({"type":"IPAddress"})").empty());
  EXPECT_EQ(warnings_for("shared", "").size(), 1u);
}

TEST_F(HostAdmission, keeps_a_port_of_an_external_ip_in_one_namespace) {
  const auto expose = [&](const std::string& method, const std::string& namespace_,
                          const std::string& name, int port) {
    return call(
        method,
        "/api/v1/namespaces/" + namespace_ + "/services" + (method == "POST" ? "" : "/" + name),
        fmt::format(R"({{"metadata":{{"name":"{}"}},"spec":{{"clusterIP":"None",
                            "externalIPs":["192.0.2.1"],"ports":[{{"port":{}}}]}}}})",
                    name, port));
  };
  write(expose("POST", "guest", "old", 81));
  write(expose("POST", "victim", "web", 80));
  write(expose("POST", "victim", "next", 80));
  EXPECT_EQ(log_.write(expose("POST", "guest", "new", 80)).status, 403);
  EXPECT_EQ(log_.write(expose("PATCH", "guest", "old", 80)).status, 403);
  EXPECT_EQ(race(expose("PATCH", "guest", "old", 82), expose("PATCH", "victim", "web", 82)),
            "403 after plan 2");
  EXPECT_EQ(race(expose("POST", "guest", "new", 83), expose("POST", "victim", "new", 84)),
            "201 after plan 1");
}

TEST_F(HostRaces, refuse_the_second_of_two_updates_that_take_a_host_together) {
  for (const auto& [namespace_, from] : {std::pair{"default", "Same"},
                                         {"default", "All"},
                                         {"guest", "All"},
                                         {"guest", "Selector"}}) {
    SCOPED_TRACE(fmt::format("{} {}", namespace_, from));
    EXPECT_EQ(race(listen("b", from), route(namespace_, "v.test")), "403 after plan 2");
    write(route(namespace_, "old.test"));
    write(listen("a"));
    EXPECT_EQ(race(route(namespace_, "v.test"), listen("b", from)), "403 after plan 2");
    write(route(namespace_, "old.test"));
    write(listen("a"));
  }
}

TEST_F(HostRaces, use_a_fixed_set_of_counters) {
  const store::Snapshot state = log_.store().snapshot();
  int64_t raised = 0;
  for (int i = 0; i < 256; ++i) raised += state.counter(fmt::format("hosts/gateways/{:02x}", i));
  EXPECT_EQ(raised, 1);
}

TEST_F(HostRaces, notice_a_listener_that_opens_to_other_namespaces) {
  write(listen("b"));
  EXPECT_EQ(race(listen("b", "All"), route("guest", "*.test")), "403 after plan 2");
}

TEST_F(HostRaces, are_repeated_in_the_server_if_they_take_nothing) {
  EXPECT_EQ(race(listen("c"), route("default", "v.test")), "200 after plan 2");
  EXPECT_EQ(race(route("default", "*.test"), listen("d")), "200 after plan 2");
}

TEST_F(HostRaces, do_not_delay_unrelated_updates) {
  const std::string at_once = "200 after plan 1";
  EXPECT_EQ(race(listen("c"), route("guest", "v.test")), at_once) << "guests cannot attach";
  EXPECT_EQ(race(route("default", "v.test"), route("guest", "*.test")), at_once);
  EXPECT_EQ(race(listen("c", "All"), route("guest", "free.test")), at_once);
  EXPECT_EQ(race(listen("c", "All", "new.test"), route("guest", "v.test")), at_once);
}

TEST_F(HostRaces, are_not_planned_on_a_replica_that_may_lack_the_owner) {
  write(publish("default", "e.test"));
  const objects::View behind = log_.view();
  write(publish("victim", "new.test"));
  for (Call update : {call("PATCH", fmt::format(ingresses, "default", "/e.test"),
                           R"({"spec":{"rules":[{"host":"new.test"}]}})"),
                      listen("a", "Same", "new.test"), route("default", "new.test")}) {
    WriteStep step(std::move(update));
    EXPECT_TRUE(std::holds_alternative<NeedsCurrentView>(step.plan(behind, log_.context())));
  }
}

}  // namespace
}  // namespace shoal::api
