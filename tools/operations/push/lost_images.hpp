#pragma once
// Names the pushed images that must be pushed again, such as after a restore on new machines. Pure.

#include <string>
#include <vector>

#include "storage/objects/view.hpp"

namespace shoal::push {

// Each result is a list of lines such as "app:1@sha256:5f0c... (shoal push -n shop)".
std::vector<std::string> all_images(const objects::View& view);
// Returns the images of which no node has a copy, although a node has tried to get one.
std::vector<std::string> lost_images(const objects::View& view);

// Returns the first of these lines, each after a line break.
std::string image_lines(const std::vector<std::string>& images);

}  // namespace shoal::push
