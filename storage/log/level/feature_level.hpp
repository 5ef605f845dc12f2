#pragma once
// Feature levels: versions of the log format and of the rules for applying entries. The level of a
// cluster is a record in its state. Each program knows a range of levels. When the programs of all
// members know the next level, one log entry raises the cluster to it
// (actors/cluster/rules/upgrade.hpp). Features of a higher level are not proposed, and all replicas
// refuse them. A program that does not know the cluster's level stops. Pure.
//
// To add a level, add a row to level_table and return the level for its new parts in
// log::level_of(). A new field of a stored kind names its level with $Api.since.

#include <cstdint>
#include <string_view>

#include "schema/base/status.hpp"

namespace shoal::log {

struct LevelRow {
  uint32_t level;
  std::string_view brings;
};
inline constexpr LevelRow level_table[] = {
    {1, "the first log format"},
    {2, "the guard `level at most`: who joins knows the level the cluster has when it is let in"},
    {3, "the logins of the ImageConfig, which 0.1.0 would drop, and encryption between nodes"},
};

// The level of a state that contains no record of its level.
inline constexpr uint32_t level_first = 1;

// The range of levels that a program knows. To test an upgrade, shoald can be started with a lower
// maximum (--feature-level-max).
struct Levels {
  uint32_t lowest = level_table[0].level;
  uint32_t highest = level_table[sizeof level_table / sizeof *level_table - 1].level;
  bool know(uint32_t level) const { return lowest <= level && level <= highest; }
  bool operator==(const Levels&) const = default;
};

// Returns forbidden, with instructions for the user, if a program that knows the levels `known`
// must not use data of this level.
[[nodiscard]] Status check_level(uint32_t level, const Levels& known);

}  // namespace shoal::log
