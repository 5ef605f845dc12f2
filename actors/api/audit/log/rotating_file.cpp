#include "actors/api/audit/log/rotating_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <utility>
#include <vector>

namespace shoal::api {
namespace {

namespace fs = std::filesystem;

Status file_error(const std::string& path) {
  return {Code::unavailable, path + ": " + std::strerror(errno)};
}

// audit.log becomes audit-2026-01-02T03-04-05.678.log. These names sort by time.
std::string backup_prefix(const fs::path& path) {
  return path.stem().string() + "-";
}

fs::path backup_name(const fs::path& path, WallTime time) {
  const int64_t ms = to_unix_ns(time) / 1'000'000;
  const time_t seconds = ms / 1000;
  tm parts{};
  gmtime_r(&seconds, &parts);
  char text[32], fraction[8];
  std::strftime(text, sizeof text, "%Y-%m-%dT%H-%M-%S", &parts);
  std::snprintf(fraction, sizeof fraction, ".%03d", static_cast<int>(ms % 1000));
  return path.parent_path() / (backup_prefix(path) + text + fraction + path.extension().string());
}

}  // namespace

Result<RotatingFile> RotatingFile::open(Settings settings) {
  RotatingFile file(std::move(settings));
  SHOAL_TRY(file.reopen());
  return file;
}

RotatingFile::RotatingFile(RotatingFile&& other) noexcept
    : settings_(std::move(other.settings_)),
      file_(std::exchange(other.file_, -1)),
      size_(other.size_) {}

RotatingFile::~RotatingFile() {
  close();
}

void RotatingFile::close() {
  if (file_ > STDERR_FILENO) ::close(file_);
  file_ = -1;
}

Status RotatingFile::reopen() {
  if (settings_.path == "-") {
    file_ = STDOUT_FILENO;
    return {};
  }
  file_ = ::open(settings_.path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  struct stat known{};
  if (file_ < 0 || fstat(file_, &known) != 0) return file_error(settings_.path);
  size_ = static_cast<uint64_t>(known.st_size);
  return {};
}

Status RotatingFile::append(std::string_view lines, WallTime now) {
  if (file_ < 0) SHOAL_TRY(reopen());
  const bool full = size_ > 0 && size_ + lines.size() > settings_.max_bytes;
  if (full && settings_.path != "-") SHOAL_TRY(rotate(now));
  while (!lines.empty()) {
    const ssize_t written = write(file_, lines.data(), lines.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return file_error(settings_.path);
    lines.remove_prefix(static_cast<size_t>(written));
    size_ += static_cast<uint64_t>(written);
  }
  return {};
}

Status RotatingFile::rotate(WallTime now) {
  close();
  const fs::path backup = backup_name(settings_.path, now);
  if (std::rename(settings_.path.c_str(), backup.c_str()) != 0) return file_error(backup);
  remove_old_backups(now);
  return reopen();
}

void RotatingFile::remove_old_backups(WallTime now) const {
  const fs::path path = settings_.path;
  const fs::path folder = path.has_parent_path() ? path.parent_path() : fs::path(".");
  const std::string prefix = backup_prefix(path);
  const size_t length = backup_name(path, now).filename().string().size();
  std::vector<fs::path> backups;
  std::error_code failed;
  for (const auto& entry : fs::directory_iterator(folder, failed)) {
    const std::string name = entry.path().filename().string();
    if (name.size() == length && name.starts_with(prefix) && entry.path() != path)
      backups.push_back(entry.path());
  }
  std::ranges::sort(backups, std::greater());
  const bool ages = settings_.max_age > shoal::Duration(0);
  const fs::path oldest = backup_name(path, now - settings_.max_age).filename();
  for (size_t i = 0; i < backups.size(); ++i) {
    const bool too_many = settings_.max_backups > 0 && i >= settings_.max_backups;
    if (too_many || (ages && backups[i].filename() < oldest)) fs::remove(backups[i], failed);
  }
}

}  // namespace shoal::api
