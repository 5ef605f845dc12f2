// A member that needs a snapshot gets it from a follower, or else from another member.
#include "actors/cluster/three_nodes.hpp"

namespace shoal::cluster {
namespace {

// The logs of three voters have been truncated, and a fourth member joins.
struct Joining : Three {
  TestMachine m4{"n4"};
  static constexpr int objects = 900;

  ~Joining() { nodes.clear(); }  // must run before the machines are destroyed

  void join_late() {
    ASSERT_NO_FATAL_FAILURE(three_voters());
    for (int i = 0; i < objects; ++i)
      ASSERT_TRUE((*this)["n1"].put(key(i), std::string(20000, 'x')).ok());
    ASSERT_TRUE(eventually([&] {
      return std::all_of(nodes.begin(), nodes.end(), [](const auto& each) {
        return each.second->disk->log().first_index().value > 1;
      });
    }));
    join(m4);
  }
  static std::string key(int i) { return "demo/k/" + std::to_string(i); }
  bool arrived() {
    return nodes["n4"]->value(key(0)).size() == 20000 &&
           nodes["n4"]->value(key(objects - 1)).size() == 20000;
  }
  // Returns the member that the leader asked to send the snapshot.
  std::string delegate() {
    for (const std::string name : {"n1", "n2", "n3"})
      if (m1.reported("event=snapshot_delegated from=" + name + " to=n4")) return name;
    return "";
  }
};

TEST(SnapshotSource, a_follower_sends_the_state_to_a_joining_member) {
  Joining group;
  ASSERT_NO_FATAL_FAILURE(group.join_late());
  EXPECT_TRUE(eventually([&] { return group.arrived(); }));
  const auto delegate = group.delegate();
  ASSERT_NE(delegate, "");
  EXPECT_FALSE(group.nodes.at(delegate)->leads());
  EXPECT_FALSE(group.m1.reported("event=snapshot_delegate_failed"));
}

TEST(SnapshotSource, a_delegate_that_dies_is_followed_by_another) {
  Joining group;
  ASSERT_NO_FATAL_FAILURE(group.join_late());
  ASSERT_TRUE(eventually([&] { return group.delegate() != ""; }));
  group.nodes.erase(group.delegate());
  EXPECT_TRUE(eventually([&] { return group.arrived(); }));
  ASSERT_TRUE(group["n4"].put("demo/k/after", "v").ok());
}

}  // namespace
}  // namespace shoal::cluster
