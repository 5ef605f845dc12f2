#pragma once
// The CPU time of the threads that belong to actors (thread.hpp), by the path of the actor. The
// kernel does the counting, so a running thread has no overhead. Thread safe.

#include <map>
#include <string>

#include "schema/base/time.hpp"

namespace shoal {

// Attributes the CPU time of the calling thread to this actor, until the next call or the end of
// the thread.
void charge_thread_to(const std::string& path);

// The result includes the threads that have ended.
std::map<std::string, Duration> thread_time_by_actor();

// Call this when the actor is gone for good.
void forget_thread_time(const std::string& path);

}  // namespace shoal
