#include "node/runtime/shim/host/files.hpp"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "schema/base/files.hpp"

namespace shoal::shim {

std::string read_file(const std::string& path, size_t max) {
  return shoal::read_file(path, max);
}

std::string read_end(const std::string& path, size_t max) {
  std::string content(max, '\0');
  Fd file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat facts;
  if (!file || fstat(file.get(), &facts) != 0) return {};
  off_t begin = facts.st_size > off_t(max) ? facts.st_size - off_t(max) : 0;
  ssize_t n = pread(file.get(), content.data(), max, begin);
  content.resize(n > 0 ? size_t(n) : 0);
  return content;
}

bool write_file(const std::string& path, std::string_view content) {
  Fd file(open(path.c_str(), O_WRONLY | O_CLOEXEC));
  return file && write_all(file.get(), content);
}

bool write_record(const std::string& folder, const std::string& name, std::string_view content,
                  bool synced) {
  return write_private_file(folder + "/" + name, content, synced).ok();
}

bool make_folders(const std::string& path, unsigned mode) {
  if (mkdir(path.c_str(), mode) == 0 || errno == EEXIST) return true;
  size_t slash = path.rfind('/');
  if (errno != ENOENT || slash == std::string::npos || slash == 0) return false;
  if (!make_folders(path.substr(0, slash), mode)) return false;
  return mkdir(path.c_str(), mode) == 0 || errno == EEXIST;
}

std::string with_errno(std::string text) {
  text += ": ";
  text += strerror(errno);
  return text;
}

std::string read_resolv_conf(const std::string& path, const std::string& behind) {
  constexpr std::string_view server = "\nnameserver";
  const std::string text = "\n" + read_file(path), other = "\n" + read_file(behind);
  const bool is_stub = text.find(server) == text.rfind(server) &&
                       text.find("\nnameserver 127.0.0.53\n") != text.npos;
  return (is_stub && other.find(server) != other.npos ? other : text).substr(1);
}

}  // namespace shoal::shim
