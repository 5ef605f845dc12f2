#include "node/guard/page.hpp"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#include "schema/base/fd.hpp"

namespace shoal::guard {

void Slot::begin(std::string_view path, uint64_t message, int64_t now_ns) {
  // The end of a path is more specific than its beginning.
  if (path.size() >= actor_bytes_max) path.remove_prefix(path.size() - actor_bytes_max + 1);
  memcpy(actor, path.data(), path.size());
  actor[path.size()] = 0;
  message_id = message;
  since_ns.store(now_ns, std::memory_order_release);
}

Page* map_page(const char* file, bool create) {
  const Fd fd(
      open(file, create ? O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC : O_RDWR | O_CLOEXEC, 0600));
  if (!fd) return nullptr;
  // A hole in the file would raise SIGBUS when its file system is full.
  if (create) {
    errno = posix_fallocate(fd.get(), 0, sizeof(Page));
    if (errno != 0) return nullptr;
  }
  // Accessing a mapped file beyond its end would raise SIGBUS.
  bool whole = lseek(fd.get(), 0, SEEK_END) >= off_t(sizeof(Page));
  void* memory = whole
                     ? mmap(nullptr, sizeof(Page), PROT_READ | PROT_WRITE, MAP_SHARED, fd.get(), 0)
                     : MAP_FAILED;
  if (memory == MAP_FAILED) return nullptr;
  Page* page = static_cast<Page*>(memory);
  if (create) {
    page->magic = page_magic;
    page->version = page_version;
  }
  if (page->magic == page_magic && page->version == page_version) return page;
  munmap(memory, sizeof(Page));
  errno = EINVAL;
  return nullptr;
}

int64_t boot_now_ns() {
  timespec now;
  clock_gettime(CLOCK_BOOTTIME, &now);
  return int64_t(now.tv_sec) * 1'000'000'000 + now.tv_nsec;
}

}  // namespace shoal::guard
