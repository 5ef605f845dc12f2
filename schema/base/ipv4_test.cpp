#include "schema/base/ipv4.hpp"

#include <gtest/gtest.h>

namespace shoal {
namespace {

TEST(Ipv4, addresses_are_read_and_printed) {
  EXPECT_EQ(parse_ipv4("10.96.0.1"), 0x0a600001u);
  EXPECT_EQ(print_ipv4(0xffffff00u), "255.255.255.0");
  for (const char* text : {"", "10.96.0", "10.96.0.256", "10.96.0.01", "10.96.0.1 ", "a.b.c.d",
                           "::1", "10.96.0.1.2", "-1.0.0.0"})
    EXPECT_FALSE(parse_ipv4(text)) << text;
}

TEST(Ipv4, the_host_bits_of_a_range_are_cleared) {
  EXPECT_EQ(parse_ipv4_range("10.0.0.7/24")->to_string(), "10.0.0.0/24");
  EXPECT_EQ(parse_ipv4_range("1.2.3.4/0")->to_string(), "0.0.0.0/0");
  for (const char* text : {"10.0.0.0", "10.0.0.0/", "10.0.0.0/33", "10.0.0.0/24x", "fd00::/108"})
    EXPECT_FALSE(parse_ipv4_range(text)) << text;
}

TEST(Ipv4, the_first_and_the_last_address_of_a_range_belong_to_no_host) {
  const auto hosts_of = [](const char* text) {
    const auto range = parse_ipv4_range(text);
    int hosts = 0;
    for (uint32_t address = 0; address < 256; ++address) hosts += range->has_host(address);
    return hosts;
  };
  EXPECT_EQ(hosts_of("0.0.0.0/24"), 254);
  EXPECT_EQ(hosts_of("0.0.0.8/30"), 2);
  EXPECT_EQ(hosts_of("0.0.0.8/31"), 0);
  EXPECT_EQ(hosts_of("0.0.0.8/32"), 0);
  EXPECT_TRUE(parse_ipv4_range("0.0.0.0/0")->has_host(0xfffffffeu));
}

}  // namespace
}  // namespace shoal
