#include "node/heap.hpp"

#include <sys/prctl.h>
#include <unistd.h>

#include <fstream>

// jemalloc reads this variable before main(). The environment variable MALLOC_CONF takes
// precedence. With the default sizes, the caches of about 60 threads would hold 15 MB of free
// blocks, because a thread that sleeps does not shrink its cache.
extern "C" {
// NOLINTNEXTLINE: the library requires this name
const char* malloc_conf =
    "thp:always,narenas:4,retain:false,tcache_max:1024,tcache_nslots_small_max:64";
// Builds with a sanitizer lack jemalloc.
[[gnu::weak]] int mallctl(const char*, void*, size_t*, void*, size_t) noexcept;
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

void return_unused_pages() {
  // 4096 stands for all arenas.
  if (mallctl) (void)mallctl("arena.4096.decay", nullptr, nullptr, nullptr, 0);
}

bool allow_huge_pages_if_large() {
  size_t mapped = 0, resident = 0, shared = 0;  // in pages
  std::ifstream("/proc/self/statm") >> mapped >> resident >> shared;
  if ((resident - shared) * static_cast<size_t>(getpagesize()) < large_heap_bytes) return false;
  prctl(PR_SET_THP_DISABLE, 0, 0, 0, 0);
  return true;
}

}  // namespace shoal::node
