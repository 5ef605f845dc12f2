#pragma once
// The StorageClass for claims that do not name one. Pure.

#include <string>

#include "storage/objects/view.hpp"

namespace shoal::api {

// Returns the name of the newest StorageClass that is marked as the default, or an empty string.
std::string default_storage_class(const objects::View& view);

}  // namespace shoal::api
