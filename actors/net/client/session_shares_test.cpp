#include "actors/net/client/session_shares.hpp"

#include <gtest/gtest.h>

namespace shoal::http {
namespace {

constexpr size_t all = 2048;

// Opens sessions until one is refused, and returns their number.
size_t fill(SessionShares& shares, const SessionShares::Tenant& tenant) {
  size_t opened = 0;
  while (shares.admit(tenant, all)) ++opened;
  return opened;
}

TEST(SessionShares, a_tenant_gets_three_quarters_of_the_free_sessions) {
  SessionShares shares;
  EXPECT_EQ(fill(shares, "a"), all / 4 * 3);
  EXPECT_EQ(fill(shares, "b"), all / 16 * 3);
}

TEST(SessionShares, many_namespaces_cannot_lock_out_another) {
  SessionShares shares;
  for (int n = 0; n < 50; ++n) fill(shares, std::to_string(n));
  EXPECT_EQ(fill(shares, "late"), guaranteed_sessions);
}

TEST(SessionShares, the_largest_tenant_loses_its_newest_session) {
  SessionShares shares;
  shares.admit("a", 3);
  const uint64_t newest = shares.admit("a", 3)->session;
  shares.admit("b", 3);
  EXPECT_FALSE(shares.admit("b", 3));  // a and b would only swap their shares
  EXPECT_EQ(shares.admit("c", 3)->evicted, newest);
  shares.release(newest);
  EXPECT_FALSE(shares.admit("d", 3));  // the evicted session has not freed a second place
}

TEST(SessionShares, requests_of_the_node_neither_evict_nor_are_evicted) {
  SessionShares shares;
  EXPECT_EQ(fill(shares, "a"), all / 4 * 3);
  EXPECT_EQ(fill(shares, std::nullopt), all / 4);
  SessionShares own;
  fill(own, std::nullopt);
  EXPECT_FALSE(own.admit("a", all));
}

}  // namespace
}  // namespace shoal::http
