#pragma once
// Bounds the time that HAProxy spends on the `use_backend` lines for one request, because all
// tenants share its threads. A unit of work takes at most about a nanosecond, whatever the request
// is. Pure. Not for other modules.

#include "actors/routing/route.hpp"

namespace shoal::haproxy {

// Each namespace has both amounts in each site. The first is for the results of work_of(). The
// second buys further steps of backtracking, and all runs of its expressions get equal shares.
inline constexpr size_t test_work_max = 20'000'000, backtracking_work_max = 25'000'000;

// Returns the work for the lines of a match if its expressions get no share.
size_t work_of(const routing::Rule& rule, const routing::Match& match);
// Returns how often these lines can run an expression that backtracks.
size_t runs_of(const routing::Rule& rule, const routing::Match& match);

// Returns beginnings for an expression that backtracks. Each limits its steps, and accepts another
// range of lengths. A text of more than 4,096 bytes passes none of them.
std::vector<std::string> limits_for(const routing::Pattern& pattern, size_t share);

}  // namespace shoal::haproxy
