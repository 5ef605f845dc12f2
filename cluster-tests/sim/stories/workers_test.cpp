// Tests workers under faults, and that only an administrator gives them a replica.

#include <gtest/gtest.h>

#include "actors/cluster/admin/requests.hpp"
#include "actors/cluster/feed/receiver.hpp"
#include "actors/cluster/rules/worker_roles.hpp"
#include "actors/feed/rules/visible.hpp"
#include "cluster-tests/sim/harness/administrator.hpp"
#include "cluster-tests/sim/harness/api_wire.hpp"
#include "cluster-tests/sim/harness/sim_exchange.hpp"
#include "cluster-tests/sim/harness/totals.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::sim {
namespace {

TEST(Workers, are_in_every_third_seed_and_in_its_replay) {
  for (const uint64_t seed : {1001, 1002, 1003})
    EXPECT_EQ(replay_command({.seed = seed}, "").ends_with("--workers 2"), seed == 1002);
}

// The founders, and one worker.
struct WorkerStory {
  explicit WorkerStory(size_t spares = 0, size_t founders = 3)
      : sim(7, founders, spares, spares ? 0 : 1) {
    for (size_t i = 0; i < sim.size(); ++i) sim.node(i).want(true);
    sim.start();
    administrator.register_members();
    settle();
    for (size_t i = 0; i < sim.size(); ++i)
      if (sim.node(i).worker()) worker = &sim.node(i);
  }
  ~WorkerStory() {
    for (const auto& violation : sim.violations().all()) ADD_FAILURE() << violation.what;
    for (size_t i = 0; i < sim.size(); ++i) sim.node(i).end();
  }
  void settle() {
    EXPECT_TRUE(sim.run_until(60s, [&] { return sim.converged() && sim.membership_settled(); }))
        << sim.describe();
  }
  SimNode& upstream() {
    const size_t name = logged.rfind("event=upstream node=n") + sizeof "event=upstream node=";
    return sim.node(std::stoul(logged.substr(name)) - 1);
  }
  void create_pod(const std::string& name, const std::string& fields = "") {
    send_until_done(sim,
                    plain_request("POST", "/api/v1/namespaces/default/pods",
                                  R"({"metadata":{"name":")" + name + R"("},"spec":{"nodeName":")" +
                                      worker->name() + "\"," + fields +
                                      R"("containers":[{"name":"app","image":"app"}]}})"));
  }
  // Asks the worker, so the status has been written and has come back.
  bool runs(const std::string& name) {
    if (!worker->up()) return false;
    const auto pod =
        objects::View(worker->store().snapshot(), cache).get<core::Pod>("default", name);
    return pod && pod->status.phase == "Running" &&
           pod->status.containerStatuses.at(0).restartCount == 0;
  }
  bool starts(const std::string& name, Duration limit) {
    return sim.run_until(limit, [&] { return runs(name); });
  }
  size_t moves(size_t mark = 0) const {
    size_t count = 0;
    while ((mark = logged.find("event=upstream_left", mark)) != std::string::npos) {
      ++count;
      ++mark;
    }
    return count;
  }
  // Like the lease of a pod, this reads twice a second. Returns the longest time from the beginning
  // of a successful read until the end of the next one.
  Duration longest_lease_gap(Duration lasting) {
    Duration renewed = sim.loop().now() - 500ms, gap{};
    std::map<Duration, std::shared_ptr<LogIndex>> reads;  // by their beginning; 0: no answer
    for (Duration waited{}; waited < lasting; waited += 500ms) {
      const auto index = reads[sim.loop().now()] = std::make_shared<LogIndex>();
      worker->raft().send_unbounded(replica::ReadIndex{Reply<LogIndex>([index](const auto& answer) {
        if (answer.ok()) *index = *answer;
      })});
      for (int step = 0; step < 10; ++step) {
        sim.run_for(50ms);
        gap = std::max(gap, sim.loop().now() - renewed);
        for (const auto& [began, read] : reads)
          if (*read && *read <= worker->store().applied()) renewed = std::max(renewed, began);
      }
    }
    return gap;
  }
  // The replica answers no more polls. It refuses the next `refusals` reads, and gives the others
  // an index that no state reaches.
  void fall_behind(SimNode& replica) {
    const auto held = std::make_shared<std::vector<feed::UpstreamMail>>();
    const auto serve = [this, held](const cluster::Member&, RemoteMessage request) {
      auto message = *from_remote<feed::UpstreamMail>(std::move(request));
      const auto* read = std::get_if<feed::Read>(&message);
      if (!read) return held->push_back(std::move(message));
      if (refusals == 0) return read->reply.answer(LogIndex{1'000'000});
      --refusals;
      read->reply.answer(Status(Code::unavailable, "there is no leader"));
    };
    replica.cluster().serve_workers(feed::feed_target, serve);
  }

