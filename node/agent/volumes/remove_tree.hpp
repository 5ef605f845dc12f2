#pragma once

#include <functional>
#include <string>

namespace shoal::agent {

// Deletes a folder of any depth, as far as possible, with a bounded number of open files. Symbolic
// links are not followed. Nothing may be mounted below the folder. Blocks on the disk.
// `should_pause` may be empty. It is called after each step. If it returns true, this function
// returns false, and a later call continues the work.
bool remove_tree(const std::string& path, const std::function<bool()>& should_pause = {});

}  // namespace shoal::agent
