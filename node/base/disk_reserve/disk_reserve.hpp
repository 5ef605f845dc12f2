#pragma once
// A file that keeps some disk space free for the next start. If a compaction fills the disk and
// shoald exits, only opening the databases deletes the unfinished files, and opening them needs
// free space. containerd has a reserve in another folder, because it needs space to remove a
// container.

#include <string>

namespace shoal::node {

inline constexpr size_t disk_reserve_bytes = 8u << 20;

// Call this before the databases are opened. Deletes the file if the disk is full.
void release_disk_reserve(const std::string& data_dir);
// Call this after the databases have been opened. If the disk has less than 64 MiB of free space,
// no file is created.
void keep_disk_reserve(const std::string& data_dir);

}  // namespace shoal::node
