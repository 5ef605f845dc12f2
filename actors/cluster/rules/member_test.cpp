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
  EXPECT_EQ(choose_pod_cidr(store.snapshot(), "n2", ""), "10.247.128.0/24");
}

}  // namespace
}  // namespace shoal::cluster
