#include "actors/cluster/identity/join_key.hpp"

#include <gtest/gtest.h>

namespace shoal::cluster {
namespace {

TEST(JoinKey, only_the_key_of_the_token_certifies_a_member) {
  const auto key = *JoinKey::of(std::string(32, 'a'));
  const auto other = *JoinKey::of(std::string(32, 'b'));
  const JoinToken token{"cluster", "id", "secret", key.issuer()};
  const KeyPin member(pin_bytes, 'm'), stranger(pin_bytes, 's');
  auto introduction = *key.introduce("cluster", member);
  EXPECT_TRUE(is_certified(introduction, token));
  introduction.pin = stranger;
  EXPECT_FALSE(is_certified(introduction, token));
  EXPECT_FALSE(is_certified(*other.introduce("cluster", stranger), token));
  EXPECT_FALSE(is_certified(*key.introduce("another", member), token));
  EXPECT_FALSE(JoinKey::of("").ok()) << "a witness has no data key";
}

}  // namespace
}  // namespace shoal::cluster
