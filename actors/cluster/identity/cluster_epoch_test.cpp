// Members of an old cluster epoch are refused when they start, and only the join key certifies a
// member.
#include "actors/cluster/identity/cluster_epoch.hpp"

#include "actors/cluster/identity/join_key.hpp"
#include "actors/cluster/three_nodes.hpp"

namespace shoal::cluster {
namespace {

JoinRequest asked_in(ClusterEpoch epoch) {
  JoinRequest request;
  request.member.name = "n2";
  request.epoch = epoch;
  return request;
}

Bytes entry_of(ClusterEpoch epoch) {
  return *log::encode_entry(epoch, wall_from_unix_ns(1), {});
}

TEST(ClusterEpochCheck, a_node_with_an_older_epoch_is_refused) {
  store::Store store;
  EXPECT_TRUE(judge_cluster_epoch(store.snapshot(), asked_in({1})).ok())
      << "this node knows nothing yet";
  (void)store.apply({1}, {1}, entry_of({1}));
  EXPECT_TRUE(judge_cluster_epoch(store.snapshot(), asked_in({1})).ok());
  (void)store.apply({2}, {1}, entry_of({2}));
  const auto reported = judge_cluster_epoch(store.snapshot(), asked_in({1}));
  EXPECT_EQ(reported.code(), Code::gone);
  EXPECT_NE(reported.message().find("the membership of n2: epoch 2"), std::string::npos);
  EXPECT_TRUE(judge_cluster_epoch(store.snapshot(), asked_in({2})).ok());
  EXPECT_TRUE(judge_cluster_epoch(store.snapshot(), asked_in({3})).ok())
      << "it is this node that is behind";
}

TEST(ClusterEpochCheck, a_member_with_the_log_of_another_restore_is_refused) {
  store::Store store;
  auto request = asked_in({9});
  request.member.id = MemberId{5};
  request.member.pin = std::string(pin_bytes, 'p');
  log::Transaction joined;
  joined.origin = {"node/n1", 1};
  joined.sequence = {1};
  joined.records.push_back(log::record::OriginOpen{"node/n1", 1});
  joined.writes.push_back({.key = member_key("n2"), .uid = "n2", .body = encode(request.member)});
  const Bytes bytes = *log::encode(joined);
  (void)store.apply({1}, {1}, entry_of({1}));
  (void)store.apply({2}, {1}, *log::encode_entry({2}, wall_from_unix_ns(1), {&bytes, 1}));
  EXPECT_EQ(judge_cluster_epoch(store.snapshot(), request).code(), Code::gone);
}

TEST(ClusterEpochCheck, the_epoch_of_a_disk_is_the_newest_in_its_state_and_log) {
  engine::MemoryDisk disk(engine::Durability::log);
  auto log = *log::LogStore::open(disk.open(), MemberId{1});
  store::Store store;
  EXPECT_EQ(cluster_epoch_of(*log, store), ClusterEpoch{}) << "nothing was ever written here";
  raft::Save save;
  save.token = 1;
  save.hard_state = raft::HardState{{1}, {}, {}};
  save.entries.push_back({{1}, {1}, raft::EntryKind::normal, entry_of({})});
  ASSERT_TRUE(log->save(save).ok());
  EXPECT_EQ(cluster_epoch_of(*log, store), ClusterEpoch{1})
      << "the first has no number in its entries";
  save.token = 2;
  save.entries = {{{1}, {2}, raft::EntryKind::normal, entry_of({4})},
                  {{2}, {3}, raft::EntryKind::normal, Bytes()}};
  ASSERT_TRUE(log->save(save).ok());
  EXPECT_EQ(cluster_epoch_of(*log, store), ClusterEpoch{4});
}

// The node with the key `r` has taken the address of a member, and calls every membership ended.
Code ask_successor(const Result<Bytes>& introduction) {
  MembershipQuestion question{{}, {1}, "c1", JoinKey::of(std::string(32, 'k'))->issuer()};
  question.send = [&](const PeerAddress&, const KeyPin& pin, const Bytes&, auto done) {
    if (pin.empty()) return done(introduction);
    done(Status(pin == KeyPin(pin_bytes, 'r') ? Code::gone : Code::not_found, ""));
  };
  Code code = Code::ok;
  ask_membership(question, {}, KeyPin(pin_bytes, 'm'),
                 [&](Status reported) { code = reported.code(); });
  return code;
}

TEST(ClusterEpochCheck, an_unknown_key_ends_a_membership_only_with_the_newest_data_key) {
  const auto introduce = [](char data_key, const char* cluster, char pin) {
    const auto key = JoinKey::of(std::string(32, data_key));
    return encode(*key->introduce(cluster, KeyPin(pin_bytes, pin)));
  };
  EXPECT_EQ(ask_successor(introduce('k', "c1", 'r')), Code::gone);
  EXPECT_EQ(ask_successor(introduce('x', "c1", 'r')), Code::unauthorized);
  EXPECT_EQ(ask_successor(introduce('k', "c2", 'r')), Code::unauthorized);
  EXPECT_EQ(ask_successor(introduce('k', "c1", 'm')), Code::not_found) << "a replayed proof";
  EXPECT_EQ(ask_successor(Status(Code::gone, "")), Code::unauthorized);
}

TEST(ClusterEpochCheck, unreachable_members_do_not_prevent_a_start) {
  Three three;
  three.three_voters();
  auto& n1 = three["n1"];
  ASSERT_TRUE(n1.put("demo/k/a", "v").ok());
  Identity identity;
  identity.secrets.cluster = "any";
  identity.key = *link::load_or_make_node_key(three.m2.data_dir + "/identity");
  identity.known = n1.cluster->members();
  three.nodes.erase("n3");
  Member self;
  self.name = "n2";
  self.id = MemberId{5};
  const std::string data_key(32, 'k');
  EXPECT_TRUE(check_cluster_epoch(identity, data_key, self, {1}, [](const Status&) {}).ok());
}

TEST(JoinKey, only_the_key_of_the_token_certifies_a_member) {
  const auto key = *JoinKey::of(std::string(32, 'a'));
  const auto other = *JoinKey::of(std::string(32, 'b'));
  const JoinToken token{"cluster", "id", "secret", key.issuer()};
  const KeyPin member(pin_bytes, 'm'), stranger(pin_bytes, 's');
  auto introduction = *key.introduce("cluster", member);
  EXPECT_TRUE(is_certified(introduction, token));
  introduction.pin = stranger;
  EXPECT_FALSE(is_certified(introduction, token));
  EXPECT_FALSE(is_certified(*other.introduce("cluster", stranger), token));
  EXPECT_FALSE(is_certified(*key.introduce("another", member), token));
  EXPECT_FALSE(JoinKey::of("").ok()) << "a witness has no data key";
}

TEST(JoinKey, a_prepared_token_trusts_only_the_join_key_that_its_own_half_has_endorsed) {
  const WallTime expires = wall_from_unix_ns(1'800'000'000'000'000'000);
  const auto [token, half] = *prepare_token(JoinRole::witness, expires);
  EXPECT_EQ(*parse_token(print_token(token)), token);
  EXPECT_EQ(*parse_prepared(print_prepared(half)), half);
  EXPECT_FALSE(parse_prepared(print_token(token)).ok());
  EXPECT_EQ(print_prepared(half).find(token.secret), std::string::npos);

  const auto key = *JoinKey::of(std::string(32, 'a'));
  const auto forger = *JoinKey::of(std::string(32, 'b'));
  const auto introduction = [](const JoinKey& by, const std::string& cluster, Endorsement with) {
    auto made = *by.introduce(cluster, KeyPin(pin_bytes, 'm'));
    made.cluster = cluster;
    made.endorsement = std::move(with);
    return made;
  };
  const Endorsement genuine = *endorse(half, "cluster", key.issuer());
  EXPECT_TRUE(is_certified(introduction(key, "cluster", genuine), token));
  EXPECT_FALSE(is_certified(introduction(key, "cluster", {}), token));
  EXPECT_FALSE(is_certified(introduction(key, "another", genuine), token));
  EXPECT_FALSE(is_certified(introduction(forger, "cluster", genuine), token)) << "it is public";
  const auto other_half = prepare_token(JoinRole::worker, expires)->second;
  EXPECT_FALSE(is_certified(
      introduction(forger, "cluster", *endorse(other_half, "cluster", forger.issuer())), token));

  JoinToken of_former_member = token;
  of_former_member.cluster = "another";
  EXPECT_FALSE(is_certified(introduction(key, "cluster", genuine), of_former_member));
}

}  // namespace
}  // namespace shoal::cluster
