#pragma once
// SHOAL_INVARIANT: for the state and the decisions of one actor. It is active in all builds. If it
// fails, it throws an exception with the file, line and reason. That ends the actor that the thread
// works for, and its supervisor restarts it (docs/internals/runtime.md#errors).
//
// The condition must hold for every object, message and answer of a runtime, also for hostile and
// stale ones: refuse those with a Result. Never use it in a destructor, in a noexcept function or
// while entries are applied, where an exception ends the process.

#include <string_view>

namespace shoal {

[[noreturn, gnu::cold]] void invariant_failed(const char* file, int line, const char* condition,
                                              const char* why);

// Whether this reason of an actor's death names a broken invariant.
bool is_broken_invariant(std::string_view reason);

}  // namespace shoal

#define SHOAL_INVARIANT(condition, why) \
  ((condition) ? static_cast<void>(0)   \
               : ::shoal::invariant_failed(__FILE__, __LINE__, #condition, why))
