#include <gtest/gtest.h>

#include "actors/cluster/rules/member.hpp"
#include "storage/store/store.hpp"

namespace shoal::cluster {
namespace {

TEST(PodRanges, suffice_for_the_largest_cluster) {
  log::Transaction transaction;
  transaction.origin = {"node/n1", 1};
  transaction.sequence = {1};
  transaction.records = {log::record::OriginOpen{"node/n1", 1}};
  for (const auto* range : {"10.244.0.0/15", "10.246.0.0/16", "10.247.0.0/17"})
    transaction.preconditions.push_back(
        log::precondition::Claim{std::string(pod_cidr_pool), range, "n1"});
  const std::vector<Bytes> all{*log::encode(transaction)};
  store::Store store;
  store.apply(LogIndex{1}, Term{1}, *log::encode_entry(ClusterEpoch{1}, wall_from_unix_ns(1), all));
  EXPECT_EQ(choose_pod_cidr(store.snapshot(), {.name = "n2"}, default_cluster_cidr),
            "10.247.128.0/24");
}

TEST(PodRanges, come_from_the_pool_and_avoid_the_address_of_the_node) {
  const store::Store store;
  const Member member{.name = "n1", .host = "172.20.0.5"};
  EXPECT_EQ(choose_pod_cidr(store.snapshot(), member, *parse_ipv4_range("172.20.0.0/23")),
            "172.20.1.0/24");
  EXPECT_EQ(choose_pod_cidr(store.snapshot(), member, *parse_ipv4_range("172.20.0.0/24")),
            std::nullopt);
}

}  // namespace
}  // namespace shoal::cluster
