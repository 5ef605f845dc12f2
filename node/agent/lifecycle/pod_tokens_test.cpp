#include "node/agent/lifecycle/pod_tokens.hpp"

#include <gtest/gtest.h>

namespace shoal::agent {
namespace {

const WallTime tokens_start = wall_from_unix_ns(1'800'000'000'000'000'000);

// Issues t1, t2, … with the requested life.
class PodTokensTest : public ::testing::Test {
 protected:
  std::string get(Duration after, int64_t seconds = 600, const std::string& audience = "") {
    const WallTime now = tokens_start + after;
    auto token = tokens_.get(audience, seconds, now, [&]() -> Result<VolumeToken> {
      return VolumeToken{"t" + std::to_string(++issued_), now + std::chrono::seconds(seconds)};
    });
    return token.ok() ? *token : token.status().message();
  }
  PodTokens tokens_;
  int issued_ = 0;
};

TEST_F(PodTokensTest, are_renewed_after_four_fifths_of_their_life) {
  EXPECT_FALSE(tokens_.until_renewal(tokens_start));
  EXPECT_EQ(get(0s), "t1");
  EXPECT_EQ(get(479s), "t1");
  EXPECT_EQ(tokens_.until_renewal(tokens_start + 479s), 1s);
  EXPECT_EQ(get(480s), "t2");
  EXPECT_EQ(get(480s, 600, "vault"), "t3") << "each audience has its own token";
}

TEST_F(PodTokensTest, are_renewed_every_day) {
  EXPECT_EQ(get(0s, 1'000'000), "t1");
  EXPECT_EQ(tokens_.until_renewal(tokens_start), 24h);
}

TEST_F(PodTokensTest, are_renewed_when_the_clock_was_set_back) {
  EXPECT_EQ(get(0s), "t1");
  EXPECT_EQ(tokens_.until_renewal(tokens_start - 1h), 0s);
  EXPECT_EQ(get(-1h), "t2");
}

TEST_F(PodTokensTest, are_asked_for_again_after_an_error) {
  const auto refuse = [] { return Result<VolumeToken>(Code::not_found, "no account"); };
  EXPECT_FALSE(tokens_.get("", 600, tokens_start, refuse).ok());
  EXPECT_FALSE(tokens_.until_renewal(tokens_start)) << "there is nothing to renew";
  EXPECT_EQ(get(0s), "t1");
}

}  // namespace
}  // namespace shoal::agent
