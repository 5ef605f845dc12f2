#include "actors/api/writes/registry/service_ip.hpp"

#include <gtest/gtest.h>

#include <set>

#include "actors/api/writes/registry/service_ranges.hpp"
#include "schema/kinds/networking/networking.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"
#include "storage/store/store.hpp"

namespace shoal::api {
namespace {

const log::Origin origin{"node/test", 1};

// Uses only the store's records of which Service owns which address.
class ServiceIp : public ::testing::Test {
 protected:
  ServiceIp() {
    log::Transaction open;
    open.records.push_back(log::record::OriginOpen{origin.name, origin.instance});
    commit(std::move(open));
  }
  objects::View view() const { return {store_.snapshot(), cache_}; }
  bool commit(log::Transaction transaction) {
    transaction.origin = origin;
    transaction.sequence = {++sequence_};
    auto bytes = log::encode(transaction);
    auto entry = log::encode_entry(ClusterEpoch{1}, WallTime{}, {&*bytes, 1});
    auto applied = store_.apply(store_.applied().next(), Term{1}, *entry);
    return applied.outcomes.front().outcome.committed();
  }
  static core::Service service(std::string name, std::string address = "") {
    core::Service made;
    made.metadata.namespace_ = "default";
    made.metadata.name = std::move(name);
    made.spec.clusterIP = std::move(address);
    return made;
  }
  // Replaces the range of a new cluster.
  void use_ranges(std::vector<std::string> cidrs) {
    networking::ServiceCIDR object;
    object.metadata.name = default_service_cidr;
    object.metadata.uid = "uid";
    object.spec.cidrs = std::move(cidrs);
    const auto& kind = objects::View::kind_of<networking::ServiceCIDR>();
    log::Write write;
    write.key = objects::key_of(kind, "", object.metadata.name);
    write.uid = object.metadata.uid;
    auto encoded = objects::encode(kind, schema::Box::of(std::move(object)));
    write.body = std::move(encoded.body);
    write.encoding = encoded.encoding;
    log::Transaction transaction;
    transaction.writes.push_back(std::move(write));
    ASSERT_TRUE(commit(std::move(transaction)));
  }
  Status claim(core::Service& service, uint64_t seed = 7) {
    log::Transaction transaction;
    SHOAL_TRY(claim_cluster_ip(view(), seed, service, transaction));
    return commit(std::move(transaction)) ? Status() : Status(Code::conflict, "");
  }
  Status settle(const core::Service* old, core::Service& service) {
    log::Transaction transaction;
    SHOAL_TRY(allocate_for_service(view(), 7, old, service, transaction));
    return commit(std::move(transaction)) ? Status() : Status(Code::conflict, "");
  }
  static core::Service with_node_port(std::string name, std::string type, int32_t port) {
    auto made = service(std::move(name));
    made.spec.type = std::move(type);
    made.spec.allocateLoadBalancerNodePorts = false;
    made.spec.ports.emplace_back().nodePort = port;
    return made;
  }

