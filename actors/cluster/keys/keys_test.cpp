#include <gtest/gtest.h>

#include "actors/api/rest/testing.hpp"
#include "actors/cluster/keys/envelope.hpp"
#include "actors/cluster/keys/node_keys.hpp"
#include "actors/cluster/keys/rotation.hpp"
#include "actors/cluster/rules/member.hpp"
#include "schema/base/text.hpp"
#include "storage/objects/sealing/sealing.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::keys {
namespace {

const KeySet first_keys{
    .data_keys = {std::string(32, 'k')}, .authorities = {{"old", "key"}}, .token_keys = {"old"}};

// The expected bytes were written by Cap'n Proto's own compiler.
TEST(StoredKeys, keep_their_layout) {
  KeySet keys{.generation = 7,
              .data_keys = {"0123456789abcdef0123456789abcdef"},
              .authorities = {{"c0", "k0"}, {"c1", "k1"}},
              .token_keys = {"t0", "t1"},
              .signer = 1};
  const std::string stored = encode(keys);
  EXPECT_EQ(to_hex(stored),
            "0000000018000000000000000200030007000000000000000000000001000000090000000e000000"
            "19000000270000003900000016000000010000000201000030313233343536373839616263646566"
            "3031323334353637383961626364656608000000000002000d0000001a0000000d0000001a000000"
            "0d0000001a0000000d0000001a00000063300000000000006b300000000000006331000000000000"
            "6b31000000000000050000001a000000050000001a00000074300000000000007431000000000000");
  EXPECT_EQ(encode(decode_key_set(stored).value()), stored);
  EXPECT_EQ(to_hex(encode(KeyRecord{7, "s", {{"p", "c"}}}).view()),
            "000000000a00000000000000010002000700000000000000050000000a0000000500000017000000"
            "73000000000000000400000000000200050000000a000000050000000a0000007000000000000000"
            "6300000000000000");
  keys.token_keys.pop_back();
  EXPECT_EQ(decode_key_set(encode(keys)).status().message(), "a key is missing");
}

class Rotation : public ::testing::Test {
 protected:
  Rotation() { replica.cache()->use(n1); }
  store::Snapshot state() { return replica.store().snapshot(); }
  bool commit(log::Transaction work) {
    return !work.writes.empty() && replica.commit(std::move(work)).committed();
  }
  std::shared_ptr<NodeKeys> node_with(const KeySet& known) {
    return std::make_shared<NodeKeys>(known, *tls::PrivateKey::generate(),
                                      [this] { return state(); });
  }
  std::shared_ptr<NodeKeys> join(const NodeName& name, bool publishes = true) {
    auto node = node_with(first_keys);
    const cluster::Member member{name, MemberId{1}, pin_of(node->public_key()), "127.0.0.1", 1};
    commit({.writes = {{.key = cluster::member_key(name), .uid = name, .body = encode(member)}}});
    if (publishes) commit(plan_publication(state(), name, node->public_key()));
    return node;
  }
  Result<log::Transaction> plan(std::string_view step) {
    return plan_step(state(), *n1->current(), step, replica.context().now);
  }
  void distribute() {
    while (commit(plan_distribution(state(), *n1->current()))) continue;
  }
  void rotate() {
    ASSERT_TRUE(commit(*plan("data-key")));
    distribute();
  }
  log::Transaction batch() { return plan_encryption(state(), *n1->current(), ""); }
  void create(const std::string& name) {
    replica.write(api::testing::call("POST", secrets, R"({"metadata":{"name":")" + name + "\"}}"));
  }
  bool reads(const objects::Keyring& keyring, const std::string& name) {
    const auto secret = state().get("/secrets/default/" + name);
    return keyring.open(secret->key, store::body_of(*secret).view()).ok();
  }

  const std::string secrets = "/api/v1/namespaces/default/secrets";
  api::testing::Log replica;
  std::shared_ptr<NodeKeys> n1 = join("n1");
};