  size_t refusals = 0;
  std::string logged;
  const LogListener listener{[this](std::string_view line) { logged += line; }};
  const std::shared_ptr<objects::Cache> cache = std::make_shared<objects::Cache>();
  SimCluster sim;
  Administrator administrator{sim};
  SimNode* worker = nullptr;
};

// The rounds cover the time from before the first status of a pod is sent until after its answer.
TEST(Workers, finish_the_writes_that_their_upstream_has_not_answered) {
  WorkerStory story;
  SimCluster& sim = story.sim;
  story.create_pod("first");
  ASSERT_TRUE(story.starts("first", 30s));
  size_t in_flight = 0;
  for (int round = 0; round < 24; ++round) {
    const std::string name = "pod-" + std::to_string(round);
    story.create_pod(name);
    const auto held = [&] { return story.worker->store().snapshot().get("/pods/default/" + name); };
    for (int i = 0; i < 100'000 && !held(); ++i) sim.run_for(100us);
    sim.run_for(round / 3 * 600us);
    in_flight += !story.runs(name);
    const size_t mark = story.logged.size();
    SimNode& lost = story.upstream();
    round % 3 == 2 ? lost.pause(4s) : lost.restart(4s, round % 3);
    EXPECT_TRUE(story.starts(name, 3500ms)) << name << sim.describe();
    sim.run_for(4s);
    EXPECT_NE(story.logged.find("event=upstream node=", mark), std::string::npos) << name;
    story.settle();
  }
  EXPECT_GE(in_flight, 12u);
  EXPECT_TRUE(story.runs("first"));
}

TEST(Workers, get_a_replica_from_an_administrator_and_keep_their_pods) {
  WorkerStory story;
  story.create_pod("before");
  ASSERT_TRUE(story.starts("before", 30s));
  const cluster::AdminMail promote = cluster::PromoteMember{
      story.worker->name(), Reply<Done>([](const Result<Done>& done) { EXPECT_TRUE(done.ok()); })};
  const RemoteMessage request = to_remote(promote);
  story.sim.node(0).cluster().administer("admin", cluster::request_name(promote), request.bytes,
                                         request.reply);
  ASSERT_TRUE(story.sim.run_until(10s, [&] { return story.worker->serves(); }));
  story.settle();
  EXPECT_TRUE(story.sim.leader()->status().membership.contains(story.worker->id()));
  story.create_pod("after");
  EXPECT_TRUE(story.starts("after", 10s));
  EXPECT_TRUE(story.runs("before"));
}

// The tenth node has a token for a replica, and has not asked to be a worker.
TEST(Workers, stay_workers_when_replicas_die_or_leave) {
  WorkerStory story(7);
  ASSERT_TRUE(story.worker);
  for (size_t lost = 0; lost < 3; ++lost) {
    story.sim.node(lost).end();
    story.sim.run_for(8s);
  }
  story.sim.leader()->cluster().leave("n1", {});
  story.sim.node(0).want(false);
  story.sim.run_for(35s);
  story.worker->lose_disks();
  story.sim.start();
  story.settle();
  EXPECT_TRUE(story.worker->worker());
  EXPECT_EQ(story.sim.leader()->status().membership.members().size(), 8u);
}

TEST(Workers, leave_a_replica_whose_disk_hangs) {
  WorkerStory story;
  story.create_pod("first");
  ASSERT_TRUE(story.starts("first", 30s));
  SimNode& hung = story.upstream();
  hung.speed().hung_until = story.sim.loop().now() + 20s;
  // A request that reaches the hung replica is repeated late, so there is more than one.
  for (int i = 0; i < 5; ++i) story.create_pod("second");
  EXPECT_TRUE(story.starts("second", 15s)) << story.sim.describe();
  EXPECT_NE(story.upstream().name(), hung.name());
}

// A pod's lease lasts 5 s, and was up to 1 s old.
TEST(Workers, find_the_majority_before_a_lease_ends_if_they_prefer_the_minority) {
  WorkerStory story(0, 7);
  SimCluster& sim = story.sim;
  for (int round = 0; round < 3; ++round) {
    sim.run_for(3s + round * 300ms);
    const cluster::Members members = story.worker->cluster().members();
    std::set<NodeName> minority{story.upstream().name()}, majority;
    for (const auto& [name, member] : members)
      if (member.has_replica() && !minority.contains(name)) majority.insert(name);
    while (minority.size() < 3)
      minority.insert(
          majority.extract(cluster::choose_upstream(members, story.worker->self(), majority)));
    for (const auto& few : minority)
      for (const auto& many : majority) {
        sim.network().set_blocked(few, many, true);
        sim.network().set_blocked(many, few, true);
      }
    EXPECT_TRUE(sim.run_until(3500ms, [&] { return majority.contains(story.upstream().name()); }))
        << round;
    sim.network().heal();
    story.settle();
  }
}

TEST(Workers, keep_their_session_during_an_election) {
  WorkerStory story(0, 5);
  for (int round = 0; round < 6; ++round) {
    story.sim.run_for(2s);
    SimNode& leader = *story.sim.leader();
    const size_t allowed = &leader == &story.upstream(), mark = story.logged.size();
    leader.restart(2s, round % 2);
    // These reads are refused, or wait for the next leader.
    for (int i = 0; i < 100; ++i) {
      story.worker->raft().send_unbounded(replica::ReadIndex{});
      story.sim.run_for(20ms);
    }
    EXPECT_LE(story.moves(mark), allowed) << story.logged.substr(mark);
    story.settle();
  }
}

TEST(Workers, move_only_once_if_all_replicas_are_slow_and_not_for_a_single_refusal) {
  WorkerStory story(0, 5);
  story.sim.run_for(2s);
  story.logged.clear();
  for (size_t i = 0; i < 5; ++i) story.fall_behind(story.sim.node(i));
  ASSERT_TRUE(story.sim.run_until(3s, [&] { return story.moves() == 1; }));
  for (int round = 0; round < 3; ++round) {
    story.refusals = 1;
    story.sim.run_for(2500ms);
  }
  EXPECT_EQ(story.moves(), 1u) << story.logged;
  EXPECT_TRUE(story.sim.run_until(1500ms, [&] { return story.moves() == 2; }));
  story.refusals = 100;
  EXPECT_TRUE(story.sim.run_until(2500ms, [&] { return story.moves() > 2; }));
}

TEST(Workers, stay_for_a_limited_time_with_a_replica_that_is_behind_but_advances) {
  WorkerStory story;
  story.sim.run_for(2s);
  const size_t mark = story.logged.size();
  story.fall_behind(story.upstream());
  ASSERT_TRUE(story.sim.run_until(3s, [&] { return story.moves(mark) == 1; }));
  const Duration began = story.sim.loop().now();
  for (int i = 0; i < 30 && story.moves(mark) == 1; ++i) {
    story.create_pod("pod-" + std::to_string(i));
    story.sim.run_for(1s);
  }
  EXPECT_GE(story.sim.loop().now() - began, 20s);
  EXPECT_EQ(story.moves(mark), 2u);
}

TEST(Workers, leave_a_hung_replica_quickly_again_after_a_calm_time) {
  WorkerStory story;
  for (int round = 0; round < 2; ++round) {
    story.sim.run_for(round ? 31s : 2s);
    const size_t mark = story.logged.size();
    story.upstream().pause(2900ms);
    EXPECT_TRUE(story.sim.run_until(2700ms, [&] { return story.moves(mark) > 0; })) << round;
    story.settle();
  }
}

// A pod's lease lasts 5 s.
TEST(Workers, keep_their_leases_if_one_upstream_after_another_hangs) {
  WorkerStory story(0, 5);
  SimCluster& sim = story.sim;
  sim.run_for(2s);
  for (int round = 0; round < 6; ++round) {
    SimNode& hung = story.upstream();
    if (round % 2) {
      hung.pause(6s);
    } else {
      hung.speed().hung_until = sim.loop().now() + 6s;
      sim.leader()->cluster().make_join_token(1h, {});  // an entry that it cannot apply
    }
    EXPECT_LE(story.longest_lease_gap(6s), 4s) << round << story.logged;
    sim.run_for(1s + round * 100ms);
  }
}

TEST(Workers, return_to_their_best_replica_and_less_often_if_it_keeps_failing) {
  WorkerStory story;
  SimCluster& sim = story.sim;
  sim.run_for(45s);  // until the backoff from the start of the cluster has ended
  SimNode& best = story.upstream();
  std::vector<Duration> waits;
  for (int round = 0; round < 3; ++round) {
    const Duration began = sim.loop().now();
    ASSERT_TRUE(best.system().kill(best.name() + "/feed").ok());
    ASSERT_TRUE(sim.run_until(2s, [&] { return &story.upstream() != &best; }));
    ASSERT_TRUE(sim.run_until(40s, [&] { return &story.upstream() == &best; })) << round;
    waits.push_back(sim.loop().now() - began);
    sim.run_for(2s);
  }
  EXPECT_LT(waits.front(), 9s);
  EXPECT_GE(waits.back(), 16s);
}

TEST(Workers, do_not_return_to_an_overloaded_replica_before_a_calm_time) {
  WorkerStory story;
  story.sim.run_for(10s);
  SimNode& best = story.upstream();
  const auto is_at_best = [&] { return &story.upstream() == &best; };
  const auto held = std::make_shared<std::vector<RemoteMessage>>();
  best.cluster().serve_workers(feed::feed_target, [held](const auto&, RemoteMessage request) {
    held->push_back(std::move(request));
  });
  ASSERT_TRUE(story.sim.run_until(3s, [&] { return !is_at_best(); }));
  EXPECT_FALSE(story.sim.run_until(29s, is_at_best));
  EXPECT_TRUE(story.sim.run_until(10s, is_at_best));
}

TEST(Workers, get_no_verdict_before_they_have_registered_their_node) {
  SimCluster sim(7, 3, 0, 1);
  Administrator administrator{sim};
  SimNode& worker = sim.node(3);
  worker.want(true);
  sim.start();
  administrator.register_members();
  const auto is_member = [&] {
    return sim.leader() && sim.leader()->cluster().members().contains(worker.name());
  };
  for (int i = 0; i < 600'000 && !is_member(); ++i) sim.run_for(100us);
  worker.pause(30s);
  sim.run_for(25s);
  ASSERT_FALSE(sim.leader()->store().snapshot().get("/nodes/" + worker.name()));
  const cluster::Member record = sim.leader()->cluster().members().at(worker.name());
  EXPECT_FALSE(record.dead || record.stalled);
  for (size_t i = 0; i < sim.size(); ++i) sim.node(i).end();
}

TEST(Workers, have_an_event_for_a_pod_that_exceeds_the_budget_of_its_namespace) {
  WorkerStory story;
  std::string secrets;
  for (size_t i = 0; i < 256; ++i)
    secrets += std::string(i ? "," : "") + R"({"name":"s)" + std::to_string(i) + R"("})";
  for (size_t i = 0; i < feed::references_max / 256; ++i)
    story.create_pod("pod-" + std::to_string(i), R"("imagePullSecrets":[)" + secrets + "],");
  const auto is_reported = [&] {
    const objects::View view(story.sim.leader()->store().snapshot(), story.cache);
    return std::ranges::any_of(view.list<core::Event>("default"), [](const auto& event) {
      return event->reason == "WorkerBudgetExceeded" && event->involvedObject.kind == "Pod";
    });
  };
  EXPECT_TRUE(story.sim.run_until(5s, is_reported));
}

TEST(Workers, do_not_blame_their_upstream_for_their_own_pause) {
  WorkerStory story;
  story.sim.run_for(2s);
  story.logged.clear();
  story.worker->pause(2s);
  story.sim.run_for(6s);
  EXPECT_EQ(story.logged.find("event=upstream_left"), std::string::npos) << story.logged;
  EXPECT_FALSE(story.sim.leader()->cluster().members().at("n4").dead);
}

TEST(Workers, are_reported_if_their_state_is_wrong) {
  WorkerStory story;
  story.create_pod("first");
  const store::Snapshot early = story.worker->store().snapshot();
  ASSERT_TRUE(story.starts("first", 30s));
  const store::Snapshot whole = story.sim.leader()->store().snapshot();
  Violations found;
  WorkerStates checker(found);
  checker.replica_has(whole);
  checker.worker_has(story.worker->self(), whole);
  checker.worker_has(story.worker->self(), early);
  std::set<std::string> properties;
  for (const auto& violation : found.all()) properties.insert(violation.checker);
  EXPECT_EQ(properties, (std::set<std::string>{"worker_has_its_set", "worker_has_no_more",
                                               "worker_never_goes_back"}));
}

}  // namespace
}  // namespace shoal::sim
