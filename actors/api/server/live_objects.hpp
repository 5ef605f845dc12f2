#pragma once
// Serves the live resources of shoal.dev, which are not stored, with selectors, tables and all
// formats.

#include "actors/api/server/setup.hpp"

namespace shoal::api {

// Asks setup.live, which must serve the resource. `done` is called once, on any thread.
void answer_live(const ApiSetup& setup, Call call, std::string_view accept,
                 std::function<void(Answer)> done);

}  // namespace shoal::api
