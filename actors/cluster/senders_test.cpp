// A program with the key of a witness sends what only other members may send.

#include "actors/cluster/admin/requests.hpp"
#include "actors/cluster/context/cluster_context.hpp"
#include "actors/cluster/three_nodes.hpp"
#include "actors/net/link/links.hpp"

namespace shoal::cluster {
namespace {

class HostileWitness : public testing::Test {
 protected:
  void SetUp() override {
    three_.found();
    const link::NodeKey key = *link::make_node_key();
    witness_ = {.name = "w", .id = MemberId{7}, .pin = key.pin, .host = "127.0.0.1", .port = 1};
    witness_.witness = true;
    witness_.set_levels({});
    ASSERT_TRUE(node().put(member_key("w"), std::string(encode(witness_).view())).ok());
    ASSERT_TRUE(eventually([&] { return node().cluster->members().contains("w"); }));
    link::LinkOptions options{"w", parse_token(node().token())->cluster, key};
    LinkCallbacks callbacks;
    callbacks.on_frame = [](const NodeName&, Frame) {};
    callbacks.on_up = [](const NodeName&, LinkClass) {};
    callbacks.on_down = [](const NodeName&, LinkClass, LinkDown, const std::string&) {};
    callbacks.is_pinned = [](const KeyPin&) { return "n1"; };
    links_ = std::move(*link::make_links(std::move(options), std::move(callbacks)));
    links_->remember({"n1", "127.0.0.1", node().cluster->port()});
    ASSERT_TRUE(eventually([&] { return links_->is_up("n1", LinkClass::control); }));
  }
  TestNode& node() { return three_["n1"]; }
  Code ask(const PeerMail& message) { return ask_with(frame_for(message)); }
  Code ask_with(const Frame& frame) {
    const auto send = [&](Reply<Frame> reply) {
      links_->request("n1", frame, LinkClass::control, 60s,
                      [reply](Result<Frame> answer) { reply.answer(std::move(answer)); });
    };
    return TestNode::wait<Frame>(send).status().code();
  }

  Three three_;
  Member witness_;
  std::unique_ptr<link::RealLinks> links_;
};

TEST_F(HostileWitness, cannot_write_read_or_kill) {
  const PeerMail messages[] = {Transactions{},           Inspection(KillActor{"n1/raft"}),
                               Inspection(ListActors{}), Inspection(SampleUsage{}),
                               TransferRequest{},        Chunk{}};
  for (const PeerMail& message : messages)
    EXPECT_EQ(ask(message), Code::forbidden) << mail::render(message);
  const Bytes request = to_remote(AdminMail(ReadSnapshot{})).bytes;
  EXPECT_EQ(ask_with({.target = std::string(link::admin_target), .payload = request}),
            Code::forbidden);
  EXPECT_TRUE(three_.m1.reported("the role of w does not allow"));
}

using Administration = HostileWitness;

TEST_F(Administration, an_administrator_cannot_hide_a_request_behind_another_name) {
  const auto send_as = [&](std::string_view name) {
    return TestNode::wait<Bytes>([&](Reply<Bytes> reply) {
      const AdminMail request = RemoveMember{"nobody", Reply<Done>([](const auto&) {})};
      node().cluster->administer("admin", name, to_remote(request).bytes, reply);
    });
  };
  EXPECT_EQ(send_as("remove-member").status().code(), Code::not_found);
  EXPECT_EQ(send_as("raft-status").status().code(), Code::bad_request);
  EXPECT_EQ(send_as("").status().code(), Code::bad_request);
}

TEST_F(HostileWitness, cannot_give_itself_another_role) {
  MemberList forged{node().cluster->members(), Revision{1'000'000}};
  forged.all.at("w").witness = false;
  EXPECT_EQ(ask(forged), Code::forbidden);
  EXPECT_TRUE(node().cluster->members().at("w").witness);
}

TEST_F(HostileWitness, cannot_hand_over_entries_of_its_own) {
  raft::Message reply{raft::MessageType::vote_reply, witness_.id, node().id(), Term{1000}};
  reply.reject = true;
  reply.entries = {{Term{1000}, LogIndex{1}, raft::EntryKind::normal, Bytes::copy("forged")}};
  ASSERT_EQ(links_->send("n1", frame_for(reply), LinkClass::control), Sent::queued);
  EXPECT_TRUE(eventually([&] { return three_.m1.reported("that no leader has authenticated"); }));
  EXPECT_LT(node().status().term, Term{1000});
}

TEST_F(HostileWitness, cannot_act_as_the_leader) {
  for (const auto type : {raft::MessageType::append, raft::MessageType::heartbeat,
                          raft::MessageType::vote, raft::MessageType::timeout_now}) {
    const raft::Message message{type, witness_.id, node().id(), Term{1000}};
    EXPECT_EQ(ask(message), Code::forbidden);
  }
  EXPECT_LT(node().leadership.term(), Term{1000});
}

}  // namespace
}  // namespace shoal::cluster
