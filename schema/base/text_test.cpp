#include "schema/base/text.hpp"

#include <gtest/gtest.h>

#include "schema/base/base64.hpp"

namespace shoal {
namespace {

TEST(Text, only_ascii_letters_change_their_case) {
  EXPECT_EQ(to_lower("@AZ[\xc3\x84"), "@az[\xc3\x84");
}

TEST(Text, is_trimmed_and_split) {
  EXPECT_EQ(trim(" \ta b\r\n"), "a b");
  EXPECT_EQ(trim("  "), "");
  EXPECT_EQ(split_at(",a,", ','), (std::vector<std::string_view>{"", "a", ""}));
}

TEST(Text, hex_keeps_leading_zeros) {
  EXPECT_EQ(to_hex("\x01\xff"), "01ff");
  EXPECT_EQ(to_hex(uint64_t{255}), "00000000000000ff");
}

TEST(Base64, has_two_alphabets) {
  EXPECT_EQ(encode_base64("\xfb\xff"), "+/8=");
  EXPECT_EQ(encode_base64url("\xfb\xff"), "-_8");
  EXPECT_EQ(*decode_base64("+/\n8="), "\xfb\xff");
  EXPECT_EQ(*decode_base64url("-_8"), "\xfb\xff");
  for (const char* text : {"-_8=", "+/8", "-_9", "A"}) EXPECT_FALSE(decode_base64url(text).ok());
}

}  // namespace
}  // namespace shoal
