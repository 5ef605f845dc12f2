#pragma once
// LevelLimits is a PriorityLevelConfiguration, reduced to the numbers that dispatching needs.

#include <cstdint>
#include <optional>
#include <string>

namespace shoal::fairness {

struct LevelLimits {
  std::string name;
  std::string uid;  // empty: a mandatory level whose object does not exist
  bool exempt = false;
  int64_t shares = 0;
  int64_t lendable_percent = 0;
  std::optional<int64_t> borrowing_percent;  // nothing: no limit
  uint32_t queues = 0;                       // 0: requests that find no seat are rejected
  uint32_t hand_size = 0;
  uint32_t queue_length_max = 0;
};

}  // namespace shoal::fairness
