// Verdicts of the leader about members that run in one process, with real links and threads.

#include <fstream>

#include "actors/cluster/three_nodes.hpp"

namespace shoal::cluster {
namespace {

// Returns true when the members other than `without` host all shards, and it hosts none.
bool shards_have_left(Three& three, TestMachine& without) {
  std::set<std::string> hosted;
  for (auto* machine : {&three.m1, &three.m2, &three.m3})
    if (machine != &without)
      for (const auto& shard : machine->shards_hosted()) hosted.insert(shard);
  return hosted.size() == 6 && without.shards_hosted().empty();
}

TEST(Verdicts, a_leader_that_is_recorded_as_dead_corrects_that) {
  Three three;
  three.found();
  Member self = three["n1"].cluster->members().at("n1");
  self.dead = true;
  ASSERT_TRUE(three["n1"].put(member_key("n1"), std::string(encode(self).view())).ok());
  EXPECT_TRUE(
      eventually([&] { return three.m1.reported("event=node_back node=n1 actor=n1/cluster/"); }));
  EXPECT_FALSE(members_of(three["n1"].disk->store().snapshot()).at("n1").dead);
}

TEST(Verdicts, shards_leave_a_follower_whose_log_disk_hangs_and_return) {
  Three three;
  three.three_voters();
  TestMachine& hung = three["n2"].leads() ? three.m3 : three.m2;
  ASSERT_TRUE(eventually([&] { return !hung.shards_hosted().empty(); }));
  hung.log_faults.inject({.delay = Duration::max()});
  ASSERT_TRUE(three["n1"].put("demo/k/during", "v").ok());
  EXPECT_TRUE(eventually([&] { return shards_have_left(three, hung); }));
  EXPECT_TRUE(three.m1.reported("event=node_stalled node=" + hung.name));
  const auto peers =
      TestNode::wait<std::string>([&](auto r) { three["n1"].cluster->list_peers(r); });
  ASSERT_TRUE(peers.ok());
  EXPECT_NE(peers->find(R"("health":"Stalled","faultsAllowed":false,"controllers":[])"),
            std::string::npos)
      << *peers;
  hung.log_faults.heal();
  EXPECT_TRUE(eventually([&] { return !hung.shards_hosted().empty(); }));
}

TEST(Verdicts, a_leader_whose_applier_hangs_gives_up_its_shards_and_its_leadership) {
  Three three;
  three.three_voters();
  TestMachine& hung = three["n1"].leads() ? three.m1 : three["n2"].leads() ? three.m2 : three.m3;
  TestNode& writer = three[hung.name == "n1" ? "n2" : "n1"];
  std::promise<void> release;
  three[hung.name].apply_executor->post([wait = release.get_future().share()] { wait.wait(); });
  EXPECT_TRUE(writer.put("demo/k/during", "v").ok());
  EXPECT_TRUE(eventually([&] { return writer.cluster->members().at(hung.name).stalled; }));
  EXPECT_TRUE(eventually([&] { return three.leader() && !three[hung.name].leads(); }));
  release.set_value();
}

}  // namespace
}  // namespace shoal::cluster