TEST_F(Rotation, a_removed_node_cannot_read_secrets_afterwards) {
  const auto removed = join("n2");
  create("a");
  commit({.writes = {{.key = cluster::member_key("n2"), .uid = "n2"}}});
  rotate();
  EXPECT_TRUE(reads(*removed, "a"));
  ASSERT_TRUE(commit(batch()));
  EXPECT_FALSE(reads(*removed, "a"));
  EXPECT_TRUE(reads(*n1, "a"));
  EXPECT_TRUE(commit(plan_cleanup(state())));
  EXPECT_FALSE(commit(plan_cleanup(state())));
}

TEST_F(Rotation, a_node_that_missed_several_rotations_gets_all_keys) {
  const auto away = join("n2");
  for (const char* name : {"a", "b"}) {
    rotate();
    create(name);
  }
  EXPECT_TRUE(reads(*away, "a") && reads(*away, "b"));
}

TEST_F(Rotation, a_new_key_is_not_used_before_a_node_that_joined_meanwhile_has_it) {
  const auto planned = plan("ca start");
  const auto late = join("n2", false);
  ASSERT_TRUE(commit(*planned));
  distribute();
  create("a");
  EXPECT_TRUE(reads(*late, "a"));
  EXPECT_EQ(rotation_status(state(), *n1->current()).waits_for, std::vector<std::string>{"n2"});
  EXPECT_EQ(plan("ca switch").status().code(), Code::conflict);
  EXPECT_FALSE(plan_step(state(), *late->current(), "data-key", {}).ok());
  commit(plan_publication(state(), "n2", late->public_key()));
  distribute();
  ASSERT_TRUE(commit(batch()));
  EXPECT_TRUE(reads(*late, "a"));
}

TEST_F(Rotation, a_worker_gets_no_new_key_and_is_not_waited_for) {
  std::shared_ptr<NodeKeys> worker;
  for (const bool published : {false, true}) {
    const NodeName name = published ? "w2" : "w1";
    worker = join(name, published);
    auto member = cluster::members_of(state()).at(name);
    member.worker = true;
    commit({.writes = {{.key = cluster::member_key(name), .uid = name, .body = encode(member)}}});
  }
  rotate();
  EXPECT_EQ(rotation_status(state(), *n1->current()).phase, RotationPhase::complete);
  EXPECT_EQ(record_of(state()).envelopes.size(), 1u);
  create("a");
  EXPECT_FALSE(reads(*worker, "a"));
}

TEST_F(Rotation, outdated_plans_are_refused) {
  for (size_t i = 0; i <= batch_secrets_max; ++i) create(std::to_string(i));
  const auto concurrent = plan("data-key");
  rotate();
  EXPECT_FALSE(commit(*concurrent));
  const auto planned = batch();
  EXPECT_EQ(planned.writes.size(), batch_secrets_max);
  replica.write(api::testing::call("PATCH", secrets + "/0", R"({"stringData":{"a":"b"}})"));
  EXPECT_FALSE(commit(planned));
}

TEST_F(Rotation, replaying_old_entries_does_not_bring_back_a_retired_authority) {
  commit(*plan("ca start"));
  distribute();
  const auto early = state();
  EXPECT_EQ(plan("ca finish").status().code(), Code::conflict);
  commit(*plan("ca switch"));
  commit(*plan("ca finish"));
  const NodeKeys joined(*n1->current(), *tls::PrivateKey::generate(), [&] { return early; });
  ASSERT_EQ(joined.current()->authorities.size(), 1u);
  EXPECT_NE(joined.current()->trusted_pem(), "old");
}

TEST_F(Rotation, the_token_key_is_replaced_with_the_authority) {
  const auto signer = [&] { return n1->current()->token_keys.at(n1->current()->signer); };
  commit(*plan("ca start"));
  distribute();
  EXPECT_EQ(signer(), "old");
  commit(*plan("ca switch"));
  EXPECT_NE(signer(), "old");
  EXPECT_EQ(n1->current()->token_keys, (std::vector<std::string>{"old", signer()}));
  commit(*plan("ca finish"));
  EXPECT_EQ(n1->current()->token_keys, std::vector{signer()});
}

