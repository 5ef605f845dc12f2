#pragma once
// Tells an object that cannot be read from one that is absent. Pure.

#include "storage/objects/view.hpp"

namespace shoal::objects {

// Returns whether an object with this key is stored but cannot be read. The caller's ReadCheck gets
// the error as a handled one.
bool is_unreadable(const View& view, const std::string& key);

}  // namespace shoal::objects
