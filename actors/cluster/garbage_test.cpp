// A member with a valid key sends invalid frames. The receiver must drop them and continue to work.
#include "actors/cluster/rules/peer_messages.hpp"
#include "actors/cluster/three_nodes.hpp"
#include "actors/net/link/links.hpp"
#include "schema/actor/remote.hpp"
#include "schema/base/random.hpp"
#include "storage/log/directory/version_file.hpp"

namespace shoal::cluster {
namespace {

constexpr int frames_sent = 3000;

// The links of n2 with its real key, but without a working member.
struct Impostor {
  Impostor(const TestMachine& machine, const Member& victim) {
    link::LinkOptions options;
    options.name = machine.name;
    options.cluster = (*log::read_version(machine.data_dir))->cluster;
    options.key = *link::load_or_make_node_key(machine.data_dir + "/identity");
    options.listen_port = machine.port;
    LinkCallbacks callbacks;
    callbacks.on_frame = [](const NodeName&, Frame) {};
    callbacks.on_up = [](const NodeName&, LinkClass) {};
    callbacks.on_down = [](const NodeName&, LinkClass, LinkDown, const std::string&) {};
    callbacks.is_pinned = [pin = victim.pin, name = victim.name](const KeyPin& shown) {
      return shown == pin ? name : NodeName();
    };
    links = *link::make_links(std::move(options), std::move(callbacks));
    links->remember(victim.address());
    for (auto lane : {LinkClass::control, LinkClass::bulk})
      EXPECT_TRUE(eventually([&] { return links->is_up(victim.name, lane); }));
  }
  void send(const NodeName& to, Frame frame, LinkClass lane) {
    EXPECT_TRUE(eventually([&] { return links->send(to, frame, lane) == Sent::queued; }));
  }
  std::unique_ptr<link::RealLinks> links;
};

std::string noise(Random& random, size_t size_max) {
  std::string bytes(random.below(size_max), '\0');
  for (char& byte : bytes) byte = static_cast<char>(random.next());
  return bytes;
}

// Returns a damaged message or random bytes.
Bytes spoiled(Random& random, const Member& self, MemberId victim) {
  raft::Message message;
  message.type = static_cast<raft::MessageType>(random.below(8));
  message.from = self.id;
  message.to = victim;
  message.entries.push_back({{1}, {1}, raft::EntryKind::normal, Bytes::copy("x")});
  const auto data = [&] { return Bytes::copy(noise(random, 300)); };
  const Reply<Done> done([](const auto&) {});
  const PeerMail valid[] = {message,
                            Transactions{{data()}},
                            Chunk{{}, random.below(3), true, data(), done},
                            TransferRequest{self.id},
                            Observation{self.name},
                            ReportedHashes{},
                            Inspection(KillActor{"nobody", done}),
                            Inspection(ListActors{})};
  std::string bytes = noise(random, 400);
  if (random.below(4)) bytes = to_remote(valid[random.below(std::size(valid))]).bytes.view();
  if (!bytes.empty() && random.below(2)) bytes[random.below(bytes.size())] ^= 0x55;
  return Bytes::copy(bytes);
}

TEST(Garbage, malformed_messages_of_a_member_do_no_harm) {
  Three three;
  three.found();
  three.join(three.m2);
  auto& n1 = three["n1"];
  ASSERT_TRUE(eventually([&] { return n1.cluster->members().size() == 2; }));
  const Member self = n1.cluster->members().at("n2"), victim = n1.cluster->members().at("n1");
  three.nodes.erase("n2");
  Impostor n2(three.m2, victim);
  Random random(11);
  for (int i = 0; i < frames_sent; ++i) {
    Frame frame;
    frame.target = random.below(20) ? std::string(peers_target) : noise(random, 20);
    frame.kind = random.below(2) ? FrameKind::message : FrameKind::request;
    frame.correlation = random.next();
    frame.payload = spoiled(random, self, victim.id);
    n2.send("n1", std::move(frame), random.below(2) ? LinkClass::control : LinkClass::bulk);
  }
  EXPECT_TRUE(n1.put("demo/k/after", "v").ok());
  EXPECT_EQ(n1.value("demo/k/after"), "v");
  EXPECT_EQ(n1.cluster->members().size(), 2u);
  EXPECT_TRUE(eventually([&] { return n1.leads(); }));
  EXPECT_TRUE(n2.links->is_up("n1", LinkClass::control)) << "and its links are there";
}

}  // namespace
}  // namespace shoal::cluster
