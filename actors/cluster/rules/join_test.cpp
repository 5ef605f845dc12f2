#include "actors/cluster/rules/join.hpp"

#include <gtest/gtest.h>

#include "actors/cluster/rules/worker_roles.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/networking/networking.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/view.hpp"
#include "storage/store/store.hpp"

namespace shoal::cluster {
namespace {

constexpr WallTime token_end = WallTime{} + join_token_life;

// The first letter of the name is the key and the id, with W for "witness".
// `role` is that of the flags of shoald.
Member machine_as(const NodeName& name, JoinRole role) {
  Member member;
  member.name = name;
  const char key = name == "witness" ? 'W' : name[0];
  member.id = {static_cast<uint64_t>(key)};
  member.pin = std::string(pin_bytes, key);
  member.set_levels({});
  member.witness = role == JoinRole::witness;
  member.host = "10.0.0." + std::to_string(key);
  member.port = static_cast<uint16_t>(name.size());
  member.worker = role == JoinRole::worker;
  return member;
}

// Has a member and a token of each role, named after the role.
struct JoinedCluster {
  JoinedCluster() {
    apply({});
    for (const auto role : {JoinRole::node, JoinRole::worker, JoinRole::witness}) {
      const std::string name(join_role_name(role));
      write(member_key(name), encode(machine_as(name, role)));
      EXPECT_TRUE(apply(plan_token(store.snapshot(), name, {"hash", token_end, "issuer", role})));
    }
  }
  bool apply(log::Transaction transaction) {
    transaction.origin = {"node/n1", 1};
    transaction.sequence = {++sequence};
    if (sequence == 1) transaction.records = {log::record::OriginOpen{"node/n1", 1}};
    const std::vector<Bytes> all{*log::encode(transaction)};
    const auto entry = *log::encode_entry(ClusterEpoch{1}, wall_from_unix_ns(1), all);
    return store.apply(LogIndex{sequence}, Term{1}, entry).outcomes.at(0).outcome.committed();
  }
  void write(const std::string& key, Bytes body, log::Encoding encoding = {}) {
    log::Transaction transaction;
    transaction.writes.push_back(
        {.key = key, .uid = key, .encoding = encoding, .body = std::move(body)});
    EXPECT_TRUE(apply(transaction));
  }
  // Returns the role that the machine gets, or the reason of the refusal.
  std::string join(const Member& machine, const std::string& token, const char* hash = "hash") {
    const auto member = admit(store.snapshot(), {token, "", machine}, machine.pin, hash, validity);
    if (!member.ok()) return std::string(code_mapping(member.status().code()).reason);
    return member->witness ? "witness" : member->worker ? "worker" : "node";
  }
  std::string join_as_each(const NodeName& name, const std::string& token) {
    std::string roles;
    for (const auto role : {JoinRole::node, JoinRole::worker, JoinRole::witness})
      roles += (roles.empty() ? "" : " ") + join(machine_as(name, role), token);
    return roles;
  }

