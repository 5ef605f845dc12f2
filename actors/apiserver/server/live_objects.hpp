#pragma once
// Serves the resources of shoal.dev like stored ones: with selectors, tables and all formats.

#include "actors/apiserver/server/setup.hpp"

namespace shoal::api {

// `source` answers a get or list with JSON: the list of all objects, or the object that was asked
// for. It carries out a deletion. `done` is called once, on any thread.
void answer_live(const ApiSetup& setup, const LiveResource& source, Call call,
                 std::string_view accept, std::function<void(Answer)> done);

}  // namespace shoal::api
