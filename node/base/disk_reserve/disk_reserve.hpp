#pragma once
// A file that keeps some disk space free for the next start. When a compaction has filled the disk
// and shoald has ended, the databases cannot be opened without space, but the files of the
// interrupted compaction are only deleted when they are opened. containerd has a reserve in another
// folder, because it needs space to remove a container.

#include <string>

namespace shoal::node {

inline constexpr size_t disk_reserve_bytes = 8u << 20;

// Call this before the databases are opened. Deletes the file if the disk is full.
void release_disk_reserve(const std::string& data_dir);
// Call this when they are open. If the disk has less than 64 MiB of free space, no file is created.
void keep_disk_reserve(const std::string& data_dir);

}  // namespace shoal::node