  store::Store store;
  uint64_t sequence = 0;
  TokenValidity validity{"issuer", token_end - std::chrono::seconds(1)};
};

TEST(Join, the_role_of_the_token_bounds_a_new_machine) {
  JoinedCluster cluster;
  EXPECT_EQ(cluster.join_as_each("a", "node"), "node worker witness");
  EXPECT_EQ(cluster.join_as_each("a", "worker"), "worker worker Forbidden");
  EXPECT_EQ(cluster.join_as_each("a", "witness"), "Forbidden Forbidden witness");
  EXPECT_EQ(cluster.join_as_each("a", ""), "Unauthorized Unauthorized Unauthorized");
}

TEST(Join, a_token_with_a_pin_admits_only_that_key) {
  JoinedCluster cluster;
  Member machine = machine_as("a", JoinRole::node);
  ASSERT_TRUE(cluster.apply(
      plan_token(cluster.store.snapshot(), "bound",
                 {"hash", token_end, "issuer", JoinRole::node, to_hex(machine.pin)})));
  EXPECT_EQ(cluster.join(machine, "bound"), "node");
  machine.pin[0] ^= 1;
  EXPECT_EQ(cluster.join(machine, "bound"), "Forbidden");
}

TEST(Join, only_a_key_that_no_member_has_counts_as_removed) {
  JoinedCluster cluster;
  cluster.write(member_key("damaged"), Bytes::copy("no member"));
  const auto ask = [&](const Member& machine, ClusterEpoch epoch) {
    return judge_removal(cluster.store.snapshot(), {.member = machine, .epoch = epoch}).code();
  };
  Member replaced = machine_as("node", JoinRole::node);
  replaced.pin[0] ^= 1;
  for (const ClusterEpoch epoch : {ClusterEpoch{}, ClusterEpoch{1}}) {
    EXPECT_EQ(ask(machine_as("node", JoinRole::node), epoch), Code::ok);
    EXPECT_EQ(ask(machine_as("damaged", JoinRole::node), epoch), Code::ok);
    EXPECT_EQ(ask(machine_as("a", JoinRole::node), epoch), Code::gone);
    EXPECT_EQ(ask(replaced, epoch), Code::gone);
  }
  EXPECT_EQ(ask(replaced, ClusterEpoch{2}), Code::ok);
}

TEST(Join, a_member_never_gets_a_greater_role) {
  JoinedCluster cluster;
  for (const std::string token : {"", "node", "worker", "witness"}) {
    EXPECT_EQ(cluster.join_as_each("witness", token), "Forbidden Forbidden witness") << token;
    EXPECT_EQ(cluster.join_as_each("worker", token), "worker worker Forbidden") << token;
    EXPECT_EQ(cluster.join(machine_as("node", JoinRole::witness), token), "Forbidden") << token;
  }
}

TEST(Join, a_member_cannot_take_another_name_or_id) {
  JoinedCluster cluster;
  EXPECT_EQ(cluster.join(machine_as("w2", JoinRole::node), ""), "Unauthorized");
  EXPECT_EQ(cluster.join(machine_as("w2", JoinRole::node), "witness"), "Conflict");
  EXPECT_EQ(cluster.join(machine_as("client/1", JoinRole::witness), "witness"), "Forbidden");
  Member witness = machine_as("witness", JoinRole::witness);
  witness.id = machine_as("node", JoinRole::node).id;
  EXPECT_EQ(cluster.join(witness, ""), "Conflict");
}

TEST(Join, no_member_takes_the_name_of_a_simulated_node) {
  JoinedCluster cluster;
  EXPECT_EQ(cluster.join_as_each("a-sim-0", "node"), "Forbidden Forbidden Forbidden");
  EXPECT_EQ(cluster.join_as_each("a-sim-x", "node"), "node worker witness");
}

TEST(Join, a_worker_takes_no_address_or_range_of_others) {
  JoinedCluster cluster;
  Member worker = machine_as("a", JoinRole::worker);
  for (const char* range : {"10.96.0.0/16", "10.0.0.0/8", "192.168.0.0/24"}) {
    worker.pod_cidr = range;
    EXPECT_EQ(cluster.join(worker, "worker"), "Forbidden") << range;
  }
  worker.pod_cidr = "10.244.7.0/24";
  EXPECT_EQ(cluster.join(worker, "worker"), "worker");
  worker.host = machine_as("node", JoinRole::node).host;
  EXPECT_EQ(cluster.join(worker, "worker"), "Conflict");
}

TEST(Join, a_worker_gets_only_the_address_that_it_connects_from) {
  JoinedCluster cluster;
  Member worker = machine_as("worker", JoinRole::worker);
  const auto check = [&](const std::string& host, const char* source) {
    worker.host = host;
    return check_worker_host(cluster.store.snapshot(), worker, source);
  };
  EXPECT_TRUE(check(worker.host, "10.0.0.1:40000").ok()) << "it has this address already";
  EXPECT_TRUE(check("10.0.0.1", "10.0.0.1:40000").ok());
  EXPECT_TRUE(check("127.5.0.2", "127.0.0.1:40000").ok());
  for (const char* host : {"10.0.0.11", "127.0.0.1", "192.0.2.7"})
    EXPECT_EQ(check(host, "10.0.0.1:40000").code(), Code::forbidden) << host;
  EXPECT_EQ(check("10.0.0.1", "127.0.0.1:40000").code(), Code::forbidden);
}

TEST(Join, a_worker_gets_no_address_with_another_use_even_if_it_connects_from_there) {
  JoinedCluster cluster;
  const objects::View view(cluster.store.snapshot(), std::make_shared<objects::Cache>());
  const auto store = [&](const std::string& key, const auto& object) {
    const size_t slash = key.find('/'), end = key.find('/', slash + 1);
    const auto kind =
        view.find_stored_kind(key.substr(0, slash), key.substr(slash + 1, end - slash - 1));
    const auto encoded = objects::encode(*kind, schema::Box::of(object));
    cluster.write(key, encoded.body, encoded.encoding);
  };
  networking::ServiceCIDR services;
  services.spec.cidrs = {"10.96.0.0/16"};
  store("networking.k8s.io/servicecidrs/kubernetes", services);
  store("networking.k8s.io/ipaddresses/10.0.0.200", networking::IPAddress());
  core::ConfigMap settings;
  settings.data["address"] = "10.0.0.201";
  store("/configmaps/kube-system/shoal-api", settings);
  Member worker = machine_as("a", JoinRole::worker);
  worker.pod_cidr = "172.16.0.0/24";
  const std::pair<const char*, const char*> cases[] = {
      {"10.96.0.9", "Service range"},  {"10.247.3.1", "pod range"},   {"172.16.0.1", "pod range"},
      {"10.0.0.200", "load balancer"}, {"10.0.0.201", "API address"}, {"0.0.0.0", "reserved"},
      {"169.254.169.254", "reserved"}, {"224.0.0.1", "reserved"}};
  for (const auto& [host, use] : cases) {
    worker.host = host;
    const Status refusal = check_worker_host(cluster.store.snapshot(), worker, host);
    EXPECT_NE(refusal.message().find(use), std::string::npos) << host << ": " << refusal.message();
  }
}

TEST(Join, a_returning_worker_changes_only_its_own_facts) {
  JoinedCluster cluster;
  Member record = machine_as("worker", JoinRole::worker);
  record.pod_cidr = "10.244.7.0/24";
  record.stalled = true;
  cluster.write(member_key("worker"), encode(record));
  Member asking = machine_as("worker", JoinRole::node);
  asking.pod_cidr = "10.244.8.0/24";
  asking.role_changes = asking.simulated_nodes = 5;
  asking.zone = record.zone = "west";
  record.simulated_nodes = 2;
  EXPECT_EQ(*admit(cluster.store.snapshot(), {"", "", asking}, asking.pin, "", cluster.validity, 2),
            record);
}

TEST(Join, of_two_simultaneous_admissions_one_is_planned_again) {
  JoinedCluster cluster;
  for (int round = 0; round < 2; ++round) {
    log::Transaction first, second;
    serialize_admission(first, cluster.store.snapshot());
    serialize_admission(second, cluster.store.snapshot());
    EXPECT_TRUE(cluster.apply(first));
    EXPECT_FALSE(cluster.apply(second));
  }
}

TEST(Join, a_token_ends_when_it_expires_is_revoked_or_keys_are_rotated) {
  const Member machine = machine_as("a", JoinRole::node);
  EXPECT_EQ(JoinedCluster().join(machine, "node", "other"), "Unauthorized");
  JoinedCluster expired, rotated, revoked;
  expired.validity.now = token_end;
  rotated.validity.issuer = "next";
  EXPECT_TRUE(revoked.apply(*plan_revocation(revoked.store.snapshot(), "node")));
  for (JoinedCluster* cluster : {&expired, &rotated, &revoked}) {
    EXPECT_EQ(cluster->join(machine, "node"), "Unauthorized");
    const size_t left = cluster == &revoked ? 2 : 0;
    EXPECT_EQ(valid_tokens(cluster->store.snapshot(), cluster->validity).size(), left);
    cluster->apply(plan_token_cleanup(cluster->store.snapshot(), cluster->validity));
    EXPECT_EQ(valid_tokens(cluster->store.snapshot(), {"issuer", {}}).size(), left);
  }
}

TEST(Join, a_join_that_was_planned_before_its_token_ended_is_refused) {
  JoinedCluster cluster;
  log::Transaction by_node, by_worker;
  require_token(by_node, cluster.store.snapshot(), "node");
  require_token(by_worker, cluster.store.snapshot(), "worker");
  EXPECT_TRUE(cluster.apply(*plan_revocation(cluster.store.snapshot(), "node")));
  EXPECT_FALSE(cluster.apply(by_node));
  EXPECT_TRUE(cluster.apply(by_worker));
  cluster.write(std::string(keys_record_key), Bytes::copy("rotated"));
  EXPECT_FALSE(cluster.apply(by_worker));
}

}  // namespace
}  // namespace shoal::cluster
