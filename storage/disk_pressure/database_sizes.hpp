#pragma once
// DatabaseSizes limits the working space of a node's two databases. A flush or a compaction writes
// new files before it deletes old ones, so each must be small on a small disk: all that can run at
// the same time must fit within the default of --disk-soft. Pure; sizes are in bytes.

#include <cstdint>

namespace shoal::disk_pressure {

struct DatabaseSizes {
  uint64_t file;             // size of an SST file, and of the write buffer
  uint64_t first_level;      // rewritten completely by each compaction of new files
  uint64_t compaction;       // target limit for the input of one compaction
  uint64_t write_ahead_log;  // of the log database
  // For objects, these multiply the size of the first level and the number of new files, so that
  // they are rewritten less often. New files are also compacted when they reach that size.
  uint64_t objects_factor;
  uint64_t objects_files_factor;
};

DatabaseSizes database_sizes(uint64_t disk_size);

}  // namespace shoal::disk_pressure
