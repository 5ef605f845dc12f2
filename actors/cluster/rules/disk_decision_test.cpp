#include "actors/cluster/rules/disk_decision.hpp"
#include "actors/cluster/rules/peer_messages.hpp"
#include "schema/codec/mail/mail.hpp"

#include <gtest/gtest.h>

namespace shoal::cluster {
namespace {

using disk_pressure::DiskState;

constexpr uint64_t mib = 1u << 20;

DiskReport report(DiskState state) {
  return {state, {(state == DiskState::ok ? 500 : 3) * mib, 1000 * mib}, 50 * mib};
}

// n1 leads the voters n1, n2 and n3; n4 is a learner; n2 is asked. All disks have enough space, and
// all links are connected.
struct DiskGroup {
  Members members;
  DiskReports reports;
  DiskGroup() {
    for (uint64_t id = 1; id <= 4; ++id) {
      Member member;
      member.name = "n" + std::to_string(id);
      member.id = {id};
      members[member.name] = member;
      reports.known[member.name] = report(DiskState::ok);
      if (id != 2) reports.reached.insert(member.name);
    }
    reports.self = "n2";
    reports.leader = {1};
    reports.group.voters = {{1}, {2}, {3}};
    reports.group.learners = {{4}};
  }
  DiskGroup& disk(const NodeName& name, DiskState state) {
    reports.known[name] = report(state);
    return *this;
  }
  std::string full_disks() const { return decide_disk(members, reports).full_disks; }
  bool yields_leadership() const { return decide_disk(members, reports).yields_leadership; }
};

TEST(DiskDecisions, the_disks_of_the_leader_and_of_a_majority_of_voters_count) {
  EXPECT_EQ(DiskGroup().full_disks(), "");
  EXPECT_EQ(DiskGroup().disk("n2", DiskState::soft).full_disks(), "")
      << "it is looked at when asked";
  EXPECT_EQ(DiskGroup().disk("n1", DiskState::critical).full_disks(),
            "Node n1, the leader, is low on disk space (3 MiB free)");
  EXPECT_EQ(DiskGroup().disk("n3", DiskState::critical).full_disks(), "") << "one voter of three";
  EXPECT_EQ(DiskGroup().disk("n4", DiskState::critical).full_disks(), "") << "a learner";
  DiskGroup most;
  most.reports.group.voters = {{1}, {3}, {4}};
  EXPECT_EQ(most.disk("n3", DiskState::soft).disk("n4", DiskState::soft).full_disks(),
            "Most voters (n3, n4) are low on disk space");
  most.reports.group.voters_outgoing = most.reports.group.voters;
  most.reports.group.voters = {{1}, {2}, {3}};
  EXPECT_NE(most.full_disks(), "") << "while joint either half counts";
  DiskGroup alone;
  alone.reports.group.voters = {{2}};
  alone.reports.leader = {2};
  EXPECT_EQ(alone.disk("n2", DiskState::soft).full_disks(), "");
}

TEST(DiskDecisions, a_report_counts_while_the_link_is_connected) {
  DiskGroup group;
  group.disk("n1", DiskState::soft).reports.reached.erase("n1");
  EXPECT_EQ(group.full_disks(), "");
}

TEST(DiskDecisions, a_leader_with_a_critical_disk_yields_to_a_voter_with_free_space) {
  EXPECT_FALSE(DiskGroup().yields_leadership());
  EXPECT_FALSE(DiskGroup().disk("n2", DiskState::soft).yields_leadership());
  EXPECT_TRUE(DiskGroup().disk("n2", DiskState::critical).yields_leadership());
  DiskGroup full;
  full.disk("n2", DiskState::critical).disk("n1", DiskState::critical);
  EXPECT_TRUE(full.yields_leadership()) << "n3 has room";
  full.disk("n3", DiskState::soft);
  EXPECT_TRUE(full.yields_leadership()) << "it has more";
  full.disk("n3", DiskState::critical);
  EXPECT_FALSE(full.yields_leadership()) << "a learner cannot lead, and somebody has to";
  full.disk("n3", DiskState::ok).members["n3"].witness = true;
  full.reports.group.witnesses = {{3}};
  EXPECT_FALSE(full.yields_leadership()) << "nor a witness";
  DiskGroup away;
  away.disk("n2", DiskState::critical).reports.reached.clear();
  EXPECT_FALSE(away.yields_leadership()) << "nobody is reached";
}

TEST(DiskDecisions, a_report_survives_a_round_trip_and_malformed_bytes_are_refused) {
  const auto before = report(DiskState::critical);
  EXPECT_EQ(*mail::decode<DiskReport>(mail::encode(before)), before);
  auto wrong = before;
  wrong.state = static_cast<DiskState>(3);
  EXPECT_EQ(mail::decode<DiskReport>(mail::encode(wrong)).status().code(), Code::bad_request);
  EXPECT_FALSE(mail::decode<DiskReport>(Bytes::copy("x")).ok());
}

log::Transaction writes(const std::string& key, bool is_new, bool deletes = false) {
  log::Transaction transaction;
  if (is_new)
    transaction.preconditions.push_back(log::precondition::Absent{key});
  else
    transaction.preconditions.push_back(log::precondition::AtRevision{key, {7}});
  log::Write write;
  write.key = key;
  if (!deletes) write.body = Bytes::copy("body");
  transaction.writes.push_back(write);
  return transaction;
}

TEST(DiskDecisions, only_new_objects_count_as_growth) {
  EXPECT_TRUE(creates_objects(writes("/pods/default/web", true)));
  EXPECT_TRUE(creates_objects(writes("/events/default/web.1", true)));
  EXPECT_FALSE(creates_objects(writes("/pods/default/web", false))) << "a status, a binding";
  EXPECT_FALSE(creates_objects(writes("/pods/default/web", false, true))) << "a delete";
  EXPECT_FALSE(creates_objects(writes("coordination.k8s.io/leases/kube-node-lease/n1", true)));
  EXPECT_FALSE(creates_objects(writes("/nodes/n1", true)));
  EXPECT_FALSE(creates_objects(writes("shoal.dev/members/n1", true)));
  log::Transaction epoch;
  epoch.records.push_back(log::record::ShardEpochRaise{"deployment-0", {2}, "n1"});
  EXPECT_FALSE(creates_objects(epoch));
  auto both = writes("/pods/default/web", false);
  both.preconditions.push_back(log::precondition::Absent{"/pods/default/other"});
  EXPECT_FALSE(creates_objects(both)) << "something else is to be absent";
}

}  // namespace
}  // namespace shoal::cluster
