#pragma once
// Fd owns a file descriptor. It is inline, because the small static programs link no library.

#include <unistd.h>

#include <cerrno>
#include <string>
#include <utility>

namespace shoal {

// A negative number, such as the result of a failed open(), means that there is no descriptor.
// Closing leaves errno unchanged, so a function can fail and let its caller read the reason.
class Fd {
 public:
  Fd() = default;
  explicit Fd(int fd) : fd_(fd) {}
  Fd(Fd&& other) noexcept : fd_(other.release()) {}
  Fd& operator=(Fd&& other) noexcept {
    reset(other.release());
    return *this;
  }
  ~Fd() { reset(); }

  int get() const { return fd_; }
  explicit operator bool() const { return fd_ >= 0; }
  int release() { return std::exchange(fd_, -1); }
  void reset(int fd = -1) {
    const int error = errno;
    if (fd_ >= 0) ::close(fd_);
    errno = error;
    fd_ = fd;
  }

 private:
  int fd_ = -1;
};

// Returns a path that opens the file of a descriptor again, also if the file has no name. It is
// valid in this process, and in children that inherit the descriptor.
inline std::string descriptor_path(int fd) {
  return "/proc/self/fd/" + std::to_string(fd);
}

}  // namespace shoal
