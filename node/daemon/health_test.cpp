#include "node/api/health.hpp"

#include <gtest/gtest.h>

#include <fstream>

#include "node/daemon/testing/one_node.hpp"
#include "storage/replica/applied_gate.hpp"
#include "storage/replica/testing/fakes.hpp"

namespace shoal::daemon {
namespace {

// A node whose parts answer as the test requests, with a simulated clock.
struct HealthFixture {
  raft::RaftStatus status;
  bool raft_answers = true, has_leader = true, bootstrapped = true, stopping = false;
  LogIndex held_at;
  disk_pressure::DiskSpace space{256u << 20, uint64_t{100} << 30};
  replica::AppliedGate gate;
  std::vector<Reply<LogIndex>> catching_up;
  std::vector<Reply<raft::RaftStatus>> unanswered;
  std::vector<std::function<void()>> timers;
  std::vector<api::HealthCheck> checks = api::node_health(made());

  api::HealthSetup made() {
    api::HealthSetup health;
    health.raft = fake_actor<replica::RaftMail>([this](replica::RaftMail m) {
      if (auto* read = std::get_if<replica::ReadIndex>(&m))
        return catching_up.push_back(read->reply);
      const auto& reply = std::get<replica::GetStatus>(m).reply;
      raft_answers ? reply.answer(status) : unanswered.push_back(reply);
    });
    health.catch_up = {health.raft, gate, system_clock()};
    health.has_leader = [this] { return has_leader; };
    health.held_at = [this] { return held_at; };
    health.disk_space = [this] { return space; };
    health.disk_needed = disk_pressure::DiskLimits{}.critical;
    health.bootstrapped = [this] { return bootstrapped; };
    health.stopping = [this] { return stopping; };
    health.later = [this](Duration, std::function<void()> job) { timers.push_back(job); };
    return health;
  }
  // Returns the result of a check: "ok", the error, or "" if it has not answered.
  std::string ask(const std::string& name) {
    std::string reported;
    for (const auto& check : checks) {
      if (check.name != name) continue;
      check.ask(Reply<Done>([&reported](Result<Done> result) {
        reported = result.ok() ? "ok" : result.status().message();
      }));
      for (auto& reply : catching_up) reply.answer(LogIndex{});
      time_passes();
    }
    return reported;
  }
  void time_passes() {
    for (auto& fire : std::exchange(timers, {})) fire();
  }
};

TEST(NodeHealth, a_node_that_has_all_it_needs_is_ready) {
  HealthFixture health;
  for (const char* name : {"raft", "leader", "disk", "apply", "replica", "bootstrap", "shutdown"})
    EXPECT_EQ(health.ask(name), "ok") << name;
}

TEST(NodeHealth, each_check_says_what_is_wrong) {
  HealthFixture health;
  health.has_leader = false;
  EXPECT_EQ(health.ask("leader"), "no leader is known");
  health.held_at = {57};
  EXPECT_EQ(health.ask("apply"),
            "applying entry 57 of the log killed this node again and again: it holds before it and "
            "takes no writes until a node that could apply it is reached, or `shoal raft skip 57`");
  health.stopping = true;
  EXPECT_EQ(health.ask("shutdown"), "this node is shutting down");
  health.space.free = 5u << 20;
  EXPECT_EQ(health.ask("disk"), "5 MiB are free, 128 are needed");
  health.space.size = 100u << 20;
  EXPECT_EQ(health.ask("disk"), "ok") << "a small disk needs less";
  health.status.stalled = true;
  EXPECT_EQ(health.ask("disk"), "the log or the state makes no progress");
  health.raft_answers = false;
  EXPECT_EQ(health.ask("raft"), "the log's actor does not answer");
  EXPECT_EQ(health.ask("disk"), "no answer within a second");
}

TEST(NodeHealth, a_replica_that_is_behind_is_not_ready_until_it_has_caught_up) {
  HealthFixture health;
  std::vector<std::string> reported;
  auto ask = [&] {
    health.checks[4].ask(Reply<Done>([&](Result<Done> result) {
      reported.push_back(result.ok() ? "ok" : result.status().message());
    }));
  };
  ask();
  ask();
  EXPECT_EQ(health.catching_up.size(), 1u) << "those who ask meanwhile share the answer";
  EXPECT_TRUE(reported.empty());
  health.time_passes();
  const std::string late = "not caught up with the leader: no answer within a second";
  EXPECT_EQ(reported, (std::vector<std::string>{late, late}));
  health.catching_up[0].answer(LogIndex{});
  EXPECT_EQ(reported.size(), 2u) << "too late";
  ask();
  health.catching_up[1].answer(LogIndex{});
  EXPECT_EQ(reported.back(), "ok");
}

TEST(NodeHealth, the_answer_waits_for_the_default_objects_for_a_second) {
  HealthFixture health;
  health.bootstrapped = false;
  std::string reported;
  const auto ask = [&] {
    reported = "";
    health.checks[5].ask(Reply<Done>(
        [&](Result<Done> result) { reported = result.ok() ? "ok" : result.status().message(); }));
  };
  ask();
  health.time_passes();
  EXPECT_EQ(reported, "");
  health.bootstrapped = true;
  health.time_passes();
  EXPECT_EQ(reported, "ok");
  health.bootstrapped = false;
  ask();
  for (int i = 0; i < 200; ++i) health.time_passes();
  EXPECT_EQ(reported, "the default objects do not exist yet");
}

TEST(NodeHealth, is_served_and_a_hanging_disk_makes_the_node_unready_but_live) {
  OneNode node([](options::Options& options) { options.allow_faults = true; });
  ASSERT_TRUE(node.started().ok()) << node.started().message();
  auto ready = [](const auto& response) { return response.status == 200; };
  ASSERT_TRUE(node.until("/readyz", ready)) << node.last();
  EXPECT_EQ(node.get("/readyz?verbose").body.view(),
            "[+]ping ok\n[+]raft ok\n[+]leader ok\n[+]disk ok\n[+]apply ok\n[+]replica "
            "ok\n[+]bootstrap ok\n[+]clock ok\n[+]shutdown ok\n"
            "readyz check passed\n");
  EXPECT_EQ(node.get("/livez?verbose").body.view(), "[+]ping ok\n[+]raft ok\nlivez check passed\n");
  EXPECT_EQ(node.get("/readyz/replica").body.view(), "ok");
  const std::string faults = "/apis/shoal.dev/v1alpha1/faults";
  const auto* hang = R"({"metadata": {"name": "hang"},
                         "spec": {"type": "HangDisk", "node": "n1", "duration": "1h"}})";
  ASSERT_EQ(node.post(faults, hang).status, 201) << node.last();
  // The fault has an effect when something is written. That request gets no answer.
  EXPECT_TRUE(node.until("/readyz", [&](const auto& response) {
    (void)node.post("/api/v1/namespaces",
                    R"({"apiVersion":"v1","kind":"Namespace","metadata":{"name":"a"}})",
                    std::chrono::milliseconds(100));
    const auto body = response.body.view();
    return response.status == 503 &&
           body.find("[-]disk failed: the log or the state makes no progress") != body.npos;
  })) << node.last();
  EXPECT_EQ(node.get("/livez").status, 200);
  EXPECT_EQ(node.remove(faults + "/hang").status, 200) << node.last();
  EXPECT_TRUE(node.until("/readyz", ready)) << node.last();
}

TEST(NodeHealth, no_part_is_absent_before_its_first_check) {
  OneNode node;
  ASSERT_TRUE(node.started().ok()) << node.started().message();
  ASSERT_TRUE(node.until("/apis/shoal.dev/v1alpha1/peers/n1", [](const auto& response) {
    return response.body.view().find("\"checks\"") != std::string::npos;
  })) << node.last();
  for (const std::string part : {"actors", "certificates", "disk", "disk-space"})
    EXPECT_NE(node.last().find("\"part\":\"" + part + '"'), std::string::npos) << node.last();
}

}  // namespace
}  // namespace shoal::daemon
