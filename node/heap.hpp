#pragma once
// The heap of shoald, see docs/decisions/0013. The process starts without huge pages.

namespace shoal::node {

// Returns the pages to the kernel that have been unused for some seconds. By itself, jemalloc does
// this only while the program allocates, so an idle node would keep the memory of its last peak.
void return_unused_pages();

// Enables huge pages and returns true if the heap has become large.
bool allow_huge_pages_if_large();

}  // namespace shoal::node
