#include "tools/chaos/runner/target.hpp"

#include <gtest/gtest.h>

#include "schema/codec/yaml/yaml.hpp"
#include "tools/chaos/plan/describe.hpp"

namespace shoal::chaos {
namespace {

TargetObjects shop_objects() {
  const auto list = [](const char* text) { return yaml::parse(text).value().elements(); };
  return {"shop",
          {{"pods: 'app=db'", list(R"(
- metadata: {labels: {app: db}}
  spec:
    volumes: [{name: data, persistentVolumeClaim: {}}]
    containers:
    - ports: [{name: admin, containerPort: 9000}]
      readinessProbe: {httpGet: {port: admin, path: /ready}})")}},
          list(R"(
- metadata: {name: db}
  spec:
    selector: {app: db}
    ports: [{port: 80}, {port: 8080}, {port: 90, targetPort: 9000}, {port: 5432},
            {port: 53, protocol: UDP}]
- {metadata: {name: other}, spec: {selector: {app: other}, ports: [{port: 80}]}})"),
          list(R"(
- spec: {rules: [{host: unserved.test, http: {paths: [{backend: {service: {name: db}}}]}}]}
- status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}
  spec:
    tls: [{hosts: [db.test]}]
    rules:
    - host: db.test
      http: {paths: [{path: /a, backend: {service: {name: db, port: {number: 80}}}}]}
    - {host: other.test, http: {paths: [{backend: {service: {name: other}}}]}})"),
          list("- spec: {rules: [{matches: [{path: {value: /b}}], backendRefs: [{name: db, port: "
               "80}]}]}")};
}

TEST(ChaosTarget, probes_come_from_its_services_and_ingresses) {
  const auto answers = [](const auto&, int64_t port, const auto&) {
    return port == 8080 ? 0 : 200;
  };
  EXPECT_EQ(target_probes(shop_objects(), answers),
            (std::vector<std::string>{"http://db.shop:80/ gap<6m", "http://db.shop:80/a gap<6m",
                                      "http://db.shop:80/b gap<6m", "tcp://db.shop:8080 gap<6m",
                                      "http://db.shop:90/ gap<6m", "http://db.shop:90/ready gap<6m",
                                      "tcp://db.shop:5432 gap<6m", "https://db.test/a gap<6m"}));
}

TEST(ChaosTarget, only_a_client_error_or_another_protocol_reduces_a_probe_to_tcp) {
  const auto scheme = [](const std::string& port, int status) {
    TargetObjects objects = shop_objects();
    objects.ingresses = objects.routes = {};
    objects.services = {
        yaml::parse("{metadata: {name: db}, spec: {selector: {app: db}, ports: [" + port + "]}}")
            .value()};
    const auto probes = target_probes(objects, [&](const auto&...) { return status; });
    return probes.at(0).substr(0, probes.at(0).find(':'));
  };
  for (const int status : {200, 302, 500, 503})
    EXPECT_EQ(scheme("{name: api, port: 5000}", status), "http") << status;
  for (const int status : {0, 404, 501})
    EXPECT_EQ(scheme("{name: api, port: 5000}", status), "tcp");
  EXPECT_EQ(scheme("{name: tcp, port: 80}", 200), "http");
  EXPECT_EQ(scheme("{name: http, port: 5000}", 0), "http");
  for (const char* port : {"{name: redis, port: 7000}", "{name: api, port: 1, appProtocol: grpc}",
                           "{name: db, port: 1, targetPort: 5432}"})
    EXPECT_EQ(scheme(port, 200), "tcp") << port;
}

// Returns the selectors and the omissions, or the error.
std::string pods_of_target(const std::string& kind, const std::string& name) {
  const auto api = yaml::parse(R"(
/apis/pg.test/v1:
  resources: [{name: clusters, kind: Cluster, shortNames: [pg], namespaced: true}]
/apis/apps/v1:
  resources: [{name: statefulsets, kind: StatefulSet, namespaced: true}]
/apis/apps/v1/namespaces/shop/statefulsets/cache:
  metadata: {ownerReferences: [{apiVersion: pg.test/v1, kind: Cluster, name: top}]}
  spec: {replicas: 1, selector: {matchLabels: {app: cache}}}
/api/v1/namespaces/shop/pods:
  items:
  - metadata:
      name: db-1
      labels: {pg: db, role: primary}
      ownerReferences: &db [{apiVersion: pg.test/v1, kind: Cluster, name: db, controller: true}]
    status: &ready {conditions: [{type: Ready, status: 'True'}]}
  - {metadata: {name: db-2, labels: {pg: db, role: replica}, ownerReferences: *db}, status: *ready}
  - metadata:
      name: cache-0
      labels: {app: cache, revision: a}
      ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: cache}]
    status: *ready
  - {metadata: {name: bare}, status: *ready}
  - metadata: {name: once, ownerReferences: [{apiVersion: batch/v1, kind: Job, name: once}]}
)")
                       .value();
  const auto read = [&](const std::string& path) -> Result<json::Value> {
    if (const auto* object = api.find(path)) return *object;
    return Status(Code::not_found, path);
  };
  const auto found = find_target_pods(read, "shop", kind, name);
  if (!found.ok()) return found.status().message();
  std::string text;
  for (const auto& workload : found->workloads) text += workload.selector + ";";
  for (const auto& sentence : found->left_out) text += sentence;
  return text;
}

TEST(ChaosTarget, may_be_any_owner_of_pods) {
  for (const char* kind : {"cluster.pg.test", "clusters.v1.pg.test", "clusters", "pg"})
    EXPECT_EQ(pods_of_target(kind, "db"), "pods: 'pg=db';") << kind;
  EXPECT_EQ(pods_of_target("cluster", "top"), "pods: 'app=cache';");
  EXPECT_EQ(pods_of_target("pod", "db-2"), "pod: 'db-2';");
  EXPECT_EQ(pods_of_target("", ""),
            "pods: 'pg=db';pod: 'bare';pods: 'app=cache';"
            "faults of job/once: the pods of a Job end by themselves");
  EXPECT_EQ(pods_of_target("cluster.other.test", "db"),
            "the namespace shop has no cluster.other.test/db with pods; it has cluster.pg.test/db, "
            "cluster.pg.test/top, job/once, pod/bare");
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
