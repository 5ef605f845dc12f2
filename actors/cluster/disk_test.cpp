// Members report the state of their disks to each other and react to it.
#include "actors/cluster/context/disk_reports.hpp"
#include "actors/cluster/three_nodes.hpp"

namespace shoal::cluster {
namespace {

// On a disk of 1000 MiB, the limits are 150 and 50 MiB.
struct DisksOfMembers : Three {
  TestMachine& machine_of(const TestNode& node) {
    for (auto* machine : {&m1, &m2, &m3})
      if (nodes.at(machine->name).get() == &node) return *machine;
    return m1;
  }
  // Checks all members except the leader, which checks its disk itself.
  bool others_say(const std::string& why) {
    return std::all_of(nodes.begin(), nodes.end(), [&](const auto& each) {
      return each.second->leads() || each.second->cluster->full_disks() == why;
    });
  }
};

// A link can come up before the first check. A leader yields only to a member whose report it has.
TEST(Disk, the_first_report_is_news_even_if_the_disk_has_room) {
  DiskReportTable table;
  EXPECT_TRUE(table.note("n1", {}));
  EXPECT_FALSE(table.note("n1", {}));
}

TEST(Disk, a_leader_with_a_full_disk_is_known_to_all_nodes_until_space_is_freed) {
  DisksOfMembers disks;
  disks.three_voters();
  EXPECT_TRUE(eventually([&] { return disks.others_say(""); }));
  auto& machine = disks.machine_of(*disks.leader());
  machine.free_mib = 100;
  EXPECT_TRUE(eventually([&] {
    return disks.others_say("Node " + machine.name +
                            ", the leader, is low on disk space (100 MiB free)");
  }));
  EXPECT_TRUE(disks["n2"].put("demo/k/a", "1").ok()) << "it is for those above to refuse";
  machine.free_mib = 800;
  EXPECT_TRUE(eventually([&] { return disks.others_say(""); }));
}

TEST(Disk, a_leader_with_a_critical_disk_yields_unless_all_disks_are_critical) {
  DisksOfMembers disks;
  disks.three_voters();
  auto* before = disks.leader();
  disks.machine_of(*before).free_mib = 10;
  ASSERT_TRUE(eventually([&] {
    auto* leader = disks.leader();
    return leader && leader != before && !before->leads();
  }));
  EXPECT_TRUE(before->status().stalled);
  EXPECT_TRUE(disks["n1"].put("demo/k/a", "1").ok());
  for (auto* machine : {&disks.m1, &disks.m2, &disks.m3}) machine->free_mib = 10;
  ASSERT_TRUE(eventually([&] {
    return std::none_of(disks.nodes.begin(), disks.nodes.end(),
                        [](const auto& each) { return each.second->status().stalled; });
  }));
  EXPECT_TRUE(disks["n2"].put("demo/k/b", "1").ok());
}

}  // namespace
}  // namespace shoal::cluster
