#include "actors/controllers/framework/backpressure.hpp"

#include <gtest/gtest.h>

#include "schema/kinds/core/pod.hpp"

namespace shoal::controllers {
namespace {

using namespace std::chrono_literals;

// A controller with its workloads, in a cluster that starts pods in the order of their creation.
class PacedCluster {
 public:
  static constexpr Duration step = 10ms;
  size_t starts_per_step = 10;
  std::set<std::string> stuck_namespaces;               // their pods never start
  std::function<void(core::Pod&)> edit = [](auto&) {};  // changes each new pod
  size_t queue_max = 0;
  MonoTime now = MonoTime() + 1h;

  void scale_up(const std::string& namespace_, const std::string& name, uint32_t pods) {
    missing_[{nullptr, namespace_, name}] = pods;
    due_.insert({nullptr, namespace_, name});
  }
  uint32_t missing(const std::string& namespace_, const std::string& name) const {
    return missing_.at({nullptr, namespace_, name});
  }
  void run_for(Duration time) {
    for (const MonoTime end = now + time; now < end;) run_step();
  }
  // Returns the time until the workload has all its pods, or an hour.
  Duration time_to_create(const std::string& namespace_, const std::string& name) {
    const MonoTime began = now;
    while (missing(namespace_, name) > 0 && now < began + 1h) run_step();
    return now - began;
  }

 private:
  void run_step() {
    now += step;
    for (size_t i = 0; i < starts_per_step && !queue_.empty(); ++i, queue_.pop_front()) {
      const auto& [created, pod] = queue_.front();
      auto running = std::make_shared<schema::Box>(pod->clone());
      running->as<core::Pod>().status.phase = "Running";
      backpressure_.see_pod(created, {&objects::View::kind_of<core::Pod>(), pod, running}, now);
    }
    for (const auto& name : std::exchange(due_, {})) reconcile(name);
    for (const auto& name : backpressure_.take_turns(now)) due_.insert(name);
    queue_max = std::max(queue_max, queue_.size());
  }

  void reconcile(const ObjectName& name) {
    const uint32_t pods = std::min(missing_.at(name), 500u);
    const uint32_t pods_max = backpressure_.begin(name, now);
    backpressure_.planned(name, pods, pods_max);
    backpressure_.end(name);
    if (pods == 0 || pods > pods_max) return;
    core::Pod pod;
    pod.metadata.namespace_ = name.namespace_;
    pod.spec.schedulerName = "default-scheduler";
    pod.status.phase = "Pending";
    edit(pod);
    const auto box = std::make_shared<const schema::Box>(schema::Box::of(std::move(pod)));
    for (uint32_t i = 0; i < pods; ++i) {
      const Revision created{++revision_};
      backpressure_.see_pod(created, {&objects::View::kind_of<core::Pod>(), nullptr, box}, now);
      if (!stuck_namespaces.contains(name.namespace_)) queue_.emplace_back(created, box);
    }
    missing_[name] -= pods;
    due_.insert(name);
  }

  Backpressure backpressure_;
  std::map<ObjectName, uint32_t> missing_;
  std::set<ObjectName> due_;
  std::deque<std::pair<Revision, objects::BoxPtr>> queue_;
  uint64_t revision_ = 0;
};

TEST(Backpressure, keeps_the_queue_of_a_saturated_cluster_short_but_never_empty) {
  PacedCluster cluster;  // it starts 1,000 pods a second
  for (int i = 100; i < 200; ++i) cluster.scale_up("n" + std::to_string(i), "web", 250);
  EXPECT_LT(cluster.time_to_create("n199", "web"), 25s);
  EXPECT_LE(cluster.queue_max, starting_pods_max + 500);
}

TEST(Backpressure, also_limits_many_small_workloads) {
  PacedCluster cluster;
  for (int i = 1000; i < 2000; ++i)
    cluster.scale_up("n" + std::to_string(i / 10), std::to_string(i), 20);
  EXPECT_LT(cluster.time_to_create("n199", "1999"), 20s);
  EXPECT_LE(cluster.queue_max, starting_pods_max + small_plans_extra_pods + 500);
}

TEST(Backpressure, a_small_plan_does_not_wait_behind_large_ones) {
  PacedCluster cluster;
  for (int i = 0; i < 100; ++i) cluster.scale_up("a", std::to_string(i), 250);
  cluster.run_for(3s);
  cluster.scale_up("a", "small", small_plan_pods_max);
  EXPECT_EQ(cluster.time_to_create("a", "small"), cluster.step);
}

TEST(Backpressure, a_line_advances_although_stuck_pods_reach_the_limit) {
  PacedCluster cluster;
  cluster.stuck_namespaces = {"a", "b"};
  cluster.scale_up("a", "flood", 400);  // after a full turn, a workload would wait again
  cluster.scale_up("b", "flood", starting_pods_max - 400);
  cluster.run_for(100ms);
  cluster.scale_up("other", "web", 100);
  for (int quarter = 0; quarter < 4; ++quarter) {
    EXPECT_EQ(cluster.missing("other", "web"), 100u);
    cluster.scale_up("c", "trickle", 1);  // shows that the cluster still starts pods
    cluster.run_for(turn_period_max / 4);
  }
  EXPECT_EQ(cluster.missing("other", "web"), 0u);
}

TEST(Backpressure, a_dead_scheduler_delays_creations_only_once) {
  PacedCluster cluster;
  cluster.starts_per_step = 0;
  cluster.scale_up("a", "web", starting_pods_max);
  EXPECT_LT(cluster.time_to_create("a", "web"), 100ms);
  cluster.scale_up("a", "large", 10'000);
  EXPECT_LT(cluster.time_to_create("a", "large"), no_start_max + 500ms);
}

TEST(Backpressure, counts_only_pods_on_which_the_default_scheduler_or_an_agent_must_report) {
  const auto time_with = [](std::function<void(core::Pod&)> edit) {
    PacedCluster cluster;
    cluster.starts_per_step = 0;
    cluster.edit = std::move(edit);
    cluster.scale_up("a", "web", 5000);
    return cluster.time_to_create("a", "web");
  };
  const auto with_condition = [](const char* type, const char* status) {
    return [=](core::Pod& pod) {
      auto& condition = pod.status.conditions.emplace_back();
      condition.type = type;
      condition.status = status;
    };
  };
  EXPECT_GE(time_with(with_condition("PodScheduled", "True")), no_start_max);
  EXPECT_LT(time_with(with_condition("PodScheduled", "False")), no_start_max);
  EXPECT_LT(time_with(with_condition("Ready", "False")), no_start_max);
  EXPECT_LT(time_with([](core::Pod& pod) { pod.spec.schedulerName = "other"; }), no_start_max);
}

TEST(Backpressure, a_turn_that_is_given_during_a_reconcile_belongs_to_the_next_one) {
  Backpressure backpressure;
  const ObjectName web{nullptr, "a", "web"};
  const MonoTime now;
  backpressure.planned(web, 100, backpressure.begin(web, now));
  EXPECT_FALSE(backpressure.end(web));
  const uint32_t pods_max = backpressure.begin(web, now);
  EXPECT_EQ(backpressure.take_turns(now).size(), 1u);
  backpressure.planned(web, 100, pods_max);
  EXPECT_FALSE(backpressure.end(web));
  EXPECT_EQ(backpressure.begin(web, now), unlimited_pods);
  backpressure.planned(web, 100, unlimited_pods);
  EXPECT_TRUE(backpressure.end(web));
  EXPECT_TRUE(backpressure.take_turns(now).empty());
}

}  // namespace
}  // namespace shoal::controllers
