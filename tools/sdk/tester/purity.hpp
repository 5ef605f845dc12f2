#pragma once
// Checks that a decision depends only on its input. These functions repeat Harness::calls in other
// orders, in fresh processes and in the one that has answered them. They stop early, and set
// Harness::cut_short, when the time of the test is nearly up.

#include "tools/sdk/tester/harness.hpp"

namespace shoal::tester {

// Repeats a sample of the calls backwards in a fresh process. A value that the program has kept
// from an early call then comes from a late one.
std::optional<Finding> replay_backwards(Harness& harness);

// Repeats a sample of the calls in a random order, in a fresh process and in Harness::session,
// which must be set. It waits until `not_before`, so that a real clock shows another second than in
// the first calls.
std::optional<Finding> replay_shuffled(Harness& harness, MonoTime not_before);

// Repeats the calls that make keys and passwords, with the same seed and with another one.
// Harness::session must be set.
std::optional<Finding> find_predictable_secret(Harness& harness);

// Explains Harness::contradiction, which must be set.
Finding explain_contradiction(Harness& harness);

}  // namespace shoal::tester
