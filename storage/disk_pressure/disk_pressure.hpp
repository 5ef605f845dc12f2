#pragma once
// Compares the free space on a node's data disk with two limits. Below the soft limit, creating
// objects is refused, so that deletes, compactions and Raft's own records always find space. Below
// the critical limit, the member transfers leadership to one that has space. Pure.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "schema/base/result.hpp"

namespace shoal::disk_pressure {

inline constexpr uint64_t mib = 1u << 20, gib = uint64_t{1} << 30;

struct DiskSpace {
  uint64_t free = 0;  // bytes available to this user
  uint64_t size = 0;
  bool operator==(const DiskSpace&) const = default;
};

// A limit for the free space: a number of bytes or a part of the disk's size. If both are given,
// the lower one applies.
struct DiskLimit {
  std::optional<uint64_t> bytes;
  std::optional<uint32_t> permille;
  uint64_t of(uint64_t size) const;
  bool operator==(const DiskLimit&) const = default;
};

// By default, the soft limit leaves space for all concurrent flushes and compactions
// (DatabaseSizes), and the critical limit for the remaining writes to the log.
struct DiskLimits {
  DiskLimit soft{uint64_t{1} << 30, 150};
  DiskLimit critical{uint64_t{128} << 20, 50};
};

// Disk space for the entries that the log keeps for members that are unreachable.
inline constexpr DiskLimit log_kept_default{uint64_t{512} << 20, 60};

inline constexpr uint32_t limit_permille_max = 500;

// Accepts "512MiB", "2GiB", "1000000" (bytes) or "2.5%". invalid: anything else, or more than half
// of the disk.
[[nodiscard]] Result<DiskLimit> parse_limit(std::string_view text);
// invalid: the critical limit is above the soft one. This cannot be checked here if one is in bytes
// and the other in percent.
[[nodiscard]] Status check_limits(const DiskLimits& limits);

enum class DiskState : uint8_t { ok, soft, critical };  // the numbers are sent to other nodes
std::string_view to_string(DiskState state);

// To return to a better state, the free space must exceed the limit by an eighth. Otherwise the
// state could change back and forth.
inline constexpr uint64_t return_part = 8;
DiskState state_of(DiskSpace space, const DiskLimits& limits, DiskState before = DiskState::ok);

// Describes a node below its soft limit: "is low on disk space (210 MiB free)".
std::string shortage(DiskSpace space);
// Returns the message for a refused write. `who` names the node and says that it "is low on disk
// space (...)".
std::string refusal(const std::string& who);

// DatabaseSizes limits the working space of a node's two databases. A flush or a compaction writes
// new files before it deletes old ones, so each must be small on a small disk: all that can run at
// the same time must fit within the default of --disk-soft. Pure; sizes are in bytes.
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
