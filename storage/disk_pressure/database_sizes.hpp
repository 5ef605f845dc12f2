#pragma once
// DatabaseSizes: how much of a disk a node's two databases take for their own work. A flush or a
// compaction writes before it removes, so on a small disk each must be small: all that can be under
// way at once fits below the default of --disk-soft. Pure; in bytes.

#include <cstdint>

namespace shoal::disk_pressure {

struct DatabaseSizes {
  uint64_t file;             // of sorted rows; what is written is gathered up to this in memory
  uint64_t first_level;      // rewritten whole by the compaction of new files
  uint64_t compaction;       // at most read by one compaction, as far as that can be chosen
  uint64_t write_ahead_log;  // of the log
  // For objects, these multiply the size of the first level and the number of new files, so that
  // they are rewritten less often. New files are also compacted when they reach that size.
  uint64_t objects_factor;
  uint64_t objects_files_factor;
};

DatabaseSizes database_sizes(uint64_t disk_size);

}  // namespace shoal::disk_pressure
