// A machine joins a real replica as a worker, asks for changes of its record, and is promoted.

#include "actors/cluster/admin/requests.hpp"
#include "actors/cluster/identity/ask_to_join.hpp"
#include "actors/cluster/membership/member_changes.hpp"
#include "actors/cluster/rules/member.capnp.hpp"
#include "actors/cluster/rules/worker_roles.hpp"
#include "actors/cluster/three_nodes.hpp"

namespace shoal::cluster {
namespace {

class JoinedWorker : public testing::Test {
 protected:
  void SetUp() override {
    three_.found();
    entry_.data_dir = machine_.data_dir;
    entry_.self = {.name = "w", .id = MemberId{7}, .host = "127.0.0.1", .port = 1};
    entry_.self.set_levels({});
    entry_.join = {"", "127.0.0.1", node().cluster->port()};
    entry_.timeout = 90s;
    const auto token = administer(CreateToken{JoinRole::worker, 3600});
    ASSERT_TRUE(token.ok()) << token.status().to_string();
    entry_.token = token->token;
    const auto entered = enter_cluster(entry_, system_clock());
    ASSERT_TRUE(entered.ok()) << entered.status().to_string();
    identity_ = *entered;
    ASSERT_TRUE(eventually([&] { return node().cluster->members().contains("w"); }));
  }
  TestNode& node() { return three_["n1"]; }
  Member record() { return members_of(node().disk->store().snapshot()).at("w"); }
  bool has_file(const std::string& name) const {
    return std::filesystem::exists(machine_.data_dir + "/identity/" + name);
  }
  template <class Request>
  Result<AnswerTo<Request>> administer(Request request) {
    return TestNode::wait<AnswerTo<Request>>([&](auto reply) {
      request.reply = reply;
      const AdminMail mail = request;
      const RemoteMessage remote = to_remote(mail);
      node().cluster->administer("admin", request_name(mail), remote.bytes, remote.reply);
    });
  }
  void connect() {
    LinkCallbacks callbacks;
    callbacks.on_frame = [](const NodeName&, Frame) {};
    callbacks.on_up = [](const NodeName&, LinkClass) {};
    callbacks.on_down = [](const NodeName&, LinkClass, LinkDown, const std::string&) {};
    callbacks.is_pinned = [](const KeyPin&) { return "n1"; };
    links_ =
        std::move(*link::make_links({"w", identity_.secrets.cluster, identity_.key}, callbacks));
    links_->remember({"n1", "127.0.0.1", node().cluster->port()});
  }
  // Repeats the request while the link is down, or the replica asks for that.
  Result<Frame> ask(const Frame& frame) {
    Result<Frame> answer = Status(Code::unavailable, "not asked");
    const auto send = [&](Reply<Frame> reply) {
      links_->request("n1", frame, LinkClass::bulk, 60s,
                      [reply](Result<Frame> got) { reply.answer(std::move(got)); });
    };
    eventually([&] {
      const Code code = (answer = TestNode::wait<Frame>(send)).status().code();
      return code != Code::unavailable && code != Code::conflict;
    });
    return answer;
  }

