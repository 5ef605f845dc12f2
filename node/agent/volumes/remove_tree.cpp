#include "node/agent/volumes/remove_tree.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <utility>

#include "node/runtime/shim/host/files.hpp"
#include "schema/base/random.hpp"

namespace shoal::agent {
namespace {

constexpr int open_folders_max = 32;

class Removal {
 public:
  explicit Removal(const std::function<bool()>& should_pause) : should_pause_(should_pause) {}

  bool run(const std::string& path) {
    do remove_entry(-1, AT_FDCWD, path.c_str(), 0);
    while (std::exchange(has_moved_, false) && !paused_);
    return !paused_;
  }

 private:
  // Folders that lie too deep are moved into `top`, where the next pass finds them.
  void remove_entry(int top, int parent, const char* name, int depth) {
    if (unlinkat(parent, name, 0) == 0) return note_progress();
    if (errno == ENOENT) return;
    if (depth == open_folders_max) {
      if (renameat(parent, name, top, std::to_string(entropy()).c_str()) != 0) return;
      has_moved_ = true;
      return note_progress();
    }
    shim::Fd fd(openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
    if (DIR* folder = fd ? fdopendir(fd.get()) : nullptr) {
      const int own = fd.release();
      for (const dirent* entry; !paused_ && (entry = readdir(folder));)
        if (const std::string_view child = entry->d_name; child != "." && child != "..")
          remove_entry(depth == 0 ? own : top, own, entry->d_name, depth + 1);
      closedir(folder);
    }
    if (unlinkat(parent, name, AT_REMOVEDIR) == 0 && depth > 0) note_progress();
  }

  void note_progress() { paused_ = paused_ || (should_pause_ && should_pause_()); }

  const std::function<bool()>& should_pause_;
  bool has_moved_ = false, paused_ = false;
};

}  // namespace

bool remove_tree(const std::string& path, const std::function<bool()>& should_pause) {
  return Removal(should_pause).run(path);
}

}  // namespace shoal::agent
