#pragma once
// The CPU time of the threads that belong to actors (thread.hpp), by the path of the actor. The
// kernel does the counting, so a running thread pays nothing. Thread safe.

#include <map>
#include <string>

#include "schema/base/time.hpp"

namespace shoal {

// Charges this actor for the calling thread, until the next call or the end of the thread.
void charge_thread_to(const std::string& path);

// Includes the threads that have ended.
std::map<std::string, Duration> thread_time_by_actor();

// Call this when the actor is gone for good.
void forget_thread_time(const std::string& path);

}  // namespace shoal
