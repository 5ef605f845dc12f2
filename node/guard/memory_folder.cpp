#include "node/guard/memory_folder.hpp"

#include <fcntl.h>
#include <limits.h>
#include <linux/magic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <initializer_list>

#include "schema/base/fd.hpp"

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

void* map_until_reboot(const char* file, size_t bytes) {
  char boot_id[40] = {};
  const Fd source(open("/proc/sys/kernel/random/boot_id", O_RDONLY | O_CLOEXEC));
  if (!source || read(source.get(), boot_id, sizeof boot_id - 1) <= 0) return nullptr;
  const Fd fd(open(file, O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!fd) return nullptr;
  // Without allocated blocks, a write would raise SIGBUS when the disk is full.
  void* memory = posix_fallocate(fd.get(), 0, off_t(bytes)) == 0
                     ? mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, fd.get(), 0)
                     : MAP_FAILED;
  if (memory == MAP_FAILED) return nullptr;
  if (memcmp(memory, boot_id, sizeof boot_id) != 0) {
    memset(memory, 0, bytes);
    memcpy(memory, boot_id, sizeof boot_id);
  }
  return memory;
}

}  // namespace shoal::guard
