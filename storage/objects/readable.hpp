#pragma once
// Tells an object that cannot be read from one that is absent. Pure.

#include "schema/base/status.hpp"
#include "storage/objects/view.hpp"

namespace shoal::objects {

// Returns whether an object with this key is stored but cannot be read. The caller's ReadCheck gets
// the error as a handled one.
bool is_unreadable(const View& view, const std::string& key);

// Runs `read`, for which unreadable objects look absent, and returns the first error. The caller's
// ReadCheck gets it as a handled one. The caller must not act on the absence of such an object.
Status read_leniently(const std::function<void()>& read);

}  // namespace shoal::objects
