#pragma once
// The disk of a local node: a sparse file with ext4, mounted on the node's folder, so that a power
// cut can lose what the node has not synced. Needs root. Not thread safe for the same node.

#include "tools/machines/local/plan.hpp"

namespace shoal::local {

// The node's folder must be empty, and its cgroup must exist. After an error, it has no disk.
Status make_disk(const NodePlan& node);
bool has_disk(const NodePlan& node);

// Makes all I/O fail, and discards the page cache. The node must be frozen, so that it cannot react
// to the errors. Returns the size of the discarded blocks that were appended to files; the kernel
// does not count overwritten ones.
Result<int64_t> cut_disk(const NodePlan& node);

// These do nothing if the node has no disk, or if it is in that state already.
Status mount_disk(const NodePlan& node);
Status unmount_disk(const NodePlan& node);

}  // namespace shoal::local
