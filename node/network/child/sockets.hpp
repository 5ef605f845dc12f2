#pragma once
// The sockets of a child process. Not for other modules.

#include "node/network/child/child.hpp"
#include "node/runtime/shim/host/files.hpp"

namespace shoal::node {

using shim::Fd;

// Returns `unavailable` with the reason in errno.
Status failure_to(const std::string& action);

Result<Fd> open_socket(const ChildSocket& wanted);
// Returns duplicates of the sockets that a process was started with, in the order of the spec.
// The entries for missing sockets are not open. `same` tells whether the process has exactly the
// sockets that it needs.
std::vector<Fd> take_sockets(int pidfd, const ChildSpec& spec, bool& same);

// Replaces the file at `path`.
Result<Fd> open_control_socket(const std::string& path);
// See Child::ask().
Result<std::string> ask_at(const std::string& path, std::string_view request, Duration timeout);

}  // namespace shoal::node
