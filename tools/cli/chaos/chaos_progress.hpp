#pragma once
// Shows the progress of a chaos run on stderr, and turns signals into an orderly end.

#include "tools/chaos/runner/background_run.hpp"

namespace shoal::cli {

// Blocks until the run has finished, and returns its last state. On a terminal, a status line stays
// below the lines of progress. The first SIGINT, SIGTERM or SIGHUP interrupts the run, the second
// hurries it, and the third ends the process.
chaos::RunState follow_run(chaos::BackgroundRun& run);

// For example "[####------] 0:48/2:00 injecting | leader n2 | 9 faults | ...". Pure.
std::string run_status_line(const chaos::RunState& state);

}  // namespace shoal::cli
