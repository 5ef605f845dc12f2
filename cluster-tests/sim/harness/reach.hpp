#pragma once
// Reach sums up the marks (storage/planted/marks.hpp) that the seeds of one command have reached.

#include <string>
#include <string_view>
#include <vector>

#include "storage/planted/marks.hpp"

namespace shoal::sim {

// This many seeds must reach each mark. About one seed in ten should reach even the rarest one, or
// else a run can miss it by chance.
inline constexpr uint64_t seeds_for_all_marks = 200;

class Reach {
 public:
  void add(const planted::MarkCounts& of_seed);
  // Returns the names of the marks that no seed has reached.
  std::vector<std::string_view> missed() const;
  // Returns a table with a row for each mark.
  std::string to_text() const;
  // Returns {"NAME":{"seeds":N,"times":N},...}.
  std::string to_json() const;

 private:
  planted::MarkCounts seeds_{};
  planted::MarkCounts times_{};
};

}  // namespace shoal::sim
