// Tests workers under faults, and how nodes gain and lose their replica.

#include <gtest/gtest.h>

#include "cluster-tests/sim/harness/administrator.hpp"
#include "cluster-tests/sim/harness/totals.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::sim {
namespace {

TEST(Workers, give_the_guarantees_of_replicas_under_faults) {
  RunOptions options;
  options.nodes = 3;
  options.workers = 2;
  for (options.seed = 1; options.seed <= 3; ++options.seed)
    for (const auto& violation : run_seed(options).violations)
      ADD_FAILURE() << violation.checker << ": " << violation.what
                    << "\nagain: " << replay_command(options, "");
}

struct WorkerStory {
  WorkerStory(size_t spares, size_t workers) : sim(7, 3, spares, workers) {
    for (size_t i = 0; i < sim.size(); ++i) sim.node(i).want(true);
    sim.start();
    administrator.register_members();
  }
  ~WorkerStory() {
    for (const auto& violation : sim.violations().all()) ADD_FAILURE() << violation.what;
    for (size_t i = 0; i < sim.size(); ++i) sim.node(i).end();
  }
  bool settles() {
    return sim.run_until(60s, [&] { return sim.converged() && sim.membership_settled(); });
  }
  std::vector<SimNode*> running(bool worker) {
    std::vector<SimNode*> found;
    for (size_t i = 0; i < sim.size(); ++i)
      if (sim.node(i).up() && sim.node(i).worker() == worker) found.push_back(&sim.node(i));
    return found;
  }
  SimCluster sim;
  Administrator administrator{sim};
};

TEST(Workers, replace_replicas_that_stay_dead) {
  WorkerStory story(9, 0);
  ASSERT_TRUE(story.settles()) << story.sim.describe();
  const auto replicas = story.running(false);
  ASSERT_EQ(replicas.size(), 9u);
  for (size_t lost = 1; lost <= 5; ++lost) {
    replicas[lost - 1]->end();
    story.sim.run_for(8s);
    EXPECT_EQ(story.running(false).size(), std::max<size_t>(9 - lost, 7)) << story.sim.describe();
  }
  story.sim.start();
  ASSERT_TRUE(story.settles()) << story.sim.describe();
  const auto demoted = story.running(true);
  ASSERT_EQ(demoted.size(), 3u);

  // The former replicas are promoted again, and still have their old log and state.
  for (size_t lost = 1; lost <= 5; ++lost) {
    story.running(false).back()->end();
    story.sim.run_for(8s);
  }
  for (SimNode* node : demoted) EXPECT_FALSE(node->worker()) << node->name();
  story.sim.start();
  EXPECT_TRUE(story.settles()) << story.sim.describe();
}

TEST(Workers, leave_a_replica_whose_disk_hangs) {
  WorkerStory story(0, 1);
  SimNode& worker = story.sim.node(3);
  for (size_t hung = 0; hung < 3; ++hung) {
    ASSERT_TRUE(story.settles()) << story.sim.describe();
    story.sim.node(hung).speed().hung_until = story.sim.loop().now() + 6s;
    auto written = std::make_shared<bool>(false);
    worker.cluster().make_join_token(
        1h, Reply<std::string>([written](const auto& token) { *written = token.ok(); }));
    story.sim.run_for(5s);
    EXPECT_TRUE(*written) << story.sim.describe();
    story.sim.run_for(2s);
  }
}

TEST(Workers, do_not_blame_their_upstream_for_their_own_pause) {
  std::string blamed;
  WorkerStory story(0, 1);
  ASSERT_TRUE(story.settles()) << story.sim.describe();
  story.sim.run_for(2s);
  const LogListener listener([&](std::string_view line) {
    if (line.find("event=upstream_left") != line.npos) blamed += line;
  });
  story.sim.node(3).pause(2s);
  story.sim.run_for(6s);
  EXPECT_EQ(blamed, "");
  EXPECT_FALSE(story.sim.leader()->cluster().members().at("n4").dead);
}

}  // namespace
}  // namespace shoal::sim
