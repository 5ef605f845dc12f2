#pragma once
// Reads a container's log across its rotated files (shim/host/log_files.hpp). Blocks on the disk.
// Thread safe.

#include "node/runtime/runtime.hpp"

namespace shoal::runtime {

// See ReadLogChunk in schema/messages/runtime.capnp. If there is no log at this path, this
// continues to read from `held`, or returns not_found if that is null.
Result<LogChunk> read_log_chunk(const std::string& path, uint64_t offset,
                                const std::shared_ptr<const OpenLog>& held = nullptr);

}  // namespace shoal::runtime
