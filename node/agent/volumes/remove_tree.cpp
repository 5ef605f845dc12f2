#include "node/agent/volumes/remove_tree.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>

#include "node/runtime/host/files.hpp"
#include "schema/base/random.hpp"

namespace shoal::agent {
namespace {

constexpr int open_folders_max = 32;

// Folders that lie too deep are moved into `top`. Returns true if another pass is needed.
bool remove_entry(int top, int parent, const char* name, int depth) {
  if (unlinkat(parent, name, 0) == 0 || errno == ENOENT) return false;
  if (depth == open_folders_max)
    return renameat(parent, name, top, std::to_string(entropy()).c_str()) == 0;
  shim::Fd fd(openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  bool moved = false;
  if (DIR* folder = fd ? fdopendir(fd.get()) : nullptr) {
    const int own = fd.release();
    while (const dirent* entry = readdir(folder))
      if (const std::string_view child = entry->d_name; child != "." && child != "..")
        moved |= remove_entry(depth == 0 ? own : top, own, entry->d_name, depth + 1);
    closedir(folder);
  }
  unlinkat(parent, name, AT_REMOVEDIR);
  return moved;
}

}  // namespace

void remove_tree(const std::string& path) {
  while (remove_entry(-1, AT_FDCWD, path.c_str(), 0)) continue;
}

}  // namespace shoal::agent
