// The agent never treats an object that it cannot decode as deleted.

#include "node/agent/agent_world.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::agent {
namespace {

// Replaces the body of an object, and returns the old one.
Bytes replace_body(World& w, const std::string& key, Bytes body) {
  const auto old = w.replica.view().snapshot().get(key);
  log::Transaction transaction;
  transaction.writes.push_back({.key = key,
                                .uid = old->uid,
                                .indexes = old->indexes,
                                .encoding = store::encoding_of(*old),
                                .body = std::move(body)});
  EXPECT_TRUE(w.replica.apply(std::move(transaction)).committed());
  w.replica.notify();
  return store::body_of(*old);
}

bool was_reported(const World& w, std::string_view start) {
  return std::ranges::any_of(w.reported,
                             [&](const auto& event) { return event.starts_with(start); });
}

TEST(Unreadable, a_pod_keeps_running_also_after_a_new_epoch) {
  World w(1);
  w.create("web");
  w.pass(1s);
  const auto container = w.list().at(0).containers.at(0).id;
  const Bytes body = replace_body(w, "/pods/default/web", Bytes::copy("damaged"));
  w.pass(40s);
  EXPECT_TRUE(was_reported(w, "! web StorageReadError"));
  w.replica.raise_epoch("sim-1", 7);
  w.pass(40s);
  replace_body(w, "/pods/default/web", body);
  w.pass(10s);
  EXPECT_TRUE(w.replica.is_ready("web"));
  const auto containers = w.list().at(0).containers;
  ASSERT_EQ(containers.size(), 1u);
  EXPECT_EQ(containers[0].id, container);
  EXPECT_EQ(containers[0].state, runtime::ContainerState::running);
}

TEST(Unreadable, a_pod_that_ran_before_the_agent_started_is_kept_and_reported) {
  World w(1);
  w.pass(1s);
  const auto agents = std::exchange(w.replica.agents, {});
  w.create("web");
  runtime::SandboxSpec sandbox;
  sandbox.uid = w.replica.pod("web")->metadata.uid;
  sandbox.pod_namespace = "default";
  sandbox.name = "web";
  replace_body(w, "/pods/default/web", Bytes::copy("damaged"));
  ask(w.runtimes[0], runtime::RunSandbox{std::make_shared<runtime::SandboxSpec>(sandbox)});
  w.pass(100ms);
  w.replica.agents = agents;
  w.replica.raise_epoch("sim-1", 7);
  w.pass(70s);
  EXPECT_EQ(w.list().size(), 1u);
  EXPECT_TRUE(was_reported(w, "! web StorageReadError"));
}

TEST(Unreadable, an_optional_source_is_not_missing) {
  World w(1);
  ASSERT_TRUE(
      w.replica.create<core::ConfigMap>("default", "metadata: {name: c}", w.clock.wall()).ok());
  replace_body(w, "/configmaps/default/c", Bytes::copy("damaged"));
  w.create("web", "    envFrom: [{configMapRef: {name: c, optional: true}}]\n");
  w.pass(2s);
  const auto waiting = w.replica.pod("web")->status.containerStatuses.at(0).state.waiting;
  ASSERT_TRUE(waiting);
  EXPECT_EQ(waiting->reason, "CreateContainerConfigError");
}

TEST(Unreadable, a_node_does_not_reject_pods_that_select_its_labels) {
  World w(1);
  w.pass(1s);
  const auto label = [](core::Node& node) { node.metadata.labels["disk"] = "fast"; };
  ASSERT_TRUE(w.replica.change<core::Node>("", "sim-1", w.clock.wall(), label).ok());
  w.pass(1s);
  w.create("web", "  nodeSelector: {disk: fast}\n");
  replace_body(w, "/nodes/sim-1", Bytes::copy("damaged"));
  w.pass(2s);
  EXPECT_NE(w.replica.phase("web"), "Failed");
}

}  // namespace
}  // namespace shoal::agent
