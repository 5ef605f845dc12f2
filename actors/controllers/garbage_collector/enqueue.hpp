#pragma once
// Adds to `out` the objects that the garbage collector must reconcile because of a change. Objects
// that need no action are not added, so a change to an object with a healthy owner costs only a
// lookup. Pure.

#include <vector>

#include "actors/controllers/framework/controller.hpp"

namespace shoal::controllers {

void enqueue_collector(const ObjectChange& seen, const objects::View& view,
                       std::vector<ObjectName>& out);

}  // namespace shoal::controllers
