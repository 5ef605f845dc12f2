#include "storage/disk_pressure/database_sizes.hpp"

#include <algorithm>

#include "storage/disk_pressure/disk_pressure.hpp"

namespace shoal::disk_pressure {
DatabaseSizes database_sizes(uint64_t disk_size) {
  const auto part = [&](uint64_t divisor, uint64_t most_mib) {
    return std::clamp(disk_size / divisor, mib, most_mib * mib);
  };
  const uint64_t file = part(128, 16);
  const bool large = disk_size >= 32 * gib;
  return {.file = file,
          .first_level = 8 * file,
          .compaction = 8 * file,
          .write_ahead_log = part(32, 64),
          .objects_factor = large ? 4u : 1u,
          .objects_files_factor = large ? 12u : 1u};
}

}  // namespace shoal::disk_pressure
