#pragma once
// The numbers of threads of a node. They depend on the number of cores; docs/internals/runtime.md
// has a table.

#include <cstddef>

namespace shoal {

struct ThreadCounts {
  size_t consensus = 1;
  size_t control = 2;
  // The numbers of actors for short and for long requests. Each of them adds a thread to the
  // scheduler of requests.
  size_t short_requests = 2;
  size_t long_requests = 1;
  size_t api_loops = 1;
  size_t blocking_max = 64;  // these threads exist only while they are needed

  static ThreadCounts for_cores(size_t cores);
  static ThreadCounts of_this_machine();  // for the cores that this process may use
};

}  // namespace shoal
