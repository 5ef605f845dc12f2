#include "storage/disk_pressure/database_sizes.hpp"

#include <gtest/gtest.h>

#include "storage/disk_pressure/disk_pressure.hpp"

namespace shoal::disk_pressure {
namespace {

constexpr uint64_t new_files =
    4;  // files that RocksDB collects before a compaction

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
