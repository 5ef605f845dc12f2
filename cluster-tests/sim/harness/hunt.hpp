#pragma once
// Switches the planted bugs on, one after another, and counts the seeds until a checker reports a
// violation. Then it runs the same seeds without a bug. It needs a build with
// -DSHOAL_PLANTED_BUGS=ON.

#include <string>

#include "cluster-tests/sim/harness/run.hpp"

namespace shoal::sim {

struct HuntOptions {
  RunOptions run;
  std::string name;  // or "all"
  uint64_t from = 1;
  uint64_t seeds_max = 1;
  bool json = false;
};

// Returns the exit status: 0 if every bug was found and the runs without a bug were clean.
int hunt(const HuntOptions& options);

// Switches a bug on. Returns false if there is none of this name.
bool plant(const std::string& name);
std::string planted_now();  // "": none

}  // namespace shoal::sim
