// Two replicas (1 and 2) and a witness (3). Replica 1 dies while replica 2 is behind, and the
// witness changes the entries that replica 2 asks for.

#include "actors/cluster/identity/entry_tags.hpp"

#include <gtest/gtest.h>

#include <functional>

#include "storage/raft/config_change.hpp"
#include "storage/raft/testing/network.hpp"

namespace shoal::cluster {
namespace {

using raft::Message;

constexpr MemberId first{1}, second{2}, witness{3};
const EntryTags tags("the secret of the replicas", ClusterEpoch{1});

struct Failover {
  explicit Failover(const std::function<void(Message&)>& tamper) {
    const raft::Membership group{.voters = {first, second, witness}, .witnesses = {witness}};
    for (const MemberId id : group.voters) network.add({.id = id, .seed = id.value}, group);
    elect(first, {});
    network.crash(second);
    for (const char* data : {"a", "b"}) (void)network.node(first).raft->propose(Bytes::copy(data));
    network.turn(first);
    deliver({});
    network.crash(first);
    network.restart(second);
    network.node(witness).raft->forget_leader();
    elect(second, tamper);
  }
  void elect(MemberId id, const std::function<void(Message&)>& tamper) {
    network.node(id).raft->campaign();
    network.turn(id);
    deliver(tamper);
  }
  // Delivers messages as Transport does.
  void deliver(const std::function<void(Message&)>& tamper) {
    for (auto& queue = network.in_flight(); !queue.empty(); queue.pop_front()) {
      std::optional<Message> message = queue.front();
      if (message->to == witness) message = tags.add(*message);
      if (message->from == witness && !message->entries.empty()) {
        if (tamper) tamper(*message);
        message = tags.remove(*message);
      }
      if (message) network.deliver(*message);
    }
  }
  // The payloads in the log of the second replica.
  std::string log() {
    std::string text;
    for (const auto& entry : network.node(second).disk.entries({1}, {100}, SIZE_MAX))
      text += "(" + std::string(entry.data.view()) + ")";
    return text;
  }

  raft::testing::Network network;
};

TEST(EntryTags, a_replica_gets_the_acknowledged_entries_from_an_honest_witness) {
  Failover failover({});
  EXPECT_TRUE(failover.network.node(second).raft->is_leader());
  EXPECT_EQ(failover.log(), "()(a)(b)()");
}

void retag(Message& message, const EntryTags& with) {
  message = with.add(*tags.remove(message));
}

TEST(EntryTags, a_replica_takes_no_entry_that_the_witness_has_changed) {
  const std::map<std::string, std::function<void(Message&)>> attacks{
      {"another payload",
       [](Message& m) {
         m.entries[0].data = Bytes::copy("x" + std::string(m.entries[0].data.view().substr(1)));
       }},
      {"an added empty entry", [](Message& m) { m.entries.push_back({{1}, {4}}); }},
      {"a membership change",
       [](Message& m) {
         const raft::ConfChange change{.changes = {{raft::ChangeKind::remove, first}}};
         m.entries.push_back({{1}, {4}, raft::EntryKind::conf_change, encode(change)});
       }},
      {"another kind", [](Message& m) { m.entries[0].kind = raft::EntryKind::conf_change; }},
      {"another order", [](Message& m) { std::swap(m.entries[0].data, m.entries[1].data); }},
      {"a repeated entry", [](Message& m) { m.entries[1].data = m.entries[0].data; }},
      {"a newer term", [](Message& m) { m.entries[1].term = m.term; }},
      {"another key", [](Message& m) { retag(m, EntryTags("", ClusterEpoch{1})); }},
      {"another epoch",
       [](Message& m) { retag(m, EntryTags("the secret of the replicas", ClusterEpoch{2})); }},
  };
  for (const auto& [name, attack] : attacks) EXPECT_EQ(Failover(attack).log(), "()") << name;
}

TEST(EntryTags, an_entry_cannot_continue_the_log_of_another_leader) {
  Message message{.index = {7}, .log_term = {2}, .entries = {{{4}, {8}}}};
  message = tags.add(message);
  EXPECT_TRUE(tags.remove(message));
  message.log_term = {3};
  EXPECT_FALSE(tags.remove(message));
}

}  // namespace
}  // namespace shoal::cluster
