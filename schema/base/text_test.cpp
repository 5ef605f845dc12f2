#include "schema/base/text.hpp"

#include <gtest/gtest.h>

#include <string>

#include "schema/base/actor_path.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/sha256.hpp"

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

TEST(ActorPath, a_name_contains_no_slash_and_stands_for_one_path) {
  EXPECT_EQ(actor_name("n1/controllers/deployment"), "n1:controllers:deployment");
  EXPECT_EQ(actor_name("n1/roles/system:admin"), "n1:roles:system::admin");
  for (const char* path : {"n1", "n1/pods/default/web", "n1/roles/system:admin/a:b:c"})
    EXPECT_EQ(actor_path(actor_name(path)), path);
}

// The results of sha256sum. Padding adds a block from 56 bytes on.
TEST(Sha256, equals_that_of_others) {
  EXPECT_EQ(sha256_hex(""), "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
  EXPECT_EQ(sha256_hex("abc"), "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
  EXPECT_EQ(sha256_hex(std::string(55, 'a')),
            "9f4390f8d30c2dd92ec9f095b65e2b9ae9b0a925a5258e241c9f1e910f734318");
  EXPECT_EQ(sha256_hex(std::string(56, 'a')),
            "b35439a4ac6f0948b6d6f9e3c6af0f5f590ce20f1bde7090ef7970686ec6738a");
  EXPECT_EQ(sha256_hex(std::string(200, 'a')),
            "c2a908d98f5df987ade41b5fce213067efbcc21ef2240212a41e54b5e7c28ae5");
}

TEST(Text, aligns_the_columns_of_a_table) {
  EXPECT_EQ(format_table({{"NODE", "ROLE", "TERM", "NOTE"},
                          {"n1", "Leader", "7", ""},
                          {"worker", "does not answer"}},
                         "llr"),
            "NODE    ROLE    TERM  NOTE\n"
            "n1      Leader     7\n"
            "worker  does not answer\n");
}

}  // namespace
}  // namespace shoal
