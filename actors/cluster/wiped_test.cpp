// A node that lost its disks rejoins with its name and key, and gets a new member id.
#include "actors/cluster/three_nodes.hpp"
#include "actors/net/tls/pem_file.hpp"

namespace shoal::cluster {
namespace {

// Whether `gone` has left the Raft group, and there are `count` voters including `there`.
bool swapped(const Three& three, MemberId gone, MemberId there, size_t count) {
  auto* leader = three.leader();
  if (!leader) return false;
  auto group = leader->status().membership;
  return !group.joint() && group.voters.size() == count && group.is_voter(there) &&
         !group.contains(gone);
}

// Counts the members that a node remembers after it has lost its disks.
size_t saved_members(const TestMachine& machine) {
  const auto text = tls::read_private_file(machine.data_dir + "/identity/members");
  if (!text.ok()) return 0;
  const auto members = decode_members(Bytes::copy(*text));
  return members.ok() ? members->size() : 0;
}

TEST(WipedNode, bug_22_a_wiped_node_comes_back_under_its_name_and_its_old_id_never_votes) {
  Three three;
  three.three_voters();
  ASSERT_TRUE(three["n1"].put("demo/k/before", "v").ok());
  ASSERT_TRUE(eventually([&] { return saved_members(three.m2) == 3; }));
  const MemberId old = three["n2"].id();
  three.nodes.erase("n2");
  ASSERT_TRUE(three["n1"].put("demo/k/while-away", "v").ok());
  three.m2.wipe();
  // It starts with the usual options, without a token or the address of a member.
  three.nodes["n2"] = std::make_unique<TestNode>(three.m2);
  ASSERT_TRUE(three["n2"].entered.ok()) << three["n2"].entered.to_string();
  const MemberId fresh = three["n2"].id();
  EXPECT_NE(fresh, old);
  EXPECT_TRUE(eventually([&] { return three["n2"].value("demo/k/while-away") == "v"; }));
  EXPECT_EQ(three["n2"].value("demo/k/before"), "v");
  EXPECT_TRUE(eventually([&] { return swapped(three, old, fresh, 3); }))
      << to_string(three["n1"].status().membership);
  const auto record = three["n1"].cluster->members().at("n2");
  EXPECT_EQ(record.id, fresh);
  EXPECT_EQ(record.generation, 1u);
  EXPECT_EQ(record.pod_cidr, "10.244.1.0/24") << "its pods keep their range";
  // Messages from or to the old member id are dropped, because no member has this id now.
  EXPECT_TRUE(eventually([&] { return !find_member(three["n3"].cluster->members(), old); }));
  EXPECT_TRUE(three["n2"].put("demo/k/after", "v").ok());
}

// Only its state is lost, and the log was truncated. It remains the same member with the same vote.
TEST(WipedNode, a_node_that_lost_only_its_state_stays_the_same_member) {
  Three three;
  three.three_voters();
  for (int i = 0; i < 900; ++i)  // enough data that the state is flushed and the log is truncated
    ASSERT_TRUE(three["n1"].put("demo/k/" + std::to_string(i), std::string(20000, 'x')).ok());
  ASSERT_TRUE(eventually([&] { return three["n2"].disk->log().first_index().value > 1; }));
  const MemberId id = three["n2"].id();
  three.nodes.erase("n2");
  three.m2.state = std::make_unique<engine::MemoryDisk>(engine::Durability::state);
  three.nodes["n2"] = std::make_unique<TestNode>(three.m2);
  ASSERT_TRUE(three["n2"].entered.ok()) << three["n2"].entered.to_string();
  EXPECT_TRUE(three["n2"].disk->state_missing());
  EXPECT_EQ(three["n2"].id(), id);
  EXPECT_TRUE(eventually([&] { return three["n2"].value("demo/k/899").size() == 20000; }));
  EXPECT_EQ(three["n2"].value("demo/k/0").size(), 20000u);
  // Raft is informed after the readers.
  EXPECT_TRUE(eventually([&] { return !three["n2"].status().state_missing; }));
  EXPECT_TRUE(three["n1"].status().membership.is_voter(id));
  // It votes again: the other follower is stopped.
  three.nodes.erase("n3");
  EXPECT_TRUE(eventually([&] { return three["n1"].put("demo/k/after", "v").ok(); }));
  EXPECT_TRUE(eventually([&] { return three["n2"].value("demo/k/after") == "v"; }));
}

TEST(DamagedMember, keeps_its_vote_and_writes_its_record_again) {
  Three three;
  three.three_voters();
  const Member before = three["n1"].cluster->members().at("n2");
  ASSERT_TRUE(three["n1"].put(member_key("n2"), "damaged").ok());
  EXPECT_TRUE(eventually([&] { return three["n1"].value(member_key("n2")) != "damaged"; }));
  EXPECT_EQ(three["n1"].cluster->members().at("n2").pod_cidr, before.pod_cidr);
  EXPECT_TRUE(three["n1"].status().membership.is_voter(before.id));
}

TEST(WipedNode, the_first_node_rejoins_like_any_other) {
  Three three;
  three.three_voters();
  ASSERT_TRUE(eventually([&] { return saved_members(three.m1) == 3; }));
  const MemberId old = three["n1"].id();
  three.nodes.erase("n1");
  three.m1.wipe();
  ASSERT_TRUE(eventually([&] { return three.leader() != nullptr; }));
  three.nodes["n1"] = std::make_unique<TestNode>(three.m1);
  ASSERT_TRUE(three["n1"].entered.ok()) << three["n1"].entered.to_string();
  EXPECT_TRUE(eventually([&] { return swapped(three, old, three["n1"].id(), 3); }));
  EXPECT_TRUE(three["n1"].put("demo/k/after", "v").ok());
}

TEST(WipedNode, a_removed_node_or_another_key_cannot_rejoin) {
  Three three;
  three.three_voters();
  ASSERT_TRUE(eventually([&] { return three["n3"].cluster->members().size() == 3; }));
  const auto members = three.m3.data_dir + "/identity/members";
  ASSERT_TRUE(eventually([&] { return std::filesystem::exists(members); }));
  three.nodes.erase("n3");
  // A different key uses the same name.
  const auto identity = three.m3.data_dir + "/identity/";
  for (const char* part : {"node.key", "node.crt"})
    std::filesystem::rename(identity + part, identity + part + ".kept");
  three.m3.wipe();
  TestNode stranger(three.m3);
  EXPECT_EQ(stranger.entered.code(), Code::forbidden) << stranger.entered.to_string();
  EXPECT_NE(stranger.entered.message().find("is no member's"), std::string::npos)
      << stranger.entered.message();
  for (const char* part : {"node.key", "node.crt"})
    std::filesystem::rename(identity + part + ".kept", identity + part);
  // It uses its own key after it was removed permanently.
  auto left = TestNode::wait<Done>([&](auto r) { three["n1"].cluster->leave("n3", r); });
  ASSERT_TRUE(left.ok()) << left.status().to_string();
  ASSERT_TRUE(eventually([&] {
    return three["n1"].cluster->members().size() == 2 && three["n2"].cluster->members().size() == 2;
  }));
  TestNode removed(three.m3);
  EXPECT_EQ(removed.entered.code(), Code::forbidden) << removed.entered.to_string();
}

TEST(WipedNode, a_key_on_another_disk_survives_the_loss_of_the_data_directory) {
  std::string root = "/tmp/shoal-cluster-test-XXXXXX";
  ASSERT_NE(mkdtemp(root.data()), nullptr);
  EntryOptions entry;
  entry.data_dir = root + "/data";
  entry.identity_dir = root + "/kept";
  entry.self = {"n1", {7}, {}, "127.0.0.1", 1};
  entry.init = true;
  auto founded = enter_cluster(entry, system_clock());
  ASSERT_TRUE(founded.ok()) << founded.status().to_string();
  EXPECT_TRUE(std::filesystem::is_symlink(root + "/data/identity"));
  std::filesystem::remove_all(root + "/data");
  // Uses the same member id again, as if only the log had been restored. The cluster and the key
  // are still known.
  auto again = enter_cluster(entry, system_clock());
  ASSERT_TRUE(again.ok()) << again.status().to_string();
  EXPECT_EQ(again->key.pin, founded->key.pin);
  EXPECT_EQ(again->secrets.cluster, founded->secrets.cluster);
  // If the log of the only member is lost, a second cluster must not be created by accident.
  std::filesystem::remove_all(root + "/data");
  entry.self.id = {8};
  auto lost = enter_cluster(entry, system_clock());
  EXPECT_EQ(lost.status().code(), Code::invalid);
  EXPECT_NE(lost.status().message().find("log of this node was lost"), std::string::npos);
  // An existing directory of that name must not be hidden by the link.
  std::filesystem::remove_all(root + "/data");
  std::filesystem::create_directories(root + "/data/identity");
  EXPECT_EQ(enter_cluster(entry, system_clock()).status().code(), Code::conflict);
  std::filesystem::remove_all(root);
}

}  // namespace
}  // namespace shoal::cluster
