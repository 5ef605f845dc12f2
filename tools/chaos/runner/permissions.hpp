#pragma once
// The permissions that a run needs, apart from those for the user's own probes.

#include <functional>
#include <string>

#include "schema/base/status.hpp"

namespace shoal::chaos {

// Sends a SelfSubjectAccessReview, which is given as JSON, and returns its decision.
using AskReview = std::function<Result<bool>(const std::string& review)>;

// Returns `forbidden` with all missing permissions as rules of a role, or the error of `ask`.
Status check_permissions(const AskReview& ask);

}  // namespace shoal::chaos
