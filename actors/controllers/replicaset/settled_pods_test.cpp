#include <gtest/gtest.h>

#include "actors/controllers/framework/kept_outlines.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/replicaset/replicaset.hpp"
#include "actors/controllers/testing/world.hpp"
#include "storage/objects/pod_move.hpp"

namespace shoal::controllers {
namespace {

apps::ReplicaSet web_set(int32_t replicas) {
  apps::ReplicaSet set;
  set.metadata.namespace_ = "default";
  set.metadata.name = "web";
  set.spec.replicas = replicas;
  set.spec.template_.metadata.labels["app"] = "web";
  set.spec.selector.emplace().matchLabels = set.spec.template_.metadata.labels;
  auto& container = set.spec.template_.spec.containers.emplace_back();
  container.name = "main";
  container.image = "web";
  return set;
}

// Runs each reconcile twice: with all caches, and with none.
class CountingSet : public ::testing::Test {
 protected:
  template <class T>
  void put(T object) {
    model_.put(objects::View::kind_of<T>(), schema::Box::of(std::move(object)));
  }
  void put_ready(core::Pod pod) {
    pod.spec.nodeName = "n" + std::to_string(random_.below(4));
    pod.status = {};
    pod.status.phase = "Running";
    pod.status.containerStatuses.emplace_back().containerID = "c";
    auto& ready = pod.status.conditions.emplace_back();
    ready.type = "Ready";
    ready.status = "True";
    ready.lastTransitionTime = api::Time::from_unix_ns(to_unix_ns(clock_.wall()));
    put(std::move(pod));
  }

  void change_set() {
    apps::ReplicaSet set = *model_.view().get<apps::ReplicaSet>("default", "web");
    const auto toggle = [](auto& labels, const char* key) {
      if (!labels.contains(key)) return void(labels[key] = "x");
      labels.erase(key);
    };
    const uint64_t choice = random_.below(8);
    // A pod that is no longer counted must prove its stability again, which delays a failover.
    if (has_lost_pod_ && (choice == 1 || choice == 2)) return;
    if (choice == 0) set.spec.minReadySeconds = random_.below(4) ? 0 : 9;
    if (choice == 1) toggle(set.spec.template_.metadata.labels, "tier");
    if (choice == 2) toggle(set.spec.selector->matchLabels, "tier");
    if (choice > 2) set.spec.replicas = int32_t(6 + random_.below(5));
    put(std::move(set));
  }

  void change_pod(core::Pod pod) {
    const uint64_t choice = random_.below(7);
    if (choice == 0) return model_.drop(pods_, "default", pod.metadata.name);
    if (choice == 1) set_not_ready(pod, objects::node_not_ready_reason, clock_.wall());
    if (choice <= 2) objects::set_move(pod, objects::Move::node_lost, clock_.wall());
    if (choice == 3) objects::set_move(pod, objects::Move::requested, clock_.wall());
    if (choice == 4) pod.status.phase = "Failed";
    if (choice == 4 && random_.below(2)) pod.status.containerStatuses.clear();
    if (choice == 5) pod.metadata.ownerReferences.clear();
    if (choice >= 5) return put_ready(std::move(pod));
    put(std::move(pod));
  }

  objects::Plan plan(FactTimes& times, KeptOutlines* kept, uint64_t seed) {
    times.begin_reconcile(clock_.wall(), clock_.mono(), false);
    if (kept) kept->settled.begin_reconcile(clock_.mono());
    auto observed = ReplicaSetController::observe(model_.view(), {{}, "default", "web"}, kept);
    counted_ += observed.settled.size();
    has_lost_pod_ = std::ranges::any_of(observed.owned, [](const auto& pod) {
      return objects::move_of(*pod) == objects::Move::node_lost;
    });
    return ReplicaSetController::reconcile(
        std::move(observed), {.now = clock_.wall(), .seed = seed, .times = &times, .kept = kept});
  }

  void carry_out(const objects::Operation& operation) {
    using enum objects::Operation::Verb;
    if (operation.verb == remove) return model_.drop(pods_, "default", operation.name);
    if (!operation.object.is<core::Pod>()) return;
    const auto& pod = operation.object.as<core::Pod>();
    operation.verb == create ? put_ready(pod) : put(pod);
  }

  const schema::Kind& pods_ = objects::View::kind_of<core::Pod>();
  ManualClock clock_;
  testing::Model model_{clock_};
  Random random_{1};
  size_t counted_ = 0;
  bool has_lost_pod_ = false;  // in the last reconcile
};

TEST_F(CountingSet, makes_the_same_plans_as_one_that_reads_all_pods) {
  put(web_set(8));
  FactTimes counting_times, reading_times;
  KeptOutlines kept;
  for (uint64_t step = 0; step < 3000; ++step) {
    SCOPED_TRACE(step);
    clock_.advance(std::chrono::seconds(random_.below(4)));
    const auto pods = model_.view().list<core::Pod>("default");
    if (random_.below(15) == 0) change_set();
    if (!pods.empty() && random_.below(4) == 0) change_pod(*pods[random_.below(pods.size())]);
    for (const auto& pod : pods)
      if ((pod->status.phase == "Failed" || !controller_of(pod->metadata)) && !random_.below(4) &&
          model_.view().get(pods_, "default", pod->metadata.name))
        model_.drop(pods_, "default", pod->metadata.name);
    const auto counting = plan(counting_times, &kept, step);
    const auto reading = plan(reading_times, nullptr, step);
    ASSERT_EQ(counting.requeue_after, reading.requeue_after);
    ASSERT_EQ(counting.units.size(), reading.units.size());
    for (size_t i = 0; i < reading.units.size(); ++i) {
      ASSERT_EQ(counting.units[i].why, reading.units[i].why);
      const auto& operation = reading.units[i].operations.front();
      if (reading.units[i].why == "update the status") {
        ASSERT_TRUE(counting.units[i].operations.front().object.as<apps::ReplicaSet>() ==
                    operation.object.as<apps::ReplicaSet>());
      }
      carry_out(operation);
    }
  }
  EXPECT_GT(counted_, 3000u);
}

TEST(ReplicaSet, reads_only_changed_pods_also_after_its_actor_was_stopped) {
  static size_t read;
  ControllerRow counting = row<ReplicaSetController>();
  counting.reconcile = [](const objects::View& view, const ObjectName& name, const Inputs& inputs) {
    auto observed = ReplicaSetController::observe(view, name, inputs.kept);
    read = std::max(read, observed.owned.size());
    return ReplicaSetController::reconcile(std::move(observed), inputs);
  };
  testing::World world({&counting, 1});
  world.set_kubelet(true);
  world.model().put(objects::View::kind_of<apps::ReplicaSet>(), schema::Box::of(web_set(20)));
  world.run_for(3min);
  read = 0;
  const auto pods = world.model().view().list<core::Pod>("default");
  ASSERT_EQ(pods.size(), 20u);
  world.model().drop(objects::View::kind_of<core::Pod>(), "default", pods[0]->metadata.name);
  world.run_for(5s);
  EXPECT_EQ(read, 1u);
  EXPECT_EQ(world.model().view().get<apps::ReplicaSet>("default", "web")->status.readyReplicas, 20);
}

}  // namespace
}  // namespace shoal::controllers
