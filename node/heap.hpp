#pragma once
// The heap of shoald, see docs/decisions/0013. The process starts without huge pages.

namespace shoal::node {

// Allows huge pages from now on if the heap has become large. Returns true if it has.
bool allow_huge_pages_if_large();

}  // namespace shoal::node
