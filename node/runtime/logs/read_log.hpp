#pragma once
// Reads a container's log across its rotated files (node/runtime/host/log_files.hpp). Blocks on the
// disk. Thread safe.

#include "node/runtime/runtime.hpp"

namespace shoal::runtime {

// See Runtime::read_log. Returns not_found if there is no log at this path.
Result<LogChunk> read_log_chunk(const std::string& path, uint64_t offset);

}  // namespace shoal::runtime
