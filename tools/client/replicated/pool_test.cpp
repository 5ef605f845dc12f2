// The stories in testdata/ have the commands of controller stories, and one more:
//   storage NOW [tables]    the output of `shoal storage status`

#include <gtest/gtest.h>

#include "actors/controllers/testing/story.hpp"
#include "tools/client/replicated/pool_setup.hpp"

namespace shoal::replicated {
namespace {

std::string ask_storage(const objects::View& view, const std::vector<std::string>& words) {
  const PoolOverview overview = pool_overview(view, std::stol(words.at(0)));
  std::string text = overview.line + "\n" + (words.size() > 1 ? overview.tables : "");
  for (size_t gap; (gap = text.find("\n\n")) != text.npos;) text.erase(gap, 1);
  if (overview.healthy) return text;
  const std::string verdict(cluster::check_state_names[size_t(overview.state)]);
  return text + "exit code 1; in the verdict: " + verdict + "\n";
}

TEST(PoolOverview, matches_the_stories) {
  EXPECT_EQ(controllers::testing::failed_stories("testdata", {}, {{"storage", ask_storage}}), "");
}

PoolNode node_report(const char* name, int generation, const char* disk = "") {
  PoolNode node;
  node.name = name;
  node.observedGeneration = generation;
  node.disk = disk;
  return node;
}

const Candidates five_members{{"a", Candidate::running},
                              {"b", Candidate::running},
                              {"c", Candidate::running},
                              {"down", Candidate::down},
                              {"worker", Candidate::without_replica}};

TEST(PoolSetup, only_an_existing_pool_takes_the_disk_of_a_future_node) {
  StoragePoolSpec old;
  old.id = "id";
  old.fileBytes = 7;
  old.devices = {{"a", "/dev/a"}};
  old.excludedNodes = {"b", "later"};
  const PoolWish later{{{"later", "/dev/x"}}};
  EXPECT_FALSE(wanted_spec({}, later, five_members).ok());
  EXPECT_FALSE(wanted_spec(old, {{{"worker", "/dev/x"}}}, five_members).ok());
  StoragePoolSpec extended = old, fresh;
  extended.devices.push_back({"later", "/dev/x"});
  extended.excludedNodes = {"b"};
  fresh.fileBytes = 7;
  EXPECT_TRUE(*wanted_spec(old, later, five_members) == extended);
  EXPECT_TRUE(*wanted_spec(old, {}, five_members) == old);
  EXPECT_TRUE(*wanted_spec(old, {.anew = true}, five_members) == fresh);
}

TEST(PoolSetup, keeps_a_pool_while_a_member_has_one_of_its_disks) {
  StoragePool pool;
  pool.status.disks.emplace_back().uuid = "old";
  pool.status.nodes = {node_report("a", 1, "new"), node_report("removed", 1, "old")};
  EXPECT_TRUE(check_disks_are_gone(pool, five_members).ok());
  pool.status.nodes[0].disk = "old";
  EXPECT_FALSE(check_disks_are_gone(pool, five_members).ok());
}

TEST(PoolSetup, needs_three_nodes_whose_releases_of_ceph_are_at_most_two_apart) {
  const auto judge = [](const std::vector<int32_t>& releases, const PoolWish& wish = {}) {
    StoragePool pool;
    Candidates members;
    for (const int32_t release : releases) {
      PoolNode& node = pool.status.nodes.emplace_back();
      node.name = std::string(1, char('a' + members.size()));
      node.cephRelease = release;
      members[node.name] = Candidate::running;
    }
    return judge_checks(pool, wish, members);
  };
  EXPECT_TRUE(judge({18, 16, 18}).verdict.ok());
  EXPECT_EQ(judge({18, 16, 18}).ceph_release, 16);
  EXPECT_FALSE(judge({16, 19, 19}).verdict.ok());
  EXPECT_FALSE(judge({16, 18, 20}).verdict.ok());
  EXPECT_TRUE(judge({16, 18, 20}).problems.at(0).starts_with("a: it has Ceph 16, but"));
  EXPECT_TRUE(judge({16, 18, 20, 18}).verdict.ok());
  EXPECT_EQ(judge({16, 18, 20, 18}).ceph_release, 18);
  EXPECT_EQ(judge({16, 18, 20, 16}).ceph_release, 16);
  EXPECT_FALSE(judge({16, 18, 20, 18}, {{{"a", "/dev/x"}}}).verdict.ok());
}

TEST(PoolSetup, needs_current_reports_of_three_nodes_and_of_each_named_one) {
  StoragePool pool;
  pool.metadata.generation = 2;
  pool.status.nodes = {node_report("a", 2), node_report("b", 2), node_report("c", 1),
                       node_report("down", 2)};
  EXPECT_FALSE(judge_checks(pool, {}, five_members).complete);
  pool.status.nodes[2].observedGeneration = 2;
  pool.status.nodes[2].problem = "too little memory";
  const NodeChecks refused = judge_checks(pool, {}, five_members);
  EXPECT_TRUE(refused.complete && !refused.verdict.ok());
  EXPECT_EQ(refused.problems.at(0), "c: too little memory");
  EXPECT_EQ(refused.problems.at(1), "down: it is down; see `shoal status`");
  EXPECT_EQ(refused.problems.at(2), "worker: it is a worker or a witness");
  pool.status.health.problem = "no quorum";
  EXPECT_EQ(known_problems(pool), (std::vector<std::string>{"c: too little memory", "no quorum"}));
  pool.status.nodes[2].problem = "";
  EXPECT_TRUE(judge_checks(pool, {}, five_members).verdict.ok());
  EXPECT_FALSE(judge_checks(pool, {{{"down", "/dev/x"}}}, five_members).verdict.ok());
}

}  // namespace
}  // namespace shoal::replicated
