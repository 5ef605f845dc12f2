#pragma once
// SHOAL_CHECK: for invariants of Raft and of the local disk that no input can violate. It is also
// active in release builds. If it fails, the process prints the file, line and reason and ends, and
// the guard process restarts it. Never use it for the content of committed entries, requests or
// messages: refuse those with a Result. A check that fails for a committed entry would crash all
// replicas.

namespace shoal {

[[noreturn]] void check_failed(const char* file, int line, const char* condition, const char* why);

}  // namespace shoal

#define SHOAL_CHECK(condition, why) \
  ((condition) ? static_cast<void>(0) : ::shoal::check_failed(__FILE__, __LINE__, #condition, why))
