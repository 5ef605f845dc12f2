// Tests of a complete node in this process.

#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>

#include <thread>

#include "node/daemon/testing/one_node.hpp"

namespace shoal::daemon {
namespace {

size_t count(std::string_view text, std::string_view what) {
  size_t found = 0;
  for (auto at = text.find(what); at != std::string_view::npos; at = text.find(what, at + 1))
    ++found;
  return found;
}

// A Deployment with one container; admission sets the defaults.
std::string deployment(const std::string& name, int replicas) {
  const auto labels = R"({"app":")" + name + R"("})";
  return R"({"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":")" + name +
         R"("},"spec":{"replicas":)" + std::to_string(replicas) + R"(,"selector":{"matchLabels":)" +
         labels + R"(},"template":{"metadata":{"labels":)" + labels +
         R"(},"spec":{"containers":[{"name":"app","image":"any"}]}}}})";
}

using Labels = std::map<std::string, std::string>;

// Returns the value of a series, or -1 if it does not exist.
double value_of(const http::Response& response, const std::string& name,
                const Labels& labels = {}) {
  std::istringstream lines{std::string(response.body.view())};
  for (std::string line; std::getline(lines, line);) {
    const auto has = [&](const auto& label) {
      return line.find(label.first + "=\"" + label.second + '"') != std::string::npos;
    };
    if (line.starts_with(name + (labels.empty() ? ' ' : '{')) && std::ranges::all_of(labels, has))
      return std::stod(line.substr(line.rfind(' ')));
  }
  return -1;
}

constexpr const char* deployments = "/apis/apps/v1/namespaces/default/deployments";
constexpr const char* pods = "/api/v1/namespaces/default/pods";

// Pods can be created only after the namespace has its service account.
bool may_create_pods(OneNode& node) {
  return node.until("/api/v1/namespaces/default/serviceaccounts/default",
                    [](const auto& response) { return response.status == 200; });
}

TEST(OneNode, a_deployment_runs_on_simulated_nodes) {
  OneNode node([](options::Options& options) { options.simulated_nodes = 3; });
  ASSERT_TRUE(node.started().ok()) << node.started().message();
  ASSERT_TRUE(may_create_pods(node)) << node.last();
  ASSERT_TRUE(node.until("/api/v1/nodes", [](const http::Response& response) {
    // A node takes pods only when a controller has also removed this taint.
    return count(response.body.view(), R"("reason":"KubeletReady")") == 4 &&
           count(response.body.view(), "node.kubernetes.io/not-ready") == 0;
  })) << node.last();
  ASSERT_EQ(node.post(deployments, deployment("web", 12)).status, 201) << node.last();
  EXPECT_TRUE(node.until(std::string(deployments) + "/web", [](const http::Response& response) {
    return count(response.body.view(), R"("readyReplicas":12)") == 1;
  })) << node.last();
  const auto listed = node.get(pods);
  EXPECT_EQ(count(listed.body.view(), R"("phase":"Running")"), 12u) << node.last();
  for (const char* name : {"n1-sim-0", "n1-sim-1", "n1-sim-2"})
    EXPECT_GE(count(listed.body.view(), R"("nodeName":")" + std::string(name)), 1u) << name;
  // A watch returns the existing objects and is counted in the metrics.
  (void)node.get(std::string(pods) + "?watch=1&timeoutSeconds=1");
  // The ReplicaSet still has a timer for its young pods, which is no backlog.
  EXPECT_TRUE(node.until("/metrics", [](const http::Response& response) {
    return value_of(response, "workqueue_depth", {{"name", "replicaset"}}) == 0 &&
           value_of(response, "shoal_controller_units_in_flight", {{"name", "replicaset"}}) == 0;
  }));
  const auto reported = node.get("/metrics");
  auto value = [&](const std::string& name, const Labels& labels) {
    return value_of(reported, name, labels);
  };
  EXPECT_EQ(value("apiserver_watch_events_total",
                  {{"group", ""}, {"version", "v1"}, {"resource", "pods"}}),
            12);
  const Labels scheduled{{"result", "scheduled"}, {"profile", "default-scheduler"}};
  EXPECT_EQ(value("scheduler_schedule_attempts_total", scheduled), 12);
  EXPECT_EQ(value("scheduler_scheduling_attempt_duration_seconds_count", scheduled), 12);
  EXPECT_EQ(value("scheduler_pending_pods", {{"queue", "active"}}), 0);
  EXPECT_GT(value("workqueue_work_duration_seconds_count", {{"name", "replicaset"}}), 1);
  EXPECT_EQ(value("kubelet_started_containers_total", {{"container_type", "container"}}), 12);
  EXPECT_EQ(value("kubelet_started_pods_total", {}), 12);
  EXPECT_EQ(value("shoal_agent_status_writes_in_flight", {}), 0);
}

TEST(OneNode, writes_events_about_its_pods) {
  OneNode node;
  ASSERT_TRUE(node.started().ok()) << node.started().message();
  ASSERT_TRUE(may_create_pods(node)) << node.last();
  ASSERT_EQ(node.post(pods, R"({"apiVersion":"v1","kind":"Pod","metadata":{"name":"one"},
                                "spec":{"containers":[{"name":"app","image":"any"}]}})")
                .status,
            201)
      << node.last();
  ASSERT_TRUE(node.until("/api/v1/namespaces/default/events", [](const auto& response) {
    return count(response.body.view(), R"("reason":"Started")") == 1 &&
           count(response.body.view(), R"("reason":"Scheduled")") == 1;
  })) << node.last();
  const auto events = node.last();
  for (const char* part :
       {R"("reason":"Scheduled")", R"("reason":"Pulled")", R"("reason":"Created")",
        R"("fieldPath":"spec.containers{app}")", R"("source":{"component":"kubelet","host":"n1"})",
        R"("message":"Container started")", R"("count":1)"})
    EXPECT_GE(count(events, part), 1u) << part << " in " << events;
}

// Returns the text after `before` up to the next quote.
std::string text_after(const std::string& page, const std::string& before) {
  const auto at = page.find(before);
  if (at == std::string::npos) return "";
  const auto begin = at + before.size();
  return page.substr(begin, page.find('"', begin) - begin);
}

TEST(OneNode, removes_old_history_and_events_and_answers_410) {
  OneNode node([](options::Options& options) {
    options.history = std::chrono::milliseconds(200);
    options.event_ttl = std::chrono::milliseconds(200);
  });
  ASSERT_TRUE(node.started().ok()) << node.started().message();
  const std::string maps = "/api/v1/namespaces/default/configmaps";
  const std::string events = "/api/v1/namespaces/default/events";
  ASSERT_TRUE(node.until("/api/v1/namespaces/default", [](const auto& r) {
    return r.status == 200;
  })) << node.last();
  for (const char* name : {"a", "b", "c"})
    ASSERT_EQ(node.post(maps, R"({"metadata":{"name":")" + std::string(name) + R"("}})").status,
              201)
        << node.last();
  (void)node.get(maps + "?limit=1");
  const auto token = text_after(node.last(), R"("continue":")");
  const auto version = text_after(node.last(), R"("resourceVersion":")");
  ASSERT_FALSE(token.empty()) << node.last();
  ASSERT_EQ(
      node.post(events, R"({"metadata":{"name":"e"},"involvedObject":{"namespace":"default"}})")
          .status,
      201)
      << node.last();
  ASSERT_TRUE(node.until(events + "/e", [](const auto& r) { return r.status == 404; }))
      << node.last();
  ASSERT_TRUE(node.until(maps + "?limit=1&continue=" + token, [](const auto& r) {
    return r.status == 410;
  })) << node.last();
  EXPECT_NE(node.last().find(R"("reason":"Expired")"), std::string::npos) << node.last();
  const auto rest = text_after(node.last(), R"("metadata":{"continue":")");
  ASSERT_FALSE(rest.empty()) << node.last();
  EXPECT_EQ(node.get(maps + "?continue=" + rest).status, 200) << node.last();
  EXPECT_EQ(count(node.last(), R"("name":"a")"), 0u) << node.last();
  EXPECT_EQ(count(node.last(), R"("name":"b")") + count(node.last(), R"("name":"c")"), 2u)
      << node.last();
  // A watch gets the error as an event, as client-go expects.
  EXPECT_EQ(node.get(maps + "?watch=1&timeoutSeconds=5&resourceVersion=" + version).status, 200);
  EXPECT_NE(node.last().find(R"({"type":"ERROR","object":{"kind":"Status")"), std::string::npos)
      << node.last();
  EXPECT_NE(node.last().find("too old resource version: " + version), std::string::npos)
      << node.last();
  EXPECT_NE(node.last().find(R"("code":410)"), std::string::npos) << node.last();
}

TEST(OneNode, syncs_nothing_and_writes_nothing_while_nothing_happens) {
  constexpr auto quiet = std::chrono::milliseconds(1500);
  const char* syncs = "etcd_disk_wal_fsync_duration_seconds_count";
  const char* puts = "etcd_mvcc_put_total";
  OneNode node([](options::Options& options) { options.simulated_nodes = 2; });
  ASSERT_TRUE(node.started().ok()) << node.started().message();
  ASSERT_TRUE(may_create_pods(node)) << node.last();
  // The start is complete when nothing is written for some time. Leases are renewed every 40 s.
  double syncs_before = -1, syncs_after = 0, puts_before = -1, puts_after = 0;
  for (int tries = 0; tries < 10 && syncs_before != syncs_after; ++tries) {
    const auto before = node.get("/metrics");
    std::this_thread::sleep_for(quiet);
    const auto after = node.get("/metrics");
    syncs_before = value_of(before, syncs);
    syncs_after = value_of(after, syncs);
    puts_before = value_of(before, puts);
    puts_after = value_of(after, puts);
  }
  EXPECT_GT(syncs_before, 0);
  EXPECT_EQ(syncs_before, syncs_after);
  EXPECT_EQ(puts_before, puts_after);
}

}  // namespace
}  // namespace shoal::daemon
