#pragma once
// Asks the program of a controller for its description.

#include "actors/controllers/external/external.capnp.hpp"
#include "tools/sdk/project/process.hpp"

namespace shoal::project {

// Reads the first message of a program that was started with a session. It fails if the program
// ends, stays silent (Code::timeout), sends something else, or needs a newer protocol.
Result<external::Hello> read_hello(Process& process, const Program& program,
                                   Duration timeout = 20s);

// Starts the program, reads its Hello, and stops it. Its output goes to stderr.
Result<external::Description> describe(const Program& program);

}  // namespace shoal::project
