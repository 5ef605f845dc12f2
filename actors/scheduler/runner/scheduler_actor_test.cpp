// Tests of SchedulerActor with a real store, with many different orders of the ready jobs.

#include <gtest/gtest.h>

#include <map>

#include "actors/runtime/supervision/system.hpp"
#include "actors/scheduler/runner/scheduler_actor.hpp"
#include "actors/scheduler/testing/replica.hpp"
#include "schema/base/invariant.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/resource/resource.hpp"

namespace shoal::scheduler {
namespace {

constexpr uint64_t seeds = 20;

struct World {
  explicit World(uint64_t seed) {
    SystemOptions options;
    options.clock = &clock;
    options.seed = seed;
    options.deterministic = true;
    options.on_crash = [](const CrashReport& report) {
      EXPECT_FALSE(is_broken_invariant(report.reason)) << report.reason;
    };
    system = System::create(std::move(options));
  }
  void start() {
    system->run({.intensity = 1000},
                {worker<SchedulerActor>("scheduler", scheduler, replica.setup())});
    settle();
    replica.commit_all_waiting();  // the transaction that raises the epoch
    settle();
  }
  void settle() { run_for(*system, clock, 2ms); }
  void changed() {
    (void)scheduler.send(Changed{});
    settle();
  }
  // Commits everything the scheduler proposes until it proposes nothing more.
  void run_dry() {
    for (int round = 0; round < 100; ++round) {
      changed();
      if (!replica.waiting()) return;
      replica.commit_all_waiting();
    }
    FAIL() << "it proposes without end";
  }
  size_t pods_on(const std::string& node) const {
    return replica.view().by_index<core::Pod>("node", node).size();
  }

