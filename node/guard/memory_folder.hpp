#pragma once
// The files that shoald and the guard map are kept on a tmpfs. A write to a mapped file on a disk
// waits while that disk hangs, and would stop every actor of shoald and the fencing of pods.

#include <cstddef>

namespace shoal::guard {

// Creates a private folder below /run or /dev/shm, whichever is a tmpfs that this user can write,
// and stores its path in `path`. Guards with the same `guard_dir` get the same folder. If there is
// no tmpfs, stores `guard_dir` and returns false.
bool make_memory_folder(const char* guard_dir, char* path, size_t path_bytes);

}  // namespace shoal::guard
