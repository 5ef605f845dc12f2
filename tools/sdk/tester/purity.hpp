#pragma once
// Checks that a decision depends only on its input. The recorded calls are repeated in other
// orders, in fresh processes and in the one that has made them.

#include "tools/sdk/tester/harness.hpp"

namespace shoal::tester {

// Repeats the first `count` calls backwards in a fresh process. A value that the program has kept
// from an early call then comes from a late one.
std::optional<Finding> replay_backwards(Harness& harness, size_t count);

// Repeats a sample of all calls in a random order, in a fresh process and in the old one. It waits
// until `not_before`, so that a real clock shows another second than in the first calls.
std::optional<Finding> replay_shuffled(Harness& harness, MonoTime not_before);

// Explains Harness::contradiction, which must be set.
Finding explain_contradiction(Harness& harness);

}  // namespace shoal::tester
