#include "actors/net/tls/pem_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "schema/base/fd.hpp"

namespace shoal::tls {
namespace {

Status failed(const std::string& path, const char* doing) {
  Code code = errno == ENOENT ? Code::not_found : Code::internal;
  return Status(code, path + ": " + doing + ": " + std::strerror(errno));
}

}  // namespace

Result<std::string> read_private_file(const std::string& path, Readers readers) {
  const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file) return failed(path, "open");
  struct stat facts{};
  if (::fstat(file.get(), &facts) != 0) return failed(path, "stat");
  const mode_t refused = readers == Readers::nobody  ? S_IRWXG | S_IRWXO
                         : readers == Readers::group ? S_IRWXO
                                                     : 0;
  if (facts.st_mode & refused) {
    return Status(Code::forbidden, path + ": others may read it; chmod 600 it");
  }
  std::string content;
  char chunk[16 * 1024];
  for (;;) {
    ssize_t n = ::read(file.get(), chunk, sizeof chunk);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return failed(path, "read");
    if (n == 0) return content;
    content.append(chunk, static_cast<size_t>(n));
    if (content.size() > pem_file_bytes_max) return Status(Code::too_large, path + ": too large");
  }
}

}  // namespace shoal::tls
