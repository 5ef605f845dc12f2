#include "node/network/kernel/netlink.hpp"

#include <gtest/gtest.h>
#include <linux/rtnetlink.h>
#include <sched.h>

#include <set>
#include <thread>

namespace shoal::network {
namespace {

// The dump needs several datagrams, and the kernel interrupts it if the table changes between them.
void dump_while_addresses_change() {
  ASSERT_EQ(unshare(CLONE_NEWNET), 0) << "this test needs root";
  constexpr uint32_t loopback = 1, first_ip = 0x0a000001, count = 2000;
  uint32_t ip = first_ip;
  while (ip < first_ip + count) ASSERT_TRUE(add_address(loopback, ip++, RT_SCOPE_HOST).ok());
  Netlink netlink(NETLINK_ROUTE);
  for (int round = 0; round < 50; ++round) {
    const std::jthread writer([&] { (void)add_address(loopback, ip++, RT_SCOPE_HOST); });
    std::set<uint32_t> seen;
    netlink.begin(RTM_GETADDR, NLM_F_DUMP, ifaddrmsg{.ifa_family = AF_INET});
    const int error = netlink.send([&](const nlmsghdr* message) {
      const auto address = Payload::of(message, sizeof(ifaddrmsg))[IFA_LOCAL];
      EXPECT_TRUE(seen.insert(address.big_endian()).second);
    });
    ASSERT_EQ(error, 0);
    ASSERT_GE(seen.size(), count + round);
  }
}

TEST(Netlink, an_interrupted_dump_is_repeated) {
  std::thread(dump_while_addresses_change).join();  // only that thread changes its namespace
}

}  // namespace
}  // namespace shoal::network
