#include "schema/base/escaping.hpp"

#include <gtest/gtest.h>

namespace shoal {
namespace {

TEST(PercentEncoding, keeps_only_unreserved_characters) {
  EXPECT_EQ(percent_encode(std::string("aZ9-._~/ +%\xff\0", 13)), "aZ9-._~%2F%20%2B%25%FF%00");
  EXPECT_EQ(percent_encode("/a b/", true), "/a%20b/");
}

TEST(PercentEncoding, decodes_each_escape_once) {
  EXPECT_EQ(*percent_decode("a+%2b%2541%fF", true), "a +%41\xff");
  EXPECT_EQ(*percent_decode("a+b", true), "a b");
  EXPECT_EQ(*percent_decode("a+%41", false), "a+A");
}

TEST(PercentEncoding, refuses_or_keeps_broken_escapes) {
  for (const std::string broken : {"%", "%4", "%4g", "%-1", "%+1", "%%"}) {
    EXPECT_EQ(percent_decode("%41" + broken, true).status().code(), Code::bad_request) << broken;
    EXPECT_EQ(percent_decode_leniently("%41" + broken), "A" + broken);
  }
}

TEST(ShellQuoting, quotes_only_what_a_shell_would_change) {
  EXPECT_EQ(shell_quoted("--a=b/c.d"), "--a=b/c.d");
  EXPECT_EQ(shell_quoted(""), "''");
  EXPECT_EQ(shell_quoted("~it's"), R"('~it'\''s')");
}

}  // namespace
}  // namespace shoal