TEST_F(Rotation, replacing_all_keys_also_ends_those_of_an_unfinished_rotation) {
  commit(*plan("ca start"));
  const auto stolen = n1->current();
  ASSERT_TRUE(commit(*plan("all")));
  const auto now = n1->current();
  ASSERT_EQ(now->authorities.size(), 1u);
  EXPECT_EQ(stolen->trusted_pem().find(now->trusted_pem()), std::string::npos);
  EXPECT_EQ(std::ranges::count(stolen->token_keys, now->token_keys.at(now->signer)), 0);
  EXPECT_EQ(std::ranges::count(stolen->data_keys, now->data_keys.front()), 0);
}

TEST_F(Rotation, keys_of_another_history_do_not_hide_those_of_a_restored_state) {
  rotate();
  KeySet other = *n1->current();
  other.data_keys = {std::string(32, 'x'), other.data_keys.front()};
  EXPECT_EQ(node_with(other)->current()->data_keys.back(), first_keys.data_keys.front());
}

TEST_F(Rotation, a_key_that_never_became_active_stays_but_does_not_encrypt) {
  const auto late = join("n2", false);
  ASSERT_TRUE(commit(*plan("data-key")));
  const std::string inactive = n1->current()->data_keys.front();
  for (const char* step : {"data-key", "all"}) ASSERT_TRUE(commit(*plan(step)));
  EXPECT_EQ(std::ranges::count(n1->current()->data_keys, inactive), 1);
  create("a");
  EXPECT_TRUE(reads(*late, "a"));
}

TEST_F(Rotation, a_full_list_drops_the_oldest_keys_that_nothing_needs) {
  create("a");
  rotate();
  // A restored node appends the keys of the state to its own, so its list can be too long.
  KeySet full = *n1->current();
  const std::string spare(32, 's'), of_recovery_key(32, 'r');
  full.data_keys.pop_back();
  while (full.data_keys.size() < data_keys_max - 3)
    full.data_keys.push_back((std::to_string(full.data_keys.size()) + spare).substr(0, 32));
  auto expected = full.data_keys;
  full.data_keys.insert(full.data_keys.end(),
                        {spare, of_recovery_key, first_keys.data_keys[0], std::string(32, 't')});
  expected.insert(expected.end(), {of_recovery_key, first_keys.data_keys[0]});
  replica.write(
      api::testing::call("POST", "/api/v1/namespaces", R"({"metadata":{"name":"kube-system"}})"));
  replica.write(api::testing::call(
                    "POST", "/api/v1/namespaces/kube-system/secrets",
                    R"({"metadata":{"name":"shoal-recovery-key"},"stringData":{"data-key-id":")" +
                        std::to_string(objects::data_key_id(of_recovery_key)) + "\"}}"),
                true);
  ASSERT_TRUE(state().get("/secrets/kube-system/shoal-recovery-key"));

  ASSERT_TRUE(commit(*plan_step(state(), full, "data-key", {})));
  const auto kept = n1->current()->data_keys;
  EXPECT_TRUE(std::vector(kept.begin() + 1, kept.end()) == expected);
  EXPECT_TRUE(reads(*n1, "a"));
}

TEST(KeyFormats, any_damage_is_refused_or_harmless) {
  const auto key = *tls::PrivateKey::generate();
  const std::string envelope = *seal_envelope(key.public_key(), "secret");
  EXPECT_EQ(*open_envelope(key, envelope), "secret");
  EXPECT_FALSE(open_envelope(*tls::PrivateKey::generate(), envelope).ok());
  const auto damaged = [](const std::string& bytes) {
    std::vector<std::string> all;
    for (size_t i = 0; i < bytes.size(); ++i) {
      all.push_back(bytes.substr(0, i));
      for (const char bits : {'\x01', '\xff'}) all.emplace_back(bytes)[i] ^= bits;
    }
    return all;
  };
  for (const auto& bytes : damaged(envelope)) EXPECT_FALSE(open_envelope(key, bytes).ok());
  for (const auto& bytes : damaged(encode(first_keys))) {
    const auto keys = decode_key_set(bytes);
    EXPECT_TRUE(!keys.ok() || keys->keyring(keys->active));
  }
}

}  // namespace
}  // namespace shoal::keys
