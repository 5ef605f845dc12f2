#include "node/heap.hpp"

#include <sys/prctl.h>
#include <unistd.h>

#include <fstream>

// jemalloc reads this variable before main(). The environment variable MALLOC_CONF takes
// precedence.
extern "C" {
// NOLINTNEXTLINE: the library requires this name
const char* malloc_conf = "thp:always,narenas:4,retain:false";
}

namespace shoal::node {
namespace {

constexpr size_t large_heap_bytes = 48u << 20;

void forbid_huge_pages(int, char**, char**) {
  prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0);
}

// The loader calls this before it starts the libraries, which already allocate memory.
[[gnu::used, gnu::section(".preinit_array")]] const auto before_libraries = &forbid_huge_pages;

}  // namespace

bool allow_huge_pages_if_large() {
  size_t mapped = 0, resident = 0, shared = 0;  // in pages
  std::ifstream("/proc/self/statm") >> mapped >> resident >> shared;
  if ((resident - shared) * static_cast<size_t>(getpagesize()) < large_heap_bytes) return false;
  prctl(PR_SET_THP_DISABLE, 0, 0, 0, 0);
  return true;
}

}  // namespace shoal::node
