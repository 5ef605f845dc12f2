#pragma once
// The heap of shoald, see docs/decisions/0013. The process starts without huge pages.

namespace shoal::node {

// Enables huge pages and returns true if the heap has become large.
bool allow_huge_pages_if_large();

}  // namespace shoal::node
