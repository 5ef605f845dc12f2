#pragma once
// Backup describes one file in a node's folder or in a bucket. Its name contains all fields except
// the size, so no catalog is needed: shoal-CLUSTER-EPOCH-20260102T030405ZrREVISION-NODE.shoal.
// Pure.

#include <optional>
#include <string>
#include <vector>

namespace shoal::backup {

inline constexpr std::string_view name_prefix = "shoal-";

struct Backup {
  std::string cluster;  // the first 8 digits of its id
  uint64_t epoch = 1;   // each restored copy of a cluster has its own
  int64_t taken_s = 0;  // Unix time
  std::string node;
  bool tried = true;  // a trial restore has succeeded; otherwise the name ends in .untried
  uint64_t bytes = 0;
  // The revision at which the backup began; 0 if the name lacks it. It never goes back.
  uint64_t revision = 0;

  // A greater rank means a newer state.
  std::pair<uint64_t, int64_t> rank() const { return {revision, taken_s}; }
  std::string name() const;
  // The beginning of the names of all backups of this cluster and epoch.
  std::string series() const;
  bool operator==(const Backup&) const = default;
};
using Backups = std::vector<Backup>;

// Shortens the id of the cluster and the name of the node.
Backup backup_of(std::string_view cluster, uint64_t epoch, std::string_view node, int64_t taken_s);
// Returns nothing for the name of any other file.
std::optional<Backup> parse_backup(std::string_view name, uint64_t bytes);

// Whether a clock was wrong when the backup was made, or is wrong now.
bool is_from_the_future(const Backup& backup, int64_t now_s);
// Sorts the highest rank first, and those from the future last.
void sort_backups(Backups& backups, int64_t now_s);

}  // namespace shoal::backup