  Three three_;
  TestMachine machine_{"w"};
  EntryOptions entry_;
  Identity identity_;
  std::unique_ptr<link::RealLinks> links_;
};

TEST_F(JoinedWorker, gets_the_keys_only_after_its_promotion) {
  EXPECT_TRUE(record().worker);
  EXPECT_EQ(identity_.secrets.data_key + identity_.secrets.ca_key_pem, "");
  EXPECT_EQ(identity_.join_issuer, parse_token(entry_.token)->issuer);
  EXPECT_GT(node().disk->store().snapshot().origin_instance(log::node_origin("w")), 0u);

  // Its own files cannot promote it.
  Members forged = identity_.known;
  forged.at("w").worker = false;
  forged.at("w").role_changes = 1;
  ASSERT_TRUE(save_members(machine_.data_dir + "/identity", forged).ok());
  ASSERT_TRUE(enter_cluster(entry_, system_clock()).ok());
  EXPECT_FALSE(has_file("data.key") || has_file("ca.key") || has_file("service-account.key"));

  connect();
  ASSERT_TRUE(eventually([&] { return administer(PromoteMember{"w"}).ok(); }));
  ASSERT_TRUE(save_members(machine_.data_dir + "/identity", forged).ok());
  const auto promoted = enter_cluster(entry_, system_clock());
  ASSERT_TRUE(promoted.ok()) << promoted.status().to_string();
  EXPECT_EQ(promoted->secrets.data_key.size(), 32u);
}

TEST_F(JoinedWorker, deletes_the_keys_that_it_had_as_a_replica) {
  const auto secrets = read_cluster_secrets(three_.m1.data_dir + "/identity");
  ASSERT_TRUE(save_cluster_secrets(machine_.data_dir + "/identity", *secrets).ok());
  ASSERT_TRUE(has_file("ca.key"));
  EXPECT_EQ(enter_cluster(entry_, system_clock())->secrets.data_key, "");
  EXPECT_FALSE(has_file("data.key") || has_file("ca.key") || has_file("service-account.key"));
  EXPECT_TRUE(eventually([&] { return three_.m1.reported("worker_knew_keys"); }));
}

TEST_F(JoinedWorker, changes_its_zone_but_neither_its_role_nor_anything_else) {
  connect();
  Member wanted = record();
  wanted.name = "n1";
  wanted.zone = "west";
  wanted.worker = false;
  wanted.simulated_nodes = 3;
  const Reply<RecordAnswer> ignored([](const auto&) {});
  const Bytes update = to_remote(WorkerRecordMail(UpdateRecord{wanted, ignored})).bytes;
  ASSERT_TRUE(ask({.target = std::string(record_target), .payload = update}).ok());
  EXPECT_EQ(record().zone, "west");
  EXPECT_TRUE(record().worker && record().simulated_nodes == 0);
  const PeerMail messages[] = {Transactions{},
                               Inspection(KillActor{"n1/raft"}),
                               Observation{"n1", PeerHealth::refused},
                               Addresses{},
                               DiskReport{},
                               MemberList{},
                               Program{wanted},
                               TransferRequest{}};
  for (const PeerMail& message : messages)
    EXPECT_EQ(ask(frame_for(message)).status().code(), Code::forbidden) << mail::render(message);
}

TEST_F(JoinedWorker, changes_its_address_only_with_a_join_from_there) {
  connect();
  JoinOptions join{record(), {}, {{entry_.join, {node().cluster->members().at("n1").pin}}}, 90s};
  join.token.cluster = identity_.secrets.cluster;
  join.self.host = "192.0.2.7";
  const Reply<RecordAnswer> ignored([](const auto&) {});
  const Bytes update = to_remote(WorkerRecordMail(UpdateRecord{join.self, ignored})).bytes;
  ASSERT_TRUE(ask({.target = std::string(record_target), .payload = update}).ok());
  const Status refusal = ask_to_join(join, identity_.key, system_clock()).status();
  EXPECT_NE(refusal.message().find("its connection comes from"), std::string::npos);
  EXPECT_EQ(record().host, "127.0.0.1");
  join.self.host = "127.0.0.2";
  ASSERT_TRUE(ask_to_join(join, identity_.key, system_clock()).ok());
  EXPECT_EQ(record().host, "127.0.0.2");
}

TEST_F(JoinedWorker, loses_its_connection_with_a_frame_that_no_worker_needs) {
  connect();
  const auto send = [&](size_t bytes) {
    const Frame frame{.target = std::string(record_target),
                      .payload = Bytes::copy(std::string(bytes, 'x'))};
    EXPECT_TRUE(eventually([&] { return links_->is_up("n1", LinkClass::bulk); }));
    const auto request = [&](Reply<Frame> reply) {
      links_->request("n1", frame, LinkClass::bulk, 60s,
                      [reply](Result<Frame> got) { reply.answer(std::move(got)); });
    };
    return TestNode::wait<Frame>(request).status().code();
  };
  EXPECT_TRUE(eventually([&] { return send(4'000'000) == Code::too_large; })) << "it was read";
  EXPECT_EQ(send(8u << 20), Code::unavailable);
}

TEST(MemberDirectory, finds_no_worker_by_its_id_and_ends_the_link_of_a_replaced_key) {
  Directory directory({{"w", {.name = "w", .id = MemberId{7}, .pin = "old", .worker = true}}});
  EXPECT_FALSE(directory.find(MemberId{7}));
  Members next = *directory.members();
  EXPECT_TRUE(directory.set(next, "n1").remember.empty());
  next.at("w").pin = "new";
  EXPECT_EQ(directory.set(next, "n1").forget, std::vector<NodeName>{"w"});
  EXPECT_EQ(directory.owner_of("old") + directory.owner_of("new"), "w");
}

TEST(MemberRecords, limit_the_writes_of_each_worker) {
  MemberRecords records;
  const MonoTime now(1min);
  EXPECT_TRUE(records.take_turn("a", now).ok());
  EXPECT_TRUE(records.take_turn("b", now).ok());
  EXPECT_FALSE(records.take_turn("a", now + worker_record_gap / 2).ok());
  EXPECT_TRUE(records.take_turn("a", now + worker_record_gap).ok());
}

}  // namespace
}  // namespace shoal::cluster