  ManualClock clock;
  testing::Replica replica;
  SchedulerRef scheduler = make_ref<SchedulerActor>();
  std::unique_ptr<System> system;
};

class RunningScheduler : public ::testing::TestWithParam<uint64_t> {};
INSTANTIATE_TEST_SUITE_P(Seeds, RunningScheduler, ::testing::Range<uint64_t>(1, seeds + 1));

TEST(LargePods, are_read_in_steps_and_do_not_delay_another_namespace) {
  World w(1);
  const auto create = [&](const std::string& name) {
    for (int i = 0; i < 6; ++i)
      w.replica.pod(name + std::to_string(i) +
                    " ns=other created=1 cpu=100 {hostname: " + std::string(1 << 20, 'x') + "}");
  };
  w.replica.node("n1");
  create("before");
  w.replica.pod("first created=2");
  w.start();
  EXPECT_EQ(w.replica.waiting(), 4u) << "a round plans 4 MiB of pods";
  w.replica.commit_all_waiting();
  w.changed();
  ASSERT_EQ(w.replica.waiting(), 1u);
  w.replica.commit_waiting();
  EXPECT_EQ(w.replica.node_of("first"), "n1") << "before the older pods that are left";
  w.run_dry();
  create("later");
  w.replica.pod("second created=2");
  w.run_dry();
  EXPECT_EQ(w.replica.node_of("second"), "n1");
  const auto pods = w.replica.view().list<core::Pod>("other");
  for (const auto& pod : pods) EXPECT_EQ(pod->status.conditions.size(), 1u) << pod->metadata.name;
}

TEST(LargePods, do_not_let_pods_of_a_lower_priority_go_first) {
  World w(1);
  w.replica.node("n1 pods=6");
  for (int i = 0; i < 6; ++i)
    w.replica.pod("p" + std::to_string(i) + " ns=other priority=1 {hostname: " +
                  std::string(1 << 20, 'x') + ", preemptionPolicy: Never}");
  w.replica.pod("low");
  w.start();
  w.run_dry();
  EXPECT_EQ(w.pods_on("n1"), 6u);
  EXPECT_EQ(w.replica.node_of("low"), "");
}

// One device that two nodes can reach, and the claims a and b.
void offer_one_device(World& w) {
  w.replica.node("n1 side=left");
  w.replica.node("n2 side=right");
  w.replica.object("deviceclasses any {}");
  w.replica.object(
      "resourceslices net {spec: {driver: a.test, allNodes: true, pool: {name: p, "
      "resourceSliceCount: 1}, devices: [{name: d}]}}");
  for (const std::string name : {"a", "b"})
    w.replica.object("resourceclaims " + name +
                     " {spec: {devices: {requests: [{name: r, exactly: {deviceClassName: any, "
                     "allocationMode: ExactCount, count: 1}}]}}}");
}

std::string claiming(const std::string& claim, const std::string& side) {
  return " {nodeSelector: {side: " + side +
         "}, resourceClaims: [{name: c, resourceClaimName: " + claim + "}]}";
}

TEST_P(RunningScheduler, reserves_a_claim_in_the_transaction_that_binds_its_pods) {
  World w(GetParam());
  offer_one_device(w);
  w.replica.pod("p1" + claiming("a", "left"));
  w.replica.pod("p2" + claiming("a", "right"));
  w.replica.pod("p3" + claiming("a", "left"));
  w.start();
  for (const size_t bound : {2, 3}) {
    ASSERT_EQ(w.replica.waiting(), 1u);
    w.replica.commit_waiting();
    const auto claim = w.replica.view().get<resource::ResourceClaim>("default", "a");
    EXPECT_EQ(w.pods_on("n1") + w.pods_on("n2"), bound);
    EXPECT_EQ(claim->status.reservedFor.size(), bound);
    EXPECT_EQ(claim->metadata.finalizers.size(), 1u);
    w.changed();
  }
}

TEST_P(RunningScheduler, does_not_allocate_a_device_twice_after_an_unknown_outcome) {
  World w(GetParam());
  offer_one_device(w);
  w.replica.pod("p1" + claiming("a", "left"));
  w.start();
  auto late = w.replica.lose();
  w.replica.pod("p2 priority=9" + claiming("b", "right"));
  for (int i = 0; i < 5 && w.replica.node_of("p2").empty(); ++i) {
    run_for(*w.system, w.clock, 100ms);
    if (w.replica.waiting()) w.replica.commit_waiting();
  }
  EXPECT_EQ(w.replica.node_of("p2"), "n2");
  EXPECT_FALSE(w.replica.commit(std::move(late)).committed());
}

TEST_P(RunningScheduler, binds_all_pods_of_a_node_in_one_transaction) {
  World w(GetParam());
  for (const char* node : {"n1", "n2", "n3", "n4"}) w.replica.node(node);
  for (int i = 0; i < 20; ++i) w.replica.pod("web-" + std::to_string(i) + " cpu=1 owner=web");
  w.start();
  EXPECT_EQ(w.replica.waiting(), 4u);
  w.replica.commit_all_waiting();
  w.settle();
  for (const char* node : {"n1", "n2", "n3", "n4"}) EXPECT_EQ(w.pods_on(node), 5u) << node;
  EXPECT_EQ(w.replica.waiting(), 0u);
  ASSERT_EQ(w.replica.reports.size(), 20u);
  EXPECT_EQ(w.replica.reports[0].report.message.substr(0, 30), "Successfully assigned default/");
  auto bound = w.replica.view().get<core::Pod>("default", "web-0");
  EXPECT_EQ(bound->status.conditions.at(0).type, "PodScheduled");
  EXPECT_EQ(bound->status.conditions.at(0).status, "True");
}

TEST_P(RunningScheduler, chooses_again_if_other_pods_were_placed_on_the_node_meanwhile) {
  World w(GetParam());
  w.replica.node("n1 cpu=1");
  w.replica.node("n2 cpu=1");
  w.replica.pod("mine cpu=1");
  w.start();
  ASSERT_EQ(w.replica.waiting(), 1u);
  const auto& precondition =
      std::get<log::precondition::PlacementSequence>(w.replica.peek(0).preconditions.at(1));
  const std::string first = precondition.node;
  w.replica.pod("theirs cpu=1 on=" + first);
  EXPECT_EQ(w.replica.commit_waiting().refusal, store::Refusal::placement_sequence);
  w.run_dry();
  EXPECT_EQ(w.replica.node_of("mine"), first == "n1" ? "n2" : "n1");
}

TEST_P(RunningScheduler, fences_the_pending_transactions_of_its_killed_predecessor) {
  World w(GetParam());
  w.replica.node("n1 cpu=1");
  w.replica.pod("web cpu=1");
  w.start();
  ASSERT_EQ(w.replica.waiting(), 1u);
  ASSERT_TRUE(w.system->kill("n1/scheduler").ok());
  run_for(*w.system, w.clock, 1s);
  ASSERT_EQ(w.replica.waiting(), 2u) << "the binding of the dead one, and the new one's raise";
  w.replica.commit_waiting(1);
  EXPECT_EQ(w.replica.commit_waiting(0).refusal, store::Refusal::shard_epoch);
  w.run_dry();
  EXPECT_EQ(w.replica.node_of("web"), "n1");
}

TEST_P(RunningScheduler, sees_the_bindings_of_its_predecessor) {
  World w(GetParam());
  w.replica.node("n1 cpu=1");
  w.replica.node("n2 cpu=1");
  w.replica.pod("web cpu=1");
  w.start();
  ASSERT_TRUE(w.system->kill("n1/scheduler").ok());
  run_for(*w.system, w.clock, 1s);
  EXPECT_TRUE(w.replica.commit_waiting(0).committed());
  auto node = w.replica.node_of("web");
  w.run_dry();
  EXPECT_EQ(w.replica.node_of("web"), node);
}

TEST_P(RunningScheduler, reports_why_a_pod_does_not_fit_and_retries_when_a_node_is_added) {
  World w(GetParam());
  w.replica.node("n1 cpu=1");
  w.replica.pod("big cpu=2");
  w.start();
  w.run_dry();
  const std::string message =
      "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: "
      "1 Preemption is not helpful for scheduling.";
  auto pod = w.replica.view().get<core::Pod>("default", "big");
  ASSERT_EQ(pod->status.conditions.size(), 1u);
  EXPECT_EQ(pod->status.conditions[0].reason, "Unschedulable");
  EXPECT_EQ(pod->status.conditions[0].message, message);
  ASSERT_EQ(w.replica.reports.size(), 1u);
  EXPECT_EQ(w.replica.reports[0].report.reason, "FailedScheduling");

  w.replica.node("n2 cpu=4");
  w.run_dry();
  EXPECT_EQ(w.replica.node_of("big"), "") << "not before its back-off has passed";
  run_for(*w.system, w.clock, 2s);
  w.run_dry();
  EXPECT_EQ(w.replica.node_of("big"), "n2");
}

TEST_P(RunningScheduler, retries_a_lost_proposal_and_a_late_one_binds_nothing_twice) {
  World w(GetParam());
  w.replica.node("n1 cpu=1");
  w.replica.pod("web cpu=1");
  w.start();
  auto lost = w.replica.lose();
  run_for(*w.system, w.clock, 200ms);
  ASSERT_EQ(w.replica.waiting(), 1u);
  EXPECT_TRUE(w.replica.commit(lost).committed()) << "it was only late";
  EXPECT_FALSE(w.replica.commit_waiting().committed());
  w.run_dry();
  EXPECT_EQ(w.replica.node_of("web"), "n1");
  EXPECT_EQ(w.pods_on("n1"), 1u);
}

TEST_P(RunningScheduler, is_idle_while_another_node_hosts_its_shard) {
  World w(GetParam());
  w.replica.node("n1");
  w.start();
  log::Transaction moved;
  auto epoch = w.replica.store().snapshot().shard_epoch("scheduler");
  moved.records.push_back(log::record::ShardEpochRaise{"scheduler", epoch.next(), "n2"});
  w.replica.commit(std::move(moved));
  w.replica.hosts = false;
  w.replica.pod("web");
  w.run_dry();
  EXPECT_EQ(w.replica.node_of("web"), "");
  w.replica.hosts = true;
  w.run_dry();
  EXPECT_EQ(w.replica.node_of("web"), "n1");
}

TEST_P(RunningScheduler, rebuilds_its_state_when_history_is_gone) {
  World w(GetParam());
  w.replica.node("n1 cpu=2");
  w.replica.pod("first cpu=1");
  w.start();
  w.run_dry();
  w.replica.history_is_gone = true;
  w.replica.pod("second cpu=1");
  w.replica.pod("third cpu=1 created=5");
  w.run_dry();
  EXPECT_EQ(w.replica.node_of("second"), "n1");
  EXPECT_EQ(w.replica.node_of("third"), "");
}

TEST_P(RunningScheduler,
       preempts_again_after_a_conflict_and_keeps_the_nomination_across_a_restart) {
  World w(GetParam());
  w.replica.node("n1 cpu=2");
  w.replica.pod("low cpu=1 on=n1");
  w.replica.pod("high cpu=2 priority=10");
  w.start();
  w.replica.pod("low cpu=1 on=n1 changed=yes");
  EXPECT_FALSE(w.replica.commit_waiting().committed());
  run_for(*w.system, w.clock, 2s);
  w.run_dry();
  const auto pod = [&](const char* name) {
    return w.replica.view().get<core::Pod>("default", name);
  };
  ASSERT_TRUE(pod("low"));
  EXPECT_FALSE(pod("low")->metadata.deletionTimestamp.is_zero());
  EXPECT_EQ(pod("low")->status.conditions.at(0).reason, "PreemptionByScheduler");
  EXPECT_EQ(pod("high")->status.nominatedNodeName, "n1");
  EXPECT_EQ(w.replica.reports.back().report.message, "Preempted by pod uid-of-high on node n1");

  ASSERT_TRUE(w.system->kill("n1/scheduler").ok());
  w.replica.pod("small cpu=1");
  run_for(*w.system, w.clock, 2s);
  w.run_dry();
  w.replica.remove_pod("low");
  run_for(*w.system, w.clock, 2s);
  w.run_dry();
  EXPECT_EQ(w.replica.node_of("small"), "");
  EXPECT_EQ(w.replica.node_of("high"), "n1");
  EXPECT_EQ(pod("high")->status.nominatedNodeName, "");
}

TEST_P(RunningScheduler, deletes_no_victim_for_a_pod_that_was_deleted_meanwhile) {
  World w(GetParam());
  w.replica.node("n1 cpu=2");
  w.replica.pod("low cpu=1 on=n1");
  w.replica.pod("high cpu=2 priority=10");
  w.replica.pod("small cpu=1");
  w.start();
  w.replica.remove_pod("high");
  w.run_dry();
  run_for(*w.system, w.clock, 2s);
  w.run_dry();
  EXPECT_TRUE(
      w.replica.view().get<core::Pod>("default", "low")->metadata.deletionTimestamp.is_zero());
  EXPECT_EQ(w.replica.node_of("small"), "n1");
}

TEST_P(RunningScheduler, requests_volumes_and_binds_the_pod_when_its_claims_are_bound) {
  World w(GetParam());
  const std::string common = "storageClassName: late, accessModes: [ReadWriteOnce], ";
  const std::string volume =
      " {spec: {" + common +
      "capacity: {storage: 1Gi}, hostPath: {path: /v}}, status: {phase: Available}}";
  w.replica.node("n1 cpu=1");
  w.replica.object("storageclasses late {provisioner: p, volumeBindingMode: WaitForFirstConsumer}");
  w.replica.object("persistentvolumes a" + volume);
  for (const std::string name : {"a", "b"})
    w.replica.object("persistentvolumeclaims " + name + " {spec: {" + common +
                     "resources: {requests: {storage: 1Gi}}}}");
  w.replica.pod("db cpu=1 claim=a claim=b");
  w.start();
  w.run_dry();
  const auto view = w.replica.view();
  ASSERT_TRUE(view.get<core::PersistentVolume>("", "a")->spec.claimRef);
  EXPECT_EQ(view.get<core::PersistentVolume>("", "a")->spec.claimRef->uid, "uid-of-a");
  auto annotations = view.get<core::PersistentVolumeClaim>("default", "b")->metadata.annotations;
  EXPECT_EQ(annotations["volume.kubernetes.io/selected-node"], "n1");
  w.replica.pod("other cpu=1");
  run_for(*w.system, w.clock, 20s);
  w.run_dry();
  EXPECT_EQ(w.pods_on("n1"), 0u);

  w.replica.object("persistentvolumes b" + volume);
  for (const std::string name : {"a", "b"})
    w.replica.object("persistentvolumeclaims " + name + " {spec: {volumeName: " + name +
                     "}, metadata: {annotations: {pv.kubernetes.io/bind-completed: 'yes'}}}");
  run_for(*w.system, w.clock, 5s);
  w.run_dry();
  EXPECT_EQ(w.replica.node_of("db"), "n1");
}

TEST_P(RunningScheduler, binds_no_pod_of_a_group_if_one_of_its_nodes_was_taken_meanwhile) {
  World w(GetParam());
  for (const char* node : {"n1 cpu=1", "n2 cpu=1"}) w.replica.node(node);
  for (const char* pod : {"a cpu=1 group=g/2", "b cpu=1 group=g/2"}) w.replica.pod(pod);
  w.start();
  ASSERT_EQ(w.replica.waiting(), 1u);
  w.replica.pod("theirs cpu=1 on=n2");
  w.run_dry();
  EXPECT_EQ(w.pods_on("n1"), 0u);
  w.replica.remove_pod("theirs");
  run_for(*w.system, w.clock, 2s);
  w.run_dry();
  EXPECT_EQ(w.pods_on("n1") + w.pods_on("n2"), 2u);
}

// Pods are created and deleted, other clients bind pods, proposals are lost, delayed and reordered,
// and the scheduler is killed repeatedly.
TEST_P(RunningScheduler, never_overcommits_or_moves_a_pod_and_places_all_when_it_is_left_alone) {
  World w(GetParam());
  Random random(GetParam() * 7919);
  for (int i = 0; i < 5; ++i) w.replica.node("n" + std::to_string(i) + " cpu=20");
  w.start();
  std::vector<log::Transaction> late;
  int made = 0;
  for (int step = 0; step < 300; ++step) {
    auto at = [&](size_t size) { return static_cast<size_t>(random.below(size)); };
    switch (random.below(8)) {
      case 0:
      case 1:
        if (made < 80) w.replica.pod("p" + std::to_string(made++) + " cpu=1 owner=x");
        break;
      case 2:
        if (w.replica.waiting()) late.push_back(w.replica.lose(at(w.replica.waiting())));
        break;
      case 3:
        if (!late.empty()) w.replica.commit(late[at(late.size())]);
        break;
      case 4:
        if (random.below(4) == 0) (void)w.system->kill("n1/scheduler");
        break;
      default:
        if (w.replica.waiting()) w.replica.commit_waiting(at(w.replica.waiting()));
    }
    random.below(2) ? w.changed() : run_for(*w.system, w.clock, 60ms);
  }
  run_for(*w.system, w.clock, 10s);
  w.replica.commit_all_waiting();
  run_for(*w.system, w.clock, 15s);
  w.run_dry();

  size_t placed = 0;
  for (int i = 0; i < 5; ++i) {
    auto here = w.pods_on("n" + std::to_string(i));
    EXPECT_LE(here, 20u);
    placed += here;
  }
  EXPECT_EQ(placed, static_cast<size_t>(made));
  auto history = w.replica.store().window().changes_since({}, "/pods/", 1'000'000);
  ASSERT_TRUE(history.ok());
  std::map<std::string, int> bindings;
  for (const auto& change : history->changes) {
    auto node = [](const store::ObjectPtr& o) {
      for (const auto& key : o ? o->indexes : std::vector<log::IndexKey>{})
        if (key.index == "node") return key.value;
      return std::string();
    };
    if (node(change.before) != node(change.after)) ++bindings[change.after->key];
  }
  for (const auto& [key, times] : bindings) EXPECT_EQ(times, 1) << key;
  EXPECT_EQ(bindings.size(), static_cast<size_t>(made));
}

TEST(LargeRound, shares_transactions_until_one_is_refused) {
  World w(1);
  w.replica.node("first cpu=1");
  w.replica.pod("first cpu=1");
  w.start();
  for (int i = 0; i < 640; ++i) w.replica.node("n" + std::to_string(i) + " cpu=1");
  for (int i = 0; i < 650; ++i) w.replica.pod("web-" + std::to_string(i) + " cpu=1");
  w.replica.commit_all_waiting();
  w.settle();
  ASSERT_EQ(w.replica.waiting(), 640u / 16);
  w.replica.pod("theirs cpu=1 on=n7");
  w.replica.commit_all_waiting();
  w.settle();
  EXPECT_EQ(w.replica.waiting(), 16u + 10u);
  w.run_dry();
  for (int i = 0; i < 640; ++i) ASSERT_EQ(w.pods_on("n" + std::to_string(i)), 1u) << i;
}

}  // namespace
}  // namespace shoal::scheduler
