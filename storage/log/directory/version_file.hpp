#pragma once
// VERSION: a text file in the data directory with the lines "cluster ID", "format LEVEL" and, once
// the cluster has risen above feature level 1, "level N". It prevents a node from opening the
// directory of another cluster or of a newer version of shoal.

#include <optional>
#include <string>

#include "schema/base/result.hpp"
#include "storage/log/level/feature_level.hpp"

namespace shoal::log {

inline constexpr uint32_t directory_format_level = 1;

struct Version {
  std::string cluster;  // 32 hexadecimal digits
  uint32_t format = directory_format_level;
  uint32_t level = level_first;  // the highest feature level that the cluster is known to have had
};

std::string print_version(const Version& version);
[[nodiscard]] Result<Version> parse_version(std::string_view text);

// Returns nothing if the file does not exist.
[[nodiscard]] Result<std::optional<Version>> read_version(const std::string& data_directory);
// Replaces the file completely or not at all: writes a new file, syncs it, renames it, and syncs
// the directory. The file has mode 0600, a new directory 0700.
[[nodiscard]] Status write_version(const std::string& data_directory, const Version& version);
// Returns Code::forbidden, with instructions for the user, if this program does not know the
// directory's format or feature level. Changes nothing.
[[nodiscard]] Status check_directory(const std::string& data_directory, const Levels& known);
// The same if the directory belongs to another cluster. A directory without the file is assigned to
// `cluster`.
[[nodiscard]] Status claim_directory(const std::string& data_directory, const std::string& cluster);
// Records that the cluster has risen to this feature level, so that the next start can check it
// before it opens a database. Does nothing if the level is already recorded or the directory does
// not belong to a cluster yet.
[[nodiscard]] Status note_level(const std::string& data_directory, uint32_t level);

}  // namespace shoal::log
