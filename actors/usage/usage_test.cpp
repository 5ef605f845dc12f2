#include "actors/usage/usage.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace shoal::usage {
namespace {

Samples round_at(int seconds, uint64_t cpu_ms) {
  return {{"u", {MonoTime(std::chrono::seconds(seconds)), {{"app", {cpu_ms * 1'000'000, 7}}}}}};
}

TEST(Usage, is_averaged_over_all_rounds_even_if_one_is_missing) {
  const auto pod = rates(std::vector{round_at(5, 0), {}, round_at(15, 0), round_at(20, 3000)})["u"];
  EXPECT_EQ(pod.window, 15s);
  EXPECT_EQ(pod.containers.at("app").cpu_milli, 200);
  EXPECT_EQ(pod.containers.at("app").memory_bytes, 7);
}

TEST(Usage, needs_two_samples_since_the_last_restart) {
  EXPECT_TRUE(rates(std::vector{round_at(5, 10)}).empty());
  EXPECT_TRUE(rates(std::vector{round_at(5, 10), round_at(5, 20)}).empty());
  EXPECT_TRUE(rates(std::vector{round_at(1, 0), round_at(5, 900), round_at(10, 20)}).empty());
  EXPECT_EQ(rates(std::vector{round_at(5, 900), round_at(10, 0), round_at(15, 5)})["u"].window, 5s);
}

TEST(Usage, decodes_what_was_encoded_and_survives_damage) {
  const Bytes message = encode(round_at(5, 10));
  EXPECT_EQ(*decode_samples(message), round_at(5, 10));
  EXPECT_EQ(*decode_namespaces(encode(Namespaces{"a", "b"})), (Namespaces{"a", "b"}));
  EXPECT_FALSE(decode_samples(Bytes::copy(message.view().substr(0, 16))).ok());
  for (size_t bit = 0; bit < message.size() * 8; ++bit) {
    std::string damaged(message.view());
    damaged[bit / 8] ^= char(1 << bit % 8);
    (void)decode_namespaces(Bytes::copy(damaged));
    const auto samples = decode_samples(Bytes::copy(damaged));
    if (!samples.ok()) continue;
    for (auto& [uid, pod] : rates(std::vector{round_at(1, 0), *samples}))
      EXPECT_GE(pod.containers["app"].cpu_milli, 0);
  }
}

}  // namespace
}  // namespace shoal::usage
