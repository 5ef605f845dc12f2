#include "actors/cluster/usage/usage.hpp"
#include "actors/cluster/usage/usage.capnp.hpp"
#include "schema/codec/mail/mail.hpp"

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
  const auto [uid, sample] = *round_at(5, 10).begin();
  const Bytes message = mail::encode(sample).bytes;
  EXPECT_EQ(*mail::decode<PodSample>(message), sample);
  EXPECT_FALSE(mail::decode<PodSample>(mail::encode(PodSample{MonoTime(-1s)})).ok());
  for (size_t bit = 0; bit < message.size() * 8; ++bit) {
    std::string damaged(message.view());
    damaged[bit / 8] ^= char(1 << bit % 8);
    const auto read = mail::decode<PodSample>(Bytes::copy(damaged));
    if (!read.ok()) continue;
    for (auto& [name, pod] : rates(std::vector{round_at(1, 0), Samples{{uid, *read}}}))
      EXPECT_GE(pod.containers["app"].cpu_milli, 0);
  }
}

TEST(MachineCounters, omit_idle_time_and_reclaimable_memory) {
  const std::string stat = "cpu  1 2 4 8 16 32 64 128 0 0\ncpu0 9 9 9 9 9 9 9\n";
  const std::string meminfo = "MemTotal:  10 kB\nMemFree:  1 kB\nMemAvailable:  7 kB\n";
  EXPECT_EQ(machine_counters(stat, meminfo), (Counters{1'030'000'000, 3072}));
  EXPECT_FALSE(machine_counters("cpu  1 2", meminfo));
  EXPECT_FALSE(machine_counters(stat, "MemTotal: 10 kB"));
}

}  // namespace
}  // namespace shoal::usage
