#pragma once
// The part of `shoal storage status` that `shoal status` and the UI share.

#include "tools/cli/api_session.hpp"
#include "tools/client/replicated/pool_overview.hpp"

namespace shoal::cli {

// Without a pool, the JSON of the result is null.
Result<replicated::PoolOverview> read_storage(const GetBody& get);

}  // namespace shoal::cli