 private:
  store::Store store_;
  std::shared_ptr<objects::Cache> cache_ = std::make_shared<objects::Cache>();
  uint64_t sequence_ = 0;
};

TEST_F(ServiceIp, two_services_never_share_an_address) {
  auto web = service("web"), api = service("api");
  ASSERT_TRUE(claim(web).ok());
  ASSERT_TRUE(claim(api).ok());  // has the same seed, so it gets the next address
  EXPECT_NE(web.spec.clusterIP, api.spec.clusterIP);
  EXPECT_EQ(web.spec.clusterIPs, std::vector<std::string>{web.spec.clusterIP});
  EXPECT_EQ(web.spec.clusterIP.substr(0, 6), "10.96.") << web.spec.clusterIP;
}

TEST_F(ServiceIp, one_of_two_simultaneous_claims_is_refused) {
  auto web = service("web"), api = service("api");
  log::Transaction first, second;
  auto before = view();
  ASSERT_TRUE(claim_cluster_ip(before, 7, web, first).ok());
  ASSERT_TRUE(claim_cluster_ip(before, 7, api, second).ok());
  ASSERT_EQ(web.spec.clusterIP, api.spec.clusterIP);
  EXPECT_TRUE(commit(std::move(first)));
  EXPECT_FALSE(commit(std::move(second)));
}

TEST_F(ServiceIp, a_requested_address_is_assigned_once_and_released_on_deletion) {
  auto dns = service("dns", "10.96.0.10"), other = service("other", "10.96.0.10");
  ASSERT_TRUE(claim(dns).ok());
  auto refused = claim(other);
  EXPECT_EQ(refused.code(), Code::invalid);
  EXPECT_NE(refused.message().find("provided IP is already allocated"), std::string::npos);
  log::Transaction gone;
  release_cluster_ip(dns, gone);
  ASSERT_TRUE(commit(std::move(gone)));
  EXPECT_TRUE(claim(other).ok());
}

TEST_F(ServiceIp, addresses_outside_the_service_range_are_refused) {
  for (const char* address : {"10.95.255.255", "10.97.0.1", "10.96.0.0", "10.96.255.255", "10.96.0",
                              "10.96.0.256", "10.96.0.01", "10.96.0.1 ", "a.b.c.d", "::1"}) {
    auto asked = service("web", address);
    EXPECT_EQ(claim(asked).code(), Code::invalid) << address;
  }
}

TEST_F(ServiceIp, a_range_is_used_to_its_last_address) {
  use_ranges({"10.0.0.0/28", "fd00::/108"});
  std::set<std::string> used;
  for (int i = 0; i < 14; ++i) {
    auto web = service("web-" + std::to_string(i));
    ASSERT_TRUE(claim(web).ok()) << i;
    used.insert(web.spec.clusterIP);
  }
  EXPECT_EQ(used.size(), 14u);
  EXPECT_EQ(*used.begin(), "10.0.0.1");
  EXPECT_FALSE(used.contains("10.0.0.15"));
  auto web = service("web");
  EXPECT_EQ(claim(web).message(), "failed to allocate a serviceIP: range is full");
  web.spec.clusterIP = "10.96.0.7";
  EXPECT_EQ(claim(web).code(), Code::invalid);
}

TEST_F(ServiceIp, low_addresses_are_kept_for_requests) {
  use_ranges({"10.0.0.0/24"});
  for (uint64_t seed = 0; seed < 100; ++seed) {
    auto web = service("web-" + std::to_string(seed));
    ASSERT_TRUE(claim(web, seed).ok());
    EXPECT_GT(*parse_ipv4(web.spec.clusterIP), *parse_ipv4("10.0.0.16"));
  }
}

TEST_F(ServiceIp, headless_and_external_services_have_none) {
  auto headless = service("peers", "None");
  auto outside = service("outside");
  outside.spec.type = "ExternalName";
  log::Transaction transaction;
  ASSERT_TRUE(claim_cluster_ip(view(), 7, headless, transaction).ok());
  ASSERT_TRUE(claim_cluster_ip(view(), 7, outside, transaction).ok());
  EXPECT_TRUE(transaction.preconditions.empty());
  EXPECT_EQ(headless.spec.clusterIPs, std::vector<std::string>{"None"});
  EXPECT_EQ(outside.spec.clusterIP, "");
}

TEST_F(ServiceIp, a_detour_through_external_name_takes_no_address) {
  auto victim = service("victim"), before = service("thief");
  ASSERT_TRUE(claim(victim).ok() && claim(before).ok());
  auto named = service("thief", victim.spec.clusterIP);
  named.spec.type = "ExternalName";
  ASSERT_TRUE(settle(&before, named).ok());
  EXPECT_FALSE(named.spec.clusterIPs.empty()) << "validation refuses this field";
  auto after = service("thief", victim.spec.clusterIP);
  after.spec.clusterIPs = {victim.spec.clusterIP};
  EXPECT_NE(settle(&named, after).message().find("already allocated"), std::string::npos);
}

TEST_F(ServiceIp, a_load_balancer_that_gets_no_node_ports_holds_those_that_it_names) {
  auto ssh = with_node_port("ssh", "LoadBalancer", 22),
       none = with_node_port("a", "LoadBalancer", 0),
       first = with_node_port("first", "LoadBalancer", 30'001),
       second = with_node_port("second", "LoadBalancer", 30'001);
  EXPECT_NE(settle(nullptr, ssh).message().find("valid range"), std::string::npos);
  ASSERT_TRUE(settle(nullptr, none).ok());
  EXPECT_EQ(none.spec.ports[0].nodePort, 0);
  ASSERT_TRUE(settle(nullptr, first).ok());
  auto updated = first;
  ASSERT_TRUE(settle(&first, updated).ok());
  EXPECT_EQ(updated.spec.ports[0].nodePort, 30'001);
  EXPECT_NE(settle(nullptr, second).message().find("already allocated"), std::string::npos);
}

TEST_F(ServiceIp, a_node_port_is_claimed_when_the_type_begins_to_use_it) {
  auto before = with_node_port("a", "ExternalName", 30'001),
       after = with_node_port("a", "NodePort", 30'001),
       other = with_node_port("b", "NodePort", 30'001);
  ASSERT_TRUE(settle(nullptr, before).ok() && settle(&before, after).ok());
  EXPECT_NE(settle(nullptr, other).message().find("already allocated"), std::string::npos);
}

}  // namespace
}  // namespace shoal::api
