#pragma once
// Answers the probes of a pod (docs/reference/controller-protocol.md). Thread safe.

#include <string_view>

#include "schema/base/result.hpp"

namespace shoal::sdk {

// The thread of the session calls this in each round, and before each attempt to connect.
void note_progress(bool connected);

// Starts a thread that runs until the process ends.
Status serve_probes(std::string_view port);

}  // namespace shoal::sdk
