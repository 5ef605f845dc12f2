#include "node/network/ingress/haproxy/text.hpp"

#include <gtest/gtest.h>

namespace shoal::haproxy {
namespace {

TEST(Words, are_hosts_only_with_a_wildcard_at_their_start) {
  for (const char* good : {"a.test", "*.a.test"}) EXPECT_TRUE(is_host_or_wildcard(good)) << good;
  for (const char* bad : {"*", "*.", "a.*.test", "a.test 1", "a\nb", "!a.test", "A.test"})
    EXPECT_FALSE(is_host_or_wildcard(bad)) << bad;
  EXPECT_FALSE(is_host_or_wildcard(std::string(256, 'a')));
}

TEST(Words, cannot_end_their_line_or_their_quotes) {
  EXPECT_EQ(word("a'\n\xff$b #"), R"('a'\x27''\x0a''\xff'$b #')");
  EXPECT_EQ(in_format("%[src]"), "%%[src]");
}

}  // namespace
}  // namespace shoal::haproxy
