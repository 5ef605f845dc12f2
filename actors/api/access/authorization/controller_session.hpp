#pragma once
// Decides who may connect as the program of a Controller. Pure.

#include "actors/api/access/auth/caller.hpp"
#include "storage/objects/view.hpp"

namespace shoal::api {

// The program reads and writes as the Controller's service account, so the user must be allowed to
// act as this account. No other permission is needed. Errors: forbidden, and not_found if the
// Controller does not exist.
Status check_controller_session(const objects::View& view, const Caller& caller,
                                const std::string& controller);

}  // namespace shoal::api
