#pragma once
// Prepares the arguments of exec(). It is inline, because the shim links no library.

#include <string>
#include <vector>

namespace shoal::node {

// Returns pointers into `words`, followed by a null pointer.
inline std::vector<char*> c_strings(const std::vector<std::string>& words) {
  std::vector<char*> pointers;
  for (const auto& word : words) pointers.push_back(const_cast<char*>(word.c_str()));
  pointers.push_back(nullptr);
  return pointers;
}

}  // namespace shoal::node
