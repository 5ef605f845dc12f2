#include "schema/codec/pkix/pem.hpp"

#include <gtest/gtest.h>

namespace shoal::pkix {
namespace {

TEST(Pem, malformed_blocks_are_skipped) {
  std::string_view text =
      "-----BEGIN A-----\nYQ==\n-----END B-----\n-----BEGIN A-----\n!\n-----END A-----\n"
      "-----BEGIN C-----\nKey: value\n\nYw==\n-----END C-----rest";
  const auto block = next_pem_block(text);
  ASSERT_TRUE(block);
  EXPECT_EQ(block->type + block->bytes, "Cc");
  EXPECT_TRUE(block->has_headers);
  EXPECT_EQ(text, "rest");
}

// A search for the end of each of these blocks would take hours.
TEST(Pem, blocks_without_an_end_cost_linear_time) {
  std::string many;
  while (many.size() < 16'000'000) many += "-----BEGIN A-----\n";
  many += "-----BEGIN B-----\nYg==\n-----END B-----";
  std::string_view text = many;
  EXPECT_EQ(next_pem_block(text).value().bytes, "b");
}

}  // namespace
}  // namespace shoal::pkix
