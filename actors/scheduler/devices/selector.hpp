#pragma once
// Selector evaluates the CEL expression of a device selector. Pure.

#include "actors/scheduler/model/inventory.hpp"
#include "schema/cel/expression.hpp"

namespace shoal::scheduler {

inline constexpr size_t cached_selectors_max = 32;  // for each slice

class Selector {
 public:
  explicit Selector(const std::string& text);
  // `device` is a position in the slice. The cost of the evaluation is subtracted from `budget`;
  // a result that the slice has cached costs one unit.
  Result<bool> selects(const Slice& slice, size_t device, int64_t& budget) const;

 private:
  Result<cel::Expression> expression_;
  std::string hash_;
};

}  // namespace shoal::scheduler
