#pragma once
// Divides a resource of HAProxy among namespaces. Pure. Not for other modules.

#include <algorithm>
#include <cstdint>
#include <vector>

namespace shoal::haproxy {

// Returns the highest limit for each demand with which their sum is at most `total`, or SIZE_MAX if
// all fit. It is never below an equal share, and the large demands get all that small ones leave.
inline size_t fair_limit(std::vector<size_t> demands, size_t total) {
  std::ranges::sort(demands);
  for (size_t i = 0; i < demands.size(); total -= demands[i++])
    if (const size_t share = total / (demands.size() - i); demands[i] > share) return share;
  return SIZE_MAX;
}

}  // namespace shoal::haproxy
