#pragma once

#include <string>

namespace shoal::agent {

// Deletes a folder of any depth, as far as possible, with a bounded number of open files. Symbolic
// links are not followed. Nothing may be mounted below the folder. Blocks on the disk.
void remove_tree(const std::string& path);

}  // namespace shoal::agent
