#pragma once
// The files that shoald and the guard map are kept on a tmpfs. A write to a mapped file on a disk
// waits while that disk hangs, and would stop every actor of shoald and the fencing of pods.

#include <cstddef>

namespace shoal::guard {

// Creates a private folder below /run or /dev/shm, whichever is a tmpfs that this user can write,
// and stores its path in `path`. Guards with the same `guard_dir` get the same folder. If there is
// no tmpfs, stores `guard_dir` and returns false.
bool make_memory_folder(const char* guard_dir, char* path, size_t path_bytes);

// Maps a file of this size until the process ends. Its first 40 bytes are the machine's boot id.
// Creates the file if needed, and clears it if it was written before the last reboot. Returns null
// after an error.
void* map_until_reboot(const char* file, size_t bytes);

}  // namespace shoal::guard
