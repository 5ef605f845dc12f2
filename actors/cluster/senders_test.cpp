// A program with the key of a witness sends what only other members may send.

#include "actors/cluster/three_nodes.hpp"
#include "actors/net/link/links.hpp"
#include "schema/base/peer_frame.hpp"
#include "storage/raft/codec.hpp"

namespace shoal::cluster {
namespace {

class HostileWitness : public testing::Test {
 protected:
  void SetUp() override {
    three_.found();
    const NodeKey key = *make_node_key();
    witness_ = {.name = "w", .id = MemberId{7}, .pin = key.pin, .host = "127.0.0.1", .port = 1};
    witness_.witness = true;
    witness_.set_levels({});
    ASSERT_TRUE(node().put(member_key("w"), std::string(encode(witness_).view())).ok());
    ASSERT_TRUE(eventually([&] { return node().cluster->members().contains("w"); }));
    LinkOptions options{"w", parse_token(node().token())->cluster, key};
    LinkCallbacks callbacks;
    callbacks.on_frame = [](const NodeName&, Frame) {};
    callbacks.on_up = [](const NodeName&, LinkClass) {};
    callbacks.on_down = [](const NodeName&, LinkClass, LinkDown, const std::string&) {};
    callbacks.is_pinned = [](const KeyPin&) { return "n1"; };
    links_ = std::move(*make_links(std::move(options), std::move(callbacks)));
    links_->remember({"n1", "127.0.0.1", node().cluster->port()});
    ASSERT_TRUE(eventually([&] { return links_->is_up("n1", LinkClass::control); }));
  }
  TestNode& node() { return three_["n1"]; }
  Code ask(PeerFrame type, Bytes payload) {
    Frame frame;
    frame.type = static_cast<uint32_t>(type);
    frame.payload = std::move(payload);
    const auto send = [&](Reply<Frame> reply) {
      links_->request("n1", frame, LinkClass::control, 60s,
                      [reply](Result<Frame> answer) { reply.answer(std::move(answer)); });
    };
    return TestNode::wait<Frame>(send).status().code();
  }

  Three three_;
  Member witness_;
  std::unique_ptr<RealLinks> links_;
};

TEST_F(HostileWitness, cannot_write_read_or_kill) {
  for (const auto type :
       {PeerFrame::submit, PeerFrame::propose, PeerFrame::actor_kill, PeerFrame::actor_tree,
        PeerFrame::changes, PeerFrame::snapshot_feed, PeerFrame::snapshot_chunk,
        PeerFrame::snapshot_read, PeerFrame::relay, PeerFrame::rotate, PeerFrame::pod_usage})
    EXPECT_EQ(ask(type, Bytes::copy("raft")), Code::forbidden) << static_cast<int>(type);
  EXPECT_TRUE(three_.m1.reported("the role of w does not allow"));
}

TEST_F(HostileWitness, cannot_give_itself_another_role) {
  MemberList forged{node().cluster->members(), Revision{1'000'000}};
  forged.all.at("w").witness = false;
  EXPECT_EQ(ask(PeerFrame::members, encode(forged)), Code::forbidden);
  EXPECT_TRUE(node().cluster->members().at("w").witness);
}

TEST_F(HostileWitness, cannot_hand_over_entries_of_its_own) {
  raft::Message reply{raft::MessageType::vote_reply, witness_.id, node().id(), Term{1000}};
  reply.reject = true;
  reply.entries = {{Term{1000}, LogIndex{1}, raft::EntryKind::normal, Bytes::copy("forged")}};
  Frame frame;
  frame.type = static_cast<uint32_t>(PeerFrame::raft);
  frame.payload = raft::encode(reply);
  ASSERT_EQ(links_->send("n1", frame, LinkClass::control), Sent::queued);
  EXPECT_TRUE(eventually([&] { return three_.m1.reported("that no leader has authenticated"); }));
  EXPECT_LT(node().status().term, Term{1000});
}

TEST_F(HostileWitness, cannot_act_as_the_leader) {
  for (const auto type : {raft::MessageType::append, raft::MessageType::heartbeat,
                          raft::MessageType::vote, raft::MessageType::timeout_now}) {
    const raft::Message message{type, witness_.id, node().id(), Term{1000}};
    EXPECT_EQ(ask(PeerFrame::raft, raft::encode(message)), Code::forbidden);
  }
  EXPECT_LT(node().leadership.term(), Term{1000});
}

}  // namespace
}  // namespace shoal::cluster
