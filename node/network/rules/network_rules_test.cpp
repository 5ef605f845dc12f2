#include "node/network/rules/policy_rules.hpp"
#include "node/network/rules/service_rules.hpp"
#include "node/network/testing/check_story.hpp"

namespace shoal::network {
namespace {

class NetworkRules : public testing::Test {
 protected:
  void SetUp() override { script(); }
  std::string script() {
    auto& model = stage_.world().model();
    services_.update(model.view(), model.store().window());
    policies_.put("policies", policy_items(model.view(), node_));
    return services_.table().take_script() + policies_.take_script();
  }
  void check(const std::string& path) {
    check_story(path, [&](const std::string& command) {
      const auto error = stage_.run(command);
      return error + script();
    });
  }

  const LocalNode node_{"n1", "east", *parse_ipv4("10.0.0.1"), *parse_ipv4_range("10.244.1.0/24"),
                        *parse_ipv4("169.254.20.10")};
  controllers::testing::Stage stage_{std::span<const controllers::ControllerRow>()};
  ServiceRules services_{node_};
  Table policies_{"shoal-policies"};
};

TEST_F(NetworkRules, follow_endpoints) {
  check("testdata/endpoints.txt");
}
TEST_F(NetworkRules, respect_traffic_policies) {
  check("testdata/traffic_policies.txt");
}
TEST_F(NetworkRules, enforce_network_policies) {
  check("testdata/network_policies.txt");
}

TEST_F(NetworkRules, omit_a_service_with_too_many_ports_and_addresses) {
  std::string ports = "{port: 1}", ips = "192.0.2.1";
  for (int i = 2; i <= 500; ++i) {
    ports += ", {port: " + std::to_string(i) + "}";
    ips += ", " + print_ipv4(0x0b000000 + i);
  }
  ASSERT_EQ(stage_.run("given\nkind: Service\nmetadata: {name: a}\nspec: {clusterIP: 10.96.0.5, " +
                       ("ports: [" + ports + "], externalIPs: [" + ips + "]}")),
            "");
  EXPECT_EQ(script().size(), 0u);
}

TEST_F(NetworkRules, notice_a_deletion_that_is_no_longer_in_the_history) {
  stage_.run(
      "given\nkind: Service\nmetadata: {name: a}\nspec: {clusterIP: 10.96.0.5, ports: [{port: "
      "1}]}");
  script();
  stage_.run("drop service default/a");
  const auto view = stage_.world().model().view();
  store::WatchWindow compacted;
  compacted.reset(view.revision());
  services_.update(view, compacted);
  EXPECT_EQ(services_.table().take_script(),
            "delete element ip shoal cluster-services { 10.96.0.5 . tcp . 1 }\n");
}

}  // namespace
}  // namespace shoal::network
