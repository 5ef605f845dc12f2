#include "node/guard/memory_folder.hpp"

#include <limits.h>
#include <linux/magic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <initializer_list>

namespace shoal::guard {
namespace {

// FNV-1a of the absolute path.
unsigned long long hash_of_path(const char* dir) {
  char absolute[PATH_MAX];
  unsigned long long hash = 14695981039346656037ull;
  for (const char* c = realpath(dir, absolute) ? absolute : dir; *c != 0; ++c)
    hash = (hash ^ static_cast<unsigned char>(*c)) * 1099511628211ull;
  return hash;
}

// Every user can create names in /dev/shm, so the folder may be somebody else's.
bool is_private_folder(const char* path) {
  struct stat facts;
  return lstat(path, &facts) == 0 && S_ISDIR(facts.st_mode) && facts.st_uid == geteuid() &&
         (facts.st_mode & 077) == 0;
}

}  // namespace

bool make_memory_folder(const char* guard_dir, char* path, size_t path_bytes) {
  for (const char* parent : {"/run", "/dev/shm"}) {
    struct statfs facts;
    if (statfs(parent, &facts) != 0 || facts.f_type != TMPFS_MAGIC) continue;
    snprintf(path, path_bytes, "%s/shoal-guard-%016llx", parent, hash_of_path(guard_dir));
    mkdir(path, 0700);
    if (is_private_folder(path)) return true;
  }
  snprintf(path, path_bytes, "%s", guard_dir);
  return false;
}

}  // namespace shoal::guard
