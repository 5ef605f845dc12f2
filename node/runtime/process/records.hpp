#pragma once
// Reads the records in a shim's folder, when the shim no longer runs. Blocks. Records that are
// damaged or not plausible count as missing.

#include <string>

#include "node/runtime/spec.hpp"
#include "node/runtime/state.hpp"

namespace shoal::runtime {

// Returns false if the sandbox was never created. Containers without an exit record are reported as
// lost, with exit code 137 and the end time `lost_at`. `ready` is false.
bool read_records(const std::string& folder, const Uid& uid, WallTime lost_at,
                  SandboxStatus& status);
bool read_sandbox_spec(const std::string& folder, const Uid& uid, SandboxSpec& spec);
// Removes a folder with its content. Symbolic links are removed, not followed.
void remove_folder(const std::string& path);

}  // namespace shoal::runtime
