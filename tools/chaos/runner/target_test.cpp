#include "tools/chaos/runner/target.hpp"

#include <gtest/gtest.h>

#include "schema/codec/yaml/yaml.hpp"
#include "tools/chaos/plan/describe.hpp"

namespace shoal::chaos {
namespace {

TargetObjects shop_objects() {
  const auto list = [](const char* text) { return yaml::parse(text).value().elements(); };
  return {"shop", list(R"(
- spec:
    selector: {matchLabels: {app: db}}
    volumeClaimTemplates: [{metadata: {name: data}}]
    template:
      metadata: {labels: {app: db}}
      spec:
        containers:
        - ports: [{name: admin, containerPort: 9000}]
          readinessProbe: {httpGet: {port: admin, path: /ready}})"),
          list(R"(
- metadata: {name: db}
  spec:
    selector: {app: db}
    ports: [{port: 80}, {port: 8080}, {port: 90, targetPort: 9000}, {port: 5432},
            {port: 53, protocol: UDP}]
- {metadata: {name: other}, spec: {selector: {app: other}, ports: [{port: 80}]}})"),
          list(R"(
- spec:
    tls: [{hosts: [db.test]}]
    rules:
    - {host: db.test, http: {paths: [{path: /a, backend: {service: {name: db}}}]}}
    - {host: other.test, http: {paths: [{backend: {service: {name: other}}}]}})")};
}

TEST(ChaosTarget, probes_come_from_its_services_and_ingresses) {
  EXPECT_EQ(target_probes(shop_objects(), [](const auto&, int64_t port) { return port != 8080; }),
            (std::vector<std::string>{"http://db.shop:80/ gap<6m", "tcp://db.shop:8080 gap<6m",
                                      "http://db.shop:90/ready gap<6m", "tcp://db.shop:5432 gap<6m",
                                      "https://db.test/a gap<6m"}));
}

TEST(ChaosTarget, faults_hit_its_pods_volumes_and_nodes) {
  const auto day = parse_game_day(target_game_day(shop_objects(), "statefulset/db"));
  ASSERT_TRUE(day.ok()) << day.status().message();
  EXPECT_EQ(describe_step(day->steps.front()), "kill a pod with app=db in shop");
  EXPECT_EQ(day->steps.at(3).faults.at(0).spec.volume, "data");
  EXPECT_EQ(describe_step(day->steps.back()), "power off a node running app=db in shop for 10s");
}

}  // namespace
}  // namespace shoal::chaos
