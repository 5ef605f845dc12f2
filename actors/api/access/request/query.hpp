#pragma once
// Reads options from the query of a request as Kubernetes does. Pure.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/api/access/request/target.hpp"
#include "schema/base/result.hpp"

namespace shoal::api {

// Returns false for "0" and "false" (ignoring case), true for any other value, and nothing if the
// option is absent.
std::optional<bool> query_flag(const Query& query, std::string_view name);

// Nothing if the option is absent. Code::bad_request if it is not a number.
Result<std::optional<int64_t>> query_integer(const Query& query, std::string_view name);

// All values of an option that can be repeated.
std::vector<std::string> query_values(const Query& query, std::string_view name);

// Adds a cause unless each value of the option dryRun is "All".
void check_dry_run(const std::vector<std::string>& values, std::vector<Cause>& causes);

}  // namespace shoal::api
