#pragma once
// Local-path volumes are the only data of a node that no other node has. They must be outside the
// data directory, which several repairs tell the administrator to empty. For this folder only.

#include "node/options/options.hpp"

namespace shoal::node {

bool has_volumes_in_data_dir(const Options& options);

}  // namespace shoal::node
