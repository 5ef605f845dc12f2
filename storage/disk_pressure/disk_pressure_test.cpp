#include "storage/disk_pressure/disk_pressure.hpp"

#include <gtest/gtest.h>

namespace shoal::disk_pressure {
namespace {

TEST(DiskPressure, a_limit_is_absolute_on_large_disks_and_relative_on_small_ones) {
  const DiskLimits limits;
  EXPECT_EQ(limits.soft.of(1000 * gib), gib);
  EXPECT_EQ(limits.soft.of(2000 * mib), 300 * mib);
  EXPECT_EQ(limits.critical.of(1000 * gib), 128 * mib);
  EXPECT_EQ(limits.critical.of(1000 * mib), 50 * mib);
}

TEST(DiskPressure, a_state_improves_only_if_free_space_clearly_exceeds_the_limit) {
  const DiskLimits limits{{800 * mib, {}}, {80 * mib, {}}};
  const struct {
    uint64_t free_mib;
    DiskState before;
    DiskState after;
  } table[] = {
      {800, DiskState::ok, DiskState::ok},        {799, DiskState::ok, DiskState::soft},
      {899, DiskState::soft, DiskState::soft},    {900, DiskState::soft, DiskState::ok},
      {80, DiskState::soft, DiskState::soft},     {79, DiskState::soft, DiskState::critical},
      {79, DiskState::ok, DiskState::critical},   {89, DiskState::critical, DiskState::critical},
      {90, DiskState::critical, DiskState::soft}, {899, DiskState::critical, DiskState::soft},
      {900, DiskState::critical, DiskState::ok},  {0, DiskState::ok, DiskState::critical},
  };
  for (const auto& row : table)
    EXPECT_EQ(to_string(state_of({row.free_mib * mib, 100 * gib}, limits, row.before)),
              to_string(row.after))
        << row.free_mib << " MiB after " << to_string(row.before);
}

TEST(DiskPressure, the_soft_limit_is_never_below_the_critical_one) {
  const DiskLimits limits{{10 * mib, {}}, {{}, 20}};
  EXPECT_EQ(state_of({15 * mib, gib}, limits), DiskState::critical);
  EXPECT_EQ(state_of({25 * mib, gib}, limits), DiskState::ok);
}

TEST(DiskPressure, a_limit_is_a_size_or_a_part_of_the_disk) {
  EXPECT_EQ(parse_limit("512MiB")->bytes, 512 * mib);
  EXPECT_EQ(parse_limit("512Mi")->bytes, 512 * mib);
  EXPECT_EQ(parse_limit("2GiB")->bytes, 2 * gib);
  EXPECT_EQ(parse_limit("1000000")->bytes, 1'000'000u);
  EXPECT_EQ(parse_limit("5%")->permille, 50u);
  EXPECT_EQ(parse_limit("2.5%")->permille, 25u);
  EXPECT_EQ(parse_limit("50%")->permille, 500u);
  for (const char* wrong : {"", "%", "MiB", "-1", "1.5GiB", "51%", "2.55%", "5 %", "1TB", "1e3",
                            "99999999999GiB", "18446744073709551616"})
    EXPECT_EQ(parse_limit(wrong).status().code(), Code::invalid) << wrong;
}

TEST(DiskPressure, limits_with_the_same_unit_are_compared) {
  EXPECT_TRUE(check_limits({}).ok());
  EXPECT_TRUE(check_limits({{100, {}}, {100, {}}}).ok());
  EXPECT_EQ(check_limits({{100, {}}, {101, {}}}).code(), Code::invalid);
  EXPECT_EQ(check_limits({{{}, 20}, {{}, 30}}).code(), Code::invalid);
  EXPECT_TRUE(check_limits({{{}, 20}, {uint64_t{1} << 40, {}}}).ok()) << "only a disk can tell";
}

TEST(DiskPressure, a_refusal_says_what_happened_and_what_to_do) {
  EXPECT_EQ(
      refusal("This node " + shortage({210 * mib + 1, 100 * gib})),
      "This node is low on disk space (210 MiB free). Creating objects is refused until space "
      "is freed; deleting objects works.");
}

constexpr uint64_t new_files = 4;  // files that RocksDB collects before a compaction

TEST(DatabaseSizes, simultaneous_flushes_and_compactions_fit_below_the_soft_limit) {
  const DiskLimits limits;
  for (const uint64_t disk : {300 * mib, 400 * mib, gib, 4 * gib, 20 * gib, 32 * gib, 1000 * gib}) {
    const auto sizes = database_sizes(disk);
    const auto flushes = 2 * sizes.file;  // of both databases
    const auto compaction = new_files * sizes.file + std::max(sizes.first_level, sizes.compaction);
    EXPECT_LT(flushes + compaction * sizes.objects_factor, limits.soft.of(disk))
        << disk / mib << " MiB";
  }
}

TEST(DatabaseSizes, large_disks_have_constant_sizes) {
  EXPECT_EQ(database_sizes(2 * gib).file, 16 * mib);
  EXPECT_EQ(database_sizes(1000 * gib).file, 16 * mib);
  EXPECT_EQ(database_sizes(UINT64_MAX).file, 16 * mib) << "unknown";
}

}  // namespace
}  // namespace shoal::disk_pressure
