// A leader with the only replica answers reads without asking other members. It must stop doing so
// before the others can elect a different leader, or apply and acknowledge a write earlier than it
// does.
#include "actors/cluster/three_nodes.hpp"

namespace shoal::cluster {
namespace {

// Ends with the appended change, not with the committed one.
TEST(SoleReplica, ends_when_a_voter_or_a_learner_is_added) {
  for (const auto kind : {raft::ChangeKind::add_voter, raft::ChangeKind::add_learner}) {
    Three three;
    three.found();
    auto& n1 = three["n1"];
    ASSERT_TRUE(eventually([&] { return n1.leadership.sole_replica(); }));
    // No member has this id, so the change that adds a voter is never committed.
    raft::ConfChange change{raft::Transition::automatic, {{kind, MemberId{9999}}}, {}};
    auto added = TestNode::wait<Done>([&](auto reply) {
      // This runs in the Raft actor, before the leader can remove the unknown learner again.
      const Reply<Done> check([&n1, reply](const Result<Done>& result) {
        EXPECT_FALSE(n1.leadership.sole_replica());
        reply.answer(result);
      });
      n1.raft.send_unbounded(replica::ChangeMembers{change, check});
    });
    ASSERT_TRUE(added.ok()) << added.status().to_string();
  }
}

}  // namespace
}  // namespace shoal::cluster
