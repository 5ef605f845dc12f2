#pragma once
// Looks up a path as a process in a container would.

#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <string>

namespace shoal::chaos {

// Reads the inode and the mount. Symbolic links cannot leave the root of the process.
inline bool stat_in_container(pid_t process, const char* path, struct statx& file) {
  const int root = open(("/proc/" + std::to_string(process) + "/root").c_str(), O_PATH | O_CLOEXEC);
  if (root < 0) return false;
  const open_how how{.flags = O_PATH | O_CLOEXEC, .resolve = RESOLVE_IN_ROOT};
  const int found = static_cast<int>(syscall(SYS_openat2, root, path, &how, sizeof how));
  close(root);
  if (found < 0) return false;
  const int result =
      statx(found, "", AT_EMPTY_PATH | AT_STATX_DONT_SYNC, STATX_INO | STATX_MNT_ID, &file);
  close(found);
  return result == 0;
}

}  // namespace shoal::chaos
