#pragma once
// The faults of each property in properties.hpp. A trial is one run of a scenario with some faults.
// The tests of built-in controllers and `shoal controller test` run the same trials.

#include <functional>
#include <string>
#include <vector>

#include "actors/controllers/testing/world.hpp"

namespace shoal::controllers::testing {

// Called once for each run, with the World of that run.
using MakeFaults = std::function<Faults(World& world)>;

struct Trial {
  std::string what;   // "crash after write 3"
  uint64_t seed = 1;  // of the World
  MakeFaults faults = {};
};

// Where faults are injected. The numbers are those of a run without faults that has this seed.
struct Reach {
  std::vector<uint64_t> writes;  // proposals
  std::vector<uint64_t> notifications;
  uint64_t seed = 1;
  uint64_t random_trials = 6;  // of each property with random faults
};

// Returns at most `most` numbers from 1 to `last`, at equal distances.
std::vector<uint64_t> spread(uint64_t last, uint64_t most);

std::vector<Trial> crashes(const Reach& reach);
std::vector<Trial> old_views(const Reach& reach);
std::vector<Trial> lost_notifications(const Reach& reach);
std::vector<Trial> repeated_notifications(const Reach& reach);
std::vector<Trial> single_conflicts(const Reach& reach);
std::vector<Trial> frequent_conflicts(const Reach& reach);
std::vector<Trial> lost_outcomes(const Reach& reach);

using DeletePrimaries = std::function<void(World& world, objects::Propagation way)>;
std::vector<Trial> early_deletions(const Reach& reach, const DeletePrimaries& delete_primaries);

}  // namespace shoal::controllers::testing
