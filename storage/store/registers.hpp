#pragma once
// Registers: the numbers that change with every entry. They are stored as one record. Pure.

#include <optional>
#include <string>
#include <string_view>

#include "schema/base/ids.hpp"
#include "schema/base/time.hpp"

namespace shoal::store {

struct Registers {
  Revision revision;
  Revision horizon;  // where the watch window begins
  ClusterEpoch cluster_epoch;
  WallTime time{};          // the timestamp of the newest entry
  uint64_t state_hash = 0;  // over everything that was applied (effect_hash.hpp)
};

std::string print_registers(const Registers& registers);
std::optional<Registers> parse_registers(std::string_view value);

}  // namespace shoal::store
