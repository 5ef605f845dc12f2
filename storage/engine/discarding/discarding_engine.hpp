#pragma once
// An Engine that accepts every write and stays empty. Workers use it for the log and the state,
// because they keep the state only in memory. Thread safe. Pure.

#include "storage/engine/engine.hpp"

namespace shoal::engine {

// Reading a view() fails with `unavailable`, so that no export presents the state as empty.
std::unique_ptr<Engine> make_discarding_engine();

}  // namespace shoal::engine
