#pragma once
// Bootstrap tokens: short-lived tokens with which new machines send their first requests. Each is a
// Secret bootstrap-token-ID in kube-system, as in Kubernetes. Pure.

#include <optional>
#include <string_view>

#include "actors/api/access/auth/caller.hpp"
#include "schema/base/time.hpp"
#include "storage/objects/view.hpp"

namespace shoal::api {

// Whether the text has the form of a bootstrap token: ID.SECRET.
bool is_bootstrap_token(std::string_view token);

// Returns nothing if there is no valid Secret for the token.
std::optional<Caller> find_bootstrap_user(const objects::View& view, WallTime now,
                                          std::string_view token);

}  // namespace shoal::api
