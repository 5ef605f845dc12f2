#pragma once
// CostRange: the lower and upper bound of a cost or a size. Internal to this module. Pure.

#include <algorithm>
#include <cmath>
#include <cstdint>

namespace shoal::cel {

// Kubernetes' costs per character of a text that is read, and per character of a regular
// expression.
inline constexpr double text_cost = 0.1, regex_cost = 0.25;

struct CostRange {
  static constexpr uint64_t unlimited = UINT64_MAX;
  uint64_t min = 0, max = 0;

  static constexpr CostRange fixed(uint64_t value) { return {value, value}; }
  static constexpr CostRange unknown() { return {0, unlimited}; }

  // No result exceeds `unlimited`.
  CostRange operator+(const CostRange& other) const {
    return {sum(min, other.min), sum(max, other.max)};
  }
  CostRange operator*(const CostRange& other) const {
    return {product(min, other.min), product(max, other.max)};
  }
  CostRange operator*(double factor) const { return {scaled(min, factor), scaled(max, factor)}; }
  // Returns a range that covers both ranges.
  CostRange operator|(const CostRange& other) const {
    return {std::min(min, other.min), std::max(max, other.max)};
  }

  static uint64_t sum(uint64_t a, uint64_t b) { return a > unlimited - b ? unlimited : a + b; }
  static uint64_t product(uint64_t a, uint64_t b) {
    return b != 0 && a > unlimited / b ? unlimited : a * b;
  }
  static uint64_t scaled(uint64_t value, double factor) {
    const double result = std::ceil(static_cast<double>(value) * factor);
    return result >= 0x1p64 ? unlimited : static_cast<uint64_t>(result);
  }
};

}  // namespace shoal::cel
